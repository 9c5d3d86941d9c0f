package rollup

import (
	"context"
	"errors"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/clock"
)

// Poster posts the sequencer's checkpoints to Ethereum until ctx ends, at most once per interval.
type Poster func(ctx context.Context, every time.Duration) error

// checkpointWatcher is the part of the L1 reader (type Ethereum) that tells whether a sequencer checkpoint is overdue.
type checkpointWatcher interface {
	checkpointAge() uint64
	Updated() <-chan struct{}
	duration(ctx context.Context, blocks uint64) (time.Duration, error)
}

// standby is a backup for the aggregators, which normally post the sequencer's checkpoints to Ethereum. After a number
// of L1 blocks without a checkpoint, the rollup assumes a sequencer outage and rolls back blocks. standby starts
// posting after half of that number, so that this does not happen merely because the aggregators are offline.
type standby struct {
	threshold uint64 // L1 blocks without a checkpoint until the rollup assumes a sequencer outage
	l1        checkpointWatcher
	post      Poster
	log       zerolog.Logger
}

func (s *standby) run(ctx context.Context) error {
	for {
		if err := s.waitUntil(ctx, true); err != nil {
			return err
		}
		s.log.Warn().Uint64("l1_blocks", s.l1.checkpointAge()).
			Msg("the sequencer's checkpoint on Ethereum is overdue; this node is now posting checkpoints")
		if err := s.postUntilFinalized(ctx); err != nil && ctx.Err() == nil {
			s.log.Error().Err(err).Msg("failed to post checkpoints; retrying")
		}
		if err := clock.Sleep(ctx, time.Second); err != nil {
			return err
		}
	}
}

// postUntilFinalized posts checkpoints until Ethereum has finalized one from any account.
func (s *standby) postUntilFinalized(ctx context.Context) error {
	every, err := s.l1.duration(ctx, s.threshold/4)
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	finalized := errors.New("a checkpoint was finalized")
	go func() {
		if s.waitUntil(ctx, false) == nil {
			stop(finalized)
		}
	}()
	if err := s.post(ctx, every); !errors.Is(context.Cause(ctx), finalized) {
		return err
	}
	return nil
}

// waitUntil waits until a checkpoint is overdue, or until it is no longer overdue.
func (s *standby) waitUntil(ctx context.Context, overdue bool) error {
	for {
		updated := s.l1.Updated()
		if (s.l1.checkpointAge() >= max(s.threshold/2, 1)) == overdue {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-updated:
		}
	}
}

// checkpointAge returns the number of finalized L1 blocks since the last checkpoint.
func (e *Ethereum) checkpointAge() uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.final.Number - min(e.final.Number, e.checkpoint.L1)
}

// duration returns how long Ethereum took to produce the given number of its latest finalized blocks. It returns at
// least one second.
func (e *Ethereum) duration(ctx context.Context, blocks uint64) (time.Duration, error) {
	last := e.Final()
	first, err := e.Block(ctx, last.Number-min(last.Number, blocks))
	return max(time.Duration(last.Seconds-min(last.Seconds, first.Seconds))*time.Second, time.Second), err
}
