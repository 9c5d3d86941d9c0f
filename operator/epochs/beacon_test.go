package epochs

import (
	"context"
	"errors"
	"os"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// testDelay is a VDF length that takes two steps of work, plus the proof.
const testDelay = 2 * squaringsPerStep

// always reports that this node should start the VDF evaluation, for any epoch.
func always(types.Epoch) bool { return true }

// evaluateBeacon runs an evaluator on one input until it delivers a result or ctx ends. The evaluator reads the clock
// before it starts and after each step. Each reading advances the clock by one checkpoint interval, and calls looked.
func evaluateBeacon(ctx context.Context, t *testing.T, dir string,
	looked func(n int), e hotshot.EvaluateBeacon) (result []byte) {
	t.Helper()
	n := 0
	b := newBeaconEvaluator(dir, testDelay, always, func() time.Time {
		n++
		looked(n)
		return time.Unix(0, 0).Add(time.Duration(n) * checkpointInterval)
	}, zerolog.Nop())
	b.enqueue(e)
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	err := b.run(ctx, func(_ context.Context, ev hotshot.Event) error {
		result = ev.(hotshot.BeaconEvaluated).Result
		stop()
		return nil
	})
	if !errors.Is(err, context.Canceled) {
		t.Fatalf("run: %v", err)
	}
	return result
}

// A VDF evaluation must resume from its saved progress if the node is stopped during the evaluation, or killed after
// saving.
func TestBeaconEvaluatorResumesFromCheckpoint(t *testing.T) {
	dir, e := t.TempDir(), hotshot.EvaluateBeacon{Epoch: 2, Input: types.Hash{7}}
	ctx, kill := context.WithCancel(t.Context())
	defer kill()
	if evaluateBeacon(ctx, t, dir, func(n int) {
		if n == 2 { // The first step is done.
			kill()
		}
	}, e) != nil {
		t.Fatal("a stopped worker answered")
	}
	at, err := newBeaconEvaluator(dir, testDelay, always, time.Now, zerolog.Nop()).resumeEvaluation(e.Input)
	if err != nil || at.Done() != squaringsPerStep {
		t.Fatalf("the checkpoint holds %d squarings (%v), want %d", at.Done(), err, squaringsPerStep)
	}
	result, err := beacon.DecodeResult(evaluateBeacon(t.Context(), t, dir, func(int) {}, e))
	if err == nil {
		err = beacon.Verify(e.Input, testDelay, result)
	}
	if err != nil {
		t.Fatal(err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) != 0 {
		t.Errorf("a finished beacon leaves %v (%v)", left, err)
	}
}

func TestBeaconEvaluatorDropsDecidedInput(t *testing.T) {
	b := newBeaconEvaluator(t.TempDir(), testDelay, always, time.Now, zerolog.Nop())
	settled, open := hotshot.EvaluateBeacon{Epoch: 2, Input: types.Hash{7}}, hotshot.EvaluateBeacon{Epoch: 3,
		Input: types.Hash{8}}
	b.enqueue(settled)
	b.enqueue(open)
	b.noteDecided(nil)
	if !b.isWanted(settled) {
		t.Error("a block without an output ended it")
	}
	b.noteDecided(beacon.Output{Input: settled.Input, Result: someResult(t)}.Encode())
	if b.isWanted(settled) || !b.isWanted(open) {
		t.Error("the output of one input ends the work for it, and no other")
	}
}

// someResult returns the result of an arbitrary VDF evaluation.
func someResult(t *testing.T) beacon.Result {
	t.Helper()
	at, err := beacon.New(types.Hash{1}, 1)
	if err != nil {
		t.Fatal(err)
	}
	r, err := at.Advance(1).Advance(1).Result()
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// Saved VDF progress that is half written, or for a different input, must only cost time.
func TestBeaconEvaluatorIgnoresInvalidCheckpoint(t *testing.T) {
	dir, e := t.TempDir(), hotshot.EvaluateBeacon{Epoch: 2, Input: types.Hash{7}}
	other, err := beacon.New(types.Hash{8}, testDelay)
	if err != nil {
		t.Fatal(err)
	}
	b := newBeaconEvaluator(dir, testDelay, always, time.Now, zerolog.Nop())
	for name, raw := range map[string][]byte{"of another input": other.Advance(squaringsPerStep).Encode(),
		"torn": {1, 2, 3}} {
		if err := os.WriteFile(b.checkpointPath(), raw, 0o600); err != nil {
			t.Fatal(err)
		}
		if at, err := b.resumeEvaluation(e.Input); err != nil || at.Done() != 0 || at.Input() != e.Input {
			t.Errorf("%s: goes on at %d (%v)", name, at.Done(), err)
		}
	}
}

func FuzzDecodeEpochRecord(f *testing.F) {
	o := epochRecord{table: types.Hash{1}, seed: types.Hash{2}, coinSeed: types.Hash{3}, l1: types.L1Ref{Number: 4,
		Hash: types.Hash{5}}}
	f.Add(o.encode())
	o.protocol, o.dialable, o.offline = types.ProtocolHubs, "\x07", "\x03"
	f.Add(o.encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if o, err := decodeEpochRecord(b); err == nil && string(o.encode()) != string(b) {
			t.Fatalf("two encodings of one opening: %x", b)
		}
	})
}
