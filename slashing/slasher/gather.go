package slasher

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// freeRejections is how many invalid pieces of evidence an operator can send in one connection or response before it is
// throttled. Each one costs the slasher a pairing check, or an Ethereum request if its epoch is unknown.
const freeRejections = 16

// rejectionDelay returns how long to stop reading from an operator after this many invalid pieces of evidence.
func rejectionDelay(rejected int) time.Duration {
	return time.Duration(min(max(0, rejected-freeRejections), 20)) * 50 * time.Millisecond
}

// followOperator processes an operator's evidence stream, and reconnects whenever the connection ends.
func (s *Slasher) followOperator(ctx context.Context, from Source) error {
	pause := time.NewTicker(s.set.Poll)
	defer pause.Stop()
	for {
		rejected := 0
		err := from.Follow(ctx, func(e *evidence.Evidence) error {
			good, err := s.receiveEvidence(ctx, from, e, rejected)
			if good || err != nil {
				return err
			}
			rejected++
			return clock.Sleep(ctx, rejectionDelay(rejected))
		})
		if errors.Is(err, ErrDisk) {
			return err
		}
		s.d.Log.Debug().Err(err).Stringer("operator", from).Msg(
			"lost the connection over which an operator sends slashing evidence")
		select {
		case <-ctx.Done():
			return nil
		case <-pause.C:
		}
	}
}

// receiveEvidence verifies and stores evidence from an operator, and reports whether it was valid. Only the first few
// rejections are logged. It only returns an error if the evidence store cannot be written.
func (s *Slasher) receiveEvidence(ctx context.Context, from Source, e *evidence.Evidence,
	rejected int) (good bool, err error) {
	_, err = s.Offer(ctx, e)
	if err == nil || errors.Is(err, ErrDisk) {
		return err == nil, err
	}
	if rejected < freeRejections {
		s.d.Log.Warn().Err(err).Stringer("operator", from).Msg("rejected invalid evidence")
	}
	return false, nil
}

// pollOperators requests the evidence of every operator once, in case a stream missed some, and then checks for forks.
// It only returns an error if the evidence store cannot be written.
func (s *Slasher) pollOperators(ctx context.Context) error {
	reports, reached := s.operators.poll(ctx)
	for _, r := range reports {
		// Certificates are counted separately, because a false stake table on Ethereum makes all of them fail.
		rejected := map[bool]int{}
		for _, e := range slices.Backward(r.cases) { // Process the newest cases first.
			own := e.Provable()
			if rejected[own] == freeRejections {
				continue
			}
			good, err := s.receiveEvidence(ctx, r.from, e, rejected[own])
			if err != nil {
				return err
			}
			if !good {
				rejected[own]++
			}
		}
	}
	return s.findForks(ctx, reached)
}
