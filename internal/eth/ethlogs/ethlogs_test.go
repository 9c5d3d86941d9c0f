package ethlogs_test

import (
	"context"
	"errors"
	"math/big"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

var ours, other = common.Address{1}, common.Address{2}

// provider has a chain with at most one log per block. It silently omits the logs of blocks before kept.
type provider struct {
	emitters     map[uint64]common.Address
	kept         uint64
	needsAddress bool
}

func (p provider) HeaderByNumber(_ context.Context, number *big.Int) (*types.Header, error) {
	header := &types.Header{Number: number}
	if emitter, ok := p.emitters[number.Uint64()]; ok {
		header.Bloom.Add(emitter[:])
	}
	return header, nil
}

func (p provider) FilterLogs(_ context.Context, q ethereum.FilterQuery) (logs []types.Log, err error) {
	if p.needsAddress && len(q.Addresses) == 0 {
		return nil, errors.New("specify an address")
	}
	for n := max(q.FromBlock.Uint64(), p.kept); n <= q.ToBlock.Uint64(); n++ {
		if emitter, ok := p.emitters[n]; ok && (len(q.Addresses) == 0 || slices.Contains(q.Addresses, emitter)) {
			logs = append(logs, types.Log{Address: emitter, BlockNumber: n})
		}
	}
	return logs, nil
}

func (p provider) BlockReceipts(_ context.Context, block rpc.BlockNumberOrHash) ([]*types.Receipt, error) {
	number, _ := block.Number()
	return []*types.Receipt{{}, {Logs: []*types.Log{{Address: p.emitters[uint64(number)]}}}}, nil
}

// For every pruning point and every range, Filter returns all events or an error, and Newest returns every event that
// the provider still has.
func TestFilterNeverReturnsAnIncompleteList(t *testing.T) {
	const head = 12
	emitters := map[uint64]common.Address{2: other, 3: ours, 6: ours, 7: other, 11: ours}
	for _, needsAddress := range []bool{false, true} {
		for kept := range uint64(head + 2) {
			for from := range uint64(head + 1) {
				p := provider{emitters, kept, needsAddress}
				read := func(from, to uint64) ([]types.Log, error) {
					return ethlogs.Filter(t.Context(), p, query(from, to))
				}
				lost := false
				for n := range emitters {
					lost = lost || from <= n && n < kept
				}
				available, _ := p.FilterLogs(t.Context(), query(from, head))
				logs, err := read(from, head)
				if errors.Is(err, ethlogs.ErrPruned) != lost || !lost && len(logs) != len(available) {
					t.Errorf("kept %d, from %d: Filter returned %d logs, %v", kept, from, len(logs), err)
				}
				logs, first, err := ethlogs.Newest(t.Context(), from, head, read)
				sameBlock := func(a, b types.Log) bool { return a.BlockNumber == b.BlockNumber }
				if !slices.EqualFunc(logs, available, sameBlock) || (first > from) != lost ||
					errors.Is(err, ethlogs.ErrUnreadable) != lost {
					t.Errorf("kept %d, from %d: Newest returned %d logs since %d, %v", kept, from, len(logs), first,
						err)
				}
			}
		}
	}
}

func query(from, to uint64) ethereum.FilterQuery {
	return ethereum.FilterQuery{
		Addresses: []common.Address{ours},
		FromBlock: new(big.Int).SetUint64(from),
		ToBlock:   new(big.Int).SetUint64(to),
	}
}
