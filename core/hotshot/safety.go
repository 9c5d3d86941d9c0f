package hotshot

import (
	"bytes"
	"fmt"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// ruleset holds the predicates on which safety depends. They are fields so that tests can break one at a time.
// Production code always uses defaultRules.
//
// # Why honest nodes never commit conflicting blocks
//
// Assume that less than one third of the stake is Byzantine. Any two quorums then have an honest operator in common.
//
// Claim 1: each view certifies at most one block. An honest operator votes once per view (mayVote), and it records the
// vote on disk before it signs. Two certificates for one view would need two votes from the honest operator that their
// quorums share.
//
// Claim 2: if block B of view v is committed, every block that is certified in a later view extends B. B is committed
// because its child was certified in view v+1 (commits). A quorum voted for that child, and each honest voter raised
// its high QC to B's certificate in the same write (recordVote). It voted before it timed out any view from v+1 on
// (mayVote), so all of those timeouts report a rank of at least v (recordTimeout).
//
// Now take a block that is certified in a view w > v+1. Honest voters accept it in only two cases (justified). If it
// extends the certificate of view w-1, that block extends B by induction. Otherwise it carries a TC for view w-1, and
// extends a certificate that is at least as high as any that the TC reports. The TC's quorum includes an honest
// operator that voted for B's child, so that certificate has a view between v and w-1. By claim 1 and induction, its
// block is B or extends B.
//
// The argument carries over to fallback eras, in which only the lane that the coin elects counts (isEndorsed). The era
// timeout certificate plays the role of the TC when the era starts (laneJustified), and the TC for view 0 does so when
// it ends (exitFallback). It carries over to the next epoch because all of that epoch's blocks extend the committed
// last block of this one (openingQC).
//
// A fork therefore requires more than one third of the stake to break one of two rules: vote twice in a slot (offense
// E1), or under-report the high QC in a timeout (offense E3). Both can be proven to the slashing contract. For a vote
// for the second block of a lane, that needs timeouts that name the elected lanes (namesOwnLanes). core/model checks
// the argument exhaustively for small committees.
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
	namesOwnLanes func(m *Machine, era types.Era, root types.Hash) bool
	// skipsCoin is set by tests. It lets a node leave a fallback era without that era's common coin, even if it has
	// recorded certificates of chains that the coin might elect.
	skipsCoin  bool
	coin       eraCoin
	openingQC  func(h *types.HandOverMsg) types.QC
	persisted  func(r Record) Record
	mayRecover func(r *Record, m types.Rank) bool
	leaders    func(l committee.Leaders, t committee.Table, parent *types.Words, s types.Slot) committee.Leaders
	reinstate  func(l committee.Leaders, operator types.Address, voted types.Rank) bool

	// The following rules keep an epoch with hubs live.
	endsEra           func(complaints, quorum types.Weight) bool
	hubsInEra         func(h *committee.Hubs, era types.Era) *committee.Hubs
	hasLane           func(lanes *committee.Lanes, i types.OperatorIndex) bool
	hasWaitedForLanes func(lanes *committee.Lanes, ticks int) bool
	omitsOverdue      func(m *Machine) bool
	proposesOverdue   func(s types.Slot) bool
	priorityOf        func(m *Machine, s types.Signed[types.Overdue]) int
	satisfiesRound    func(ordered, waiting int) bool
	isNearTip         func(round, now uint64) bool
	isRoundExpired    func(r *overdueRound, now uint64) bool
	isOmitted         func(blocks int, taus uint64) bool
	goesFirst         func(r, other *overdueRound) bool
	forgiveOverdue    func(m *Machine)
	passOnLanes       func(m *Machine)
	rootHasFailed     func(m *Machine) bool
	coinTurn          func(position uint64) int
	breakTie          func(signers, others []byte) int
	isRecent          func(m *Machine, b *types.Block) bool
	hasDealtCoin      func(m *Machine) bool
	isSecondOfEra     func(s types.Slot, parent *types.Block) bool
	namesSigners      func(b *types.Block) bool
	mayOffer          func(m *Machine, b *types.Block, a *Agenda, com verify.Committee) bool
	isNamingSlot      func(m *Machine, b, parent *types.Block) bool
	holdsNamedCoin    func(m *Machine, n *blockNode) bool

	// laneRootNeedsL1 makes the block that fixes a future stake table read it from Ethereum even in a fallback era,
	// contrary to Rule R13. Tests set it to behave like release 0.2.0.
	laneRootNeedsL1 bool
	maxDeclinedEras int // see renewal.go
}

