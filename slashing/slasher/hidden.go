package slasher

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// A fork needs no honest node on its second branch. The only trace of that branch is then one commit, which has stopped
// a node or is in the light client. The slasher treats that commit as the branch.

// readConflict collects the evidence of the commit that has stopped an operator, if there is one. It only returns disk
// errors.
func (s *Slasher) readConflict(ctx context.Context, tip finalTip, others *voters) error {
	if tip.conflict == nil {
		return nil
	}
	// The key has nothing that the operator chooses, so it cannot cause more searches by inventing commits.
	seen := forkKey{one: tip.from}
	last, known := s.forks[seen]
	if known && s.nextComparison < last+roundsPerForkRead {
		return nil
	}
	s.forks[seen] = s.nextComparison
	if !known {
		s.d.Log.Error().Uint64("height", uint64(tip.conflict.Height)).Stringer("operator", tip.from).
			Msg("fork detected: a commit on another branch has stopped an operator")
	}
	ctx, cancel := context.WithTimeout(ctx, 10*s.set.Timeout)
	defer cancel()
	err := s.offerHidden(ctx, tip.conflict, nil, tip, others)
	if err != nil && !errors.Is(err, ErrDisk) {
		s.d.Log.Warn().Err(err).Stringer("operator", tip.from).Msg("cannot collect the evidence of a fork yet")
		return nil
	}
	return err
}

// offerHidden stores the evidence that a commit yields with an operator's chain. It returns an error unless a fork of
// the commit's epoch is stored afterward. The older contracts need the commit's checkpoint, which may be nil.
func (s *Slasher) offerHidden(ctx context.Context, hidden *branches.Commit, proof *types.Checkpoint, tip finalTip,
	others *voters) error {
	epoch := hidden.Slot.Epoch
	if s.hasFork(epoch) {
		return nil
	}
	byWeight, err := s.slashesByWeight(ctx)
	if err != nil {
		return err
	}
	r := s.newForkReader(ctx, tip.from)
	for _, m := range hidden.Proof {
		if err := r.Add(m); err != nil {
			return fmt.Errorf("verify the commit: %w", err)
		}
	}
	fork, err := branches.LocateHidden(ctx, hidden, tip.Tip)
	r.note(tip.from, err)
	r.readCertificates(ctx, &fork, others, tip)
	if !byWeight && proof != nil {
		r.note(tip.from, r.AddCheckpoint(proof))
		r.readFinality(ctx, hidden.Height, tip)
	}
	if err := s.offerAll(ctx, r.Transcript, r.tables, epoch); err != nil || s.hasFork(epoch) {
		return err
	}
	return errors.Join(errNoContradiction, errors.Join(r.problems...))
}

var errNoContradiction = errors.New("no node has the certificates that contradict the commit; add the operators " +
	"that voted on its branch to `operators`")

// hasFork reports whether a fork of an epoch is stored.
func (s *Slasher) hasFork(epoch types.Epoch) bool {
	return slices.ContainsFunc(s.storedJoints(epoch), func(c storedJoint) bool { return c.Kind() == evidence.Fork })
}
