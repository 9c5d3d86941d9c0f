package decryption

import (
	"context"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common/lru"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/internal/places"
)

// FirstProtocol is the first protocol version under which operators decrypt transactions.
const FirstProtocol types.Protocol = 3

// Config holds the settings and dependencies of a Service.
type Config struct {
	Self      types.Address
	Separator types.Hash // The chain's EIP-712 domain separator.
	Params    types.Params
	Chain     Chain
	Network   Network
	// Committee returns the committee of a recent epoch, or false if the node does not have it.
	Committee func(types.Epoch) (*committee.Committee, bool)
	// DecryptShare is bls.SecretKey.DecryptShare with this operator's key.
	DecryptShare func(public [64]byte, encrypted [128]byte) ([128]byte, error)
	// Submit queues a key transaction, with priority over users' transactions.
	Submit  func(payload.Transaction) error
	Workers int // The number of cores that the queue may use.
	Now     func() time.Time
	Log     zerolog.Logger
	// HubsDue reports whether a submission might be handled in an epoch with hubs. It may be nil.
	HubsDue func() bool
}

// Chain provides the final blocks. Secrecy depends on it: the service releases the key of every ciphertext in them.
type Chain interface {
	// Tip returns the height of the latest final block.
	Tip() types.Height
	// Read waits until the block at height h is final, and returns it with its re-encoded payload. It may omit the
	// payload if the block cannot contain ciphertexts or keys, and both if the node does not have the block.
	Read(ctx context.Context, h types.Height) (*types.Block, *availability.Data, error)
}

// Network delivers key shares to other operators.
type Network interface {
	IsConnected(types.Address) bool
	// SendShares passes a message to Service.Receive of another operator.
	SendShares(ctx context.Context, to types.Address, message []byte) error
}

// Service produces and collects key shares. Its methods are safe for concurrent use.
type Service struct {
	cfg      Config
	queue    *queue
	places   *places.Table
	secrets  *secrets
	metrics  *metrics
	replayed chan struct{} // Closed once the blocks from before the start have been read.
	added    chan struct{} // Holds a token if a run has been added.
	requests sync.WaitGroup

	mu      sync.Mutex   // Guards the fields below, and the runs and collections in them.
	scanned types.Height // The last block that was read.
	runs    map[runID]*run
	// early holds key transactions for runs that are not known, because fair ordering may release a run after the scan
	// has passed its keys.
	early    lru.BasicLRU[runID, candidate]
	inFlight map[types.Address]int // The open requests to each collector.
	collecting
}

// maxEarlyKeys limits the key transactions that are kept for unknown runs.
const maxEarlyKeys = 1024

// New returns a Service. Call Run to start it.
func New(cfg Config) *Service {
	s := &Service{cfg: cfg, queue: newQueue(), replayed: make(chan struct{}), added: make(chan struct{}, 1),
		runs: map[runID]*run{}, early: lru.NewBasicLRU[runID, candidate](maxEarlyKeys),
		inFlight: map[types.Address]int{}, collecting: newCollecting(), places: places.New()}
	s.metrics = newMetrics(s)
	s.secrets = &secrets{cfg: &s.cfg, failures: s.metrics.signerErrors, byEpoch: map[types.Epoch]*encrypted.Secret{}}
	return s
}

// Run runs the service until ctx ends. It has no other reason to stop, because a node that cannot decrypt must still
// take part in consensus.
func (s *Service) Run(ctx context.Context) error {
	defer s.requests.Wait()
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return s.scan(ctx) })
	group.Go(func() error { return s.retry(ctx) })
	for range max(1, s.cfg.Workers) {
		group.Go(func() error {
			// Most runs from before the start already have keys. Wait until those have been seen.
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-s.replayed:
				return s.queue.work(ctx)
			}
		})
	}
	return group.Wait()
}

func notify(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
