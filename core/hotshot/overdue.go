package hotshot

import (
	"cmp"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// This file keeps hubs from censoring (docs/internals/gossip.md#overdue-batches). A leaf reads no payloads, so it can
// only tell that a batch was ordered if that batch is a block's whole payload.

// FetchOverdue asks the caller to fetch, verify and store the payload of an overdue batch. The caller tries From first,
// and responds with OverdueStored if it succeeds. The machine repeats the request for each announcement.
type FetchOverdue struct {
	Batch *types.OverdueMsg
	From  Peer
}

// OverdueStored reports that the payload of an overdue batch is verified and on disk. The caller also sends it for this
// node's own batch, which the machine then announces.
type OverdueStored struct {
	Batch      *types.OverdueMsg
	Namespaces []types.Namespace
}

func (FetchOverdue) effect() {}
func (OverdueStored) event() {}

// A node accepts and proposes the batches of more rounds than it complains about, so that no author can announce a
// batch that the leaves wait for and the leaders reject. All four limits are relative to the round of the tip.
const (
	acceptedRounds = 3 // the age up to which a batch is accepted
	acceptedAhead  = 2
	countedRounds  = 1 // the age up to which an arriving batch can cause a complaint
	countedAhead   = 1
)

const (
	// A batch is omitted once omittedBlocks blocks and omittedTaus view timeouts have passed. The blocks make an honest
	// leader likely, and the time lets the batch reach that leader.
	omittedBlocks = 24
	omittedTaus   = 8
	// Fewer blocks are enough after a longer time, or leaders could censor by committing slowly.
	slowBlocks = 8
	slowTaus   = 40
	// rememberedOverdue is the number of ordered batches whose late announcements are ignored.
	rememberedOverdue = 64
)

// overdueState holds the overdue batches of the current epoch.
type overdueState struct {
	rounds     []*overdueRound // in ascending order
	ordered    []types.Hash    // the commitments of the latest batches in final blocks
	blocks     int             // the number of blocks that this node has committed in this epoch
	firstRound uint64          // the batches of earlier rounds may have been ordered before this node started
}

// overdueRound is what this node knows about one round. Its priorities start at 1, so that zero means none.
type overdueRound struct {
	round    uint64
	ordered  int // the highest priority in a final block
	priority int // the priority of batch, if that is higher than ordered
	batch    OverdueStored
	sentMs   uint64 // when this node last announced batch

	counted     bool   // omitting batch is a reason to complain
	sinceMs     uint64 // when batch began to wait
	sinceBlocks int
}

func (m *Machine) currentRound() uint64 {
	return types.OverdueRound(m.forks.tip.block.Header.TimestampMs)
}

// priorityOf returns the priority of a batch. A hub's is below every leaf's, or bribed hubs could use up each round
// with a batch of their own.
func (m *Machine) priorityOf(s types.Signed[types.Overdue]) int {
	if m.hubs.all.Has(s.Signer) {
		return 1
	}
	return 2 + m.hubs.all.Priority(s.Body.Round, s.Signer)
}

// roundOf returns the state of a round. It returns nil for a new round that is too old or too far ahead.
func (m *Machine) roundOf(round uint64) *overdueRound {
	o, now := &m.overdue, m.currentRound()
	at, found := slices.BinarySearchFunc(o.rounds, round, func(r *overdueRound, round uint64) int {
		return cmp.Compare(r.round, round)
	})
	if !found && (round > now+acceptedAhead || round+acceptedRounds < now || round < o.firstRound) {
		return nil
	}
	if !found {
		o.rounds = slices.Insert(o.rounds, at, &overdueRound{round: round})
	}
	return o.rounds[at]
}

// noteAnnouncement handles the announcement of a batch. It returns the batch's round if this node wants its payload.
func (m *Machine) noteAnnouncement(batch *types.OverdueMsg) *overdueRound {
	if !m.usesHubs() || batch.Epoch() != m.rec.Epoch || m.gossip.groups == nil {
		return nil
	}
	r := m.roundOf(batch.Body.Round)
	if r == nil || slices.Contains(m.overdue.ordered, batch.Body.Payload) {
		return nil
	}
	if m.rules.priorityOf(m, batch.Signed) > max(r.ordered, r.priority) {
		return r
	}
	if r.priority > 0 {
		m.announceOverdue(r)
	}
	return nil
}

// onOverdue handles a verified announcement from a neighbor.
func (m *Machine) onOverdue(from Peer, batch *types.OverdueMsg) {
	if m.noteAnnouncement(batch) != nil {
		m.out.add(FetchOverdue{batch, from})
	}
}

func (m *Machine) onOverdueStored(e OverdueStored) {
	if r := m.noteAnnouncement(e.Batch); r != nil {
		*r = overdueRound{round: r.round, ordered: r.ordered, priority: m.rules.priorityOf(m, e.Batch.Signed),
			batch: e, sinceMs: m.nowMs}
		m.announceOverdue(r)
	}
}

// announceOverdue publishes a round's batch unless it has just done so, and starts to wait for it if it is recent.
func (m *Machine) announceOverdue(r *overdueRound) {
	if !r.counted && m.rules.isNearTip(r.round, m.currentRound()) {
		r.counted, r.sinceMs, r.sinceBlocks = true, m.nowMs, m.overdue.blocks
	}
	if m.hasPassed(r.sentMs, forwardTaus*m.cfg.TauMs) {
		r.sentMs = m.nowMs
		m.out.add(Gossip{GlobalTopic, r.batch.Batch})
	}
}

// isNearTip reports whether a batch that arrives in the round now can cause a complaint.
func isNearTip(round, now uint64) bool {
	return round+countedRounds >= now && round <= now+countedAhead
}

// isRoundExpired reports whether a round can be removed. A counted batch stays, because the wait for it can take longer
// than its round is accepted.
func isRoundExpired(r *overdueRound, now uint64) bool {
	return !r.counted && r.round+acceptedRounds < now
}

// settleOverdue removes the batches that final blocks have ordered, and the old rounds. It announces the batches that
// it still waits for again, because a leader may have missed them.
func (m *Machine) settleOverdue(blocks []Decided) {
	o := &m.overdue
	for i := range blocks {
		if b := blocks[i].Block; m.usesHubs() && b.Slot.Epoch == m.rec.Epoch {
			o.blocks++
			m.noteOrdered(b)
		}
	}
	now := m.currentRound()
	o.rounds = slices.DeleteFunc(o.rounds, func(r *overdueRound) bool { return m.rules.isRoundExpired(r, now) })
	for _, r := range o.rounds {
		if r.counted && r.round+acceptedRounds >= now {
			m.announceOverdue(r)
		}
	}
}

func (m *Machine) noteOrdered(b *types.Block) {
	o := &m.overdue
	s, ok := b.Overdue()
	if !ok {
		return
	}
	o.ordered = append(o.ordered[max(0, len(o.ordered)-rememberedOverdue+1):], b.Header.Payload)
	if r := m.roundOf(s.Body.Round); r != nil {
		r.ordered = max(r.ordered, m.rules.priorityOf(m, s))
	}
	for _, r := range o.rounds {
		if r.priority > 0 && m.orders(b, r) {
			*r = overdueRound{round: r.round, ordered: r.ordered}
		}
	}
}

// orders reports whether a block has a round's batch, or another one of that round with at least its priority.
func (m *Machine) orders(b *types.Block, r *overdueRound) bool {
	s, ok := b.Overdue()
	return ok && (s.Body.Payload == r.batch.Batch.Body.Payload ||
		s.Body.Round == r.round && m.rules.satisfiesRound(m.rules.priorityOf(m, s), r.priority))
}

// forgiveOverdue stops waiting for all batches, because the era has new hubs. They can still be proposed.
func (m *Machine) forgiveOverdue() {
	for _, r := range m.overdue.rounds {
		r.counted = false
	}
}

// omitsOverdue reports whether the leaders have omitted an overdue batch for too long. They must do so if the stake
// table has expired.
func omitsOverdue(m *Machine) bool {
	return slices.ContainsFunc(m.overdue.rounds, func(r *overdueRound) bool {
		blocks, taus := m.overdue.blocks-r.sinceBlocks, (max(m.nowMs, r.sinceMs)-r.sinceMs)/m.cfg.TauMs
		return r.counted && m.rules.isOmitted(blocks, taus) && !m.isTableExpired(m.forks.tip.block.Header.L1)
	})
}

// isOmitted reports whether a batch has waited too long after the given numbers of blocks and view timeouts.
func isOmitted(blocks int, taus uint64) bool {
	return blocks >= omittedBlocks && taus >= omittedTaus || blocks >= slowBlocks && taus >= slowTaus
}

// overduePayload returns the batch that has waited longest, among those that the pending proposal's ancestors do not
// order. It returns false if there is none, or if the block needs the place of the signature for a note about hubs.
func (m *Machine) overduePayload() (Payload, bool) {
	p := &m.pending
	first := p.parent.block.Height+1 == m.cfg.Params.First(p.slot.Epoch)
	if len(m.overdue.rounds) == 0 || first || m.beforeRoot(p.parent) || m.isTableExpired(p.l1) {
		return Payload{}, false
	}
	var oldest *overdueRound
	ancestors := m.forks.undecided(p.parent)
	for _, r := range m.overdue.rounds {
		if r.priority > 0 && (oldest == nil || m.rules.goesFirst(r, oldest)) &&
			!slices.ContainsFunc(ancestors, func(a Store) bool { return m.orders(a.Block, r) }) {
			oldest = r
		}
	}
	if oldest == nil || !m.rules.proposesOverdue(p.slot) {
		return Payload{}, false
	}
	batch := oldest.batch.Batch
	return Payload{Commitment: batch.Body.Payload, Size: batch.Size, Namespaces: oldest.batch.Namespaces,
		DA: types.OverdueCert(batch.Signed)}, true
}
