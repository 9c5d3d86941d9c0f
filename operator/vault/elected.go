package vault

import (
	"slices"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// A vote for the second block of a lane counts for offense E3 if a later timeout names that lane as the winner of its
// fallback era (Rule R14). The journal does not verify coins, and does not need to. It accepts any one winner per era,
// counts the key's vote in that lane from then on, and rejects timeouts that name a different winner.

// electRecorded applies the lanes in the safety record under which the statements will be signed.
func (j journal) electRecorded(record []byte, statements []types.Statement) (journal, error) {
	if !slices.ContainsFunc(statements, bindsSlot) {
		return j, nil
	}
	return j.elect(hotshot.RecordedLanes(record))
}

// elect fixes the winners of an epoch's first fallback eras. It rejects a list that contradicts an earlier one.
func (j journal) elect(epoch types.Epoch, lanes types.ElectedLanes) (journal, error) {
	if len(lanes) == 0 || epoch < j.epoch {
		return j, nil
	}
	if epoch > j.epoch {
		j = j.advanceTo(epoch, 0)
	}
	n := min(len(lanes), len(j.elected))
	if !slices.Equal(lanes[:n], j.elected[:n]) {
		return j, refuse(RefusedConflict, "the elected lanes of epoch %d differ from the recorded ones", epoch)
	}
	for i := n; i < len(lanes); i++ {
		first := types.Rank{Epoch: epoch, Era: types.Era(2*i + 1), View: 1}
		if j.justify.Less(first) && j.mayHaveVoted(types.Slot{Epoch: epoch, Era: first.Era, View: 2, Lane: lanes[i]}) {
			j.justify = first
		}
	}
	if n < len(lanes) {
		j.elected = lanes
	}
	return j, nil
}

// mayHaveVoted reports whether the key may have voted in a fallback slot of the journal's epoch. It assumes so if the
// votes of that era have been discarded or lost.
func (j journal) mayHaveVoted(s types.Slot) bool {
	return s.Era < j.era || !j.canSignIn(s.Epoch, s.Era) ||
		slices.ContainsFunc(j.votes, func(m mark) bool { return m.slot == s })
}

// checkElected rejects a timeout that names other lanes than the journal's. A timeout that names none is safe, because
// no vote for a second block counts against it.
func (j journal) checkElected(t types.Timeout) error {
	if lanes, _ := j.elected.Before(t.Era); !t.Elected.IsZero() && t.Elected != lanes.Root() {
		return refuse(RefusedConflict, "the timeout of epoch %d era %d does not name the recorded elected lanes",
			t.Epoch, t.Era)
	}
	return nil
}

// shareElected gives two journals of one epoch the same lanes. If they disagree, both lose their lanes, which makes
// elect assume a vote in every lane of the earlier eras.
func shareElected(a, b journal) (journal, journal) {
	if a.epoch != b.epoch {
		return a, b
	}
	a, errA := a.elect(b.epoch, b.elected)
	b, errB := b.elect(a.epoch, a.elected)
	if errA != nil || errB != nil {
		a.elected, b.elected = nil, nil
	}
	return a, b
}