var defaultRules = ruleset{
	justify:       justify,
	mayVote:       mayVote,
	justified:     justified,
	highQC:        highQC,
	joinsTimeout:  joinsTimeout,
	commits:       commits,
	raiseHighQC:   raiseHighQC,
	isChain:       isChain,
	mayVoteLane:   mayVoteLane,
	countsAtOnce:  countsAtOnce,
	recordsLaneQC: recordsLaneQC,
	isEndorsed:    isEndorsed,
	bindsTimeouts: bindsTimeouts,
	mergeLaneQC:   mergeLaneQC,
	namesOwnLanes: namesOwnLanes,
	coin:          protocolCoin{},
	openingQC:     openingQC,
	persisted:     persisted,
	mayRecover:    mayRecover,
	leaders:       committee.Leaders.Next,
	reinstate:     committee.Leaders.MayReturn,

	endsEra:           isMajority,
	hubsInEra:         (*committee.Hubs).InEra,
	hasLane:           (*committee.Lanes).Has,
	hasWaitedForLanes: hasWaitedForLanes,
	omitsOverdue:      omitsOverdue,
	proposesOverdue:   func(types.Slot) bool { return true },
	priorityOf:        (*Machine).priorityOf,
	satisfiesRound:    func(ordered, waiting int) bool { return ordered >= waiting },
	isNearTip:         isNearTip,
	isRoundExpired:    isRoundExpired,
	isOmitted:         isOmitted,
	goesFirst:         func(r, other *overdueRound) bool { return r.sinceMs < other.sinceMs },
	forgiveOverdue:    (*Machine).forgiveOverdue,
	passOnLanes:       (*Machine).passOnLanes,
	rootHasFailed:     rootHasFailed,
	coinTurn:          coinTurn,
	breakTie:          bytes.Compare,
	isRecent:          (*Machine).isRecent,
	hasDealtCoin:      (*Machine).hasDealtCoin,
	isSecondOfEra:     isSecondOfEra,
	namesSigners:      namesSigners,
	mayOffer:          (*Machine).mayOffer,
	isNamingSlot:      (*Machine).isNamingSlot,
	holdsNamedCoin:    (*Machine).holdsNamedCoin,

	maxDeclinedEras: maxDeclinedEras,
}

// justify returns the certificates for a proposal in slot s (Rule R2): the QC of the previous view, or else the high QC
// together with the TC of the previous view. ok is false if the leader has neither.
func justify(r *Record, s types.Slot) (cert types.QC, tc *types.TC, ok bool) {
	if followsView(s, r.HighQC.Slot) {
		return r.HighQC, nil, true
	}
	tc = r.HighTC
	return r.HighQC, tc, tc != nil && tc.View+1 == s.View
}

// mayVote reports whether this node may vote in a slot outside fallback eras (Rule R3). It votes at most once per view,
// and never in or before a view that it has timed out. A vote after a timeout would be unsafe, because the timeout has
// already reported a high QC that does not reflect the vote. A later leader could then use it to abandon a committed
// block.
func mayVote(r *Record, current types.View, s types.Slot) bool {
	return s.Epoch == r.Epoch && s.Era == r.Era && !r.EraTimedOut && s.View >= current && s.View > r.Voted &&
		s.View > r.TimedOut
}

