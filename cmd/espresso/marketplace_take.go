package main

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/internal/httpx"
)

const takeHelp = `Buys the round that ends when a validator's Ethereum slot begins, for the whole bundle that contains
the seller's rollups. The holder must then announce this account as the round's preconfer.

The account must be the validator's agent (see "espresso marketplace appoint") and have the group's
bond. The command downloads the latest beacon state, and takes the first slot that is still
available. The beacon chain names its proposers 6 to 13 minutes ahead, and a round must be taken at
least 8 rounds before it begins.`

func proposerCommands() []*cli.Command {
	seller := &cli.StringFlag{Name: "seller", Required: true, Usage: "`ADDRESS` of the seller in a rollup's genesis"}
	return []*cli.Command{
		marketplaceAction("appoint", "Appoint the account that takes rounds for your validators",
			"Run this from the validators' withdrawal address. If that is an EigenPod, run it from the pod's owner.",
			marketplaceSteps{plan: planAppoint},
			&cli.StringFlag{Name: "agent", Required: true,
				Usage: "`ADDRESS` of the agent; the zero address revokes the appointment"}),
		marketplaceAction("take", "Buy the round before a validator's Ethereum slot from its holder", takeHelp,
			marketplaceSteps{plan: planTake}, seller,
			&cli.StringFlag{Name: "beacon", Required: true, Usage: "`URL` of a beacon node that serves states"},
			&cli.StringFlag{Name: "preconfer-url", Required: true,
				Usage: "Public `URL` of this account's preconfer, which the holder announces"},
			&cli.StringFlag{Name: "max-price", Required: true, Usage: "Highest price to pay for the round, in `ETH`"},
			&cli.Uint64Flag{Name: "slot", DefaultText: "the first available one",
				Usage: "`NUMBER` of the validator's Ethereum slot"}),
		marketplaceAction("fine", "Fine a holder that announced a different preconfer for a round that was taken",
			"The holder's bond pays the proposer five times the price. Anyone can run this.",
			marketplaceSteps{plan: planFine}, seller, sequencerFlag(),
			&cli.Uint64Flag{Name: "round", Required: true, Usage: "`NUMBER` of the round, as printed by take"}),
	}
}

func planAppoint(c *cli.Context, s *marketplaceSession, plan *marketplacePlan) error {
	agent, err := address(c, "agent")
	if err != nil {
		return err
	}
	current, err := s.contract.Agent(c.Context, s.account)
	plan.Summary = fmt.Sprintf("The agent for the validators of %s is %s.", s.account, agent)
	if err != nil || current == agent {
		return err
	}
	return plan.add("appoint the agent")(s.contract.Appoint(agent))
}

func planTake(c *cli.Context, s *marketplaceSession, plan *marketplacePlan) error {
	seller, sellerErr := address(c, "seller")
	limit, limitErr := priceFlag(c, "max-price")
	endpoint := c.String("preconfer-url")
	if err := errors.Join(sellerErr, limitErr, checkPreconferURL(endpoint)); err != nil {
		return err
	}
	schedule, err := s.readSchedule(c)
	if err != nil {
		return err
	}
	found, err := s.findSlot(c, schedule, seller)
	if err != nil {
		return err
	}
	plan.Group, plan.Round = uint32(found.right>>8), found.slot-1
	holder, price, err := s.contract.Price(c.Context, nil, found.right, plan.Round)
	if err != nil {
		return err
	}
	if price.Cmp(limit) > 0 {
		return fmt.Errorf("round %d costs %s ETH, which exceeds --max-price", plan.Round, inEther(price))
	}
	proof, err := schedule.Prove(found.slot, found.pod)
	if err != nil {
		return err
	}
	plan.Summary = fmt.Sprintf("Validator %d proposes in Ethereum slot %d. Round %d begins at %s, and its holder %s "+
		"receives %s ETH.", found.validator, found.slot, plan.Round, inUTC(s.contract.Start(plan.Round)), holder,
		inEther(price))
	return plan.add("take the round")(s.contract.Take(found.right, plan.Round, endpoint, proof, price))
}

