package epochs

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// shareInterval is how often a node sends an output to its peers while no decided block has it.
	shareInterval = time.Minute
	// probeInterval is how often a waiting member takes one step to measure its speed.
	probeInterval = 5 * time.Minute
)

// beaconEvaluator provides the output for the chain's open beacon input. It evaluates the verifiable delay function
// (VDF) in the background if its turn comes, and otherwise waits for a peer's result. Consensus never waits for it,
// because an epoch without an output uses a fallback seed (docs/internals/protocol.md, section 5).
type beaconEvaluator struct {
	self     types.Address
	path     string // The file with the saved progress.
	delay    beacon.Squarings
	slowdown time.Duration // See Config.SquaringDelay.
	task     func() (beaconTask, error)
	share    func(context.Context, beacon.Output) // Sends an output to the connected operators.
	log      zerolog.Logger

	changed chan struct{}             // Holds a token if the chain has grown, or a peer has sent the output.
	job     atomic.Pointer[beaconJob] // Nil if no input is open.
	missed  atomic.Bool               // See beaconTask.
}

// beaconJob is this node's state for one input.
type beaconJob struct {
	input  types.Hash
	since  time.Time
	output atomic.Pointer[beacon.Output] // The verified output, from this node or a peer.

	// Only beaconEvaluator.run accesses the remaining fields.
	task      beaconTask
	work      *evaluation
	position  int // See beaconPosition.
	member    bool
	started   bool // This node's turn has come.
	delivered bool // The state machine has the output.
	sharedAt  time.Time
	probedAt  time.Time // When the node last took a step only to measure its speed.
}

func (b *beaconEvaluator) wake() {
	select {
	case b.changed <- struct{}{}:
	default:
	}
}

// run follows the chain's inputs until ctx ends or a disk operation fails.
func (b *beaconEvaluator) run(ctx context.Context, deliver func(context.Context, hotshot.Event) error) (err error) {
	for err == nil {
		select {
		case <-ctx.Done():
			err = ctx.Err()
		case <-b.changed:
			err = b.advance(ctx, deliver)
		}
	}
	if j := b.job.Load(); j != nil && j.started {
		err = errors.Join(err, j.work.save())
	}
	return err
}

// advance works on the open input until the chain grows or there is nothing to do.
func (b *beaconEvaluator) advance(ctx context.Context, deliver func(context.Context, hotshot.Event) error) error {
	j, err := b.followChain()
	if j == nil {
		return err
	}
	for more := true; more && j.output.Load() == nil && j.wantsStep(); more = len(b.changed) == 0 {
		if err := j.work.step(ctx); err != nil {
			return err
		}
		if j.work.Finished() {
			return b.finish(ctx, j, deliver)
		}
		if j.started && j.work.spent-j.work.savedAt >= checkpointInterval {
			if err := j.work.save(); err != nil {
				return err
			}
		}
	}
	return b.publish(ctx, j, deliver)
}

// followChain returns the job for the open input, or nil if there is none.
func (b *beaconEvaluator) followChain() (*beaconJob, error) {
	task, err := b.task()
	if err != nil {
		return nil, err
	}
	if !b.missed.Swap(task.missed) && task.missed {
		b.log.Warn().Msg("the randomness beacon had no output in time, so this epoch's leaders were predictable")
	}
	j := b.job.Load()
	if j != nil && j.input != task.input {
		err, j = j.work.discard(), nil
		b.job.Store(nil)
	}
	if err != nil || task.input.IsZero() {
		return nil, err
	}
	if j == nil {
		j = &beaconJob{input: task.input, since: time.Now()}
		if j.work, err = resumeEvaluation(b.path, task.input, b.delay); err != nil {
			return nil, err
		}
		j.work.slowdown, j.started = b.slowdown, j.work.Done() > 0
		b.job.Store(j)
	}
	if j.task.host != task.host {
		j.position, j.member = beaconPosition(task.host, b.self, task.order())
	}
	j.task = task
	return j, nil
}

// wantsStep reports whether this node should work on the VDF now, or measure its speed.
func (j *beaconJob) wantsStep() bool {
	work, measured := j.work.remaining()
	times := beaconTimes{open: time.Since(j.since), left: j.task.left, work: work}
	switch {
	case !j.member:
		return false
	case measured && times.canFinish() && (j.started || times.isTurn(j.position)):
		j.started = true
	case time.Since(j.probedAt) < probeInterval:
		return false
	default:
		j.probedAt = time.Now()
	}
	return true
}

// finish verifies and publishes this node's own result.
func (b *beaconEvaluator) finish(ctx context.Context, j *beaconJob,
	deliver func(context.Context, hotshot.Event) error) error {
	result, err := j.work.Result()
	if err != nil { // The hardware or the saved progress is faulty.
		b.log.Error().Err(err).Msg("restarting the evaluation of the randomness beacon, because its result is invalid")
		b.job.Store(nil)
		return j.work.discard()
	}
	b.log.Debug().Msg("computed the random value that determines an epoch's leaders")
	j.output.Store(&beacon.Output{Input: j.input, Result: result})
	return b.publish(ctx, j, deliver)
}

// publish passes the output to the state machine, and to peers, because this node may not lead for a long time.
func (b *beaconEvaluator) publish(ctx context.Context, j *beaconJob,
	deliver func(context.Context, hotshot.Event) error) error {
	out := j.output.Load()
	if out == nil {
		return nil
	}
	if !j.delivered {
		if j.delivered = true; !j.work.Finished() {
			j.sharedAt = time.Now() // A peer has just sent it to all of its own peers.
		}
		event := hotshot.BeaconEvaluated{Epoch: j.task.host.Epoch() + 1, Input: j.input, Result: out.Result.Encode()}
		if err := deliver(ctx, event); err != nil {
			return err
		}
	}
	if time.Since(j.sharedAt) >= shareInterval {
		b.share(ctx, *out)
		j.sharedAt = time.Now()
	}
	return nil
}

// accept handles a peer's encoded output. It ignores one that this node does not need, and returns an error if it is
// invalid.
func (b *beaconEvaluator) accept(raw []byte) error {
	out, err := beacon.DecodeOutput(raw)
	j := b.job.Load()
	if err != nil || j == nil || j.input != out.Input || j.output.Load() != nil {
		return err
	}
	if err := beacon.Verify(out.Input, b.delay, out.Result); err != nil {
		return err
	}
	j.output.Store(&out)
	b.wake()
	return nil
}
