package admission

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// leafTransit is the time that a leaf needs to send a transaction to its hub, and to verify that it is final.
const leafTransit = 500 * time.Millisecond

// link holds what the uplink and the size of the committee allow.
type link struct {
	orderRate     int     // See capacity.Budget.OrderRate.
	newNamespaces float64 // See capacity.Budget.NewNamespaces.
	// transit is the additional time that a transaction needs in a large committee, even if there is no backlog.
	transit time.Duration
	// With hubs, the shares of the leaves limit the size of a block to hubBlock. The number of nodes that may compete
	// for it is competitors. Both are 0 without hubs.
	hubBlock, competitors int
	// behind is set if the node is outside the committee and is catching up, so that it knows no upcoming leader.
	behind bool
	// cutOff is set if the node is outside the committee, and may have no honest member to send transactions to.
	cutOff bool
	// soleRate is positive if the node is a quorum alone, and has peers that follow it. See capacity.Budget.SoleRate.
	soleRate      float64
	overestimated bool   // See capacity.Budget.IsOverestimated.
	ordered       uint64 // The result of Config.Ordered.
}

func (c Config) readLink() link {
	budget := capacity.In(c.Meter, c.Tables.Newest())
	l := link{
		orderRate:     budget.OrderRate(c.Batches.TwoHops()),
		newNamespaces: budget.NewNamespaces(),
		transit:       c.Batches.ExtraDelay(),
	}
	com, known := c.Tables.Table(c.Epoch())
	if known && com.Hubs() != nil {
		l.hubBlock, l.competitors = budget.BlockBytes(capacity.LargestLeafStake(com)), len(com.Hubs().All())
	}
	if known && epochs.RoleIn(com, c.Self) == epochs.RoleLeaf {
		l.competitors = com.N()
		// The hubs divide the chain's rate, and a leaf only sends to one of them.
		l.orderRate, l.transit = budget.OrderRate(true)/len(com.Hubs().All()), l.transit+leafTransit
	}
	if !c.IsMember() {
		return l.outsideCommittee(c.IsRecent(), known && c.reachesLeaders(com))
	}
	if known && epochs.IsQuorumAlone(com, c.Self) && !budget.IsFast() {
		if peers := c.Peers(); len(peers) > 0 {
			l.soleRate = budget.SoleRate(len(peers) - epochs.PresentMembers(com, peers).Count())
			l.overestimated, l.ordered = budget.IsOverestimated(), c.Ordered()
		}
	}
	return l
}

// outsideCommittee returns the limits of a node that creates no batches. Its uplink then does not show how fast its
// transactions are ordered. The stored scenario join-during-overload-1 fails without orderRate or behind.
func (l link) outsideCommittee(recent, connected bool) link {
	l.orderRate, l.behind, l.cutOff = 0, !recent, !connected
	return l
}

// reachesLeaders reports whether a node outside the committee has a peer that passes on its transactions. The hubs of
// the previous epoch count too, because the node may still be connecting to the new ones.
func (c Config) reachesLeaders(com *committee.Committee) bool {
	peers := c.Peers()
	if com.Hubs() == nil {
		return includeHonestMember(com, peers)
	}
	hubs := append(c.Tables.OwnHubs(com.Epoch()), c.Tables.OwnHubs(max(com.Epoch(), 1)-1)...)
	return slices.ContainsFunc(hubs, func(hub types.Address) bool { return slices.Contains(peers, hub) })
}

// includeHonestMember reports whether the peers hold more than a third of the committee's stake. Recent blocks do not
// show that, because they may come from other nodes outside the committee, which pass on no transactions.
func includeHonestMember(com *committee.Committee, peers []types.Address) bool {
	weight, err := com.Weight(epochs.PresentMembers(com, peers))
	return err == nil && weight >= com.Blocking()
}

// linkCache reads the link once per sampleInterval. Reading it visits every connection, which would cost more than the
// rest of a submission. It is safe for concurrent use.
type linkCache struct {
	read func() link
	last atomic.Pointer[linkSample]
}

type linkSample struct {
	link
	time time.Time
}

func (c *linkCache) at(now time.Time) link {
	last := c.last.Load()
	if last == nil || now.Sub(last.time).Abs() >= sampleInterval {
		last = &linkSample{c.read(), now}
		c.last.Store(last)
	}
	return last.link
}
