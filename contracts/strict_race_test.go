package contracts_test

import (
	"testing"
	"time"

	avs "github.com/espresso-avs/espresso/core/types"
)

// onBothStrictChains runs a test on Ethereum's light client, and on that of a second chain with 1-second blocks.
func onBothStrictChains(t *testing.T, test func(*testing.T, *fixture, *chain)) {
	for name, start := range map[string]func(testing.TB) (*fixture, *chain){
		"Ethereum": strictChain, "second chain": strictRemoteChain,
	} {
		t.Run(name, func(t *testing.T) {
			w, c := start(t)
			test(t, w, c)
		})
	}
}

// An account without stake posts the oldest unposted block just before each of the aggregator's transactions. The
// aggregator builds a new proof after each loss, and must get its recent block in at the second attempt.
func TestStrictLightClientIsNotHeldBackByOldCheckpoints(t *testing.T) {
	onBothStrictChains(t, func(t *testing.T, w *fixture, c *chain) {
		c.to(8)
		must(t, w.l1.Skip(time.Hour))
		recent := c.nextWith(func(b *avs.Words) { b.Header.TimestampMs = w.latest().Time * 1000 }).Height
		tx, err := w.extend(c.extension(0, 1))
		w.sent("old checkpoint", tx, err)
		tx, err = w.extend(c.extension(0, recent))
		w.wantRevert("WrongPreviousBlock", tx, err)

		must(t, w.l1.Mine(40)) // The delay counts seconds, so it does not end early on a chain with fast blocks.
		tx, err = w.extend(c.extension(1, 2))
		w.wantRevert("OldBlockTooSoon", tx, err)
		tx, err = w.extend(c.extension(1, recent))
		w.sent("recent checkpoint", tx, err)
		tx, err = w.extend(c.extension(recent, recent+1))
		w.sent("recent checkpoint with a short step", tx, err)
	})
}

func TestStrictLightClientAcceptsOldRootsLongerStepsAndLaterCalls(t *testing.T) {
	onBothStrictChains(t, func(t *testing.T, w *fixture, c *chain) {
		c.to(params.Root(0) - 1)
		must(t, w.l1.Skip(time.Hour))
		at := avs.Height(0)
		post := func(height avs.Height, reverts bool) {
			t.Helper()
			tx, err := w.extend(c.extension(at, height))
			if reverts {
				w.wantRevert("OldBlockTooSoon", tx, err)
				return
			}
			w.sent("old checkpoint", tx, err)
			at = height
		}
		post(2, false)
		post(5, true)
		post(6, false) // The step is twice as long.
		post(10, true)
		post(params.Root(0), false)
		post(at+1, true)
		must(t, w.l1.Skip(280*time.Second))
		post(at+1, true)
		must(t, w.l1.Skip(20*time.Second))
		post(at+1, false)
	})
}
