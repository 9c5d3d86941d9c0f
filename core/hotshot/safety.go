package hotshot

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// ruleset is where safety stands: pure predicates over the record and a block. There is one in the product.
type ruleset struct {
	justify       func(r *Record, s types.Slot) (cert types.QC, tc *types.TC, ok bool)
	mayVote       func(r *Record, current types.View, s types.Slot) bool
	justified     func(b *types.Block) bool
	highQC        func(r *Record) types.QC
	joinsTimeout  func(weight, blocking types.Weight) bool
	commits       func(b, child types.Slot) bool
	raiseHighQC   func(r *Record, q *types.QC)
	isChain       func(b *types.Block) bool
	mayVoteLane   func(r *Record, s types.Slot) bool
	countsAtOnce  func(s types.Slot) bool
	recordsLaneQC func(s types.Slot) bool
	isEndorsed    func(m *Machine, q *types.QC) bool
	bindsTimeouts func(m *Machine, s types.Slot, era types.Era) bool
	mergeLaneQC   func(r *Record, era types.Era, lane types.Lane)
	skipsCoin     bool // an era with recorded lane certificates is left without its coin
	coin          eraCoin
	openingQC     func(h *types.HandOverMsg) types.QC
	persisted     func(r Record) Record
	mayRecover    func(r *Record, m types.Rank) bool
	leaders       func(l committee.Leaders, t committee.Table, parent *types.Words, s types.Slot) committee.Leaders
	reinstate     func(l committee.Leaders, operator types.Address, voted types.Rank) bool

	// laneRootNeedsL1 switches off Rule R13 for lanes. It is set by tests, to behave like release 0.2.0.
	laneRootNeedsL1 bool
}

var theRules = ruleset{isEndorsed: isEndorsed, justify: justify, mayVote: mayVote, justified: justified, highQC: highQC,
	joinsTimeout: joinsTimeout, commits: commits, raiseHighQC: raiseHighQC,
	mayVoteLane: mayVoteLane, countsAtOnce: countsAtOnce, recordsLaneQC: recordsLaneQC, mergeLaneQC: mergeLaneQC,
	coin: protocolCoin{}, bindsTimeouts: bindsTimeouts, isChain: isChain, openingQC: openingQC, persisted: persisted,
	mayRecover: mayRecover,
	leaders:    committee.Leaders.Next, reinstate: committee.Leaders.MayReturn}

// justify. Rule R2: the certificate of the view before, or the highest one and the timeout certificate of the view
// before.
func justify(r *Record, s types.Slot) (cert types.QC, tc *types.TC, ok bool) {
	if followsView(s, r.HighQC.Slot) {
		return r.HighQC, nil, true
	}
	tc = r.HighTC
	return r.HighQC, tc, tc != nil && tc.View+1 == s.View
}

// mayVote. Rule R3: one vote a view, upwards; none at or below a view that was given up; none in an era that was given
// up.
func mayVote(r *Record, current types.View, s types.Slot) bool {
	return s.Epoch == r.Epoch && s.Era == r.Era && !r.EraTimedOut && s.View >= current && s.View > r.Voted &&
		s.View > r.TimedOut
}

// justified. Rule R3: the justify is of the view before (or the hand-over at view 1), or a timeout certificate of the
// view before shows that nobody of its quorum had a higher one. There is deliberately no check against one's own lock.
func justified(b *types.Block) bool {
	if !b.Slot.Era.Steady() {
		return laneJustified(b)
	}
	return followsView(b.Slot, b.Words.Justify) || gapAllowed(b)
}

func followsView(s, justify types.Slot) bool {
	if justify.IsHandOver() {
		return s.Epoch == justify.Epoch && s.Era == 0 && s.View == 1
	}
	return justify.Epoch == s.Epoch && justify.Era == s.Era && justify.View+1 == s.View
}

func gapAllowed(b *types.Block) bool {
	t := b.TC
	return t != nil && t.Epoch == b.Slot.Epoch && t.Era == b.Slot.Era && t.View+1 == b.Slot.View &&
		!b.Words.Justify.Rank().Less(t.High())
}

// highQC. Rule R4: a timeout names the highest endorsed certificate.
func highQC(r *Record) types.QC { return r.HighQC }

// joinsTimeout. Rule R5: timeouts of blocking weight carry one away; at least one of them is honest.
func joinsTimeout(weight, blocking types.Weight) bool { return weight >= blocking }

// gaveUp reports whether a view of the current era was given up; view 0, with which eras after a fallback begin, by its
// timeout.
func (r *Record) gaveUp(v types.View) bool {
	if v == 0 {
		t := r.Timeout
		return t != nil && t.Body.Epoch == r.Epoch && t.Body.Era == r.Era
	}
	return r.TimedOut >= v
}

// commits. Rule R6: certificates at consecutive views of one era.
func commits(b, child types.Slot) bool {
	return b.Epoch == child.Epoch && b.Era == child.Era && b.Lane == child.Lane && b.View+1 == child.View
}

// raiseHighQC. Rules R3, R8, R11: the high QC only grows.
func raiseHighQC(r *Record, q *types.QC) {
	if r.HighQC.Rank().Less(q.Rank()) {
		r.HighQC = *q
	}
}

// isChain. Rule R12: a closing block is no part of the chain.
func isChain(b *types.Block) bool { return !b.Closing() }

// openingQC. Rule R12: whatever pair proves a hand-over, it is one certificate, of the last block, at rank (e+1, 0, 0).
func openingQC(h *types.HandOverMsg) types.QC { return h.Cert() }

// persisted. Section 7: all of the record outlives the process.
func persisted(r Record) Record { return r }

// recordVote is the one write that goes with a vote (Rule R3).
func (r *Record) recordVote(rules *ruleset, b *types.Block, hash types.Hash) types.Vote {
	vote := types.Vote{Slot: b.Slot, Block: hash, Justify: b.Words.Justify.Rank()}
	r.Voted, r.Vote = b.Slot.View, &vote
	rules.raiseHighQC(r, &b.Cert)
	if r.HighestJustify.Less(vote.Justify) {
		r.HighestJustify = vote.Justify
	}
	return vote
}

// recordTimeout is the one write that goes with a timeout (Rule R4). It refuses to name a rank below a vote's justify:
// that would be a lie (E3).
func (r *Record) recordTimeout(v types.View, cert types.QC) (types.Timeout, error) {
	t := types.Timeout{Epoch: r.Epoch, Era: r.Era, View: v, High: cert.Rank()}
	if t.High.Less(r.HighestJustify) {
		return t, fmt.Errorf("%w: timeout for %d would name rank %s, votes followed %s", ErrState, v, t.High,
			r.HighestJustify)
	}
	if v != types.ViewEra {
		r.TimedOut = v
	}
	r.Timeout = &SignedTimeout{t, cert}
	return t, nil
}
