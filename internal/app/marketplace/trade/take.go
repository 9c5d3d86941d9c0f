package trade

import (
	"cmp"
	"context"
	"fmt"
	"math/big"
	"strings"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/internal/app/txplan"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// Appoint names the account that takes rounds for the sender's validators.
type Appoint struct {
	Agent common.Address // The zero address revokes the appointment.
}

func (p Appoint) plan(ctx context.Context, s *Session, plan *Plan) error {
	current, err := s.Contract.Agent(ctx, s.on.Address)
	plan.Summary = fmt.Sprintf("The agent for the validators of %s is %s.", s.on.Address, p.Agent)
	if err != nil || current == p.Agent {
		return err
	}
	return plan.add("appoint the agent")(s.Contract.Appoint(p.Agent))
}

// Take buys the round before a validator's Ethereum slot from its holder.
type Take struct {
	Seller       common.Address
	BeaconURL    string
	PreconferURL string
	MaxPrice     *big.Int
	Slot         *uint64 // If it is nil, the first available Ethereum slot is used.
}

func (p Take) plan(ctx context.Context, s *Session, plan *Plan) error {
	if err := checkPreconferURL(p.PreconferURL); err != nil {
		return err
	}
	schedule, err := s.readSchedule(ctx, p.BeaconURL)
	if err != nil {
		return err
	}
	found, err := s.findSlot(ctx, schedule, p)
	if err != nil {
		return err
	}
	plan.Group, plan.Round = uint32(found.right>>8), found.slot-1
	holder, price, err := s.Contract.Price(ctx, nil, found.right, plan.Round)
	if err != nil {
		return err
	}
	if price.Cmp(p.MaxPrice) > 0 {
		return fmt.Errorf("round %d costs %s ETH, which exceeds --max-price", plan.Round, txplan.Ether(price))
	}
	proof, err := schedule.Prove(found.slot, found.pod)
	if err != nil {
		return err
	}
	plan.Summary = fmt.Sprintf("Validator %d proposes in Ethereum slot %d. Round %d begins at %s, and its holder %s "+
		"receives %s ETH.", found.validator, found.slot, plan.Round, inUTC(s.Contract.Start(plan.Round)), holder,
		txplan.Ether(price))
	return plan.add("take the round")(s.Contract.Take(found.right, plan.Round, p.PreconferURL, proof, price))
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

func (s *Session) readSchedule(ctx context.Context, beaconURL string) (*marketplace.Schedule, error) {
	node, err := beaconchain.NewNode(beaconURL, nil)
	if err != nil {
		return nil, err
	}
	s.on.Notef("downloading the beacon state of L1 block %v …", s.head.Number)
	schedule, err := marketplace.ReadSchedule(ctx, node, s.head)
	if err != nil {
		return nil, err
	}
	// The state belongs to the block's parent, which is at most a few slots older.
	if now, slot := s.Contract.RoundAt(s.head.Time), schedule.Header.Slot; slot > now || slot+64 < now {
		return nil, fmt.Errorf("the beacon chain is at slot %d, but the marketplace is in round %d: its rounds are "+
			"not this chain's slots, so they cannot be taken (a devnet needs --market)", slot, now)
	}
	return schedule, s.readHead(ctx)
}

// takeableSlot is an Ethereum slot whose round the account can take.
type takeableSlot struct {
	slot, right uint64
	validator   int
	pod         bool
}

// findSlot returns p.Slot, or the first slot whose round the account can take. It leaves one round for mining the
// transaction. If there is none, the error explains why the round of the account's first slot cannot be taken.
func (s *Session) findSlot(ctx context.Context, schedule *marketplace.Schedule, p Take) (*takeableSlot, error) {
	first, end := s.Contract.RoundAt(s.head.Time)+marketplace.TakeAhead+3, schedule.State.LookaheadEnd()
	if p.Slot != nil {
		first, end = *p.Slot, *p.Slot+1
	}
	var reason error
	for slot := first; slot < end; slot++ {
		proposer, err := schedule.State.Proposer(slot)
		if err != nil {
			return nil, err
		}
		acts, pod, err := s.Contract.ActsFor(ctx, s.on.Address, proposer.Credentials)
		if err != nil {
			return nil, err
		} else if !acts {
			continue
		}
		holding, err := s.Contract.Holding(ctx, nil, p.Seller, slot-1)
		if err != nil {
			return nil, err
		}
		taking, err := s.Contract.Taking(ctx, nil, holding.Right, slot-1)
		switch {
		case err != nil:
			return nil, err
		case holding.Right == 0:
			reason = cmp.Or(reason, fmt.Errorf("round %d of %s has no holder: it is unsold, or its sale is not settled",
				slot-1, p.Seller))
		case taking.Preconfer != common.Address{}:
			reason = cmp.Or(reason, fmt.Errorf("round %d has already been taken by %s", slot-1, taking.Preconfer))
		default:
			return &takeableSlot{slot: slot, right: holding.Right, validator: proposer.Index, pod: pod}, nil
		}
	}
	return nil, cmp.Or(reason, fmt.Errorf("no validator that appointed %s proposes in the Ethereum slots %d to %d",
		s.on.Address, first, end-1))
}

// Fine fines a holder that announced a different preconfer for a round that was taken.
type Fine struct {
	Seller    common.Address
	Round     uint64
	Sequencer Sequencer
}

func (p Fine) plan(ctx context.Context, s *Session, plan *Plan) error {
	plan.Round = p.Round
	holding, err := s.Contract.Holding(ctx, nil, p.Seller, plan.Round)
	if err != nil {
		return err
	}
	prover, err := s.prover(ctx, p.Sequencer)
	if err != nil {
		return err
	}
	a, err := prover.Override(ctx, holding.Right, plan.Round)
	if err != nil {
		return err
	}
	if a == nil {
		return fmt.Errorf("no fine is due for round %d: it was not taken, its holder announced no other preconfer, or "+
			"the fine has been paid", plan.Round)
	}
	plan.Summary = fmt.Sprintf("%s announced %s for round %d. The proposer collects the fine with `espresso "+
		"marketplace withdraw`.", holding.Holder, common.Address(a.Preconfer), plan.Round)
	return plan.add("fine the holder")(s.Contract.Overridden(a))
}
