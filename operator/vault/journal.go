package vault

import (
	"slices"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/types"
)

// mark records the slot (epoch, era, view and lane) and digest of one vote, proposal or timeout that the key may have
// signed.
type mark struct {
	slot   types.Slot
	digest types.Hash
}

// journal holds all the state that decides whether a statement may be signed.
//
// It is a value type, and reserve returns a modified copy. The vault only adopts that copy after it has been synced. If
// the journal were modified in place, a failed write would leave a mark in memory that is not on disk, and a retry
// could sign the statement without any durable record of it.
type journal struct {
	epoch types.Epoch // The epoch of the latest statement that could conflict with another. It never decreases.
	// That statement's era, a run of views in one consensus mode. It never decreases within an epoch.
	era       types.Era
	votes     []mark // The latest vote in an era with leaders, or all votes in a leaderless fallback era.
	proposals []mark // The latest proposal in an era with leaders, or all proposals in a fallback era.
	timeouts  []mark // The latest timeout in this era, if there is one.
	// justify is the rank of the highest parent QC among the blocks that this key voted for in this epoch. It leaves
	// out the second block of a lane (one operator's chain in a leaderless fallback era), unless that lane is in
	// elected. A timeout that reports a lower rank would be slashable (offense E3).
	justify types.Rank
	elected types.ElectedLanes // The lanes that this epoch's timeouts may name (see elected.go).
	resumed resumed            // The latest signed authorization to restart the L1 light client.
	// lostAt is set if the signing history was lost. The key may have signed up to approximately this epoch, era and
	// view (see canSignIn).
	lostAt  *types.Rank
	retired bool // Set if the key has moved to another machine. Nothing that could conflict is signed here.
}

// resumed holds the contents of the latest Resume statement, which authorizes restarting the L1 light client. The zero
// value means that none was signed.
type resumed struct {
	epoch    types.Epoch
	height   types.Height
	block    types.Hash
	treeRoot types.Hash
	l1       uint64
	digest   types.Hash
}

// maxMarks is the most votes or proposals that are remembered at once. In a leaderless fallback era, each operator
// proposes two blocks.
const maxMarks = 2 * types.MaxOperators

// reserve checks that s is safe to sign, and returns a journal that covers it. It returns a *Refusal otherwise. The
// result known is true if the journal does not need to change, either because it already contains s or because s is not
// bound to a slot. Unknown statement types are rejected, so that a new type cannot be signed before it has a rule here.
//
// A retired journal rejects all slot-bound statements. It no longer learns what the key signs on the other machine, so
// none of its checks would be meaningful.
func (j journal) reserve(s types.Statement, digest types.Hash) (next journal, known bool, err error) {
	if j.retired && bindsSlot(s) {
		return j, false, refuse(RefusedRetired,
			"this slashing protection database was retired because the key moved to another machine")
	}
	switch s := s.(type) {
	case types.Vote:
		return j.vote(s, digest)
	case types.Proposal:
		return j.propose(s, digest)
	case types.Timeout:
		return j.timeout(s, digest)
	case types.Coin:
		return j.coin(s)
	case types.Toss:
		return j.coin(types.Coin(s))
	case types.Election:
		return j.coin(types.Coin{Epoch: s.Epoch, Era: s.Era})
	case types.Resume:
		return j.resume(s, digest)
	case types.Availability, types.PeerAuth, types.Dealing, types.Ready, types.Complaint, types.Overdue,
		fair.Received, fair.Complete, blob.Receipt:
		return j, true, nil
	default:
		return j, false, refuse(RefusedKind, "unsupported statement type %T", s)
	}
}

// bindsSlot reports whether a statement is tied to a position in the chain, such as a view or a height, so that two
// statements of its type can conflict.
func bindsSlot(s types.Statement) bool {
	switch s.(type) {
	case types.Availability, types.PeerAuth, types.Dealing, types.Ready, types.Complaint, types.Overdue,
		fair.Received, fair.Complete, blob.Receipt:
		return false
	}
	return true
}

