package blobs

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ethereum/go-ethereum/common/lru"
	"github.com/rs/zerolog"
	"golang.org/x/sync/semaphore"
	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/atomicfile/disklock"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/internal/verifyonce"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// Chain provides the final blocks that this node has indexed.
type Chain interface {
	Tip() types.Height
	Await(ctx context.Context, h types.Height) error
	// IsCurrent reports whether height h is one of the newest in the whole network.
	IsCurrent(h types.Height) bool
	Block(ctx context.Context, h types.Height) (*types.Block, error)
	// Payload returns a block's payload with the table that its commitment covers, or neither if it is badly encoded.
	// It fails if this node cannot read the payload.
	Payload(ctx context.Context, h types.Height) ([]byte, []types.Namespace, error)
	// Transaction locates a transaction. The error wraps api.ErrNotFound if it is not final.
	Transaction(ctx context.Context, hash types.Hash) (*api.Location, error)
	Committee(ctx context.Context, e types.Epoch) (*committee.Committee, error)
	// Horizon returns a height below which all blocks are known to be past the retention period.
	Horizon() (types.Height, error)
	// RepairHorizon is like Horizon, for the period that all operators promise. Older shares cannot be restored.
	RepairHorizon() (types.Height, error)
}

// Config holds the dependencies of a Service.
type Config struct {
	Self      types.Address
	Separator types.Hash
	Params    types.Params
	Crypto    verify.Crypto
	Sign      func(types.Statement) (types.Signature, error)
	Chain     Chain
	Store     *Store
	Data      *availability.Blobs
	Network   p2p.Requester
	// Upload sends a blob to a relay, which pushes the shares. It is nil if this node has no relay.
	Upload func(ctx context.Context, r blob.Receipt, data []byte) error
	// Reservations is set if this node offers reservations. Free blobs then only get half of its quota.
	Reservations bool
	Log          zerolog.Logger
	// HasHubs reports whether the next block is in an epoch with hubs. It may be nil.
	HasHubs func() bool
	// LeafHubs returns this node's hubs if it is a leaf now. Only a chain with hubs needs it and Connected.
	LeafHubs  func() []types.Address
	Connected func(types.Address) bool
}

// Service disperses, stores and serves blobs. It is safe for concurrent use.
type Service struct {
	Config
	metrics   metrics
	freeRate  *rate.Limiter
	freeBytes *semaphore.Weighted
	uploads   *semaphore.Weighted
	signing   *semaphore.Weighted
	stored    *lru.Cache[storedShare, struct{}] // See storeOnce.
	storing   [256]disklock.Mutex               // Serializes storeOnce, by the first byte of the commitment.
	warning   rate.Sometimes
	health    health

	missing     *missingList
	ordered     *orderedList
	reads       chan blobRead
	restored    atomic.Uint64 // The number of shares that were restored.
	arrivalTime time.Duration
	arrived     atomic.Uint64 // The shares for the blocks up to this height are no longer in transit.

	groupSlots   map[bool]*semaphore.Weighted // For reserved blobs, and for free ones.
	failedHubs   suspects                     // They have not returned a valid sum of receipts.
	forgers      suspects                     // They have sent this hub an invalid receipt.
	wrongListers suspects                     // They have sent this leaf a wrong list.
	sums         *verifyonce.Crypto           // Verifies sums of receipts.
	lists        listCache

	mu     sync.Mutex // Guards the fields below.
	passed map[passKey]int
	// references holds the index of a reference to each blob, for the recent heights that have been read.
	references map[types.Height]map[blob.ID]int
}

// New returns a service. It signs no receipt before Run is called.
func New(cfg Config) *Service {
	return &Service{
		Config:      cfg,
		metrics:     newMetrics(),
		freeRate:    rate.NewLimiter(freePerSecond, 2*freePerSecond),
		freeBytes:   semaphore.NewWeighted(dispersalBytes),
		uploads:     semaphore.NewWeighted(relayUploads),
		signing:     semaphore.NewWeighted(1),
		stored:      lru.NewCache[storedShare, struct{}](maxStoredShares),
		warning:     rate.Sometimes{Interval: time.Minute},
		missing:     newMissingList(filepath.Join(cfg.Store.dir, missingDir)),
		ordered:     newOrderedList(filepath.Join(cfg.Store.dir, orderedDir)),
		reads:       make(chan blobRead, maxQueuedReads),
		arrivalTime: arrivalTime,
		references:  map[types.Height]map[blob.ID]int{},
		sums:        verifyonce.New(cfg.Crypto),
		passed:      map[passKey]int{},
		groupSlots: map[bool]*semaphore.Weighted{
			false: semaphore.NewWeighted(groupRequests),
			true:  semaphore.NewWeighted(groupRequests),
		},
	}
}

// Blob implements the method of api.Blobs.
func (s *Service) Blob(ctx context.Context, h types.Height, ns types.NamespaceID, index int) ([]byte, error) {
	ref, _, err := s.referenceAt(ctx, h, ns, index)
	if err != nil {
		return nil, err
	}
	s.noteRead(blobRead{ref.Receipt, h})
	opening, err := s.Data.Opening(ctx, ref.Receipt)
	if errors.Is(err, availability.ErrUnavailable) {
		// An archive still has the reference after all operators have deleted their shares.
		if horizon, unknown := s.Chain.Horizon(); unknown == nil && h < horizon {
			return nil, fmt.Errorf("%w: the blobs of height %d", api.ErrPruned, h)
		}
	}
	return opening, err
}

// referenceAt returns a final transaction if it is a valid reference. Otherwise the error wraps api.ErrNotFound.
func (s *Service) referenceAt(ctx context.Context, h types.Height, ns types.NamespaceID,
	index int) (*blob.Reference, []byte, error) {
	data, table, err := s.Chain.Payload(ctx, h)
	if err != nil {
		return nil, nil, err
	}
	start, end, _ := payload.Find(table, ns)
	for tx := range payload.Of(table, ns, data[start:end]) {
		if index--; index >= 0 {
			continue
		}
		ref, err := s.verifier(ctx).Verify(h, ns, tx)
		if errors.Is(err, blob.ErrInvalid) {
			err = fmt.Errorf("%w: %w", api.ErrNotFound, err)
		}
		return ref, tx, err
	}
	return nil, nil, api.ErrNotFound
}

func (s *Service) verifier(ctx context.Context) *blob.Verifier {
	return &blob.Verifier{Separator: s.Separator, Params: s.Params, Crypto: s.Crypto,
		Committee: func(e types.Epoch) (verify.Committee, error) { return s.Chain.Committee(ctx, e) }}
}

// warn logs a local failure, at most once a minute.
func (s *Service) warn(err error, message string) {
	s.warning.Do(func() { s.Log.Warn().Err(err).Msg(message) })
}
