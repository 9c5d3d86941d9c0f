package fairorder

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/atomicfile/disklock"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
	"github.com/espresso-avs/espresso/operator/internal/places"
	"github.com/espresso-avs/espresso/operator/internal/verifyonce"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// ErrInactive means that the chain runs a protocol version without fair ordering.
var ErrInactive = fmt.Errorf("fair ordering needs protocol version %d, which is not active yet", fair.Protocol)

// Chain provides the final blocks.
type Chain interface {
	// Await waits until the block at a height is final, and has been passed to Service.NotePayload or skipped.
	Await(ctx context.Context, h types.Height) error
	// IsCurrent reports whether the final block at a height is one of the newest in the whole network.
	IsCurrent(h types.Height) bool
	// LastMissing returns the highest height up to h whose payload the node has not downloaded yet, or 0.
	LastMissing(h types.Height) types.Height
	// Block returns a final block, or nil if the node does not store it.
	Block(h types.Height) (*types.Block, error)
	// Payload returns the payload of a final block and its namespace table. Both are empty if the payload was encoded
	// incorrectly or has been pruned.
	Payload(ctx context.Context, b *types.Block) ([]byte, []types.Namespace, error)
}

// Config holds the settings and dependencies of a Service.
type Config struct {
	Self      types.Address
	Separator types.Hash
	Crypto    verify.Crypto
	MaxBytes  int          // the size of the largest transaction that the node accepts
	Height    types.Height // the last block whose payload will not be passed to NotePayload
	Chain     Chain

	Epoch     func() types.Epoch // returns the epoch that consensus has reached
	Committee func(types.Epoch) (verify.Committee, bool)
	Sign      func(types.Statement) (types.Signature, error)
	Peers     func() []types.Address // returns the connected operators
	Link      capacity.Meter
	Request   func(ctx context.Context, to types.Address, p p2p.Protocol, request []byte) ([]byte, error)
	// Submit submits a list or a cut-off to the sequencer. The lane is that of the reservation that paid for it.
	Submit func(payload.Transaction, mempool.Lane) error
	// IsPending reports whether a transaction that was passed to Submit is still in the mempool.
	IsPending func(types.Hash) bool
	// IsCertified reports whether a transaction is in a certified batch that is not final yet.
	IsCertified func(types.Hash) bool
	// Release receives the transactions that the cut-offs in a block have delivered, so that those which are encrypted
	// can be decrypted. It may receive the same block again.
	Release func(b *types.Block, namespace types.NamespaceID, txs [][]byte)

	// HubsDue reports whether a submission might be handled in an epoch with hubs. It may be nil.
	HubsDue func() bool

	Now func() time.Time
	Log zerolog.Logger
}

// Service performs an operator's duties for fair ordering. It is safe for concurrent use.
type Service struct {
	cfg     Config
	metrics *metrics
	wake    chan struct{} // holds a token if a namespace was opened
	places  *places.Table
	tasks   sync.WaitGroup
	signing disklock.Mutex // lets one statement at a time use the signer, so that votes do not wait behind many

	mu         sync.Mutex // guards the fields below, and everything in the namespaces except their readers
	namespaces map[types.NamespaceID]*namespace
	tagged     map[types.Height][]types.NamespaceID // the namespaces with lists or cut-offs in each recent block
	height     types.Height                         // the last block that was read
	skipped    types.Height                         // the last block that was not passed to NotePayload
	noted      types.Height                         // the last block that was added to tagged
	beforeGap  types.Height                         // noted, as of the first gap that follow has not passed
	changed    chan struct{}                        // closed and replaced when pending lists may have become final
	heldBytes  map[types.Address]int                // the size of the pending lists, by sender
	ownBytes   int                                  // the size of the free transactions that are not delivered
	reserved   map[types.Address]*reservation       // the reservations with transactions that are not delivered
	lists      submissions
	cutOffs    submissions
	schedule
}

// New returns a Service. Call Handle, and then Run.
func New(cfg Config) *Service {
	cfg.MaxBytes = min(cfg.MaxBytes, fair.MaxListBytes)
	cfg.Crypto = verifyonce.New(cfg.Crypto)
	s := &Service{
		cfg:        cfg,
		wake:       make(chan struct{}, 1),
		namespaces: map[types.NamespaceID]*namespace{},
		tagged:     map[types.Height][]types.NamespaceID{},
		height:     cfg.Height,
		skipped:    cfg.Height,
		changed:    make(chan struct{}),
		places:     places.New(),
		reserved:   map[types.Address]*reservation{},
		schedule:   schedule{freeLists: rate.NewLimiter(maxListRate, listBurst)},
		heldBytes:  map[types.Address]int{},
	}
	s.metrics = newMetrics(s)
	return s
}

// Run performs the duties until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	defer s.tasks.Wait()
	s.tasks.Go(func() { s.follow(ctx) })
	for {
		var tick <-chan time.Time
		wake := s.wake
		if s.tick(ctx) {
			tick, wake = time.After(fair.TickMs*time.Millisecond), nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick:
		case <-wake:
		}
	}
}

// tick starts the work that is due. It returns false if no namespace is open, so that an operator has no periodic work
// while nobody uses fair ordering.
func (s *Service) tick(ctx context.Context) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.namespaces) == 0 {
		return false
	}
	s.startList(ctx)
	now, retryMs := s.nowMs(), s.retryTimeMs(&s.cutOffs)
	for _, ns := range s.namespaces {
		s.startCutOff(ctx, ns, now, retryMs)
	}
	return true
}

// submit only logs a failure, because both lists and cut-offs are submitted again until they are final.
func (s *Service) submit(tx payload.Transaction, lane mempool.Lane) {
	tx.Data = s.padded(tx.Data)
	if err := s.cfg.Submit(tx, lane); err != nil {
		s.cfg.Log.Debug().Err(err).Uint64("namespace", uint64(tx.Namespace)).
			Msg("failed to submit a list or a cut-off for fair ordering; retrying")
		return
	}
	kind, hash := &s.cutOffs, tx.Hash()
	if fair.IsList(tx.Data) {
		kind = &s.lists
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	kind.add(hash, s.nowMs(), s.cfg.IsPending)
}

// padded returns an encoded list or cut-off in the size that the current epoch needs. Only the ordered copy is padded.
// If it is ordered too late for that epoch and readers ignore it, it is submitted again like any other.
func (s *Service) padded(data []byte) []byte {
	if com, known := s.cfg.Committee(s.cfg.Epoch()); known && com.Protocol() >= types.ProtocolPadded {
		return fair.Pad(data)
	}
	return data
}

// committee returns the operators of an epoch that is at most one away from the current one.
func (s *Service) committee(e types.Epoch) (verify.Committee, error) {
	now := s.cfg.Epoch()
	if max(e, now)-min(e, now) > 1 {
		return nil, fmt.Errorf("epoch %d is too far from the current epoch %d", e, now)
	}
	if s.hasHubs(e) || s.hasHubs(now) {
		return nil, ErrHubs
	}
	com, known := s.cfg.Committee(e)
	if !known {
		return nil, errors.New("the stake table of the epoch is not known yet")
	}
	if com.Protocol() < fair.Protocol {
		return nil, ErrInactive
	}
	return com, nil
}

func (s *Service) verifier(id types.NamespaceID) fair.Verifier {
	return fair.Verifier{Separator: s.cfg.Separator, Namespace: id, Crypto: s.cfg.Crypto}
}

func (s *Service) nowMs() uint64 { return uint64(s.cfg.Now().UnixMilli()) }

func roundUp(n, step uint64) uint64 { return (n + step - 1) / step * step }
