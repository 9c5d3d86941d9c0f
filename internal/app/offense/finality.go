package offense

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
	"github.com/espresso-avs/espresso/slashing/evidence"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// node implements branches.Node with an operator's REST API.
type node struct{ slasher.Node }

// Certificates implements branches.Node.
func (n node) Certificates(ctx context.Context, h types.Height, committed types.Slot) ([]types.Message, error) {
	return branches.Fetch(ctx, n.Node.Node, h, committed)
}

// tip returns the node's latest commit, and the certificates that accompany it if it is that of a lane.
func (n node) tip(ctx context.Context) (branches.Tip, []types.Message, error) {
	c, err := n.Latest(ctx)
	lane, certificates, noLane := n.FallbackCommit(ctx)
	if noLane == nil && (err != nil || lane.Parent.Height > c.Parent.Height) {
		c, err = lane, nil
	}
	if err != nil {
		return branches.Tip{}, nil, fmt.Errorf("latest commit of %s: %w", n, err)
	}
	return branches.Tip{Node: n, Height: c.Parent.Height, Commit: c}, certificates, nil
}

// forkSearch compares a proof of finality with the chains of the configured operators.
type forkSearch struct {
	domain types.Domain
	tables *slasher.StakeTables
	nodes  []node
	proof  *types.Checkpoint
}

// run returns the evidence of the fork between the proof and any operator's chain.
func (s *forkSearch) run(ctx context.Context) ([]*evidence.Joint, error) {
	problems := []error{errors.New("no certificate of the nodes in `operators` contradicts this proof of finality")}
	for _, commit := range s.commits(ctx) {
		problems = problems[:1] // The errors of one search are enough.
		for _, n := range s.nodes {
			forks, err := s.against(ctx, commit, n)
			if len(forks) > 0 {
				return forks, nil
			}
			problems = append(problems, err)
		}
	}
	return nil, errors.Join(problems...)
}

// commits returns the commit in the proof, or those that may be behind it if it is an opening.
func (s *forkSearch) commits(ctx context.Context) []*branches.Commit {
	if !s.proof.IsOpening() {
		return []*branches.Commit{branches.CommitOf(s.proof)}
	}
	var handOvers []*branches.Commit
	for _, n := range s.nodes {
		handOvers = append(handOvers, branches.FetchHandOver(ctx, n, &s.proof.Parent))
	}
	return branches.Behind(s.proof, branches.Distinct(handOvers))
}

// table returns the stake table of an epoch. If the light client lacks it, VerifyJoint later checks the node's table
// against the epoch roots.
func (s *forkSearch) table(ctx context.Context, epoch types.Epoch, n node) (*committee.Committee, error) {
	table, err := s.tables.Committee(ctx, epoch)
	if err != nil {
		if table, err = n.Table(ctx, epoch); err != nil {
			return nil, fmt.Errorf("stake table of %s: %w", n, err)
		}
	}
	return table, nil
}

// addProof verifies the proof, and adds it to t if it is a commit.
func (s *forkSearch) addProof(ctx context.Context, t *evidence.Transcript, n node) error {
	if !s.proof.IsOpening() {
		return t.AddCheckpoint(s.proof)
	}
	table, err := s.table(ctx, s.proof.Child.Slot.Epoch, n)
	if err != nil {
		return err
	}
	return verify.Opening(verify.BLS{}, s.domain, table, s.proof)
}

func (s *forkSearch) against(ctx context.Context, commit *branches.Commit, n node) ([]*evidence.Joint, error) {
	epoch := commit.Slot.Epoch
	table, err := s.table(ctx, epoch, n)
	if err != nil {
		return nil, err
	}
	t := evidence.NewTranscript(s.domain, func(e types.Epoch) (*committee.Committee, error) {
		if e != epoch {
			return nil, fmt.Errorf("epoch %d is not that of the proof", e)
		}
		return table, nil
	})
	if err := s.addProof(ctx, t, n); err != nil {
		return nil, fmt.Errorf("invalid proof of finality: %w", err)
	}
	tip, certificates, err := n.tip(ctx)
	if err != nil {
		return nil, err
	}
	fork, incomplete := branches.LocateHidden(ctx, commit, tip)
	for _, voter := range s.nodes {
		stored, _ := fork.Request(ctx, voter) // Full nodes and older releases lack the route.
		certificates = append(certificates, stored...)
	}
	for _, m := range slices.Concat(fork.Certificates, certificates) {
		_ = t.Add(m) // It skips what does not verify.
	}
	forks, err := t.Forks(epoch)
	for _, j := range forks {
		if _, err := s.tables.VerifyJoint(ctx, j); err != nil {
			return nil, err
		}
	}
	return forks, errors.Join(incomplete, err)
}