// enter advances the journal to the given epoch and era. It rejects earlier ones (docs/internals/protocol.md, section
// 4).
//
// This check is what makes it safe to discard the marks of earlier eras. Without it, an attacker could replay a
// proposal from an old era, and the journal could not tell that the key had already voted in that slot.
func (j journal) enter(epoch types.Epoch, era types.Era) (journal, error) {
	at, to := types.Rank{Epoch: j.epoch, Era: j.era}, types.Rank{Epoch: epoch, Era: era}
	switch {
	case to.Less(at):
		return j, refuse(RefusedRegression, "cannot sign in epoch %d era %d after signing in epoch %d era %d", epoch,
			era, j.epoch,
			j.era)
	case !j.canSignIn(epoch, era):
		return j, refuse(RefusedLost,
			"cannot sign in epoch %d era %d: the safety record was lost at about %s, so the key may already have "+
				"signed there", epoch, era, *j.lostAt)
	case to == at:
		return j, nil
	}
	return j.advanceTo(epoch, era), nil
}

// advanceTo returns the journal for a later era (a run of views within an epoch), without the statements of the
// previous one. The highest QC that a vote built on is only reset when the epoch changes, because a timeout that
// under-reports it is slashable anywhere in the epoch (offense E3).
func (j journal) advanceTo(epoch types.Epoch, era types.Era) journal {
	if epoch != j.epoch {
		j.justify, j.elected = types.Rank{}, nil
	}
	j.epoch, j.era = epoch, era
	j.votes, j.proposals, j.timeouts = nil, nil, nil
	return j
}

// canSignIn reports whether an era is beyond everything that a lost record can have contained
// (docs/internals/protocol.md, section 7). It is always true if no record was lost.
//
// Let m be lostAt, the highest rank that a quorum of peers reported having signed. Entering an era requires a
// certificate from a quorum, and any two quorums share an honest operator. The key can therefore have been at most one
// step ahead of m. That step leads either to the era after m.Era, or through a handover to the first two eras of the
// next epoch. Signing in any of those eras could conflict with a forgotten signature, so they are all excluded.
func (j journal) canSignIn(epoch types.Epoch, era types.Era) bool {
	switch {
	case j.lostAt == nil:
		return true
	case epoch < j.lostAt.Epoch:
		return false
	case epoch == j.lostAt.Epoch:
		return era > j.lostAt.Era && era-j.lostAt.Era > 1
	case epoch-j.lostAt.Epoch == 1:
		return era >= 2
	}
	return true
}

// vote applies the voting rules. It prevents two votes for one position in the chain (offense E1). It also prevents a
// vote that would make an earlier timeout slashable for under-reporting the high QC (offense E3).
func (j journal) vote(v types.Vote, digest types.Hash) (journal, bool, error) {
	j, err := j.enterSlot(v.Slot)
	if err != nil {
		return j, false, err
	}
	if known, err := check(j.votes, v.Slot, digest); known || err != nil {
		return j, known, err
	}
	// Rule R12: the parent QC of a vote (its justify) must be from an earlier point of the same epoch, so it is never
	// below the epoch's start. The check for under-reported QCs in timeout compares ranks within one epoch, and relies
	// on this.
	if !v.Justify.Less(v.Slot.Rank()) || v.Justify.Epoch != v.Slot.Epoch {
		return j, false, refuse(RefusedShape, "vote for slot %s has the invalid justify rank %s", v.Slot, v.Justify)
	}
	// Rule R3: never vote in or below a view that this key has timed out. A timeout for a whole era covers every view.
	// The timeout reported the node's highest QC at that time. A later vote that builds on a higher QC would make that
	// timeout slashable for under-reporting (offense E3). It could also help to commit a block that the timeout
	// certificate lets the next leader abandon.
	if len(j.timeouts) > 0 && v.Slot.View <= j.timeouts[0].slot.View {
		return j, false, refuse(RefusedTimedOut, "vote for slot %s after the timeout of %s", v.Slot, j.timeouts[0].slot)
	}
	j.votes = add(j.votes, v.Slot, digest)
	// Remember the QC that this vote builds on, so that no later timeout reports a lower one (offense E3). In a
	// fallback era, each operator proposes a chain of two blocks (a lane). A vote for the second block only counts for
	// the offense if that lane is elected, which the journal usually learns later (see elect). Counting all of those
	// votes would block legitimate timeouts.
	if (v.Slot.Lane == 0 || v.Slot.View == 1 || v.Slot.Lane == j.elected.Of(v.Slot.Era)) && j.justify.Less(v.Justify) {
		j.justify = v.Justify
	}
	return j, false, nil
}

