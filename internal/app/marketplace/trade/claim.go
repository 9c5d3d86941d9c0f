package trade

import (
	"context"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/client/l1"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/internal/app/marketplace/dispute"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

// Sequencer names the sources from which an action reads and verifies the sequencer's blocks.
type Sequencer struct {
	URLs           []string
	DeploymentFile string
	L1RPC          []string
}

// prover connects to the sequencer, whose blocks it verifies against the latest checkpoint on Ethereum.
func (s *Session) prover(ctx context.Context, from Sequencer) (*dispute.Prover, error) {
	checkpoint, err := l1.Dial(ctx, from.DeploymentFile, from.L1RPC...)
	if err != nil {
		return nil, err
	}
	nodes, err := dispute.NewNodes(from.URLs, checkpoint.Verifier(), s.Contract.Namespace)
	if err != nil {
		return nil, fmt.Errorf("--url: %w", err)
	}
	s.on.Notef("reading the sequencer's blocks …")
	return &dispute.Prover{Contract: s.Contract, L1: s.Chain, Sequencer: nodes}, nil
}

// keyOf returns the signer and the round of a preconfirmation.
func (s *Session) keyOf(promise *market.Preconfirmation) (dispute.Key, error) {
	signer, err := s.Contract.Messages().Signer(promise)
	if err != nil {
		return dispute.Key{}, fmt.Errorf("invalid preconfirmation: %w", err)
	}
	return dispute.Key{Preconfer: common.Address(signer), Round: promise.Round}, nil
}

// Contradict reports two preconfirmations that cannot be in one chain.
type Contradict struct {
	First, Second *market.Preconfirmation
}

func (p Contradict) plan(ctx context.Context, s *Session, plan *Plan) error {
	key, firstErr := s.keyOf(p.First)
	other, secondErr := s.keyOf(p.Second)
	if err := errors.Join(firstErr, secondErr); err != nil {
		return err
	}
	if key != other {
		return fmt.Errorf("the preconfirmations are not in the same chain: %s signed one for round %d, and %s signed "+
			"the other for round %d", key.Preconfer, key.Round, other.Preconfer, other.Round)
	}
	pair := dispute.Contradiction(s.Contract.Messages(), p.First, p.Second)
	if pair == nil {
		return errors.New("the two preconfirmations can be in one chain, so they do not contradict each other")
	}
	plan.Round = key.Round
	plan.Summary = fmt.Sprintf("Round %d of %s is broken starting at number %d. Claim a cover with `espresso "+
		"marketplace challenge`.", key.Round, key.Preconfer, pair[1].Number)
	step, err := (&dispute.Prover{Contract: s.Contract}).Next(ctx, &dispute.Case{Key: key, Contradiction: pair})
	if err != nil || step == nil {
		return err
	}
	return plan.add(step.Action)(step.Call, nil)
}

// Challenge takes the next step to have the cover of a broken preconfirmation paid.
type Challenge struct {
	Promise   *market.Preconfirmation
	Number    *uint32 // If it is set, this number of the round is challenged without checking it.
	Sequencer Sequencer
}

func (p Challenge) plan(ctx context.Context, s *Session, plan *Plan) error {
	promise := p.Promise
	key, err := s.keyOf(promise)
	if err != nil {
		return err
	}
	plan.Round = key.Round
	if err := s.checkClaim(ctx, promise, key); err != nil {
		return err
	}
	paid, err := s.Contract.Paid(ctx, nil, key.Preconfer, promise.Digest(s.Contract.Domain))
	if err != nil || paid {
		plan.Summary = fmt.Sprintf("Nothing to do: the cover has been credited to %s.", common.Address(promise.Payee))
		return err
	}
	prover, err := s.prover(ctx, p.Sequencer)
	if err != nil {
		return err
	}
	claim, err := p.caseOf(ctx, prover, key)
	if err != nil {
		return err
	}
	step, err := prover.Next(ctx, claim)
	if err != nil {
		return err
	}
	if step == nil {
		return fmt.Errorf("number %d of round %d cannot be challenged: a challenge has been answered, or the time for "+
			"challenges ended at %s", claim.Missing, key.Round, inUTC(s.Contract.Start(key.Round+1)+s.Contract.Dispute))
	}
	return s.planClaim(plan, step, promise)
}

// checkClaim returns an error if a claim for a preconfirmation cannot pay anything.
func (s *Session) checkClaim(ctx context.Context, promise *market.Preconfirmation, key dispute.Key) error {
	if promise.CoverGwei == 0 {
		return errors.New("the preconfirmation has no cover, so there is nothing to claim")
	}
	if key.Round > s.Contract.RoundAt(s.head.Time)+1 {
		return fmt.Errorf("round %d has not begun: check that the preconfirmation is for this marketplace", key.Round)
	}
	bond, err := s.Contract.Bond(ctx, nil, key.Preconfer)
	if err == nil && bond.Amount.Sign() == 0 {
		s.on.Notef("warning: the signer %s has no bond in this marketplace, so the cover cannot be paid", key.Preconfer)
	}
	return err
}

// caseOf returns the case for one preconfirmation, or an error if it was kept.
func (p Challenge) caseOf(ctx context.Context, prover *dispute.Prover, key dispute.Key) (*dispute.Case, error) {
	promise := p.Promise
	only := []*market.Preconfirmation{promise}
	if p.Number != nil {
		if *p.Number > promise.Number {
			return nil, fmt.Errorf("--number %d is too large: the maximum is %d", *p.Number, promise.Number)
		}
		return &dispute.Case{Key: key, Missing: *p.Number, Promises: only}, nil
	}
	record, err := prover.Read(ctx, key)
	if err != nil {
		return nil, err
	}
	if record.Counts(promise) {
		return nil, fmt.Errorf("the preconfirmation was kept: it is number %d of round %d in the sequencer's chain",
			promise.Number, key.Round)
	}
	record.Add(promise, nil)
	claim := record.Judge(0)
	if claim == nil {
		return nil, fmt.Errorf("round %d has too many messages to check: choose the number with --number", key.Round)
	}
	claim.Promises = only
	return claim, nil
}

// planClaim adds a step of a dispute, and the payment of the cover if that step proves the promise to be broken.
func (s *Session) planClaim(plan *Plan, step *dispute.Step, promise *market.Preconfirmation) error {
	if err := plan.add(step.Action)(step.Call, nil); err != nil {
		return err
	}
	plan.Summary = fmt.Sprintf("The cover is credited to %s, which collects it with `espresso marketplace withdraw`.",
		common.Address(promise.Payee))
	switch {
	case step.Action == dispute.Compensate:
	case step.Action == dispute.Challenge:
		plan.Summary = fmt.Sprintf("Number %d of round %d is challenged with a stake of %s ETH. Run this command "+
			"again after about %s.", step.Number, step.Round, txplan.Ether(step.Call.Value),
			inUTC(s.head.Time+s.Contract.Dispute))
	case step.Number > promise.Number:
		plan.Summary = "The preconfer contradicted itself later in the round. " +
			"Run this command again to claim the cover."
	default:
		return plan.addDependent(dispute.Compensate)(s.Contract.Compensate(promise))
	}
	return nil
}

// Answer proves that a challenged preconfirmation was included in time.
type Answer struct {
	marketplace.Position
	Sequencer Sequencer
}

func (p Answer) plan(ctx context.Context, s *Session, plan *Plan) error {
	plan.Round = p.Round
	challenge, err := s.Contract.Challenge(ctx, nil, p.Position)
	if err != nil {
		return err
	}
	if !challenge.Open() {
		return fmt.Errorf("number %d of round %d of %s has no open challenge", p.Number, p.Round, p.Preconfer)
	}
	prover, err := s.prover(ctx, p.Sequencer)
	if err != nil {
		return err
	}
	record, err := prover.Read(ctx, dispute.Key{Preconfer: p.Preconfer, Round: plan.Round})
	if err != nil {
		return err
	}
	call, parts, err := prover.Answer(ctx, record, p.Number)
	if err != nil {
		return err
	}
	for i, part := range parts {
		name := fmt.Sprintf("record part %d of the certificate", i+1)
		if err := plan.add(name)(poster.Call{To: &part.Verifier, Data: part.Data}, nil); err != nil {
			return err
		}
	}
	plan.Summary = fmt.Sprintf("The stake of %s ETH is credited to %s.", txplan.Ether(challenge.Stake), s.on.Address)
	return plan.addDependent(dispute.Answer)(call, nil)
}
