package enroll

import (
	"context"
	"fmt"
	"math/big"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

// chainState is everything that a plan depends on, read at one block.
type chainState struct {
	*position.Position
	keyUsed     bool   // Whether any operator has ever registered the configured BLS key.
	metadataURI string // Empty if there is none or it is unknown.
}

// reader reads contracts at one block and keeps the first error.
type reader struct {
	opts *bind.CallOpts
	err  error
}

func read[T any](r *reader, name string, call func(*bind.CallOpts) (T, error)) (out T) {
	if r.err == nil {
		if out, r.err = call(r.opts); r.err != nil {
			r.err = fmt.Errorf("read %s: %w", name, revert.Explain(r.err))
		}
	}
	return out
}

// readState reads the chain's state at one block. That block is never older than the last receipt, because a load
// balancer may respond from a node that lags.
func (o *Operator) readState(ctx context.Context) (*chainState, error) {
	opts, err := o.pinBlock(ctx)
	if err != nil {
		return nil, err
	}
	positions := o.positions(opts)
	p, err := positions.Read(o.cfg.Strategy)
	if err != nil {
		return nil, err
	}
	if p.Delay.Set && o.cfg.ChangeDelay && p.Delay.Blocks != o.cfg.AllocationDelay {
		positions.PendingDelay(p)
	}
	if p.IsOperator && o.cfg.MetadataURI != "" && o.metadataURI == "" {
		// If the logs are unavailable, the URI is set again, which is cheap and harmless.
		o.metadataURI, _ = o.lastMetadataURI(ctx, p.Block)
	}
	v := &chainState{Position: p, metadataURI: o.metadataURI}
	if o.cfg.BLS == nil {
		return v, nil
	}
	keys, err := KeyRegistrar.NewKeyRegistrarCaller(o.cfg.Deployment.KeyRegistrar, o.chain)
	r := &reader{opts: opts, err: err}
	v.keyUsed = read(r, "KeyRegistrar.isKeyGloballyRegistered", func(opts *bind.CallOpts) (bool, error) {
		return keys.IsKeyGloballyRegistered(opts, registrarHash(o.cfg.BLS.Public()))
	})
	return v, r.err
}

func (o *Operator) positions(opts *bind.CallOpts) *position.Reader {
	return position.NewReader(opts, o.chain, o.cfg.Deployment, o.cfg.operator())
}

// pinBlock selects the block that a plan is based on, and records the account's nonce at that block.
func (o *Operator) pinBlock(ctx context.Context) (*bind.CallOpts, error) {
	head, err := o.head(ctx, o.lastReceiptBlock)
	if err != nil {
		return nil, err
	}
	at := new(big.Int).SetUint64(head)
	if o.nonce, err = o.chain.NonceAt(ctx, o.cfg.Wallet.Address, at); err != nil {
		return nil, fmt.Errorf("read the account's nonce: %w", err)
	}
	return &bind.CallOpts{Context: ctx, BlockNumber: at}, nil
}

// head returns the latest block number, after waiting until it is at least min.
func (o *Operator) head(ctx context.Context, min uint64) (uint64, error) {
	for poll := backoff.New(pollFirst, pollLast); ; {
		head, err := o.chain.BlockNumber(ctx)
		if err != nil {
			return 0, fmt.Errorf("read the latest block number (check that the RPC is reachable): %w", err)
		}
		if head >= min {
			return head, nil
		}
		if err := poll.Wait(ctx); err != nil {
			return 0, err
		}
	}
}

func (o *Operator) setOf(id uint32) AllocationManager.OperatorSet {
	return AllocationManager.OperatorSet{Avs: o.cfg.Deployment.EspressoAVS, Id: id}
}
