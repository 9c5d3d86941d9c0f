package main

import (
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/client/l1"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/internal/app/marketplace/dispute"
)

const challengeHelp = `Compares a preconfirmation with the sequencer's chain, and takes the next step to have its cover
paid. If the preconfer contradicted it, the cover is paid at once. If it or an earlier one was not
included in time, the command deposits a stake and raises a challenge. Run it again after the time
to answer has passed, which returns the stake and pays the cover.

The payee and the challenger then collect their ETH with "espresso marketplace withdraw".`

func disputeCommands() []*cli.Command {
	promise := &cli.StringFlag{Name: "preconfirmation", Required: true,
		Usage: "The signed preconfirmation in `HEX`, as returned by espresso_getPreconfirmation"}
	return []*cli.Command{
		marketplaceAction("challenge", "Claim the cover of a broken preconfirmation", challengeHelp,
			marketplaceSteps{plan: planChallenge}, promise, sequencerFlag(),
			&cli.Uint64Flag{Name: "number", DefaultText: "the first that is missing",
				Usage: "Challenge this `NUMBER` of the round without checking it; a false challenge loses its stake"}),
		marketplaceAction("contradict", "Report two preconfirmations that cannot be in one chain",
			"The preconfer loses half of its bond, and the sending account receives 1% of the bond.",
			marketplaceSteps{plan: planContradict}, promise,
			&cli.StringFlag{Name: "other", Required: true, Usage: "The preconfirmation that contradicts it, in `HEX`"}),
		marketplaceAction("answer", "Prove that a challenged preconfirmation was included in time",
			"The sending account wins the challenger's stake. A slasher does this by itself.",
			marketplaceSteps{plan: planAnswer}, sequencerFlag(),
			&cli.StringFlag{Name: "preconfer", Required: true, Usage: "`ADDRESS` of the challenged preconfer"},
			&cli.Uint64Flag{Name: "round", Required: true, Usage: "`NUMBER` of the round"},
			&cli.Uint64Flag{Name: "number", Required: true, Usage: "`NUMBER` of the preconfirmation in its round"}),
	}
}

func sequencerFlag() cli.Flag {
	return &cli.StringSliceFlag{Name: "url", Required: true, Usage: "`URL` of an operator's API; can be repeated"}
}

// prover connects to the sequencer, whose blocks it verifies against the latest checkpoint on Ethereum.
func (s *marketplaceSession) prover(c *cli.Context) (*dispute.Prover, error) {
	checkpoint, err := l1.Dial(c.Context, c.Path("deployment"), c.StringSlice("rpc")...)
	if err != nil {
		return nil, err
	}
	nodes, err := dispute.NewNodes(c.StringSlice("url"), checkpoint.Verifier(), s.contract.Namespace)
	if err != nil {
		return nil, fmt.Errorf("--url: %w", err)
	}
	note(c, "reading the sequencer's blocks …\n")
	return &dispute.Prover{Contract: s.contract, L1: s.client, Sequencer: nodes}, nil
}

// preconfirmation decodes a flag, and returns the message with its signer and round.
func (s *marketplaceSession) preconfirmation(c *cli.Context, flag string) (*market.Preconfirmation, dispute.Key,
	error) {
	raw, err := hex.DecodeString(strings.TrimPrefix(strings.ToLower(strings.TrimSpace(c.String(flag))), "0x"))
	if err != nil {
		return nil, dispute.Key{}, fmt.Errorf("--%s is not valid hex: %w", flag, err)
	}
	p, err := market.DecodePreconfirmation(raw)
	if err != nil {
		return nil, dispute.Key{}, fmt.Errorf("--%s: %w", flag, err)
	}
	signer, err := s.contract.Messages().Signer(p)
	if err != nil {
		return nil, dispute.Key{}, fmt.Errorf("--%s: %w", flag, err)
	}
	return p, dispute.Key{Preconfer: common.Address(signer), Round: p.Round}, nil
}

func planContradict(c *cli.Context, s *marketplaceSession, plan *marketplacePlan) error {
	a, key, firstErr := s.preconfirmation(c, "preconfirmation")
	b, other, secondErr := s.preconfirmation(c, "other")
	if err := errors.Join(firstErr, secondErr); err != nil {
		return err
	}
	if key != other {
		return fmt.Errorf("the preconfirmations are not in the same chain: %s signed one for round %d, and %s signed "+
			"the other for round %d", key.Preconfer, key.Round, other.Preconfer, other.Round)
	}
	pair := dispute.Contradiction(s.contract.Messages(), a, b)
	if pair == nil {
		return errors.New("the two preconfirmations can be in one chain, so they do not contradict each other")
	}
	plan.Round = key.Round
	plan.Summary = fmt.Sprintf("Round %d of %s is broken starting at number %d. Claim a cover with `espresso "+
		"marketplace challenge`.", key.Round, key.Preconfer, pair[1].Number)
	step, err := (&dispute.Prover{Contract: s.contract}).Next(c.Context, &dispute.Case{Key: key, Contradiction: pair})
	if err != nil || step == nil {
		return err
	}
	return plan.add(step.Action)(step.Call, nil)
}

