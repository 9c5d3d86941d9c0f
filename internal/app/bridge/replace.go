package bridge

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/rollup"
)

var errNoProposal = errors.New("no proposal is pending; run `espresso rollup attesters show` to see the attesters")

// Set is a complete list of a bridge's attesters, together with the guardian: the account that can propose or veto new
// attesters if the bridge stalls.
type Set struct {
	Attesters []common.Address
	Guardian  common.Address // zero keeps the current guardian
}

// Vote records an attester's vote to replace the bridge's attesters with a new set. An empty set withdraws the vote.
func (s *Session) Vote(ctx context.Context, operator common.Address, next Set) error {
	next, err := s.normalize(ctx, next)
	if err != nil {
		return err
	}
	if err := s.vote(ctx, operator, next); err != nil {
		return err
	}
	return s.finishChange(ctx, next)
}

// Recover proposes new attesters for a bridge that has stalled. The guardian, an account that is appointed for this
// purpose, does that directly. An attester first votes for the new set, and proposes it if more than one third of the
// weight has voted for it.
func (s *Session) Recover(ctx context.Context, operator common.Address, next Set) error {
	next, err := s.normalize(ctx, next)
	if err != nil {
		return err
	}
	status, err := poster.Plan(ctx, s.OnL1.Sender, "status", func() (*Status, error) { return s.Contract.state(ctx) })
	if err != nil {
		return err
	}
	if !status.Stalled() {
		return fmt.Errorf("the bridge is not stalled: recovery opens in L1 block %d if no state root settles until "+
			"then. To change working attesters, use `espresso rollup attesters replace`", status.StalledFrom)
	}
	if s.OnL1.Address != status.Guardian {
		ready, err := s.voteForRecovery(ctx, operator, next)
		if err != nil {
			return err
		}
		if !ready {
			return s.finishChange(ctx, next)
		}
	}
	if _, err := s.send(ctx, s.OnL1, transaction{
		what:     "propose the recovery",
		showData: true,
		encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
			return s.Contract.current.Recover(opts, next.Attesters, next.Guardian)
		},
	}); err != nil {
		return err
	}
	return s.finishChange(ctx, next)
}

// voteForRecovery votes for a set of attesters, and reports whether the set can be proposed now. An export contains
// the vote only while the set lacks votes, so that a later export reaches the proposal.
func (s *Session) voteForRecovery(ctx context.Context, operator common.Address, next Set) (bool, error) {
	if s.OnL1.Export {
		if ready, err := s.canPropose(ctx, next); err != nil || ready {
			return ready, err
		}
		s.plan.Next = "Once more than one third of the weight has voted, run the command again to export the proposal."
	}
	if err := s.vote(ctx, operator, next); err != nil || !s.Result.Sent {
		return false, err
	}
	return s.canPropose(ctx, next)
}

// canPropose reports whether no proposal is pending, and more than one third of the weight has voted for the set.
func (s *Session) canPropose(ctx context.Context, next Set) (bool, error) {
	now, err := s.Contract.state(ctx)
	if err != nil {
		return false, err
	}
	votes, err := s.Contract.current.VotesFor(at(ctx), next.Attesters, next.Guardian)
	if err != nil {
		return false, fmt.Errorf("count the votes: %w", err)
	}
	return now.Proposal == nil && votes.Mul(votes, common.Big3).Cmp(now.TotalWeight) > 0, nil
}

// Veto objects to the pending proposal to replace the attesters. If the proposal is for the recovery of a stalled
// bridge, the bridge's guardian account can veto it alone. Any other veto is cast as an attester.
func (s *Session) Veto(ctx context.Context, operator common.Address) error {
	proposal, err := s.pendingProposal(ctx)
	if err != nil {
		return err
	}
	guardian, err := s.Contract.current.Guardian(at(ctx))
	if err != nil {
		return fmt.Errorf("read the guardian: %w", err)
	}
	if _, err := s.send(ctx, s.OnL1, transaction{
		what:     fmt.Sprint("veto proposal ", proposal.ID),
		showData: true,
		// The veto that reaches the threshold also deletes the proposal. Even for the largest proposal, that costs less
		// gas than three new storage slots.
		gasLimit: withNewSlots(3),
		encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
			if opts.From == guardian && proposal.Recovery {
				return s.Contract.current.VetoAsGuardian(opts, proposal.ID)
			}
			return s.Contract.current.Veto(opts, operator, proposal.ID)
		},
	}); err != nil {
		return err
	}
	return s.finishChange(ctx, Set{})
}

