package slasher

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// Around the lowest height on which two operators differ: what is read of each branch. The certificates that contradict
// each other stand within a few blocks of it; views that gave up in between leave their timeout certificates in the
// block that ended them.
const (
	blocksBelowFork = 2
	blocksAboveFork = 24
)

// freeRefusals is how many refused cases of one operator, in one connection or answer, cost it nothing. Each costs this
// slasher a pairing, or a question to Ethereum when nobody knows its epoch: who has more of them is heard more slowly.
const freeRefusals = 16

// refusalPause is how long an operator waits after so many refused cases.
func refusalPause(refused int) time.Duration {
	return time.Duration(min(max(0, refused-freeRefusals), 20)) * 50 * time.Millisecond
}

// followOperator follows one operator and takes what it hears at once; when the connection ends it begins anew.
func (s *Slasher) followOperator(ctx context.Context, from Source) error {
	pause := time.NewTicker(s.set.Poll)
	defer pause.Stop()
	for {
		refused := 0
		err := from.Follow(ctx, func(e *evidence.Evidence) error {
			good, err := s.receiveEvidence(ctx, from, e, refused)
			if good || err != nil {
				return err
			}
			refused++
			return clock.Sleep(ctx, refusalPause(refused))
		})
		if errors.Is(err, ErrDisk) {
			return err
		}
		s.d.Log.Debug().Err(err).Stringer("operator", from).Msg("this operator is not followed now")
		select {
		case <-ctx.Done():
			return nil
		case <-pause.C:
		}
	}
}

// receiveEvidence takes what an operator says and tells whether it was good; of many that are not, the first few are
// logged. An error is a broken disk: what is found now would be forgotten.
func (s *Slasher) receiveEvidence(ctx context.Context, from Source, e *evidence.Evidence,
	refused int) (good bool, err error) {
	_, err = s.Offer(ctx, e)
	if err == nil || errors.Is(err, ErrDisk) {
		return err == nil, err
	}
	if refused < freeRefusals {
		s.d.Log.Warn().Err(err).Stringer("operator", from).Msg("evidence refused")
	}
	return false, nil
}

// pollOperators asks every source once, for what its stream may have missed, and compares what they call final. An
// error is a broken disk.
func (s *Slasher) pollOperators(ctx context.Context) error {
	var failures []error
	for _, from := range s.d.Sources {
		ask, cancel := context.WithTimeout(ctx, s.set.Timeout)
		cases, err := from.Evidence(ask)
		cancel()
		if err != nil {
			s.d.Log.Debug().Err(err).Stringer("operator", from).Msg("no evidence from this operator")
			failures = append(failures, err)
			continue
		}
		refused := 0
		for _, e := range slices.Backward(cases) { // the newest first
			good, err := s.receiveEvidence(ctx, from, e, refused)
			if err != nil {
				return err
			}
			if !good {
				refused++
			}
			if refused == freeRefusals {
				break
			}
		}
	}
	s.recordPoll(failures)
	return s.findForks(ctx)
}

// finalTip is the newest block that a source proves final.
type finalTip struct {
	from  Source
	proof *types.Checkpoint
}

// findForks looks for a fork: two sources that prove different blocks of one height final.
func (s *Slasher) findForks(ctx context.Context) error {
	var tips []finalTip
	for _, from := range s.d.Sources {
		ask, cancel := context.WithTimeout(ctx, s.set.Timeout)
		c, err := from.Latest(ask)
		cancel()
		if err == nil {
			tips = append(tips, finalTip{from, c})
		}
	}
	if len(tips) < 2 {
		return nil
	}
	// One is compared with all others, another one each time: so a liar hides no fork between two honest ones, and
	// nobody is asked too much.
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
				Msg("two operators were not compared")
		}
	}
	return nil
}

// compareOperators compares two operators at the highest height that both have decided, and when they differ gathers
// both branches from where they part.
func (s *Slasher) compareOperators(ctx context.Context, a, b finalTip) error {
	ctx, cancel := context.WithTimeout(ctx, 10*s.set.Timeout)
	defer cancel()
	top := min(a.proof.Parent.Height, b.proof.Parent.Height)
	same, err := sameBlock(ctx, a.from, b.from, top)
	if err != nil || same {
		return err
	}
	low, high := types.Height(0), top // they agree at low (genesis), differ at high
	for high-low > 1 {
		middle := low + (high-low)/2
		if same, err = sameBlock(ctx, a.from, b.from, middle); err != nil {
			return err
		}
		if same {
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
		Msg("two operators decided different blocks")
	if err := s.offerFork(ctx, high, top, a.from, b.from); err != nil {
		return err
	}
	s.forks[seen] = true
	return nil
}

// forkKey is what was read of a fork already.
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

// offerFork merges what both branches carry and stores everything that it proves.
func (s *Slasher) offerFork(ctx context.Context, part, top types.Height, sources ...Source) error {
	t := evidence.NewTranscript(s.d.Domain, s.tables.At(ctx))
	epochs := map[types.Epoch]bool{}
	for _, from := range sources {
		for h := part - min(part, blocksBelowFork); h <= min(top, part+blocksAboveFork); h++ {
			b, err := from.Block(ctx, h)
			if err != nil {
				continue // what is missing of one is perhaps in the next
			}
			epochs[b.Slot.Epoch] = true
			if err := t.AddBlock(b); err != nil {
				s.d.Log.Debug().Err(err).Stringer("operator", from).Uint64("height", uint64(h)).
					Msg("certificate refused")
			}
			if c, err := from.Final(ctx, h); err == nil {
				if err := t.AddCheckpoint(c); err != nil {
					s.d.Log.Debug().Err(err).Stringer("operator", from).Uint64("height", uint64(h)).
						Msg("proof of finality refused")
				}
			}
		}
		if err := proveBranchFinal(ctx, t, from, part); err != nil {
			s.d.Log.Debug().Err(err).Stringer("operator", from).Uint64("height", uint64(part)).
				Msg("the first block of its branch is not proven final yet")
		}
	}
	for epoch := range epochs {
		if err := s.offerAll(ctx, t, epoch); err != nil {
			return err
		}
	}
	return nil
}

// proveBranchFinal proves the first block of a source's branch final, if need be through a later one: the other branch
// may have its certificates at other heights, and only two final blocks of one height make a fork.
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
			continue // it is in a case of many
		}
		if _, err := s.Offer(ctx, e); err != nil {
			return err
		}
	}
	return nil
}