// checkPreconferURL rejects a URL that nodes cannot use, or that would publish a password.
func checkPreconferURL(text string) error {
	u, err := httpx.Parse(text)
	if err != nil || u.User != nil || text != strings.TrimSpace(text) || len(text) > market.MaxURL {
		return fmt.Errorf("invalid --preconfer-url: expected an HTTP or HTTPS URL of at most %d bytes, without a "+
			"user name or password", market.MaxURL)
	}
	return nil
}

func (s *marketplaceSession) readSchedule(c *cli.Context) (*marketplace.Schedule, error) {
	node, err := beaconchain.NewNode(c.String("beacon"), nil)
	if err != nil {
		return nil, err
	}
	note(c, "downloading the beacon state of L1 block %v …\n", s.head.Number)
	schedule, err := marketplace.ReadSchedule(c.Context, node, s.head)
	if err != nil {
		return nil, err
	}
	// The state belongs to the block's parent, which is at most a few slots older.
	if now, slot := s.contract.RoundAt(s.head.Time), schedule.Header.Slot; slot > now || slot+64 < now {
		return nil, fmt.Errorf("the beacon chain is at slot %d, but the marketplace is in round %d: its rounds are "+
			"not this chain's slots, so they cannot be taken (a devnet needs --market)", slot, now)
	}
	return schedule, s.readHead(c)
}

// takeableSlot is an Ethereum slot whose round the account can take.
type takeableSlot struct {
	slot, right uint64
	validator   int
	pod         bool
}

// findSlot returns --slot, or the first slot whose round the account can take. It leaves one round for mining the
// transaction. If there is none, the error explains why the round of the account's first slot cannot be taken.
func (s *marketplaceSession) findSlot(c *cli.Context, schedule *marketplace.Schedule,
	seller common.Address) (*takeableSlot, error) {
	first, end := s.contract.RoundAt(s.head.Time)+marketplace.TakeAhead+3, schedule.State.LookaheadEnd()
	if c.IsSet("slot") {
		first, end = c.Uint64("slot"), c.Uint64("slot")+1
	}
	var reason error
	for slot := first; slot < end; slot++ {
		proposer, err := schedule.State.Proposer(slot)
		if err != nil {
			return nil, err
		}
		acts, pod, err := s.contract.ActsFor(c.Context, s.account, proposer.Credentials)
		if err != nil {
			return nil, err
		} else if !acts {
			continue
		}
		holding, err := s.contract.Holding(c.Context, nil, seller, slot-1)
		if err != nil {
			return nil, err
		}
		taking, err := s.contract.Taking(c.Context, nil, holding.Right, slot-1)
		switch {
		case err != nil:
			return nil, err
		case holding.Right == 0:
			reason = cmp.Or(reason, fmt.Errorf("round %d of %s has no holder: it is unsold, or its sale is not settled",
				slot-1, seller))
		case taking.Preconfer != common.Address{}:
			reason = cmp.Or(reason, fmt.Errorf("round %d has already been taken by %s", slot-1, taking.Preconfer))
		default:
			return &takeableSlot{slot: slot, right: holding.Right, validator: proposer.Index, pod: pod}, nil
		}
	}
	return nil, cmp.Or(reason, fmt.Errorf("no validator that appointed %s proposes in the Ethereum slots %d to %d",
		s.account, first, end-1))
}

func planFine(c *cli.Context, s *marketplaceSession, plan *marketplacePlan) error {
	seller, err := address(c, "seller")
	if err != nil {
		return err
	}
	plan.Round = c.Uint64("round")
	holding, err := s.contract.Holding(c.Context, nil, seller, plan.Round)
	if err != nil {
		return err
	}
	prover, err := s.prover(c)
	if err != nil {
		return err
	}
	a, err := prover.Override(c.Context, holding.Right, plan.Round)
	if err != nil {
		return err
	}
	if a == nil {
		return fmt.Errorf("no fine is due for round %d: it was not taken, its holder announced no other preconfer, or "+
			"the fine has been paid", plan.Round)
	}
	plan.Summary = fmt.Sprintf("%s announced %s for round %d. The proposer collects the fine with `espresso "+
		"marketplace withdraw`.", holding.Holder, common.Address(a.Preconfer), plan.Round)
	return plan.add("fine the holder")(s.contract.Overridden(a))
}
