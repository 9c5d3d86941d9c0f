package bridge

import (
	"context"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
)

// Status describes a contract's attesters. All delays are in L1 blocks, and all weights are in gwei.
type Status struct {
	Contract    common.Address   `json:"contract"`
	L1Block     uint64           `json:"l1_block"`
	Balance     *hexutil.Big     `json:"balance"` // in wei
	ExitDelay   uint64           `json:"exit_delay"`
	Attesters   []AttesterStatus `json:"attesters"`
	TotalWeight *big.Int         `json:"total_weight"`
	// Quorum is true if the attesters together have enough weight to accept a root.
	Quorum       bool `json:"quorum"`
	DepositsOpen bool `json:"deposits_open"`
	// FixedWeights is false for the contracts of release 0.4.0 and earlier, whose weights follow the attesters' stake.
	FixedWeights bool `json:"fixed_weights"`
	// Warnings describes the weights, current or proposed, that stake does not back.
	Warnings []string `json:"warnings,omitempty"`

	// Replaceable reports whether the attesters can be replaced. It is false for the older contract, Rollup, which has
	// none of the following values.
	Replaceable      bool           `json:"replaceable"`
	Guardian         common.Address `json:"guardian,omitzero"`
	ReplacementDelay uint64         `json:"replacement_delay,omitzero"`
	StallDelay       uint64         `json:"stall_delay,omitzero"`
	// StalledFrom is the L1 block from which the bridge counts as stalled, unless another state root becomes
	// irreversible first. A stalled bridge rejects deposits, and allows an emergency replacement of its attesters.
	StalledFrom  uint64    `json:"stalled_from,omitzero"`
	LatestBlock  uint64    `json:"latest_block,omitzero"`  // the rollup block of the newest accepted root
	SettledBlock uint64    `json:"settled_block,omitzero"` // a rollup block whose root can no longer change
	Proposal     *Proposal `json:"proposal,omitempty"`
}

// AttesterStatus is one attester with its current weight. Cap is the upper limit of that weight. It is 0 for the older
// contract, Rollup, which has no such limits.
type AttesterStatus struct {
	Address common.Address `json:"address"`
	Weight  uint64         `json:"weight"`
	Cap     uint64         `json:"cap,omitzero"`
	Stake   *Stake         `json:"stake,omitempty"` // nil if it could not be read
}

// Proposal is a set of attesters that can take over once its delay has passed.
type Proposal struct {
	ID        uint64           `json:"id"`
	Recovery  bool             `json:"recovery"`
	ReadyAt   uint64           `json:"ready_at"` // L1 block
	Attesters []common.Address `json:"attesters"`
	Caps      []uint64         `json:"caps"` // in gwei, in the order of Attesters
	Guardian  common.Address   `json:"guardian"`
	// Stakes has the current stake of each of Attesters. Only Status sets it, and only if it can be read.
	Stakes []Stake `json:"stakes,omitempty"`
}

// Share returns the fraction of the new set's weight that the attester with an index would have.
func (p *Proposal) Share(index int) float64 {
	total := 0.0
	for _, limit := range p.Caps {
		total += float64(limit)
	}
	return float64(p.Caps[index]) / total
}

// Stalled reports whether the bridge has gone too long without a new irreversible state root.
func (s *Status) Stalled() bool { return s.Replaceable && s.L1Block >= s.StalledFrom }

// Status reads the contract's current state, and compares its weights with the attesters' stake. A failure to read that
// stake is only a warning, because a bridge with fixed weights must stay usable whatever happens to the AVS.
func (c *Contract) Status(ctx context.Context) (*Status, error) {
	s, err := c.state(ctx)
	if err != nil {
		return nil, err
	}
	if err := c.addStakes(ctx, s); err != nil {
		s.Warnings = []string{fmt.Sprintf("failed to compare the attesters' weights with their stake: %v", err)}
	} else {
		s.Warnings = append(s.weightWarnings(), s.proposalWarnings()...)
	}
	return s, nil
}

// state is like Status, without the stakes and the warnings.
func (c *Contract) state(ctx context.Context) (*Status, error) {
	s := &Status{Contract: c.address, DepositsOpen: true, Replaceable: c.current != nil, FixedWeights: c.fixedWeights}
	err := c.readShared(ctx, s)
	if err == nil && s.Replaceable {
		err = c.readCurrent(ctx, s)
	}
	if err != nil {
		return nil, fmt.Errorf("read the rollup's contract %s: %w", c.address, err)
	}
	return s, nil
}

func (c *Contract) readShared(ctx context.Context, s *Status) (err error) {
	if s.L1Block, err = c.l1.BlockNumber(ctx); err != nil {
		return err
	}
	balance, err := c.l1.BalanceAt(ctx, c.address, nil)
	if err != nil {
		return err
	}
	if s.Attesters, s.TotalWeight, err = c.weights(ctx); err != nil {
		return err
	}
	s.Balance, s.Quorum = (*hexutil.Big)(balance), isQuorum(sumWeights(s.Attesters), s.TotalWeight)
	s.ExitDelay, err = asUint64(c.shared.EXITDELAY(at(ctx)))
	return err
}

func (c *Contract) readCurrent(ctx context.Context, s *Status) (err error) {
	if s.Guardian, err = c.current.Guardian(at(ctx)); err != nil {
		return err
	}
	if s.ReplacementDelay, err = asUint64(c.current.REPLACEMENTDELAY(at(ctx))); err != nil {
		return err
	}
	if s.StallDelay, err = asUint64(c.current.STALLDELAY(at(ctx))); err != nil {
		return err
	}
	if s.StalledFrom, err = asUint64(c.current.StalledFrom(at(ctx))); err != nil {
		return err
	}
	latest, err := c.current.LatestRoot(at(ctx))
	if err != nil {
		return err
	}
	settled, err := c.current.SettledRoot(at(ctx))
	if err != nil {
		return err
	}
	s.LatestBlock, s.SettledBlock, s.DepositsOpen = latest.Number, settled.Number, s.Quorum && !s.Stalled()
	s.Proposal, err = c.proposal(ctx)
	return err
}

// proposal returns the pending proposal, or nil if there is none.
func (c *Contract) proposal(ctx context.Context) (*Proposal, error) {
	if c.current == nil {
		return nil, errFixedAttesters
	}
	p, err := c.current.PendingProposal(at(ctx))
	if err != nil || p.Id == 0 {
		return nil, err
	}
	return &Proposal{
		ID:        p.Id,
		Recovery:  p.Recovery,
		ReadyAt:   p.ReadyAt,
		Attesters: p.Attesters,
		Caps:      p.Caps,
		Guardian:  p.Guardian,
	}, nil
}

// asUint64 converts the result of a call that returns a small number, such as a block number or a delay.
func asUint64(n *big.Int, err error) (uint64, error) {
	if err != nil {
		return 0, err
	}
	return n.Uint64(), nil
}
