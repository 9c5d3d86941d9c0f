package evmnode

import (
	"context"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/rpc"
)

// transactionAPI is the part of go-ethereum's API that atHead wraps.
type transactionAPI interface {
	GetTransactionReceipt(ctx context.Context, hash common.Hash) (map[string]any, error)
	GetTransactionCount(ctx context.Context, account common.Address, at *rpc.BlockNumberOrHash) (*hexutil.Uint64, error)
}

// atHead makes responses consistent with the chain's head. go-ethereum writes a block's transaction index just before
// it moves the head, and updates its pool some time later.
type atHead struct {
	geth  transactionAPI
	chain *core.BlockChain
}

// GetTransactionReceipt is eth_getTransactionReceipt. It withholds a receipt until the head has reached its block.
// Otherwise, a client could see the receipt and then read the previous block's state as the latest.
func (h *atHead) GetTransactionReceipt(ctx context.Context, hash common.Hash) (map[string]any, error) {
	receipt, err := h.geth.GetTransactionReceipt(ctx, hash)
	if err != nil || receipt == nil {
		return nil, err
	}
	number, ok := receipt["blockNumber"].(hexutil.Uint64)
	if !ok || uint64(number) > h.chain.CurrentBlock().Number.Uint64() {
		return nil, nil //nolint:nilnil // JSON-RPC's response for "not mined yet"
	}
	return receipt, nil
}

// GetTransactionCount is eth_getTransactionCount. The pending nonce is never lower than the nonce at the head, even
// if the transaction was sent through another node and this node's pool has not processed the block yet.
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
