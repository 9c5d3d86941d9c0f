package committee

import (
	"cmp"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// This file implements leader suspension (see docs/internals/protocol.md). If the chain skips a view, that view's
// leader is suspended, and leader election passes to the next draw until a header includes a later vote from the
// suspended operator. The inputs (slots, timestamps and reinstatements) are all hashed fields, so every operator that
// can vote for a block or extend it computes the same leader.
//
// Safety does not depend on leader election. Rule R3 allows one vote per view regardless of the proposer, and
// core/model lets any operator propose any block in any view. A slot can have two leaders on top of two different
// blocks if some operators know a higher QC than others. Each of them signs only one proposal for the slot (Rule R2),
// so neither commits offense E2.
//
// Liveness: after GST, an honest leader that enters its view together with the others only loses the view if its QC is
// withheld. Rule R3 prevents this, because the leader of view v also receives the votes and broadcasts QC(v). So only
// operators that are offline, slower than the view timeout or Byzantine are suspended. Operators with at least a quorum
// of the stake remain eligible, and at most f of that stake is Byzantine. Two consecutive views therefore have honest
// leaders with a probability of at least 25%, and Rule R7 ends an era in which that does not happen. A Byzantine
// operator can waste one view per suspension term, so in the long run all of them together waste one view every 192
// seconds.
//
// Chain quality: on a synchronous network, honest operators are never suspended and propose at least their share of the
// blocks. During a partition, honest leaders may lose views, while Byzantine operators can use their votes to save the
// views of other Byzantine leaders. Byzantine operators then hold at most f out of a quorum of eligible stake, which is
// half, until the honest operators are reinstated. The votes of a slow but live operator are included in blocks, so it
// keeps its turns. A proposer can advance the chain's time by 12 s, but only once, because the chain's time then stops
// until real time catches up.
//
// Costs: the leader of a view is only certain once the parent block is known. Components that work ahead (forwarding
// transactions to the next leader, dispersing payloads early, builders) use the current chain, and mispredict the slots
// of an operator that is suspended or reinstated in the meantime. A proposer can also decline to reinstate an operator
// while it leads. That lets it choose between two known leaders for that operator's slots, but not among more.

const (
	// maxDraws limits how often a slot's leader is sampled. If every draw selects a suspended operator, the first one
	// leads.
	maxDraws   = 64
	maxSkipped = 64 // Of the views that a block skips, at most this many get their leaders suspended.

	// MaxSuspensions is the maximum number of suspensions that are tracked. The oldest are dropped first.
	MaxSuspensions = 1000

	// A first suspension lasts at least termMs multiplied by the committee size. Each further suspension is termGrowth
	// times as long as the previous one, up to longestTerm times the first. A suspension is forgotten after
	// historyTerms times its length.
	termMs       = 1_000
	termGrowth   = 4
	longestTerm  = 64
	historyTerms = 64
)

// Table is the part of an epoch's stake table that leader election needs. *Committee implements it.
type Table interface {
	Protocol() types.Protocol
	N() int
	Quorum() types.Weight
	Weights() []types.Weight
	Leader(types.Slot) types.OperatorIndex
	Redraw(s types.Slot, draw uint64) types.OperatorIndex
	Index(types.Address) (types.OperatorIndex, bool)
	Operator(types.OperatorIndex) types.Address
}

// Leaders is the leader suspension state of the chain up to a block. The zero value has no suspensions. It is the state
// at genesis and under protocol versions before types.ProtocolSuspension.
type Leaders struct {
	ClockMs   uint64       // The parent's timestamp, so that the next leader does not depend on the header.
	Suspended []Suspension // Oldest first. The slice is never modified in place.
}

// Suspension records that an operator led a view that the chain skipped.
type Suspension struct {
	Operator types.Address
	Failed   types.Rank // The skipped view.
	SinceMs  uint64     // Chain time at which the suspension began.
	TermMs   uint64     // Minimum duration before the operator can be reinstated.
	Over     bool       // The operator is eligible again, but the record is retained for a while.
}

func (s *Suspension) endMs() uint64 { return s.SinceMs + s.TermMs }

// Suspends reports whether op is currently suspended.
func (l Leaders) Suspends(op types.Address) bool {
	return slices.ContainsFunc(l.Suspended, func(s Suspension) bool { return s.Operator == op && !s.Over })
}

// MayReturn reports whether a header may end op's suspension as a leader, given that op voted in the given view.
func (l Leaders) MayReturn(op types.Address, voted types.Rank) bool {
	return slices.ContainsFunc(l.Suspended, func(s Suspension) bool {
		return s.Operator == op && !s.Over && l.ClockMs >= s.endMs() && s.Failed.Less(voted)
	})
}

// Of returns the leader of a slot. In a steady era, it is the first draw that selects an operator that is not
// suspended.
func (l Leaders) Of(t Table, s types.Slot) types.OperatorIndex {
	first := t.Leader(s)
	if s.Lane != 0 || len(l.Suspended) == 0 || !l.Suspends(t.Operator(first)) {
		return first
	}
	for draw := uint64(1); draw < maxDraws; draw++ {
		if i := t.Redraw(s, draw); !l.Suspends(t.Operator(i)) {
			return i
		}
	}
	return first
}

// At returns the state at slot s if the last block is at slot last. It suspends the leaders of the views in between.
func (l Leaders) At(t Table, last, s types.Slot) Leaders {
	if t.Protocol() < types.ProtocolSuspension || s.Lane != 0 {
		return l
	}
	if last.Epoch != s.Epoch {
		l = l.forNewEpoch(t, s.Era)
	} else if last.Era != s.Era && HubsOf(t) != nil {
		l = l.withQuorumEligible(t, s.Era) // The era has new hubs.
	}
	view := types.View(1)
	if last.Epoch == s.Epoch && last.Era == s.Era {
		view = last.View + 1
	}
	if s.View > maxSkipped {
		view = max(view, s.View-maxSkipped)
	}
	for ; view < s.View; view++ {
		l = l.charge(t, types.Slot{Epoch: s.Epoch, Era: s.Era, View: view})
	}
	return l
}

// Next returns the state after a block at slot s that extends parent.
func (l Leaders) Next(t Table, parent *types.Words, s types.Slot) Leaders {
	if t.Protocol() < types.ProtocolSuspension {
		return Leaders{}
	}
	l = l.At(t, parent.Slot, s)
	l.ClockMs = max(l.ClockMs, parent.Header.TimestampMs)
	if i, named := parent.Header.Reinstated(); named && parent.Slot.Epoch == s.Epoch {
		l = l.endSuspensions(func(s *Suspension) bool { return s.Operator == t.Operator(i) })
	}
	old := func(s Suspension) bool { return s.Over && l.ClockMs >= s.SinceMs+historyTerms*s.TermMs }
	return l.forget(old)
}

// forNewEpoch drops the suspensions of operators that are not in a new epoch's table. The weights may have changed, so
// it also ensures that the operators that are not suspended still form a quorum.
func (l Leaders) forNewEpoch(t Table, era types.Era) Leaders {
	l = l.forget(func(s Suspension) bool { _, member := t.Index(s.Operator); return !member })
	return l.withQuorumEligible(t, era)
}

// WithAbsent completes the result of Next for a block at slot s. It suspends the hubs that the parent lists as absent,
// without a minimum duration. It skips those that have a suspension on record, or that would leave too few leaders.
func (l Leaders) WithAbsent(t Table, parent *types.Block, s types.Slot) Leaders {
	absent := parent.HubNote().Absent.Bitmap()
	if absent == nil || parent.Slot.Epoch != s.Epoch || parent.Slot.Era != s.Era {
		return l
	}
	weight, spare := l.leaderWeights(t, s.Era)
	for _, old := range l.Suspended {
		if !old.Over {
			spare -= weight(&old)
		}
	}
	for i := range absent.All() {
		one := Suspension{Operator: t.Operator(i), Failed: parent.Slot.Rank(), SinceMs: l.ClockMs}
		known := slices.ContainsFunc(l.Suspended, func(old Suspension) bool { return old.Operator == one.Operator })
		if w := weight(&one); w > 0 && w <= spare && !known {
			l.Suspended, spare = append(slices.Clip(l.Suspended), one), spare-w
		}
	}
	l.Suspended = l.Suspended[max(0, len(l.Suspended)-MaxSuspensions):]
	return l
}

func (l Leaders) forget(which func(Suspension) bool) Leaders {
	if slices.ContainsFunc(l.Suspended, which) {
		l.Suspended = slices.DeleteFunc(slices.Clone(l.Suspended), which)
	}
	if len(l.Suspended) == 0 {
		l.Suspended = nil
	}
	return l
}

// endSuspensions marks the suspensions that match which as over.
func (l Leaders) endSuspensions(which func(*Suspension) bool) Leaders {
	l.Suspended = slices.Clone(l.Suspended)
	for i := range l.Suspended {
		if s := &l.Suspended[i]; which(s) {
			s.Over = true
		}
	}
	return l
}

// charge suspends the leader of a skipped view.
func (l Leaders) charge(t Table, s types.Slot) Leaders {
	op, first := t.Operator(l.Of(t, s)), termMs*uint64(candidateCount(t, s.Era))
	failed := Suspension{Operator: op, Failed: s.Rank(), SinceMs: l.ClockMs, TermMs: first}
	kept := make([]Suspension, 0, len(l.Suspended)+1)
	for _, old := range l.Suspended {
		if old.Operator == op {
			failed.TermMs = min(cmp.Or(termGrowth*old.TermMs, first), longestTerm*first)
		} else {
			kept = append(kept, old)
		}
	}
	l.Suspended = append(kept[max(0, len(kept)+1-MaxSuspensions):], failed)
	return l.withQuorumEligible(t, s.Era)
}

// overdue returns 1 if the suspension's term has ended without a reinstatement, and 0 otherwise.
func (l Leaders) overdue(s *Suspension) int {
	if l.ClockMs >= s.endMs() {
		return 1
	}
	return 0
}

// withQuorumEligible ends suspensions until the eligible operators hold a quorum of the stake. It first reinstates the
// operators whose terms end soonest. Operators whose terms have already ended come last, because they have not been
// seen voting and are probably offline.
func (l Leaders) withQuorumEligible(t Table, era types.Era) Leaders {
	weight, spare := l.leaderWeights(t, era)
	var out []Suspension
	for _, s := range l.Suspended {
		if !s.Over && weight(&s) > 0 {
			out, spare = append(out, s), spare-weight(&s)
		}
	}
	slices.SortStableFunc(out, func(a, b Suspension) int {
		return cmp.Or(cmp.Compare(l.overdue(&a), l.overdue(&b)), cmp.Compare(a.endMs(), b.endMs()))
	})
	for ; spare < 0; out = out[1:] {
		spare += weight(&out[0])
		l = l.endSuspensions(func(s *Suspension) bool { return s.Operator == out[0].Operator })
	}
	return l
}

// candidateCount returns the number of operators that can lead.
func candidateCount(t Table, era types.Era) int {
	if h := HubsOf(t).InEra(era); h != nil {
		return len(h.counts)
	}
	return t.N()
}

// leaderWeights returns how much each suspended operator counts in the election of leaders, and how much of the total
// may be suspended. Hubs are a sample in which more than a third may be offline, so only half of their draws must stay
// eligible.
//
// If few operators have a socket, one can have more draws than that although a quorum does not need it. It may then be
// suspended alone, but only for its term. The few remaining leaders could otherwise refuse to ever reinstate it.
func (l Leaders) leaderWeights(t Table, era types.Era) (weight func(*Suspension) int64, spare int64) {
	weights, spareStake, h := t.Weights(), -int64(t.Quorum()), HubsOf(t).InEra(era)
	for _, w := range weights {
		spareStake += int64(w)
	}
	if spare = spareStake; h != nil {
		spare = int64(len(h.draws) / 2)
	}
	limit := spare
	return func(s *Suspension) int64 {
		switch i, member := t.Index(s.Operator); {
		case !member:
			return 0
		case h == nil:
			return int64(weights[i])
		case int64(weights[i]) <= spareStake && l.overdue(s) == 0:
			return min(int64(h.counts[i]), limit)
		default:
			return int64(h.counts[i])
		}
	}, spare
}