// Activate replaces the attesters as the pending proposal specifies. Unless this is a dry run, it first waits for the
// proposal's delay.
func (s *Session) Activate(ctx context.Context) error {
	proposal, err := s.pendingProposal(ctx)
	if err != nil {
		return err
	}
	if s.OnL1.Sender != nil { // A dry run reports the warnings with its result.
		status, err := s.Contract.Status(ctx)
		if err != nil {
			return err
		}
		for _, warning := range status.Warnings {
			s.Note("warning: " + warning)
		}
		if err := s.wait(fmt.Sprint("the delay ends in L1 block ", proposal.ReadyAt), func() (uint64, error) {
			return proposal.ReadyAt, (&rollup.Bridge{L1: s.Contract.l1}).Reached(ctx, proposal.ReadyAt)
		}); err != nil {
			return err
		}
	}
	if _, err := s.send(ctx, s.OnL1, transaction{
		what:     fmt.Sprint("activate proposal ", proposal.ID),
		showData: true,
		encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
			return s.Contract.current.Activate(opts, proposal.ID)
		},
	}); err != nil {
		return err
	}
	return s.finishChange(ctx, Set{})
}

// pendingProposal returns the proposed change of attesters that the command acts on. A command that resumes after an
// interruption gets the same proposal as in its first run.
func (s *Session) pendingProposal(ctx context.Context) (*Proposal, error) {
	return poster.Plan(ctx, s.OnL1.Sender, "proposal", func() (*Proposal, error) {
		proposal, err := s.Contract.proposal(ctx)
		if err == nil && proposal == nil {
			return nil, errNoProposal
		}
		return proposal, err
	})
}

// normalize returns a set of attesters in the form that the contract requires, so that the order of the addresses does
// not matter.
func (s *Session) normalize(ctx context.Context, set Set) (_ Set, err error) {
	if s.Contract.current == nil {
		return Set{}, errFixedAttesters
	}
	set.Attesters = slices.SortedFunc(slices.Values(set.Attesters), common.Address.Cmp)
	for i := 1; i < len(set.Attesters); i++ {
		if set.Attesters[i] == set.Attesters[i-1] {
			return Set{}, fmt.Errorf("the attester %s is listed twice", set.Attesters[i])
		}
	}
	if set.Guardian == (common.Address{}) {
		if set.Guardian, err = s.Contract.current.Guardian(at(ctx)); err != nil {
			return Set{}, fmt.Errorf("read the guardian: %w", err)
		}
	}
	return set, nil
}

func (s *Session) vote(ctx context.Context, operator common.Address, next Set) error {
	_, err := s.send(ctx, s.OnL1, transaction{
		what:     "vote on the attesters",
		showData: true,
		gasLimit: withNewSlots(len(next.Attesters)*5/4 + 5), // the proposal's addresses, caps and other fields
		encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
			return s.Contract.current.Vote(opts, operator, next.Attesters, next.Guardian)
		},
	})
	return err
}

// finishChange adds the contract's state to the command's result. If a new set of attesters is given and has not become
// a proposal yet, it reports how many votes the set has.
func (s *Session) finishChange(ctx context.Context, set Set) error {
	status, err := s.Contract.Status(ctx)
	if err != nil {
		return err
	}
	s.Result.Status = status
	if len(set.Attesters) == 0 || status.Proposal != nil && slices.Equal(status.Proposal.Attesters, set.Attesters) {
		return nil
	}
	votes, err := s.Contract.current.VotesFor(at(ctx), set.Attesters, set.Guardian)
	if err != nil {
		return fmt.Errorf("count the votes: %w", err)
	}
	percent := votes.Div(votes.Mul(votes, big.NewInt(100)), status.TotalWeight)
	s.Note(fmt.Sprintf("%s%% of the weight votes for this set. A replacement needs more than two thirds, and a "+
		"recovery needs more than one third or the guardian", percent))
	return nil
}
