// Package ethlogs distinguishes "there were no events" from "the provider does not have the logs".
//
// Ethereum nodes prune old logs. Some reject a query for a pruned range, and others return an empty list. Code that
// cannot verify a list of events against contract state uses this package to detect the second case.
package ethlogs

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/rpc"
)

// Recent is the number of newest blocks whose logs every usable provider has.
const Recent = 128

// ErrUnreadable means that the logs of a range could not be read, or are known to be incomplete.
var ErrUnreadable = errors.New("cannot read the logs")

// ErrPruned means that a provider returned no logs for a block that has some.
var ErrPruned = errors.New("the provider has pruned its logs")

// Unreadable returns an ErrUnreadable that names the range and wraps the cause.
func Unreadable(from, to uint64, cause error) error {
	return fmt.Errorf("%w of L1 blocks %d to %d: %w", ErrUnreadable, from, to, cause)
}

// Source is one provider. *ethclient.Client implements it.
type Source interface {
	HeaderByNumber(ctx context.Context, number *big.Int) (*types.Header, error)
	FilterLogs(ctx context.Context, q ethereum.FilterQuery) ([]types.Log, error)
}

// ReceiptSource is a Source that also serves the receipts of a block.
type ReceiptSource interface {
	BlockReceipts(ctx context.Context, block rpc.BlockNumberOrHash) ([]*types.Receipt, error)
}

// Filter runs a query whose range is given by two block numbers. It returns ErrUnreadable if the query fails or if
// the provider has pruned a part of the range.
func Filter(ctx context.Context, src Source, q ethereum.FilterQuery) ([]types.Log, error) {
	from, to := q.FromBlock.Uint64(), q.ToBlock.Uint64()
	logs, err := src.FilterLogs(ctx, q)
	if err == nil {
		_, err = Check(ctx, src, from, to, logs)
	}
	if err != nil {
		return nil, Unreadable(from, to, err)
	}
	return logs, nil
}

// Check verifies that a provider still has the logs of the blocks from to to, after it has returned found for a query
// of that range. It returns ErrPruned if it does not.
//
// Providers prune the oldest blocks first, so it is sufficient to test the first block in the range that has any logs.
// The bloom filter in a header shows whether the block has logs. On a public chain, almost every block does.
//
// served reports whether the provider has returned a log at all. It is false if no block in the range has logs.
func Check(ctx context.Context, src Source, from, to uint64, found []types.Log) (served bool, err error) {
	for n := from; n <= to; n++ {
		if len(found) > 0 && found[0].BlockNumber <= n {
			return true, nil
		}
		header, err := src.HeaderByNumber(ctx, new(big.Int).SetUint64(n))
		if err != nil {
			return false, fmt.Errorf("read block %d: %w", n, err)
		}
		if header.Bloom != (types.Bloom{}) {
			err := probe(ctx, src, from, n)
			return err == nil, err
		}
	}
	return false, nil
}

// probe checks whether the provider has pruned logs. It requests all logs of a range in which only the last block has
// any, and returns ErrPruned if the response is empty.
func probe(ctx context.Context, src Source, from, block uint64) error {
	q := ethereum.FilterQuery{FromBlock: new(big.Int).SetUint64(from), ToBlock: new(big.Int).SetUint64(block)}
	logs, err := src.FilterLogs(ctx, q)
	if err != nil {
		// Some providers only accept queries that name a contract.
		if q.Addresses = firstEmitter(ctx, src, block); q.Addresses != nil {
			logs, err = src.FilterLogs(ctx, q)
		}
	}
	switch {
	case err != nil:
		return fmt.Errorf("request the logs of block %d: %w", block, err)
	case len(logs) == 0:
		return fmt.Errorf("%w: it returned none for block %d, whose header shows that it has some", ErrPruned, block)
	}
	return nil
}

// firstEmitter returns a list with one contract that emitted a log in a block, or nil if the receipts are unavailable.
func firstEmitter(ctx context.Context, src Source, block uint64) []common.Address {
	source, ok := src.(ReceiptSource)
	if !ok {
		return nil
	}
	receipts, err := source.BlockReceipts(ctx, rpc.BlockNumberOrHashWithNumber(rpc.BlockNumber(block)))
	if err != nil {
		return nil
	}
	for _, r := range receipts {
		if r != nil && len(r.Logs) > 0 {
			return []common.Address{r.Logs[0].Address}
		}
	}
	return nil
}

// Newest reads as much of the blocks from to to as possible, preferring the newest. It returns the events of the
// blocks first to to, oldest first. If first is greater than from, the blocks before it could not be read, and err is
// the cause. If no block could be read, first is to+1.
//
// It calls read once if the whole range is readable. Otherwise it uses a binary search for the oldest readable block,
// in which each successful call covers older blocks than the previous one.
func Newest[T any](ctx context.Context, from, to uint64,
	read func(from, to uint64) ([]T, error)) (events []T, first uint64, err error) {
	if events, err = read(from, to); err == nil {
		return events, from, nil
	}
	events, first = nil, to+1
	for failed := from; failed+1 < first && ctx.Err() == nil; {
		middle := failed + (first-failed)/2
		if older, err := read(middle, first-1); err != nil {
			failed = middle
		} else {
			events, first = append(older, events...), middle
		}
	}
	return events, first, err
}
