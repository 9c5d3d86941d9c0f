package market

import (
	"context"
	"fmt"
	"math"
	"math/big"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// Reader reads block builders' deposits and the auctioned rights to order a rollup's transactions, at the finalized L1
// block. It is safe for concurrent use.
type Reader struct {
	chain *chain.Chain
	d     *deploy.Deployment
}

// NewReader returns a Reader. It makes no requests.
func NewReader(c *chain.Chain, d *deploy.Deployment) *Reader { return &Reader{c, d} }

// Available returns the part of a builder's deposit that can pay fees, in gwei.
func (r *Reader) Available(ctx context.Context, builder types.Address) (uint64, error) {
	at, err := r.chain.Finalized(ctx)
	if err != nil {
		return 0, err
	}
	escrow, err := bindings.NewBuilderEscrowCaller(r.d.Escrow, r.chain.At(at))
	if err != nil {
		return 0, err
	}
	wei, err := escrow.Available(&bind.CallOpts{Context: ctx}, common.Address(builder))
	if err != nil {
		return 0, fmt.Errorf("read the deposit of builder %s at L1 block %d: %w", builder, at.Number, err)
	}
	gwei := new(big.Int).Div(wei, big.NewInt(1e9))
	if !gwei.IsUint64() {
		return math.MaxUint64, nil
	}
	return gwei.Uint64(), nil
}

// Settled reports whether the fee of a block was taken from its builder's deposit.
func (r *Reader) Settled(ctx context.Context, block types.Hash) (bool, error) {
	at, err := r.chain.Finalized(ctx)
	if err != nil {
		return false, err
	}
	escrow, err := bindings.NewBuilderEscrowCaller(r.d.Escrow, r.chain.At(at))
	if err != nil {
		return false, err
	}
	settled, err := escrow.Settled(&bind.CallOpts{Context: ctx}, block)
	if err != nil {
		return false, fmt.Errorf("read whether the fee of block %s is settled at L1 block %d: %w", block.Short(),
			at.Number, err)
	}
	return settled, nil
}

// Tenure returns how long an auction's winner may order a rollup's transactions, in L1 blocks.
func (r *Reader) Tenure(ctx context.Context) (uint64, error) {
	at, err := r.chain.Finalized(ctx)
	if err != nil {
		return 0, err
	}
	sale, err := bindings.NewSequencingMarketCaller(r.d.Market, r.chain.At(at))
	if err != nil {
		return 0, err
	}
	return sale.TENURE(&bind.CallOpts{Context: ctx})
}

// Holder returns the account that won the right to order the transactions in a seller's namespace (a rollup's part of
// each block) for one auction period (tenure), or zero if there is none. It returns chain.ErrUnavailable until this
// node's finalized L1 block has reached that period. If a sequencer block refers to the period, that is bound to
// happen.
func (r *Reader) Holder(ctx context.Context, seller types.Address, ns types.NamespaceID,
	tenure uint64) (types.Address, error) {
	at, err := r.chain.Finalized(ctx)
	if err != nil {
		return types.Address{}, err
	}
	sale, err := bindings.NewSequencingMarketCaller(r.d.Market, r.chain.At(at))
	if err != nil {
		return types.Address{}, err
	}
	opts := &bind.CallOpts{Context: ctx}
	now, err := sale.Current(opts)
	if err != nil {
		return types.Address{}, fmt.Errorf("read the auction period at L1 block %d: %w", at.Number, err)
	}
	if now < tenure {
		return types.Address{}, fmt.Errorf("%w: the finalized L1 block is in auction period %d, not yet in %d",
			chain.ErrUnavailable, now,
			tenure)
	}
	holder, err := sale.Holder(opts, common.Address(seller), uint64(ns), tenure)
	return types.Address(holder), err
}