func planChallenge(c *cli.Context, s *marketplaceSession, plan *marketplacePlan) error {
	promise, key, err := s.preconfirmation(c, "preconfirmation")
	if err != nil {
		return err
	}
	plan.Round = key.Round
	if err := s.checkClaim(c, promise, key); err != nil {
		return err
	}
	paid, err := s.contract.Paid(c.Context, nil, key.Preconfer, promise.Digest(s.contract.Domain))
	if err != nil || paid {
		plan.Summary = fmt.Sprintf("Nothing to do: the cover has been credited to %s.", common.Address(promise.Payee))
		return err
	}
	prover, err := s.prover(c)
	if err != nil {
		return err
	}
	claim, err := caseOf(c, prover, promise, key)
	if err != nil {
		return err
	}
	step, err := prover.Next(c.Context, claim)
	if err != nil {
		return err
	}
	if step == nil {
		return fmt.Errorf("number %d of round %d cannot be challenged: a challenge has been answered, or the time for "+
			"challenges ended at %s", claim.Missing, key.Round, inUTC(s.contract.Start(key.Round+1)+s.contract.Dispute))
	}
	return s.planClaim(plan, step, promise)
}

// checkClaim returns an error if a claim for a preconfirmation cannot pay anything.
func (s *marketplaceSession) checkClaim(c *cli.Context, promise *market.Preconfirmation, key dispute.Key) error {
	if promise.CoverGwei == 0 {
		return errors.New("the preconfirmation has no cover, so there is nothing to claim")
	}
	if key.Round > s.contract.RoundAt(s.head.Time)+1 {
		return fmt.Errorf("round %d has not begun: check that the preconfirmation is for this marketplace", key.Round)
	}
	bond, err := s.contract.Bond(c.Context, nil, key.Preconfer)
	if err == nil && bond.Amount.Sign() == 0 {
		note(c, "warning: the signer %s has no bond in this marketplace, so the cover cannot be paid\n", key.Preconfer)
	}
	return err
}

// caseOf returns the case for one preconfirmation, or an error if it was kept.
func caseOf(c *cli.Context, prover *dispute.Prover, promise *market.Preconfirmation,
	key dispute.Key) (*dispute.Case, error) {
	only := []*market.Preconfirmation{promise}
	if c.IsSet("number") {
		number, err := boundedFlag(c, "number", uint64(promise.Number))
		return &dispute.Case{Key: key, Missing: uint32(number), Promises: only}, err
	}
	record, err := prover.Read(c.Context, key)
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
func (s *marketplaceSession) planClaim(plan *marketplacePlan, step *dispute.Step,
	promise *market.Preconfirmation) error {
	if err := plan.add(step.Action)(step.Call, nil); err != nil {
		return err
	}
	plan.Summary = fmt.Sprintf("The cover is credited to %s, which collects it with `espresso marketplace withdraw`.",
		common.Address(promise.Payee))
	switch {
	case step.Action == dispute.Compensate:
	case step.Action == dispute.Challenge:
		plan.Summary = fmt.Sprintf("Number %d of round %d is challenged with a stake of %s ETH. Run this command "+
			"again after about %s.", step.Number, step.Round, inEther(step.Call.Value),
			inUTC(s.head.Time+s.contract.Dispute))
	case step.Number > promise.Number:
		plan.Summary = "The preconfer contradicted itself later in the round. " +
			"Run this command again to claim the cover."
	default:
		return plan.addDependent(dispute.Compensate)(s.contract.Compensate(promise))
	}
	return nil
}

func planAnswer(c *cli.Context, s *marketplaceSession, plan *marketplacePlan) error {
	preconfer, preconferErr := address(c, "preconfer")
	number, numberErr := uint32Flag(c, "number", 0)
	if err := errors.Join(preconferErr, numberErr); err != nil {
		return err
	}
	plan.Round = c.Uint64("round")
	at := marketplace.Position{Preconfer: preconfer, Round: plan.Round, Number: number}
	challenge, err := s.contract.Challenge(c.Context, nil, at)
	if err != nil {
		return err
	}
	if !challenge.Open() {
		return fmt.Errorf("number %d of round %d of %s has no open challenge", number, plan.Round, preconfer)
	}
	prover, err := s.prover(c)
	if err != nil {
		return err
	}
	record, err := prover.Read(c.Context, dispute.Key{Preconfer: preconfer, Round: plan.Round})
	if err != nil {
		return err
	}
	call, parts, err := prover.Answer(c.Context, record, number)
	if err != nil {
		return err
	}
	for i, part := range parts {
		name := fmt.Sprintf("record part %d of the certificate", i+1)
		if err := plan.add(name)(poster.Call{To: &part.Verifier, Data: part.Data}, nil); err != nil {
			return err
		}
	}
	plan.Summary = fmt.Sprintf("The stake of %s ETH is credited to %s.", inEther(challenge.Stake), s.account)
	return plan.addDependent(dispute.Answer)(call, nil)
}
