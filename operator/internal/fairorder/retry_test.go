package fairorder

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/types"
)

func TestServiceRepeatsNothingThatOnlyWaitsForSpace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChain(t, 1)
		c.congested.Store(true)
		c.isReleased("slow", 100)
		// Blocks must arrive between ticks. A tick may otherwise find the pool empty before the block has been read.
		time.Sleep(time.Millisecond)
		for range 2 { // One block orders the list, and a later one orders the cut-off.
			c.congested.Store(false)
			c.decide(1)
			c.congested.Store(true)
			c.decide(100)
		}
		if synctest.Wait(); len(c.lists) != 1 || c.cutOffs != 1 || !slices.Contains(c.released, "slow") {
			t.Errorf("%d lists and %d cut-offs delivered %q, want one of each", len(c.lists), c.cutOffs, c.released)
		}
	})
}

func TestServiceCollectsALostCutOffAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChain(t, 1)
		c.leader = func(_ types.Height, txs [][]byte) [][]byte {
			if fair.IsList(txs[0]) {
				return txs
			}
			c.leader = nil
			return nil
		}
		if !c.isReleased("late", 2*saltBlocks) {
			t.Error("the cut-off was not collected again")
		}
	})
}

// The mempool keeps a transaction that is final in a block which the node has skipped and cannot download.
func TestServiceRetriesAlthoughASubmissionStaysInTheMempool(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChain(t, 1)
		c.stuck.Store(true)
		c.isReleased("first", 20)
		c.leader = func(types.Height, [][]byte) [][]byte {
			c.leader = nil
			return nil
		}
		if !c.isReleased("lost", 400) {
			t.Error("the list was not submitted again")
		}
	})
}
