package epochs

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

const (
	// squaringsPerStep is how much of the verifiable delay function is computed between two checks of the context. It
	// takes about 30 ms.
	squaringsPerStep beacon.Squarings = 20_000
	// checkpointInterval is how often the progress of the verifiable delay function is saved, and so the most that a
	// crash can lose. A checkpoint is up to 1.1 MB, and an evaluation on mainnet takes more than an hour.
	checkpointInterval = 5 * time.Minute
)

// evaluationSlots limits the concurrent evaluations of the verifiable delay function in this process. It leaves one
// core free for consensus, even if the process runs several operators, as a devnet does. Go polls the network late when
// all cores are busy, which can make views time out.
var evaluationSlots = make(chan struct{}, max(1, runtime.GOMAXPROCS(0)-1))

// beaconEvaluator computes the randomness beacon by evaluating the verifiable delay function (VDF) in the background,
// one input at a time. It saves its progress, so that it can resume after a restart. Consensus never waits for it,
// because any operator's result will do, and an epoch without one uses a fallback seed (docs/internals/protocol.md,
// section 5).
type beaconEvaluator struct {
	dir    string
	delay  beacon.Squarings
	isTurn func(types.Epoch) bool // Reports whether this node should have started computing an epoch's seed.
	now    func() time.Time
	log    zerolog.Logger

	mu           sync.Mutex // Guards queue.
	queue        []hotshot.EvaluateBeacon
	queueChanged chan struct{} // Holds a token if the queue has changed, or the chain has grown while work is queued.
}

func newBeaconEvaluator(dir string, delay beacon.Squarings, isTurn func(types.Epoch) bool, now func() time.Time,
	log zerolog.Logger) *beaconEvaluator {
	return &beaconEvaluator{dir: dir, delay: delay, isTurn: isTurn, now: now, log: log,
		queueChanged: make(chan struct{}, 1)}
}

// maxEvaluations is the capacity of the queue of VDF evaluations. The random seeds of two epochs can be due at the same
// time.
const maxEvaluations = 4

// enqueue adds a VDF evaluation. If the queue is full, it drops the oldest, which is obsolete by then.
func (b *beaconEvaluator) enqueue(e hotshot.EvaluateBeacon) {
	b.mu.Lock()
	if !slices.Contains(b.queue, e) {
		b.queue = append(b.queue, e)
		b.queue = b.queue[max(0, len(b.queue)-maxEvaluations):]
	}
	b.mu.Unlock()
	b.wake()
}

func (b *beaconEvaluator) wake() {
	select {
	case b.queueChanged <- struct{}{}:
	default:
	}
}

// dropThrough removes the VDF evaluations for all epochs up to and including the given one, which has already begun.
func (b *beaconEvaluator) dropThrough(through types.Epoch) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.queue = slices.DeleteFunc(b.queue, func(e hotshot.EvaluateBeacon) bool { return e.Epoch <= through })
}

// noteDecided handles a decided block and its VDF output, if it has one. It drops the evaluation for that output. It
// also wakes the evaluator, because members start evaluating at different block heights (see isBeaconTurn) and this
// node's may have come.
func (b *beaconEvaluator) noteDecided(output []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.queue) == 0 {
		return
	}
	// Package verify ensures that any VDF output in a block decodes.
	if out, err := beacon.DecodeOutput(output); err == nil {
		b.queue = slices.DeleteFunc(b.queue, func(e hotshot.EvaluateBeacon) bool { return e.Input == out.Input })
	}
	b.wake()
}

// next returns the oldest queued VDF evaluation that this node should have started. Operators start one after another.
func (b *beaconEvaluator) next() (hotshot.EvaluateBeacon, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	i := slices.IndexFunc(b.queue, func(e hotshot.EvaluateBeacon) bool { return b.isTurn(e.Epoch) })
	if i < 0 {
		return hotshot.EvaluateBeacon{}, false
	}
	return b.queue[i], true
}

func (b *beaconEvaluator) remove(e hotshot.EvaluateBeacon) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.queue = slices.DeleteFunc(b.queue, func(o hotshot.EvaluateBeacon) bool { return o == e })
}

// isWanted reports whether the VDF evaluation e is still queued. It is removed once a block has its output or its epoch
// begins.
func (b *beaconEvaluator) isWanted(e hotshot.EvaluateBeacon) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Contains(b.queue, e)
}

// run evaluates queued inputs until ctx ends or a disk operation fails.
func (b *beaconEvaluator) run(ctx context.Context, deliver func(context.Context, hotshot.Event) error) error {
	for {
		e, ok := b.next()
		if !ok {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-b.queueChanged:
			}
			continue
		}
		result, err := b.evaluate(ctx, e)
		if err != nil {
			return err
		}
		b.remove(e)
		if result == nil {
			continue
		}
		b.log.Debug().Uint64("epoch", uint64(e.Epoch)).Msg(
			"computed the random value that determines an epoch's leaders")
		if err := deliver(ctx, hotshot.BeaconEvaluated{Epoch: e.Epoch, Input: e.Input, Result: result}); err != nil {
			return err
		}
	}
}

// evaluate returns the encoded VDF result, or nil if it is no longer needed.
func (b *beaconEvaluator) evaluate(ctx context.Context, e hotshot.EvaluateBeacon) ([]byte, error) {
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case evaluationSlots <- struct{}{}:
		defer func() { <-evaluationSlots }()
	}
	at, err := b.resumeEvaluation(e.Input)
	if err != nil {
		return nil, err
	}
	saved := b.now()
	for !at.Finished() {
		if ctx.Err() != nil {
			return nil, errors.Join(ctx.Err(), b.saveCheckpoint(at))
		}
		if !b.isWanted(e) {
			return nil, nil
		}
		at = at.Advance(squaringsPerStep)
		if now := b.now(); now.Sub(saved) >= checkpointInterval {
			saved = now
			if err := b.saveCheckpoint(at); err != nil {
				return nil, err
			}
		}
	}
	r, err := at.Result()
	if err != nil {
		// The VDF result is wrong, so the hardware or the saved progress is faulty. Another operator can provide the
		// result.
		b.log.Error().Err(err).Uint64("epoch", uint64(e.Epoch)).Msg(
			"discarding the random value computed for leader election, because it failed verification")
		return nil, b.removeCheckpoint()
	}
	return r.Encode(), b.removeCheckpoint()
}

func (b *beaconEvaluator) checkpointPath() string { return filepath.Join(b.dir, "beacon") }

// resumeEvaluation resumes the VDF from its saved progress if that is for this input, and starts a new evaluation
// otherwise.
func (b *beaconEvaluator) resumeEvaluation(input types.Hash) (beacon.Evaluation, error) {
	raw, err := os.ReadFile(b.checkpointPath())
	switch {
	case err == nil:
		if at, err := beacon.Decode(raw); err == nil && at.Input() == input && at.Delay() == b.delay {
			return at, nil
		}
	case !errors.Is(err, fs.ErrNotExist):
		return beacon.Evaluation{}, fmt.Errorf("read VDF checkpoint: %w", err)
	}
	return beacon.New(input, b.delay)
}

// saveCheckpoint atomically replaces the saved progress of the VDF evaluation.
func (b *beaconEvaluator) saveCheckpoint(at beacon.Evaluation) error {
	if err := atomicfile.Write(b.checkpointPath(), at.Encode(), 0o600); err != nil {
		return fmt.Errorf("save VDF checkpoint: %w", err)
	}
	return nil
}

func (b *beaconEvaluator) removeCheckpoint() error {
	if err := os.Remove(b.checkpointPath()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove VDF checkpoint: %w", err)
	}
	return nil
}
