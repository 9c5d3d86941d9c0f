package slasher

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sort"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// The number of blocks that are read from each branch around the lowest height at which two operators differ. The
// conflicting certificates are usually within a few blocks of that height. If views timed out in between, their
// timeout certificates are in the next block.
const (
	blocksBelowFork = 2
	blocksAboveFork = 24
)

// roundsPerForkRead is the number of polls after which a known fork is read again, because a missing certificate or
// stake table may have become available.
const roundsPerForkRead = 16

// finalTip is an operator and its latest commit.
type finalTip struct {
	from         Source
	proof        *types.Checkpoint
	certificates []types.Message // They accompany the commit of a lane.
}

// tipOf returns an operator's latest commit, which may be that of a fallback era. Its proof is nil if there is none.
func tipOf(ctx context.Context, from Source) finalTip {
	tip := finalTip{from: from}
	if c, err := from.Latest(ctx); err == nil {
		tip.proof = c
	}
	if source, ok := from.(FallbackSource); ok {
		c, certificates, err := source.FallbackCommit(ctx)
		if err == nil && (tip.proof == nil || c.Parent.Height > tip.proof.Parent.Height) {
			tip.proof = c
		}
		tip.certificates = certificates
	}
	return tip
}

// findForks checks whether two operators have finalized different blocks at the same height.
func (s *Slasher) findForks(ctx context.Context, among []*failover.Member[operator]) error {
	var tips []finalTip
	request := func(ctx context.Context, o operator) (finalTip, error) { return tipOf(ctx, o.source), nil }
	// The group's order changes, but the rotation below needs a fixed one.
	slices.SortFunc(among, func(a, b *failover.Member[operator]) int { return a.Endpoint.index - b.Endpoint.index })
	for _, got := range failover.All(ctx, s.operators.group, among, request) {
		if got.Value.proof != nil {
			tips = append(tips, got.Value)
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
	seen := forkKey{high, min(top, high+blocksAboveFork), a.from, b.from}
	last, known := s.forks[seen]
	if known && s.nextComparison < last+roundsPerForkRead {
		return nil
	}
	if !known {
		s.d.Log.Error().Uint64("height", uint64(high)).Stringer("one", a.from).Stringer("other", b.from).
			Msg("fork detected: two operators decided different blocks")
	}
	s.forks[seen] = s.nextComparison
	err = s.offerFork(ctx, high, a, b)
	if err != nil && !errors.Is(err, ErrDisk) {
		s.d.Log.Warn().Err(err).Uint64("height", uint64(high)).Msg("cannot collect the evidence of a fork yet")
		return nil
	}
	return err
}

// forkKey identifies a fork between two operators whose evidence has already been collected, with the range of heights
// that was compared.
type forkKey struct {
	part, top  types.Height
	one, other Source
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
func (s *Slasher) offerFork(ctx context.Context, part types.Height, a, b finalTip) error {
	byWeight, err := s.slashesByWeight(ctx)
	if err != nil {
		return err
	}
	// Both branches have the same stake table in the epoch in which they first contradict each other.
	tables := s.tables.along(ctx, a.from)
	r := forkReader{Transcript: evidence.NewTranscript(s.d.Domain, tables), epochs: map[types.Epoch]bool{},
		needsFinality: !byWeight}
	r.readBranch(ctx, part, a, b)
	r.readBranch(ctx, part, b, a)
	if err := errors.Join(r.problems...); err != nil {
		s.d.Log.Debug().Err(err).Uint64("height", uint64(part)).Msg("some proofs of a fork are missing or invalid")
	}
	// Operators also report certificates that are in neither chain.
	for _, c := range s.d.Docket.Cases() {
		if j, err := evidence.DecodeJoint(c.Evidence); err == nil && j.Kind() != evidence.Fork {
			r.AddJoint(j)
		}
	}
	var errs []error
	for epoch := range r.epochs {
		errs = append(errs, s.offerAll(ctx, r.Transcript, tables, epoch))
	}
	return errors.Join(errs...)
}

// forkReader collects the certificates of a fork. It continues after an error, because other blocks may have the
// certificates that are needed.
type forkReader struct {
	*evidence.Transcript
	epochs   map[types.Epoch]bool
	problems []error
	// needsFinality is set if the contract needs proofs of finality.
	needsFinality bool
}

func (r *forkReader) note(from Source, err error) {
	if err != nil {
		r.problems = append(r.problems, fmt.Errorf("%s: %w", from, err))
	}
}

// readBranch reads the start of one branch, the commit that makes it final, and the blocks with which the other branch
// passes that commit's view. Those blocks have the conflicting certificate or the false timeouts.
func (r *forkReader) readBranch(ctx context.Context, part types.Height, own, other finalTip) {
	for _, m := range own.certificates {
		r.note(own.from, r.Add(m))
	}
	r.readBlocks(ctx, own, part-min(part, blocksBelowFork), blocksBelowFork+blocksAboveFork+1)
	commit, err := own.from.Final(ctx, part)
	if err != nil {
		commit = own.proof // Only a fallback era has committed the block so far.
	}
	r.note(own.from, r.Add(&types.QCMsg{QC: commit.Cert}))
	if r.needsFinality {
		r.note(own.from, r.proveFinal(ctx, own.from, part, commit))
	}
	r.readBlocks(ctx, own, commit.Child.Height, 1)
	passes := sort.Search(int(other.proof.Parent.Height-part), func(i int) bool {
		b, err := other.from.Block(ctx, part+types.Height(i))
		return err != nil || !b.Slot.Rank().Less(commit.Parent.Slot.Rank())
	})
	r.readBlocks(ctx, other, part+types.Height(passes), 3)
}

// readBlocks adds the certificates of up to n blocks, and those that commit them.
func (r *forkReader) readBlocks(ctx context.Context, tip finalTip, first, n types.Height) {
	for h := first; h < first+n && h <= tip.proof.Parent.Height; h++ {
		b, err := tip.from.Block(ctx, h)
		if r.note(tip.from, err); err != nil {
			continue
		}
		r.epochs[b.Slot.Epoch] = true
		r.note(tip.from, r.AddBlock(b))
		if c, err := tip.from.Final(ctx, h); err == nil && r.needsFinality {
			r.note(tip.from, r.AddCheckpoint(c))
		} else if err == nil {
			r.note(tip.from, r.Add(&types.QCMsg{QC: c.Cert}))
		}
	}
}

// offerAll stores the evidence that a transcript has for an epoch, starting with the forks.
func (s *Slasher) offerAll(ctx context.Context, t *evidence.Transcript, tables tableFunc, epoch types.Epoch) error {
	table, err := tables(epoch)
	if err != nil {
		return err
	}
	forks, err := t.Forks(epoch)
	if err != nil {
		return err
	}
	if err := s.storeForks(table, forks); err != nil {
		return err
	}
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
