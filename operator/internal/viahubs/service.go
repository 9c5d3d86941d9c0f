// Package viahubs gets the transactions of a leaf ordered through its hubs (docs/internals/hubs.md).
//
// A leaf sends the transactions of its pool to one hub (send.go), and keeps them until it has evidence that they are
// final (settle.go, proof.go). Every node also serves those requests, because it can become a hub (serve.go). If
// the hubs do not order a transaction, the node announces it over gossip instead (overdue.go).
package viahubs

import (
	"context"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common/lru"
	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
)

const (
	// rememberedFinal is the number of its own final transactions that a leaf remembers.
	rememberedFinal = 1 << 16
	// lookupRate is the number of clients' lookups per second that a leaf passes to its hubs. It leaves most of
	// protoLocate's rate to the leaf's own transactions.
	lookupRate = 20
)

// Chain is this node's view of the decided chain.
type Chain interface {
	// Indexed returns the range of heights whose transactions are all in the index. It is empty on a leaf.
	Indexed() (from, through types.Height)
	Await(ctx context.Context, h types.Height) error // Waits until height h is indexed.
	IsRecent(h types.Height) bool                    // Reports whether a block was proposed in the last seconds.
	// Block returns store.ErrNotFound if the block is not stored, or if its payload has expired.
	Block(h types.Height) (*types.Block, error)
	Payload(ctx context.Context, b *types.Block) (*availability.Data, error)
	Transaction(tx types.Hash) (store.Location, error)
	Weights(e types.Epoch) []types.Weight // Returns nil if the epoch's stake table is unknown.
}

// Term identifies one set of hubs. They change with the epoch, and in each fallback era.
type Term struct {
	Epoch types.Epoch
	Draw  uint64
}

// Config holds the dependencies of a Service.
type Config struct {
	Pool      *proposer.Pool
	Chain     Chain
	Requester p2p.Requester
	// Hubs returns the current term, whether the node is a leaf in it, and those of its hubs that are connected.
	Hubs func() (t Term, leaf bool, hubs []types.Address)
	// Accept passes the transactions of a leaf to this hub's admission gate, and returns one result for each. It
	// returns nil if this node is not a hub, cannot pass them on, or cannot determine whether they are final.
	Accept func(ctx context.Context, from types.Address, s *Submission) []error
	// Timeout is how long a hub has to get a transaction ordered. It doubles with each attempt, up to maxDoublings.
	Timeout time.Duration
	Spread  int // Selects the first hub, and should differ between leaves.
	Now     func() time.Time
}

// Service is both the leaf's and the hub's side of the path. It is safe for concurrent use.
type Service struct {
	cfg      Config
	final    *lru.Cache[types.Hash, types.Height]
	codes    *lru.Cache[types.Epoch, savoiardi.Code]
	proving  chan struct{} // Holds a token while a payload is read and proven, which limits memory and CPU time.
	lookups  *rate.Limiter
	free     sender
	reserved sender
	handed   chan struct{} // Holds a token if transactions were handed to a hub.
	timedOut chan struct{} // Holds a token if a hub may be silent.

	mu      sync.Mutex  // Guards the fields below, and those of the transfers.
	pending []*transfer // Oldest first.
	turn    int         // Selects the current hub.
	// silent lists the hubs that have not responded since a request timed out.
	silent map[types.Address]bool
	// withheld lists the transfers that are meant for an overdue batch. They are checked, but not sent.
	withheld map[types.Hash]bool
}

// transfer is a transaction that a hub may have received. It stays lent in the pool.
type transfer struct {
	tx       payload.Transaction
	hash     types.Hash
	reserved bool

	term     Term          // The term of the last attempt.
	hub      types.Address // The hub of the last attempt. It is zero if that hub did not accept the transaction.
	attempts int           // The number of times that a hub has accepted it.
	due      time.Time     // When it may be sent again. It is zero if no hub can have accepted it.
	checked  types.Height  // No block up to this height has ordered it since this node first held it.
	state    state
}

type state uint8

const (
	sending state = iota // A sender owns the transfer.
	waiting              // It is being checked for finality.
	resend               // It is overdue, and was not final a moment ago.
)

// New returns a Service.
func New(cfg Config) *Service {
	s := &Service{
		cfg:      cfg,
		final:    lru.NewCache[types.Hash, types.Height](rememberedFinal),
		codes:    lru.NewCache[types.Epoch, savoiardi.Code](4),
		proving:  make(chan struct{}, 1),
		lookups:  rate.NewLimiter(lookupRate, lookupRate),
		handed:   make(chan struct{}, 1),
		timedOut: make(chan struct{}, 1),
		turn:     cfg.Spread,
		silent:   map[types.Address]bool{},
		withheld: map[types.Hash]bool{},
	}
	s.free = sender{s, false, cfg.Pool.Watch(), make(chan struct{}, 1), maxRequestBytes}
	s.reserved = sender{s, true, cfg.Pool.Watch(), make(chan struct{}, 1), maxRequestBytes}
	return s
}

// Run sends and settles this node's transactions whenever it is a leaf, until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, run := range []func(context.Context) error{s.free.run, s.reserved.run, s.runSettling, s.runProbing} {
		group.Go(func() error { return run(ctx) })
	}
	return group.Wait()
}

// IsFinal reports whether a transaction recently left this leaf's pool because it is final.
func (s *Service) IsFinal(tx types.Hash) bool { return s.final.Contains(tx) }

// Holds reports whether a pending transaction must not be sent to a leader. It may be in a block that this node omitted
// as a leaf, or in an overdue batch.
func (s *Service) Holds() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.pending) > 0
}

func notify(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