// justified reports whether a block extends a certificate that is high enough (Rule R3). That is the certificate of the
// previous view, or one that is at least as high as all those reported in a TC for the previous view.
//
// The voter deliberately does not compare it with its own high QC. The TC already proves that no committed block is
// lost. With such a check, a leader would have to wait for the high QC of every honest node before it proposes.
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

// highQC returns the certificate that a timeout reports, which is the highest one, ignoring fallback chains that the
// common coin did not elect (Rule R4).
func highQC(r *Record) types.QC { return r.HighQC }

// joinsTimeout reports whether the timeouts of others make this node time out too (Rule R5). More than one third of the
// stake includes an honest operator, so Byzantine operators cannot end a view by themselves.
func joinsTimeout(weight, blocking types.Weight) bool { return weight >= blocking }

// hasTimedOut reports whether this node has timed out view v of the current era. Only an era that follows a fallback
// has a view 0.
func (r *Record) hasTimedOut(v types.View) bool {
	if v == 0 {
		t := r.Timeout
		return t != nil && t.Body.Epoch == r.Epoch && t.Body.Era == r.Era
	}
	return r.TimedOut >= v
}

// commits reports whether certificates for a block and its child commit the block (Rule R6). The views must be
// consecutive. If there were a gap, a conflicting block could have been certified in between, and later leaders could
// extend that one.
func commits(b, child types.Slot) bool {
	return b.Epoch == child.Epoch && b.Era == child.Era && b.Lane == child.Lane && b.View+1 == child.View
}

// raiseHighQC replaces the high QC if q is higher. The high QC never decreases (Rules R3, R8 and R11).
func raiseHighQC(r *Record, q *types.QC) {
	if r.HighQC.Rank().Less(q.Rank()) {
		r.HighQC = *q
	}
}

// isChain reports whether a block is part of the chain. Closing blocks, the empty blocks that only make an epoch's last
// block final, are not (Rule R12).
func isChain(b *types.Block) bool { return !b.Closing() }

// openingQC returns the certificate that starts an epoch (Rule R12). It always certifies the previous epoch's last
// block at rank (e+1, 0, 0), regardless of which later blocks proved it final. All nodes therefore start from the same
// certificate.
func openingQC(h *types.HandOverMsg) types.QC { return h.Cert() }

// persisted returns the part of the record that survives a restart, which is all of it.
func persisted(r Record) Record { return r }

// recordVote updates the safety record for a vote, and returns the vote (Rule R3). Raising the high QC in the same
// write guarantees that later timeouts report the QC that the block extends, even after a crash.
func (r *Record) recordVote(rules *ruleset, b *types.Block, hash types.Hash) types.Vote {
	vote := types.Vote{Slot: b.Slot, Block: hash, Justify: b.Words.Justify.Rank()}
	r.Voted, r.Vote = b.Slot.View, &vote
	rules.raiseHighQC(r, &b.Cert)
	if r.HighestJustify.Less(vote.Justify) {
		r.HighestJustify = vote.Justify
	}
	return vote
}

// recordTimeout updates the safety record for a timeout, and returns the timeout (Rule R4). It fails if cert is below
// the QC extended by a block that the key has voted for, because signing that would be the slashable offense E3.
func (r *Record) recordTimeout(v types.View, cert types.QC, elected types.Hash) (types.Timeout, error) {
	t := types.Timeout{Epoch: r.Epoch, Era: r.Era, View: v, High: cert.Rank(), Elected: elected}
	if t.High.Less(r.HighestJustify) {
		return t, fmt.Errorf("%w: the timeout for view %d would report rank %s, but this node has voted on top of "+
			"rank %s", ErrState, v, t.High,
			r.HighestJustify)
	}
	if v != types.ViewEra {
		r.TimedOut = v
	}
	r.Timeout = &SignedTimeout{t, cert}
	return t, nil
}
