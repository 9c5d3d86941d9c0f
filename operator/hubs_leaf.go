package operator

import (
	"context"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
	"github.com/espresso-avs/espresso/operator/internal/viahubs"
	"github.com/espresso-avs/espresso/operator/store"
)

// This file wires the path of a leaf's transactions (docs/internals/hubs.md#transactions-at-a-leaf).

// hubTimeouts is the number of view timeouts that a hub has to get a leaf's transaction ordered.
const hubTimeouts = 2

// isLeafIn reports whether this node is a leaf in an era. If the roles are not known yet, it returns true. The node
// then indexes its window later, if it has to.
func (n *Node) isLeafIn(e types.Epoch, era types.Era) bool {
	if c, ok := n.tables.TableOrStored(e); ok {
		i, member := c.Index(n.self)
		return c.Hubs() != nil && (!member || !c.Hubs().InEra(era).Has(i))
	}
	if e <= n.deps.Start.Params.EpochOf(n.disk.Tip().Height) {
		return false
	}
	next, _, err := n.epochs.Upcoming()
	return err != nil || next.Epoch() != e || epochs.RoleIn(next, n.self) == epochs.RoleLeaf
}

func (n *Node) isLeafNow() bool { return n.tables.Role(n.progress.Epoch()) == epochs.RoleLeaf }

// openViaHubs creates the service that sends this node's transactions to its hubs, and accepts those of its leaves.
func (n *Node) openViaHubs() error {
	n.overdueBatches = prometheus.NewCounter(prometheus.CounterOpts{
		Name: "espresso_mempool_overdue_batches_total",
		Help: "Overdue batches that this node has built, because hubs did not order their transactions.",
	})
	n.viaHubs = viahubs.New(viahubs.Config{
		Pool:      n.pool,
		Chain:     leafChain{n},
		Requester: n.network,
		Hubs:      n.hubsForSubmissions,
		Accept:    n.acceptFromLeaf,
		Timeout:   max(3*time.Second, hubTimeouts*n.cfg.Consensus.ViewTimeout),
		Spread:    int(n.self[len(n.self)-1]),
		Now:       n.deps.Now,
	})
	n.viaHubs.Handle(n.network)
	return n.registry.Register(n.overdueBatches)
}

// announceOverdue gets the transactions ordered that hubs omit, until ctx ends or the store fails.
func (n *Node) announceOverdue(ctx context.Context) error {
	return n.viaHubs.RunOverdue(ctx, viahubs.Overdue{
		ViewTimeout: n.cfg.Consensus.ViewTimeout,
		MaxBytes:    int(n.deps.Start.Params.MaxOverdue()),
		Signer: func(e types.Epoch) (types.OperatorIndex, bool) {
			self := n.tables.Membership(e)
			return self.Index, self.Member && n.tables.Hubs(e) != nil && !n.mustObserve() &&
				!n.membership.HasOtherKey(e)
		},
		Store: func(ctx context.Context, e types.Epoch, data []byte, table []types.Namespace) (types.Hash, error) {
			d, err := n.data.Disperse(ctx, e, data, table)
			if err != nil {
				return types.Hash{}, err
			}
			n.overdueBatches.Inc()
			return d.Claim.Commitment, nil
		},
		Sign: n.signer.Sign,
		Announce: func(ctx context.Context, m *types.OverdueMsg, table []types.Namespace) error {
			return n.consensus.Deliver(ctx, hotshot.OverdueStored{Batch: m, Namespaces: table})
		},
	})
}

// hubsForSubmissions implements viahubs.Config.Hubs. It returns no hubs while this node's index ends before theirs
// starts, because the blocks in between may contain a pending transaction.
func (n *Node) hubsForSubmissions() (term viahubs.Term, leaf bool, hubs []types.Address) {
	e := n.progress.Epoch()
	if term.Epoch = e; n.tables.Role(e) != epochs.RoleLeaf {
		return term, false, nil
	}
	if current := n.tables.Hubs(e); current != nil {
		term.Draw = current.Draw()
	}
	if n.progress.IndexedHeight()+1 < n.indexer.WindowStart(e) ||
		term.Draw > 0 && !n.pool.HasSettledIn(batch.Term(e, term.Draw)) {
		return term, true, nil
	}
	return term, true, slices.DeleteFunc(n.tables.OwnHubs(e), func(a types.Address) bool {
		return !n.network.IsConnected(a)
	})
}

// acceptFromLeaf implements viahubs.Config.Accept. A leaf may assume faster hubs than this node does, so it gets the
// rate of this hub's own link if that is higher.
func (n *Node) acceptFromLeaf(ctx context.Context, from types.Address, s *viahubs.Submission) (results []error) {
	table, known := n.tables.Table(n.progress.Epoch())
	if !known || epochs.RoleIn(table, n.self) != epochs.RoleHub || n.pool.IsBlind() {
		return nil
	}
	rate := 0
	if s.Reserved && capacity.MaySell(table, from) {
		rate = max(n.reservable(table, capacity.HomeLink(n.cfg.Reservations.NetworkMbit)),
			n.reservable(table, n.network))
	}
	n.pool.Receive(s.Unread, func() { results = n.admission.SubmitForLeaf(ctx, from, s.Txs, rate) })
	return results
}

// withHubsLike returns a planned stake table with hubs if the current one has them. A planned table does not list its
// dialable operators, and only their number matters for its capacity.
func withHubsLike(planned, current *committee.Committee) *committee.Committee {
	if current == nil || current.Hubs() == nil || planned.Hubs() != nil {
		return planned
	}
	return planned.WithTerms(committee.Terms{Dialable: current.Dialable()})
}

// leafChain implements viahubs.Chain.
type leafChain struct{ n *Node }

// Indexed implements viahubs.Chain.
func (c leafChain) Indexed() (from, through types.Height) {
	through = c.n.progress.IndexedHeight()
	return c.n.indexer.CompleteFrom(), through
}

// Await implements viahubs.Chain.
func (c leafChain) Await(ctx context.Context, h types.Height) error {
	return c.n.progress.AwaitIndexed(ctx, h)
}

// IsRecent implements viahubs.Chain.
func (c leafChain) IsRecent(h types.Height) bool { return c.n.isRecent(h) }

// Block implements viahubs.Chain.
func (c leafChain) Block(h types.Height) (*types.Block, error) {
	b, err := c.n.disk.BlockAt(h)
	if err != nil {
		return nil, err
	}
	expired, err := c.n.disk.Expired(b, c.n.retain)
	if err == nil && expired {
		err = store.ErrNotFound
	}
	return b, err
}

// Payload implements viahubs.Chain.
func (c leafChain) Payload(ctx context.Context, b *types.Block) (*availability.Data, error) {
	c.n.reopenEpoch(b.Slot.Epoch)
	return c.n.readPayload(ctx, b)
}

// Transaction implements viahubs.Chain.
func (c leafChain) Transaction(tx types.Hash) (store.Location, error) {
	return c.n.disk.Transaction(tx)
}

// Weights implements viahubs.Chain.
func (c leafChain) Weights(e types.Epoch) []types.Weight {
	if table, ok := c.n.tables.TableOrStored(e); ok {
		return table.Weights()
	}
	return nil
}
