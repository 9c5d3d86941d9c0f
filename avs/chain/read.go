package chain

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/core/types"
)

// View reads the state after one block, which it identifies by hash (EIP-1898). It implements bind.ContractCaller, so
// it works with abigen bindings.
type View struct {
	chain *Chain
	ref   types.L1Ref
}

var _ bind.ContractCaller = View{}

// At returns a View of the state after a block, which should be finalized.
func (c *Chain) At(ref types.L1Ref) View { return View{c, ref} }

// Ref returns the view's block.
func (v View) Ref() types.L1Ref { return v.ref }

func (v View) block() map[string]any {
	return map[string]any{"blockHash": common.Hash(v.ref.Hash), "requireCanonical": true}
}

// CallContract executes a call at the view's block. If a quorum reports a revert, the error carries the revert data.
func (v View) CallContract(ctx context.Context, msg ethereum.CallMsg, block *big.Int) ([]byte, error) {
	if block != nil && (!block.IsUint64() || block.Uint64() != v.ref.Number) {
		return nil, fmt.Errorf("cannot read block %v from a view at block %d", block, v.ref.Number)
	}
	return quorum[hexutil.Bytes](ctx, v.chain, "eth_call", callObject(msg), v.block())
}

func callObject(msg ethereum.CallMsg) map[string]any {
	call := map[string]any{"to": msg.To, "input": hexutil.Bytes(msg.Data)}
	if msg.From != (common.Address{}) {
		call["from"] = msg.From
	}
	if msg.Gas != 0 {
		call["gas"] = hexutil.Uint64(msg.Gas)
	}
	if msg.Value != nil {
		call["value"] = (*hexutil.Big)(msg.Value)
	}
	return call
}

// CodeAt returns the code of a contract at the view's block.
func (v View) CodeAt(ctx context.Context, contract common.Address, _ *big.Int) ([]byte, error) {
	return quorum[hexutil.Bytes](ctx, v.chain, "eth_getCode", contract, v.block())
}

// ErrNoContract means that the address has no code at this block. The contract may exist at a later block.
var ErrNoContract = errors.New("no contract")

// Require returns an error that wraps ErrNoContract if the address has no code. The error refers to the contract by
// name.
func (v View) Require(ctx context.Context, name string, contract common.Address) error {
	code, err := v.CodeAt(ctx, contract, nil)
	if err != nil {
		return fmt.Errorf("read the code of %s: %w", name, err)
	}
	if len(code) == 0 {
		return fmt.Errorf("there is %w at %s (%s) on chain %d at block %d: "+
			"check the deployment file, or wait until the deployment is final",
			ErrNoContract, contract, name, v.chain.cfg.ChainID, v.ref.Number)
	}
	return nil
}

// Header returns the header of the block with the given hash. It verifies the hash locally, so one endpoint is enough.
func (c *Chain) Header(ctx context.Context, hash types.Hash) (*gethtypes.Header, error) {
	if known := c.seen.find(hash); known != nil {
		return gethtypes.CopyHeader(known), nil
	}
	err := errors.New("all RPC endpoints have been dropped")
	for _, e := range c.endpoints {
		if !e.isLive() {
			continue
		}
		var raw headerReply
		one, cancel := context.WithTimeout(ctx, c.cfg.Timeout)
		err = e.call(one, c.cfg.ChainID, &raw, "eth_getBlockByHash", common.Hash(hash), false)
		cancel()
		if err == nil && raw.isFound() && raw.Header.Hash() == common.Hash(hash) {
			c.seen.keep(hash, &raw.Header)
			return &raw.Header, nil
		}
		if err == nil {
			err = errors.New("the endpoint does not have the block")
		}
	}
	return nil, fmt.Errorf("%w: read block %s: %w", ErrUnavailable, hash, err)
}