// propose applies the proposal rules, which prevent two proposals for one position in the chain (offense E2).
func (j journal) propose(p types.Proposal, digest types.Hash) (journal, bool, error) {
	j, err := j.enterSlot(p.Slot)
	if err != nil {
		return j, false, err
	}
	if known, err := check(j.proposals, p.Slot, digest); known || err != nil {
		return j, known, err
	}
	// Rule R7: after a timeout for a whole era (a run of views in one consensus mode), the key signs nothing new in
	// that era.
	if len(j.timeouts) > 0 && j.timeouts[0].slot.View == types.ViewEra {
		return j, false, refuse(RefusedTimedOut, "proposal for slot %s after its era timed out", p.Slot)
	}
	j.proposals = add(j.proposals, p.Slot, digest)
	return j, false, nil
}

// timeout applies the timeout rules. It prevents a timeout that reports a lower QC than an earlier vote built on
// (offense E3).
func (j journal) timeout(t types.Timeout, digest types.Hash) (journal, bool, error) {
	slot := types.Slot{Epoch: t.Epoch, Era: t.Era, View: t.View}
	if !known(slot, true) {
		return j, false, refuse(RefusedShape, "timeout in the fallback era %d", t.Era)
	}
	// Rule R12: the highest QC that a timeout reports must be in the timeout's own epoch, so it is never below the
	// epoch's start.
	if t.High.Epoch != t.Epoch {
		return j, false, refuse(RefusedShape, "timeout of epoch %d with high rank %s", t.Epoch, t.High)
	}
	j, err := j.enter(t.Epoch, t.Era)
	if err != nil {
		return j, false, err
	}
	if known, err := check(j.timeouts, slot, digest); known || err != nil {
		return j, known, err
	}
	// Rule R4: a node's current view is never below its latest vote. A timeout for an earlier view means that the state
	// machine has lost state.
	if len(j.votes) > 0 && t.View < j.votes[0].slot.View {
		return j, false, refuse(RefusedRegression, "timeout of %s after the vote for %s", slot, j.votes[0].slot)
	}
	// Rule R4: the timeout must report a QC at least as high as the parent QC of every block that this key has voted
	// for. A block is committed when a quorum votes for its child, and every timeout certificate includes an honest
	// member of that quorum. That member's high QC forces the next leader to extend the committed block.
	// Under-reporting it could cause a fork, which is why it is offense E3.
	if t.High.Less(j.justify) {
		return j, false, refuse(RefusedLowTimeout, "timeout of %s with high rank %s below the voted justify %s", slot,
			t.High, j.justify)
	}
	// A lost record may have had a vote that builds on any QC of the eras that canSignIn excludes.
	if !j.canSignIn(t.High.Epoch, t.High.Era) {
		return j, false, refuse(RefusedLowTimeout, "timeout of %s with high rank %s: the safety record was lost at "+
			"about %s, so the key may have voted on a higher QC", slot, t.High, *j.lostAt)
	}
	if err := j.checkElected(t); err != nil {
		return j, false, err
	}
	j.timeouts = []mark{{slot, digest}}
	return j, false, nil
}

