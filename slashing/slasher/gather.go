package slasher

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/evidencesource"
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
			if err := s.receiveEvidence(ctx, from, e, rejected); err == nil || errors.Is(err, ErrDisk) {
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

// receiveEvidence calls Offer, and logs the first few rejections of an operator's evidence.
func (s *Slasher) receiveEvidence(ctx context.Context, from Source, e *evidence.Evidence, rejected int) error {
	_, err := s.Offer(ctx, e)
	switch {
	case err == nil || errors.Is(err, ErrDisk) || rejected >= freeRejections:
	case errors.Is(err, evidencesource.ErrUnverified):
		s.d.Log.Warn().Err(err).Stringer("operator", from).Msg("failed to verify evidence; retrying at the next poll")
	default:
		s.d.Log.Warn().Err(err).Stringer("operator", from).Msg("rejected invalid evidence")
	}
	return err
}

// pollOperators requests the evidence of every operator once, in case a stream missed some, and then checks for forks.
// It only returns an error if the evidence store cannot be written.
func (s *Slasher) pollOperators(ctx context.Context) error {
	reports, reached := s.operators.poll(ctx)
	for _, r := range reports {
		if err := s.receiveReport(ctx, r); err != nil {
			return err
		}
	}
	s.operators.record(ctx, reports)
	return s.findForks(ctx, reached)
}

// receiveReport stores a node's evidence, and marks the report as incomplete if some of it cannot be verified. That
// only counts against this node, because any node can invent an epoch.
func (s *Slasher) receiveReport(ctx context.Context, r *report) error {
	// Certificates are counted separately, because a false stake table on Ethereum makes all of them fail.
	rejected := map[bool]int{}
	for _, e := range slices.Backward(r.cases) { // Process the newest cases first.
		own := e.Provable()
		if rejected[own] == freeRejections {
			continue
		}
		err := s.receiveEvidence(ctx, r.from, e, rejected[own])
		if errors.Is(err, ErrDisk) {
			return err
		}
		if err != nil {
			rejected[own]++
		}
		if r.incomplete == nil && errors.Is(err, evidencesource.ErrUnverified) {
			r.incomplete = fmt.Errorf("%s: %w", r.from, err)
		}
	}
	return nil
}
