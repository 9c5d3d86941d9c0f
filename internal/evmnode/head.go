package evmnode

import (
	"context"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/rpc"
)

// transactionAPI is the part of geth's API that atHead stands before.
type transactionAPI interface {
	GetTransactionReceipt(ctx context.Context, hash common.Hash) (map[string]any, error)
	GetTransactionCount(ctx context.Context, account common.Address, at *rpc.BlockNumberOrHash) (*hexutil.Uint64, error)
}

// atHead makes answers agree with the chain's head. geth writes a block's index of transactions just before it moves
// the head, and its pool follows some time after.
type atHead struct {
	geth  transactionAPI
	chain *core.BlockChain
}

// GetTransactionReceipt is eth_getTransactionReceipt. It keeps a receipt back until its block is the head: whoever saw
// it earlier could read the state of the block before as the latest.
func (h *atHead) GetTransactionReceipt(ctx context.Context, hash common.Hash) (map[string]any, error) {
	receipt, err := h.geth.GetTransactionReceipt(ctx, hash)
	if err != nil || receipt == nil {
		return nil, err
	}
	number, ok := receipt["blockNumber"].(hexutil.Uint64)
	if !ok || uint64(number) > h.chain.CurrentBlock().Number.Uint64() {
		return nil, nil //nolint:nilnil // JSON-RPC's answer for "not mined yet"
	}
	return receipt, nil
}

// GetTransactionCount is eth_getTransactionCount. The pending nonce is never one that the head has used, also when the
// transaction came through another node and this one's pool has yet to hear of the block.
func (h *atHead) GetTransactionCount(ctx context.Context, account common.Address,
	at *rpc.BlockNumberOrHash) (*hexutil.Uint64, error) {
	count, err := h.geth.GetTransactionCount(ctx, account, at)
	if err != nil || at == nil {
		return count, err
	}
	if number, ok := at.Number(); !ok || number != rpc.PendingBlockNumber {
		return count, nil
	}
	latest := rpc.BlockNumberOrHashWithNumber(rpc.LatestBlockNumber)
	used, err := h.geth.GetTransactionCount(ctx, account, &latest)
	if err != nil {
		return nil, err
	}
	return new(max(*count, *used)), nil
}
