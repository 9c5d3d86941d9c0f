package simulation

import (
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
)

// This file has the event and the excuse for hubs that are replaced within an epoch.

// losesHubs reports whether the operators without a socket have a quorum, so that the chain can survive all its hubs.
func (g *simGenerator) losesHubs() bool { return g.Seed%10 == 4 || g.Seed%10 == 7 }

// chooseNetworkThatLosesHubs leaves two dialable operators outside the eight hubs.
func (g *simGenerator) chooseNetworkThatLosesHubs() {
	g.operators, g.closed, g.stakeSkew, g.epochBlocks = 13, 3, -1.5, pickOne(g.Rand, 32, 64)
	for range 1 + g.IntN(2) {
		g.add(simEvent{At: 10 + g.IntN(60), Do: "crash-hubs", For: pickOne(g.Rand, 20, 35, 100, 100)})
	}
}

// crashHubs crashes all current hubs, unless the other operators could not continue without them.
func (s *sim) crashHubs(e simEvent) {
	table := s.withNewestHubs(s.currentTable())
	survives := func(o *simOperator) bool { return o.isLeaf(table) && o.canSync() }
	if table.Hubs() == nil || !s.canReplaceHubs(0, survives) {
		return
	}
	for _, o := range s.operators {
		if !o.isLeaf(table) {
			e.Nodes = append(e.Nodes, o.index)
		}
	}
	s.counts["crashes of all hubs"]++
	e.Do = "crash"
	onEachNode((*simOperator).restart)(s, e)
}

// noteTerms records the latest draw of each epoch that a node has entered, and the newest term of all. It also
// records the tables of those epochs, because the ledger may only have a planned one, which has no hubs.
func (s *sim) noteTerms() {
	for _, o := range s.operators {
		if p := o.serving(); p != nil {
			e := p.node.Progress.Epoch()
			if table, ok := p.node.Tables.Table(e); ok && table.Hubs() != nil {
				s.tables.Store(e, table)
				if draw := table.Hubs().Draw(); draw > s.draws[e] {
					s.draws[e] = draw
					s.excuseOfflineLanes(table, types.Era(2*draw-1))
				}
			}
			s.term = batch.Later(s.term, batch.Term(e, s.draws[e]))
		}
	}
}

// withNewestHubs returns the table with the latest draw of hubs that a node has entered.
func (s *sim) withNewestHubs(table *committee.Committee) *committee.Committee {
	return table.WithEra(types.Era(2 * s.draws[table.Epoch()]))
}

// canReplaceHubs reports whether the operators on one side of a partition can complete a fallback era. That needs a
// quorum, and one member with a socket.
func (s *sim) canReplaceHubs(zone int, counts func(*simOperator) bool) bool {
	return s.holdsForNextBlocks(func(table *committee.Committee) bool {
		var weight types.Weight
		dialable := table.Hubs() == nil
		for _, o := range s.operators {
			if i, ok := o.votesIn(table, zone); ok && counts(o) {
				weight, dialable = weight+table.Member(i).Weight, dialable || table.Dialable().Bitmap().Has(i)
			}
		}
		return weight >= table.Quorum() && dialable
	})
}

// lacksMostHubs reports whether more than half of the hubs for the next blocks do not work on one side of a partition.
// Most views then fail, so the operators may have to replace the hubs although every group has one.
func (s *sim) lacksMostHubs(zone int) bool {
	return !s.holdsForNextBlocks(func(table *committee.Committee) bool {
		working := 0
		for _, o := range s.operators {
			if i, ok := o.votesIn(table, zone); ok && table.Hubs().Has(i) {
				working++
			}
		}
		return table.Hubs() == nil || 2*working >= len(table.Hubs().All())
	})
}

// holdsForNextBlocks checks the table of the current epoch. Near the end of that epoch, it also checks the next one.
func (s *sim) holdsForNextBlocks(holds func(*committee.Committee) bool) bool {
	return !slices.ContainsFunc([]types.Height{s.height(), s.height() + 4}, func(h types.Height) bool {
		table, known := s.simLedger.Committee(s.start.Params.EpochOf(h))
		return known && !holds(s.withNewestHubs(table))
	})
}

// simHubLoss is the time in which a node can reach a quorum, but the current hubs are not enough.
type simHubLoss struct {
	active bool
	term   types.Epoch
}

// update reports whether the time for recovery starts again. That is the case at each change of the state, and for each
// new draw during the loss. A loss that lasts is no further excuse, because the operators must replace the hubs.
func (l *simHubLoss) update(active bool, term types.Epoch) (restarts bool) {
	restarts = active != l.active || active && term != l.term
	*l = simHubLoss{active, term}
	return restarts
}

// lastWorked returns the time at which a node last worked. A node does not count as working during a loss of hubs.
func (l *simHubLoss) lastWorked(worked time.Time) time.Time {
	if l.active {
		return time.Time{}
	}
	return worked
}
