package vault

import (
	"slices"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// keyHistory is the signing history of a key according to one source, which is a vault or an entry of an exported file.
type keyHistory struct {
	journal journal
	record  []byte // The saved consensus state (the safety record).
	intact  bool   // Set if nothing is missing, so that the key can resume from this state.
}

// merge combines two histories. The result is only intact if one of them is intact and the other adds nothing to it.
// Otherwise neither one's saved consensus state reflects all signatures, and resuming from one could make the state
// machine contradict the other.
func (k keyHistory) merge(o keyHistory) keyHistory {
	j := k.journal.merge(o.journal)
	switch {
	case k.covers(o) && equalJournals(j, k.journal):
		return k
	case o.covers(k) && equalJournals(j, o.journal):
		return o
	}
	return keyHistory{journal: j}
}

// covers reports whether the history k can be relied on to account for everything that was signed according to o. If o
// is incomplete, only its epoch and era (a run of views within the epoch) can be trusted. In that case k must be in a
// later era, where it rejects everything from o's era.
func (k keyHistory) covers(o keyHistory) bool {
	return k.intact && (o.intact || o.journal.at().Less(k.journal.at()))
}

// resolve returns the list of signed statements and the consensus state to store. An incomplete history is treated as
// lost.
func (k keyHistory) resolve() (journal, []byte) {
	if k.intact {
		return k.journal, k.record
	}
	return k.journal.markLost(), nil
}

// at returns the epoch, and the era within it, of the latest signed statement.
func (j journal) at() types.Rank { return types.Rank{Epoch: j.epoch, Era: j.era} }

// markLost returns the journal for a key that may have signed anything up to the end of its current era (a run of views
// within an epoch). The key then has to recover as if its signing history were lost.
func (j journal) markLost() journal {
	top, _ := j.top()
	top.View = types.ViewEra
	j.lostAt = &top
	if j.at() != (types.Rank{Epoch: top.Epoch, Era: top.Era}) {
		j = j.advanceTo(top.Epoch, top.Era)
	}
	return j
}

// journalOf returns a signing history with every statement that the saved consensus state r shows as signed.
func journalOf(separator types.Hash, r *hotshot.Record) journal {
	j := journal{epoch: r.Epoch, era: r.Era, justify: r.HighestJustify}
	j.elected, _ = r.Elected.Before(r.Era)
	sign := func(list *[]mark, s types.Slot, of types.Statement) {
		*list = append(*list, mark{s, types.Digest(separator, of)})
	}
	for _, v := range r.LaneVotes {
		sign(&j.votes, v.Slot, v)
	}
	if v := r.Vote; v != nil {
		sign(&j.votes, v.Slot, *v)
	}
	for _, b := range []*types.Block{r.Proposed, r.Lanes[0], r.Lanes[1]} {
		if b != nil {
			sign(&j.proposals, b.Slot, types.Proposal{Slot: b.Slot, Block: b.Hash()})
		}
	}
	if t := r.Timeout; t != nil {
		sign(&j.timeouts, types.Slot{Epoch: t.Body.Epoch, Era: t.Body.Era, View: t.Body.View}, t.Body)
	}
	return j
}

// matchRecord merges the saved consensus state (the safety record) into the signing history j, and reports whether the
// two were written at the same moment. The state machine records every statement before it requests the signature, so
// both list the same statements. A difference reveals that a statement was removed from one of them, or that they come
// from different files.
func (j journal) matchRecord(separator types.Hash, r *hotshot.Record) (_ journal, intact bool) {
	shown := journalOf(separator, r)
	if r.Vote == nil && r.Voted > 0 && len(j.votes) == 1 && j.votes[0].slot.View == r.Voted {
		shown.votes = j.votes // If a node lost the block of its last vote, its safety record only has that vote's view.
	}
	switch at := shown.at(); {
	case j.at().Less(at): // The state machine has entered a later epoch or era, but not signed in it.
		intact = r.Voted == 0 && !shown.hasMarks()
	case j.at() == at:
		intact = sameMarks(j.votes, shown.votes) && sameMarks(j.proposals, shown.proposals) &&
			sameMarks(j.timeouts, shown.timeouts) &&
			(r.Voted == 0 || len(shown.votes) > 0)
	}
	// A signing history without any signature cannot be told apart from one whose signatures were removed.
	intact = intact && j.hasMarks()
	// Voting raises the high QC to the QC that the vote builds on. Consensus state with a lower high QC is therefore
	// older than the signing history.
	intact = intact && (j.epoch != r.Epoch || !r.HighQC.Rank().Less(j.justify))
	joined := j.merge(shown)
	if len(shown.elected) > 0 { // The same holds for the votes that the elected lanes make binding.
		intact = intact && slices.Equal(joined.elected, shown.elected) && !r.HighQC.Rank().Less(joined.justify)
	}
	return joined, intact
}

func (j journal) hasMarks() bool { return len(j.votes)+len(j.proposals)+len(j.timeouts) > 0 }

func sameMarks(a, b []mark) bool {
	if len(a) != len(b) {
		return false
	}
	for _, m := range a {
		if !slices.Contains(b, m) {
			return false
		}
	}
	return true
}
