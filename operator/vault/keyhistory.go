package vault

import (
	"slices"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// keyHistory is what one source says about the past of a key: a vault, or an entry of an interchange file.
type keyHistory struct {
	journal journal
	record  []byte // the consensus machine's
	whole   bool   // nothing is missing: the key goes on exactly from here
}

// merge joins two sources. The key goes on where one of them stopped only if that one is whole and the other adds
// nothing.
func (p keyHistory) merge(o keyHistory) keyHistory {
	j := p.journal.merge(o.journal)
	switch {
	case p.covers(o) && same(j, p.journal):
		return p
	case o.covers(p) && same(j, o.journal):
		return o
	}
	return keyHistory{journal: j}
}

// covers reports that p's journal can refuse everything that o's key signed. Of a source that is not whole only the
// epoch and the era are certain: nothing later was signed, so a journal that has left that era refuses it all.
func (p keyHistory) covers(o keyHistory) bool {
	return p.whole && (o.whole || o.journal.at().Less(p.journal.at()))
}

// settled is what a vault may hold: a source that is not whole counts as a lost record.
func (p keyHistory) settled() (journal, []byte) {
	if p.whole {
		return p.journal, p.record
	}
	return p.journal.markLost(), nil
}

// at is the epoch and the era of the latest statement.
func (j journal) at() types.Rank { return types.Rank{Epoch: j.epoch, Era: j.era} }

// markLost is the journal of a key that may have signed anything up to the end of this era: it comes back as after a
// loss.
func (j journal) markLost() journal {
	top, _ := j.top()
	top.View = types.ViewEra
	j.lost = &top
	if j.at() != (types.Rank{Epoch: top.Epoch, Era: top.Era}) {
		j = j.moved(top.Epoch, top.Era)
	}
	return j
}

// journalOf is the journal of everything that the consensus machine's record shows as signed.
func journalOf(separator types.Hash, r *hotshot.Record) journal {
	j := journal{epoch: r.Epoch, era: r.Era, justify: r.HighestJustify}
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

// matchRecord holds the journal against the machine's record: whole when both were written at one moment. Whoever
// dropped a mark from one of them, or took them from two files, is found out, because the machine never signs what its
// record does not show.
func (j journal) matchRecord(separator types.Hash, r *hotshot.Record) (_ journal, whole bool) {
	shown := journalOf(separator, r)
	if r.Vote == nil && r.Voted > 0 && len(j.votes) == 1 && j.votes[0].slot.View == r.Voted {
		shown.votes = j.votes // a node that lost the block of its last vote keeps the view alone
	}
	switch at := shown.at(); {
	case j.at().Less(at): // the machine entered this era and has signed nothing in it
		whole = r.Voted == 0 && !shown.hasMarks()
	case j.at() == at:
		whole = sameMarks(j.votes, shown.votes) && sameMarks(j.proposals, shown.proposals) &&
			sameMarks(j.timeouts, shown.timeouts) &&
			(r.Voted == 0 || len(shown.votes) > 0)
	}
	// A journal without any signature cannot be told apart from one whose signatures were removed.
	whole = whole && j.hasMarks()
	// Whoever votes takes the certificate into the record that the vote is justified by.
	whole = whole && (j.epoch != r.Epoch || !r.HighQC.Rank().Less(j.justify))
	return j.merge(shown), whole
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
