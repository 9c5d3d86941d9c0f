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
	if f.end(hotshot.PeerOf(types.Address{})); started(1) != 1 {
		t.Error("a finished fetch still counts")
	}
}
