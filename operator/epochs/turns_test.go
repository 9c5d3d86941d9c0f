package epochs

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
)

// One member starts computing the next random seed at the beginning of the epoch, more follow, and all have started by
// the middle. A non-member never starts.
func TestIsBeaconTurnStaggersMembers(t *testing.T) {
	p := types.DefaultParams()
	members := epochstest.Members(t, 40)
	host, err := committee.New(3, types.Hash{5}, members)
	if err != nil {
		t.Fatal(err)
	}
	working := func(next types.Height) (n int) {
		for _, m := range members {
			if isBeaconTurn(&p, host, m.Operator, next) {
				n++
			}
		}
		return n
	}
	first, before := p.First(3), 0
	if n := working(first - 1); n != 0 {
		t.Errorf("%d work before the epoch", n)
	}
	for done := types.Height(0); done <= p.Last(3)-first; done++ {
		n := working(first + done)
		shift := uint64(done+1) * beaconShifts / p.EpochBlocks
		switch half := 2*uint64(done) >= p.EpochBlocks; {
		case n < before:
			t.Fatalf("%d work after %d blocks, %d did before", n, done, before)
		case half && n != len(members), !half && (n == 0 || n > int(shift)+1):
			t.Fatalf("%d of %d work after %d of %d blocks", n, len(members), done, p.EpochBlocks)
		}
		before = n
	}
	if isBeaconTurn(&p, host, types.Address{1, 2, 3}, p.Last(3)) {
		t.Error("an outsider works")
	}
}

// If the previous operator delivers no valid VDF output, the next one must compute it.
func TestBeaconEvaluatorStartsOnItsTurn(t *testing.T) {
	var turn atomic.Bool
	e := hotshot.EvaluateBeacon{Epoch: 5, Input: types.Hash{7}}
	b := newBeaconEvaluator(t.TempDir(), testDelay, func(types.Epoch) bool { return turn.Load() }, time.Now,
		zerolog.Nop())
	b.enqueue(e)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	answers, ended := make(chan hotshot.BeaconEvaluated, 1), make(chan error, 1)
	go func() {
		ended <- b.run(ctx, func(_ context.Context, ev hotshot.Event) error {
			if !turn.Load() {
				t.Error("it worked before its turn")
			}
			answers <- ev.(hotshot.BeaconEvaluated)
			return nil
		})
	}()
	b.noteDecided(nil)
	b.noteDecided(beacon.Output{Input: types.Hash{8}, Result: someResult(t)}.Encode())
	turn.Store(true)
	b.noteDecided(nil)
	got := <-answers
	result, err := beacon.DecodeResult(got.Result)
	if err == nil {
		err = beacon.Verify(e.Input, testDelay, result)
	}
	if err != nil || got.Input != e.Input {
		t.Errorf("answer for %s: %v", got.Input, err)
	}
	stop()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}