// coin applies Rule R10 to a Coin or Toss statement, which helps to reveal the common coin that ends a leaderless
// fallback era. An era has only one statement of each of these types, so two cannot conflict. The only check is that
// the era does not go backward.
func (j journal) coin(c types.Coin) (journal, bool, error) {
	if c.Era.Steady() {
		return j, false, refuse(RefusedShape, "coin share for the steady era %d", c.Era)
	}
	next, err := j.enter(c.Epoch, c.Era)
	return next, err == nil && next.epoch == j.epoch && next.era == j.era, err
}

// resume applies the rules for Resume statements (docs/admin/deploying.md). The epoch, the height and the L1 block
// never decrease, so an attacker cannot obtain a signature that restarts the light client from an older snapshot. Only
// one block may be signed for each height, so the key cannot endorse two different chains.
//
// A newer L1 block at the same height is allowed, so that a Resume that expired before it was submitted can be
// replaced. The same L1 block is allowed for a later epoch, because the first two epochs share one, and because an
// epoch that keeps the previous stake table also keeps its L1 block.
func (j journal) resume(r types.Resume, digest types.Hash) (journal, bool, error) {
	last := j.resumed
	next := resumed{r.Epoch, r.Height, r.Block, r.TreeRoot, r.L1.Number, digest}
	switch {
	case last == next:
		return j, true, nil
	case r.L1.Number < last.l1 || r.L1.Number == last.l1 && r.Epoch == last.epoch || r.Epoch < last.epoch ||
		r.Epoch == last.epoch && r.Height < last.height:
		return j, false, refuse(RefusedRegression,
			"Resume at epoch %d, height %d, L1 block %d, after one at %d, %d, %d",
			r.Epoch, r.Height, r.L1.Number, last.epoch, last.height, last.l1)
	case last.l1 > 0 && r.Epoch == last.epoch && r.Height == last.height &&
		(r.Block != last.block || r.TreeRoot != last.treeRoot):
		return j, false, refuse(RefusedConflict,
			"a Resume for a different block was already signed at epoch %d, height %d", r.Epoch,
			r.Height)
	}
	j.resumed = next
	return j, false, nil
}

func (j journal) enterSlot(s types.Slot) (journal, error) {
	if !known(s, false) {
		return j, refuse(RefusedShape, "slot %s is neither a steady view nor a lane height", s)
	}
	return j.enter(s.Epoch, s.Era)
}

// known reports whether the protocol allows a timeout at position s, or a vote or proposal if timeout is false.
func known(s types.Slot, timeout bool) bool {
	switch {
	case timeout:
		return s.Era.Steady() && s.Lane == 0
	case s.Era.Steady():
		return s.Lane == 0 && s.View >= 1 && s.View != types.ViewEra
	}
	return s.Lane >= 1 && s.Lane <= types.MaxOperators && (s.View == 1 || s.View == 2)
}

// check compares a statement with the recorded ones of its type (marks). It reports an identical statement as known. It
// rejects a different statement for a recorded position, which would be a slashable double vote or proposal. While one
// leader proposes per view, it also rejects an earlier view, because only the latest statement is recorded, so a
// conflict there cannot be ruled out.
func check(marks []mark, s types.Slot, digest types.Hash) (known bool, err error) {
	for _, m := range marks {
		switch {
		case m.slot == s && m.digest == digest:
			return true, nil
		case m.slot == s:
			return false, refuse(RefusedConflict,
				"slot %s is already reserved for digest %s, so digest %s cannot be signed", s, m.digest, digest)
		case s.Era.Steady() && s.View < m.slot.View:
			return false, refuse(RefusedRegression, "slot %s is older than the signed slot %s", s, m.slot)
		}
	}
	return false, nil
}

// add returns a copy of marks that also records the statement with this position and digest. While one leader proposes
// per view, it replaces the previous one.
func add(marks []mark, s types.Slot, digest types.Hash) []mark {
	if s.Era.Steady() {
		return []mark{{s, digest}}
	}
	return append(slices.Clip(marks), mark{s, digest})
}
