package epochs

import (
	"context"
	"errors"
	"math/bits"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
)

// testDelay is the length of the VDF that the tests compute. Each squaring waits in virtual time.
const testDelay = 2040

var testInput = types.Hash{7}

// mainnetBeacon returns how long the VDF of a mainnet deployment takes on the fastest core in core/beacon/doc.go, and
// how long an epoch lasts at a block rate.
func mainnetBeacon(blocksPerSecond int) (evaluation, epoch time.Duration) {
	mainnet := deploy.Conditions{Window: 100_800, L1Block: 12 * time.Second, Finality: 96,
		ViewTimeout: 2 * time.Second, L1Delay: 30 * time.Second}
	var p types.Params
	mainnet.Fill(&p)
	return time.Duration(p.BeaconSteps) * 1610 * time.Nanosecond,
		time.Duration(p.EpochBlocks) * time.Second / time.Duration(blocksPerSecond)
}

// beaconNetwork runs the evaluators of a committee in virtual time.
type beaconNetwork struct {
	t         *testing.T
	nodes     []*beaconEvaluator // In the order in which they start.
	task      beaconTask
	deadline  time.Time // Zero if the input stays open.
	delivered atomic.Int64
}

func newBeaconNetwork(t *testing.T, n int) *beaconNetwork {
	members := epochstest.Members(t, n)
	w := &beaconNetwork{t: t, nodes: make([]*beaconEvaluator, n),
		task: beaconTask{input: testInput, host: beaconHost(t, members), left: noDeadline}}
	evaluation, _ := mainnetBeacon(1)
	for _, m := range members {
		position, _ := beaconPosition(w.task.host, m.Operator, testInput)
		w.nodes[position] = &beaconEvaluator{self: m.Operator, path: filepath.Join(t.TempDir(), "beacon"),
			delay: testDelay, slowdown: evaluation / testDelay, task: w.currentTask, share: w.share,
			changed: make(chan struct{}, 1)}
	}
	return w
}

func (w *beaconNetwork) currentTask() (beaconTask, error) {
	task := w.task
	if !w.deadline.IsZero() {
		task.left = time.Until(w.deadline)
	}
	return task, nil
}

func (w *beaconNetwork) share(_ context.Context, out beacon.Output) {
	for _, b := range w.nodes {
		if err := b.accept(out.Encode()); err != nil {
			w.t.Error(err)
		}
	}
}

// run runs the nodes until all have the output or the limit has passed, and returns that time.
func (w *beaconNetwork) run(limit time.Duration) time.Duration {
	ctx, stop := context.WithCancel(w.t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	for _, b := range w.nodes {
		running.Go(func() {
			err := b.run(ctx, func(context.Context, hotshot.Event) error { w.delivered.Add(1); return nil })
			if !errors.Is(err, context.Canceled) {
				w.t.Error(err)
			}
		})
	}
	began := time.Now()
	for ; time.Since(began) < limit && !w.isDone(); time.Sleep(30 * time.Second) {
		for _, b := range w.nodes {
			b.wake()
		}
	}
	return time.Since(began)
}

func (w *beaconNetwork) isDone() bool { return int(w.delivered.Load()) == len(w.nodes) }

func TestBeaconOfMainnetCostsLittleAndHasAnOutputIfItCan(t *testing.T) {
	for name, c := range map[string]struct {
		rate, offline int // A rate of 0 means that the input stays open.
		wantOutput    bool
	}{
		"protocol 6":                      {0, 0, true},
		"protocol 6, the first 3 offline": {0, 3, true},
		"idle":                            {1, 0, true},
		"idle, the first 3 offline":       {1, 3, true},
		"under load":                      {8, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newBeaconNetwork(t, 64)
				w.nodes = w.nodes[c.offline:]
				evaluation, epoch := mainnetBeacon(max(c.rate, 1))
				period := evaluation*time.Duration(10+6*bits.Len(uint(c.offline)))/10 + 2*time.Minute
				if c.rate > 0 {
					w.deadline, period = time.Now().Add(epoch), epoch
				}
				took, started, spent := w.run(period), 0, time.Duration(0)
				for _, b := range w.nodes {
					if j := b.job.Load(); j.started {
						started, spent = started+1, spent+j.work.spent
					}
				}
				percent := 100 * spent.Seconds() / period.Seconds() / 64
				t.Logf("%d evaluators, %v, %.1f%% of a core for the mean node", started, took, percent)
				if w.isDone() != c.wantOutput || (started > 0) != c.wantOutput || percent > 5 {
					t.Errorf("%d nodes have the output", w.delivered.Load())
				}
			})
		})
	}
}

