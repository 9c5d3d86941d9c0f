package consensus

import (
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

func TestOverdueFetchesLeaveWorkersForOtherSendersAndForVotes(t *testing.T) {
	var f overdueFetches
	started := func(senders int) (count int) {
		for k := range 100 {
			if f.begin(hotshot.PeerOf(types.Address{byte(k % senders)})) {
				count++
			}
		}
		return count
	}
	if one, others := started(1), started(100); one != maxOverduePerSender || one+others != slowWorkers/2 {
		t.Errorf("one sender started %d fetches, and the others %d", one, others)
	}
	if f.end(hotshot.PeerOf(types.Address{}), true); started(1) != 1 {
		t.Error("a finished fetch still counts")
	}
}

func TestNeighborsThatWithholdPayloadsCannotKeepOutOthers(t *testing.T) {
	var f overdueFetches
	for k := range byte(100) {
		withholds := hotshot.PeerOf(types.Address{k})
		if f.begin(withholds) {
			f.end(withholds, false)
		}
	}
	for k := range byte(100) {
		f.begin(hotshot.PeerOf(types.Address{k}))
	}
	if f.total != maxOverdueAfterFailure || !f.begin(hotshot.PeerOf(types.Address{200})) {
		t.Errorf("neighbors that withheld a payload occupy %d workers", f.total)
	}
}
