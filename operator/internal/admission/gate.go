// Package admission decides which submissions of clients an operator accepts (docs/internals/data-path.md).
//
// Ordinary, encrypted, fair and blob submissions all pass through Gate.admit, which is the only function that charges
// or refunds a reservation. Each kind only describes itself: what it costs, and which service takes it.
package admission

import (
	"context"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/decryption"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
	"github.com/espresso-avs/espresso/operator/internal/fairorder"
	"github.com/espresso-avs/espresso/operator/internal/places"
	"github.com/espresso-avs/espresso/operator/internal/reservations"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/traces"
)

// Config holds the limits of a Gate, and the services that it uses.
type Config struct {
	TxBytes           int  // The largest transaction.
	BlockBytes        int  // The largest payload.
	ReservedBlobsOnly bool // Rejects the blobs that no reservation pays for.

	Self       types.Address
	Meter      capacity.Meter
	Tables     *epochs.Tables
	Pool       *proposer.Pool
	Batches    *batches.Exchange
	Decryption *decryption.Service
	FairOrder  *fairorder.Service
	Traces     *traces.Tracer
	Now        func() time.Time

	IsMember func() bool // Reports whether the node is in the committee.
	IsRecent func() bool // Reports whether its newest indexed block is recent.

	// IsFinal reports whether a leaf knows that a transaction is final, although it is not in the index. It may be nil.
	IsFinal func(types.Hash) bool

	Epoch   func() types.Epoch     // Returns the current epoch.
	Peers   func() []types.Address // Returns the connected operators.
	Ordered func() uint64          // Returns the total size of the new payloads.
}

// Gate accepts or rejects submissions. It is safe for concurrent use.
type Gate struct {
	cfg        Config
	link       linkCache
	backlog    backlog
	sole       soleBacklog
	namespaces *places.Table
	leaves     leaves
}

// New returns a Gate.
func New(cfg Config) *Gate {
	return &Gate{
		cfg:        cfg,
		link:       linkCache{read: cfg.readLink},
		backlog:    backlog{block: cfg.BlockBytes, pool: cfg.Pool},
		namespaces: places.New(),
	}
}

// submission describes a valid transaction or blob.
type submission struct {
	namespace types.NamespaceID
	size      int   // The bytes that the chain has to order.
	cost      int   // The bytes of a reservation that it uses.
	payer     payer // If it is nil, the request's reservation pays.
	// limitsNamespaces is set if accept has a stricter limit on new namespaces than the Gate.
	limitsNamespaces bool
	// hasShare reports whether the submission fits into its sender's part of a full backlog. It may be nil.
	hasShare func(limit int) bool
	// check returns an error that the client must get even if the node is busy.
	check func(reserved bool) error
	// accept passes the submission to its service. If the lane is zero, it applies that service's limits on free
	// submissions. The result used is true if the submission has caused work for other operators, even if it failed.
	accept func(lane mempool.Lane) (used bool, err error)
}

// payer meters a reserved rate. It is implemented by *reservations.Claim.
type payer interface {
	Charge(bytes int) bool
	Refund()
	Lane() mempool.Lane
}

// admit charges a submission to the request's reservation, and passes it on. Without a reservation, or beyond its rate,
// the submission is free, and must be within the limits on the backlog and on new namespaces. A submission that causes
// no work costs nothing.
func (g *Gate) admit(ctx context.Context, s submission) error {
	if err := diskwatch.Check(ctx); err != nil {
		return err
	}
	var opening places.Opening
	claim, used := s.payer, false
	if claim == nil {
		claim = reservations.ClaimOf(ctx)
	}
	reserved := claim.Charge(s.cost)
	err := s.check(reserved)
	if err == nil && !reserved {
		opening, err = g.limitFree(s)
	}
	if err == nil {
		used, err = s.accept(claim.Lane())
	}
	if err == nil {
		g.sole.noteAccepted(s.size)
	}
	if !used {
		claim.Refund()
		opening.Cancel()
	}
	return err
}

// limitFree returns an error if the node has no capacity for a free submission. Without the limit on new namespaces,
// TestWideAreaFloodOfNamespacesDoesNotSlowTheChain fails.
func (g *Gate) limitFree(s submission) (places.Opening, error) {
	now := g.cfg.Now()
	l := g.link.at(now)
	if l.behind || l.cutOff {
		return places.Opening{}, api.ErrUnavailable
	}
	if err := g.backlog.admit(now, l, s.namespace, s.size); err != nil {
		if r, full := errors.AsType[*mempool.Refusal](err); !full || s.hasShare == nil || !s.hasShare(r.Limit) {
			return places.Opening{}, err
		}
	}
	if err := g.sole.admit(now, l, s.namespace, s.size); err != nil || s.limitsNamespaces {
		return places.Opening{}, err
	}
	return g.namespaces.Open(s.namespace, now, l.newNamespaces)
}
