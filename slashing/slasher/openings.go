package slasher

import (
	"context"
	"errors"

	"github.com/espresso-avs/espresso/core/finality"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
	"github.com/espresso-avs/espresso/internal/failover"
)

// The light client and full nodes can follow a branch by the opening of the next epoch, without any of its commits. The
// slasher then requests the handover from all operators. These functions copy voters, because every search may need
// the certificates of all of them.

// handOvers returns the different handovers that the operators have for the last block of an epoch.
func (v *voters) handOvers(ctx context.Context, last *types.Words) []*branches.Commit {
	request := func(ctx context.Context, o operator) (*branches.Commit, error) {
		return branches.FetchHandOver(ctx, chainSource{o.source}, last), nil
	}
	var found []*branches.Commit
	for _, got := range failover.All(ctx, v.group, v.unasked, request) {
		found = append(found, got.Value)
	}
	return branches.Distinct(found)
}

// offerOpening is like offerHidden for the opening of an epoch.
func (s *Slasher) offerOpening(ctx context.Context, c *types.Checkpoint, tip finalTip, all voters) (err error) {
	for _, commit := range branches.Behind(c, all.handOvers(ctx, &c.Parent)) {
		others := all
		if err = s.offerHidden(ctx, commit, nil, tip, &others); err == nil || errors.Is(err, ErrDisk) {
			break
		}
	}
	return err
}

// readHandOvers searches a fork again with each handover for the branch of a, until the fork is proven.
func (r *forkReader) readHandOvers(ctx context.Context, epoch types.Epoch, part types.Height, a, b finalTip,
	all voters) {
	if len(all.unasked) == 0 || !r.lacksFork(epoch) {
		return
	}
	last, err := a.LastOf(ctx, epoch, part)
	if r.note(a.from, err); err != nil {
		return
	}
	for _, a.HandOver = range all.handOvers(ctx, &last.Words) {
		fork, err := branches.Locate(ctx, part, a.Tip, b.Tip)
		r.note(a.from, err)
		others := all
		if r.readCertificates(ctx, &fork, &others, a, b); !r.lacksFork(epoch) {
			return
		}
	}
}

// verifyCheckpoint verifies a steady commit or an opening.
func (s *Slasher) verifyCheckpoint(tables tableFunc, c *types.Checkpoint) error {
	table, err := tables(c.Child.Slot.Epoch)
	if err != nil {
		return err
	}
	return finality.Verify(verify.BLS{}, s.d.Domain, table, c)
}
