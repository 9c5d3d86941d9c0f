package slasher

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// The number of blocks that are read from each branch around the lowest height at which two operators differ. The
// conflicting certificates are within a few blocks of that height. If views timed out in between, their timeout
// certificates are in the next block.
const (
	blocksBelowFork = 2
	blocksAboveFork = 24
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
	var failures []error
	for _, from := range s.d.Sources {
		requestCtx, cancel := context.WithTimeout(ctx, s.set.Timeout)
		cases, err := from.Evidence(requestCtx)
		cancel()
		if err != nil {
			s.d.Log.Debug().Err(err).Stringer("operator", from).Msg("failed to get evidence from operator")
			failures = append(failures, err)
			continue
		}
		// Certificates are counted separately, because a false stake table on Ethereum makes all of them fail.
		rejected := map[bool]int{}
		for _, e := range slices.Backward(cases) { // Process the newest cases first.
			own := e.Provable()
			if rejected[own] == freeRejections {
				continue
			}
			good, err := s.receiveEvidence(ctx, from, e, rejected[own])
			if err != nil {
				return err
			}
			if !good {
				rejected[own]++
			}
		}
	}
	s.recordPoll(failures)
	return s.findForks(ctx)
}

// finalTip is an operator and its latest checkpoint.
type finalTip struct {
	from  Source
	proof *types.Checkpoint
}

// findForks checks whether two operators have finalized different blocks at the same height.
func (s *Slasher) findForks(ctx context.Context) error {
	var tips []finalTip
	for _, from := range s.d.Sources {
		requestCtx, cancel := context.WithTimeout(ctx, s.set.Timeout)
		c, err := from.Latest(requestCtx)
		cancel()
		if err == nil {
			tips = append(tips, finalTip{from, c})
		}
	}
	if len(tips) < 2 {
		return nil
	}
	// Each round compares a different operator with all the others. That limits the number of requests, and a dishonest
	// operator cannot hide a fork between two honest ones.
	s.nextComparison++
	one := tips[s.nextComparison%len(tips)]
	for _, other := range tips {
		if other.from == one.from {
			continue
		}
		if err := s.compareOperators(ctx, one, other); errors.Is(err, ErrDisk) {
			return err
		} else if err != nil {
			s.d.Log.Debug().Err(err).Stringer("one", one.from).Stringer("other", other.from).
				Msg("could not compare two operators' chains to check for a fork")
		}
	}
	return nil
}

// compareOperators compares the blocks of two operators at the highest height that both have finalized. If they differ,
// it finds the height at which they diverge and collects evidence from both branches.
func (s *Slasher) compareOperators(ctx context.Context, a, b finalTip) error {
	ctx, cancel := context.WithTimeout(ctx, 10*s.set.Timeout)
	defer cancel()
	top := min(a.proof.Parent.Height, b.proof.Parent.Height)
	same, err := sameBlock(ctx, a.from, b.from, top)
	if err != nil || same {
		return err
	}
	low, high := types.Height(0), top // Binary search: the blocks match at low and differ at high.
	for high-low > 1 {
		middle := low + (high-low)/2
		same, err = sameBlock(ctx, a.from, b.from, middle)
		pruned := errors.Is(err, operatorapi.ErrPruned) // Only the blocks that both still have can be evidence.
		if err != nil && !pruned {
			return err
		}
		if same || pruned {
			low = middle
		} else {
			high = middle
		}
	}
	seen := forkKey{high, min(top, high+blocksAboveFork), a.from.String(), b.from.String()}
	if s.forks[seen] {
		return nil
	}
	s.d.Log.Error().Uint64("height", uint64(high)).Stringer("one", a.from).Stringer("other", b.from).
		Msg("fork detected: two operators decided different blocks")
	if err := s.offerFork(ctx, high, top, a.from, b.from); err != nil {
		return err
	}
	s.forks[seen] = true
	return nil
}

// forkKey identifies a fork between two operators whose evidence has already been collected, with the range of heights
// that was compared.
type forkKey struct {
	part, top  types.Height
	one, other string
}

func sameBlock(ctx context.Context, a, b Source, h types.Height) (bool, error) {
	one, err := a.Block(ctx, h)
	if err != nil {
		return false, fmt.Errorf("block %d of %s: %w", h, a, err)
	}
	other, err := b.Block(ctx, h)
	if err != nil {
		return false, fmt.Errorf("block %d of %s: %w", h, b, err)
	}
	return one.Hash() == other.Hash(), nil
}

// offerFork collects the certificates of both branches around the height at which they diverge, and stores all evidence
// that they yield.
func (s *Slasher) offerFork(ctx context.Context, part, top types.Height, sources ...Source) error {
	t := evidence.NewTranscript(s.d.Domain, s.tables.At(ctx))
	epochs := map[types.Epoch]bool{}
	for _, from := range sources {
		for h := part - min(part, blocksBelowFork); h <= min(top, part+blocksAboveFork); h++ {
			b, err := from.Block(ctx, h)
			if err != nil {
				continue // Other blocks or operators may have the certificates that are needed.
			}
			epochs[b.Slot.Epoch] = true
			if err := t.AddBlock(b); err != nil {
				s.d.Log.Debug().Err(err).Stringer("operator", from).Uint64("height", uint64(h)).
					Msg("rejected invalid certificate")
			}
			if c, err := from.Final(ctx, h); err == nil {
				if err := t.AddCheckpoint(c); err != nil {
					s.d.Log.Debug().Err(err).Stringer("operator", from).Uint64("height", uint64(h)).
						Msg("rejected invalid finality proof")
				}
			}
		}
		if err := proveBranchFinal(ctx, t, from, part); err != nil {
			s.d.Log.Debug().Err(err).Stringer("operator", from).Uint64("height", uint64(part)).
				Msg("cannot prove yet that this operator finalized a block that conflicts with the others' chain")
		}
	}
	for epoch := range epochs {
		if err := s.offerAll(ctx, t, epoch); err != nil {
			return err
		}
	}
	return nil
}

// proveBranchFinal adds a finality proof for the first block of an operator's branch, through a later checkpoint if
// necessary. A fork requires two final blocks at the same height, but the branches may have their checkpoints at
// different heights.
func proveBranchFinal(ctx context.Context, t *evidence.Transcript, from Source, part types.Height) error {
	b, err := from.Block(ctx, part)
	if err != nil {
		return err
	}
	c, err := from.Final(ctx, part)
	if err != nil || c.Parent.Height == part {
		return err
	}
	path, err := from.Path(ctx, part, c.Parent.Height)
	if err != nil {
		return err
	}
	return t.AddFinal(b.Slot.Epoch, evidence.Branch{Checkpoint: *c, Height: part, Block: b.Hash(), Path: path})
}

func (s *Slasher) offerAll(ctx context.Context, t *evidence.Transcript, epoch types.Epoch) error {
	joints, err := t.Joints(epoch)
	if err != nil {
		return err
	}
	for _, j := range joints {
		if _, err := s.OfferJoint(ctx, j); err != nil {
			return err
		}
	}
	cases, err := t.Cases(epoch)
	if err != nil {
		return err
	}
	for _, e := range cases {
		if !e.Provable() {
			continue // Multi-operator evidence already covers this offense.
		}
		if _, err := s.Offer(ctx, e); err != nil {
			return err
		}
	}
	return nil
}
