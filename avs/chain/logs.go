package chain

import (
	"context"
	"errors"
	"math/big"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

// Logs returns the logs of a range of finalized blocks, or of one block by hash, without their block timestamps.
//
// An endpoint that has pruned a part of the range does not count toward the quorum, even if it returns an empty list
// instead of an error. If too few endpoints have the range, the error is ErrUnavailable.
func (c *Chain) Logs(ctx context.Context, q ethereum.FilterQuery) ([]gethtypes.Log, error) {
	c.mu.Lock()
	final := c.last
	c.mu.Unlock()
	if q.BlockHash == nil && (q.FromBlock == nil || q.ToBlock == nil) {
		var err error
		if final, err = c.Finalized(ctx); err != nil {
			return nil, err
		}
		q.FromBlock, q.ToBlock = orNumber(q.FromBlock, final.Number), orNumber(q.ToBlock, final.Number)
	}
	logs, err := decide(ctx, c, "eth_getLogs", func(ctx context.Context, e *endpoint) ([]gethtypes.Log, error) {
		source := logSource{e, c.cfg.ChainID}
		logs, err := source.FilterLogs(ctx, q)
		if err != nil || q.BlockHash != nil {
			return logs, err
		}
		return logs, source.checkRange(ctx, q.FromBlock.Uint64(), q.ToBlock.Uint64(), final.Number, logs)
	})
	if err != nil && q.BlockHash == nil {
		return nil, ethlogs.Unreadable(q.FromBlock.Uint64(), q.ToBlock.Uint64(), err)
	}
	return logs, err
}

func orNumber(n *big.Int, otherwise uint64) *big.Int {
	if n == nil {
		return new(big.Int).SetUint64(otherwise)
	}
	return n
}

// logSource adapts an endpoint to ethlogs.Source.
type logSource struct {
	*endpoint
	chainID uint64
}

// checkRange verifies that the endpoint has not pruned the range for which it returned logs. To save requests while a
// caller follows the chain, it skips the check for a recent range if the endpoint has served logs of that age before.
func (s logSource) checkRange(ctx context.Context, from, to, final uint64, logs []gethtypes.Log) error {
	age := max(final, to) - min(from, to) + 1
	if to <= final && age <= s.logDepth.Load() {
		return nil
	}
	served, err := ethlogs.Check(ctx, s, from, to, logs)
	if errors.Is(err, ethlogs.ErrPruned) {
		return &declinedError{text: err.Error()}
	}
	if served && age > s.logDepth.Load() {
		s.logDepth.Store(min(age, ethlogs.Recent))
	}
	return err
}

// FilterLogs implements ethlogs.Source.
func (s logSource) FilterLogs(ctx context.Context, q ethereum.FilterQuery) ([]gethtypes.Log, error) {
	filter := map[string]any{}
	if q.Addresses != nil {
		filter["address"] = q.Addresses
	}
	if q.Topics != nil {
		filter["topics"] = q.Topics
	}
	if q.BlockHash != nil {
		filter["blockHash"] = *q.BlockHash
	} else {
		filter["fromBlock"], filter["toBlock"] = hexutil.EncodeBig(q.FromBlock), hexutil.EncodeBig(q.ToBlock)
	}
	logs := []gethtypes.Log{}
	err := s.call(ctx, s.chainID, &logs, "eth_getLogs", filter)
	for i := range logs {
		logs[i].BlockTimestamp = 0 // some clients send it and others do not
	}
	return logs, err
}

// HeaderByNumber implements ethlogs.Source.
func (s logSource) HeaderByNumber(ctx context.Context, number *big.Int) (*gethtypes.Header, error) {
	var reply headerReply
	if err := s.call(ctx, s.chainID, &reply, "eth_getBlockByNumber", hexutil.EncodeBig(number), false); err != nil {
		return nil, err
	}
	if !reply.isFound() {
		return nil, &declinedError{text: "the endpoint does not have block " + number.String()}
	}
	return &reply.Header, nil
}

var (
	_ ethlogs.ReceiptSource = logSource{}
	_ ethlogs.ReceiptSource = (*ethclient.Client)(nil)
)

// BlockReceipts lets package ethlogs find a contract that emitted a log in a block.
func (s logSource) BlockReceipts(ctx context.Context, block rpc.BlockNumberOrHash) ([]*gethtypes.Receipt, error) {
	var receipts []*gethtypes.Receipt
	err := s.call(ctx, s.chainID, &receipts, "eth_getBlockReceipts", block.String())
	return receipts, err
}
