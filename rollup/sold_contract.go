package rollup

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// errWrongMarketplace stops a node whose genesis would count other preconfirmations than the contract does.
var errWrongMarketplace = errors.New("the genesis does not match the Marketplace contract")

// contractSource is the marketSource that uses Ethereum's JSON-RPC.
type contractSource struct {
	l1       *Ethereum
	sale     *derive.Sale
	contract atomic.Pointer[marketplace.Contract] // nil until its constants have been read
}

// at returns the contract at an L1 block.
func (s *contractSource) at(ctx context.Context, block types.L1Ref) (*marketplace.Contract, error) {
	view := s.l1.chain.At(block)
	if c := s.contract.Load(); c != nil {
		return c.With(view)
	}
	c, err := marketplace.Open(ctx, view, s.l1.genesis.Terms.L1Chain, s.sale.Marketplace)
	if err != nil {
		return nil, err
	}
	if want := SaleIn(c, s.sale.Seller); *want != *s.sale {
		return nil, fmt.Errorf("%w: the contract has namespace %d, round_zero %d, round_seconds %d and padded %t",
			errWrongMarketplace, want.Namespace, want.RoundZero, want.RoundSeconds, want.Padded)
	}
	s.contract.Store(c)
	return c, nil
}

// SaleIn returns the parameters of a rollup whose sequencing rights a seller offers in a marketplace.
func SaleIn(c *marketplace.Contract, seller common.Address) *derive.Sale {
	return &derive.Sale{Marketplace: c.Address, Seller: seller, Namespace: c.Namespace, RoundZero: c.Genesis,
		RoundSeconds: c.Round, Padded: c.Padded}
}

// holding falls back to the latest state, because geth prunes the finalized one while finality is overdue. The result
// is the same, because a settled sale never changes and records the block of its settlement.
func (s *contractSource) holding(ctx context.Context, round uint64, at types.L1Ref) (market.Holding, uint64, error) {
	holding, period, err := s.holdingAt(ctx, round, at)
	if !errors.Is(err, chain.ErrUnavailable) {
		return holding, period, err
	}
	head, headErr := s.l1.chain.Head(ctx)
	if headErr != nil || head.Number <= at.Number {
		return holding, period, err
	}
	if ancestor, readErr := s.l1.chain.Number(ctx, at.Number); readErr != nil || ancestor != at {
		return holding, period, err
	}
	if holding, period, err = s.holdingAt(ctx, round, head); holding.SettledAt > at.Number {
		holding = market.Holding{}
	}
	return holding, period, err
}

func (s *contractSource) holdingAt(ctx context.Context, round uint64, at types.L1Ref) (market.Holding, uint64, error) {
	c, err := s.at(ctx, at)
	if err != nil {
		return market.Holding{}, 0, err
	}
	h, err := c.Holding(ctx, nil, s.sale.Seller, round)
	holding := market.Holding{Holder: types.Address(h.Holder), Right: h.Right, SettledAt: h.SettledAt}
	return holding, uint64(c.Period), err
}

// checkBond reads the newest L1 block, because a bond can shrink.
func (s *contractSource) checkBond(ctx context.Context, preconfer types.Address, right uint64) error {
	head, err := s.l1.chain.Head(ctx)
	if err != nil {
		return err
	}
	c, err := s.at(ctx, head)
	if err != nil {
		return err
	}
	group, err := c.Group(ctx, nil, uint32(right>>8))
	if err != nil {
		return err
	}
	bond, err := c.Bond(ctx, nil, common.Address(preconfer))
	if err == nil && bond.Reliable().Cmp(group.Bond) < 0 {
		err = fmt.Errorf("its bond is %s wei, and the sellers require %s", bond.Reliable(), group.Bond)
	}
	return err
}