// A proposer with a third of the stake can vary the input until its operators have about a dozen of the first places.
func TestBeaconOutlastsManySilentEvaluators(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newBeaconNetwork(t, 16)
		w.nodes = w.nodes[15:]
		if evaluation, _ := mainnetBeacon(1); w.run(4*evaluation) > evaluation*35/10 {
			t.Error("the 16th member did not start in the fourth turn")
		}
	})
}

func TestBeaconEvaluatorMeasuresAgainAfterASlowStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newBeaconNetwork(t, 1)
		_, epoch := mainnetBeacon(1)
		w.deadline = time.Now().Add(epoch)
		w.nodes[0].slowdown *= 3
		w.run(time.Minute)
		w.nodes[0].job.Load().work.slowdown /= 3
		if w.run(time.Until(w.deadline)); !w.isDone() {
			t.Error("the node never started")
		}
	})
}

func TestBeaconEvaluatorResumesAfterARestartAndThenRemovesItsFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newBeaconNetwork(t, 2)
		w.nodes = w.nodes[1:] // A restart must not make it wait for its turn again.
		evaluation, _ := mainnetBeacon(1)
		b := w.nodes[0]
		w.run(evaluation * 12 / 10)
		b.job.Store(nil)
		if w.isDone() || w.run(evaluation) > evaluation/2 {
			t.Fatal("the evaluation started too early, or lost its progress")
		}
		w.task.input = types.Hash{}
		if _, err := b.followChain(); err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(b.path); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("the file of a decided output remains: %v", err)
		}
	})
}

func TestBeaconEvaluatorRejectsAFalseOutput(t *testing.T) {
	b := newBeaconNetwork(t, 1).nodes[0]
	j, err := b.followChain()
	if err != nil {
		t.Fatal(err)
	}
	short, err := beacon.New(testInput, 1)
	if err != nil {
		t.Fatal(err)
	}
	result, err := short.Advance(1).Advance(1).Result()
	if err != nil {
		t.Fatal(err)
	}
	if b.accept(beacon.Output{Input: testInput, Result: result}.Encode()) == nil || b.accept([]byte{1}) == nil ||
		b.accept(beacon.Output{Input: types.Hash{8}, Result: result}.Encode()) != nil || j.output.Load() != nil {
		t.Error("want errors for false outputs, and no effect from that of another input")
	}
}

// Saved VDF progress that is half written, or for a different input, must only cost time.
func TestEvaluationIgnoresInvalidCheckpoint(t *testing.T) {
	path := filepath.Join(t.TempDir(), "beacon")
	other, err := beacon.New(types.Hash{8}, testDelay)
	if err != nil {
		t.Fatal(err)
	}
	for name, raw := range map[string][]byte{"of another input": other.Advance(100).Encode(), "torn": {1, 2, 3}} {
		if err := os.WriteFile(path, raw, 0o600); err != nil {
			t.Fatal(err)
		}
		if at, err := resumeEvaluation(path, testInput, testDelay); err != nil || at.Done() != 0 ||
			at.Input() != testInput {
			t.Errorf("%s: the evaluation is not new: %v", name, err)
		}
	}
}
