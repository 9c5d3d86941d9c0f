package chain

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/rpc"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/types"
)

// Limits of CallAll. MaxBatch is a batch size that most providers accept, and it is halved automatically for the
// others. batchesAtOnce is the number of concurrent requests.
const (
	MaxBatch      = 50
	batchesAtOnce = 4
)

// Call is a read-only call to a contract.
type Call struct {
	To   common.Address
	Data []byte
}

// Result is the result of a Call, which is either the contract's return data or a revert.
type Result struct {
	Data []byte
	Err  error // A revert that a quorum of endpoints agrees on. Use Reverted to get its data.
}

// Reverted returns the revert data if err is a revert with data that a quorum of RPC endpoints has reported. Such a
// revert is a fact about the chain, which every node sees in the same way. Reverted returns false for all other errors.
// That includes a revert without data, which a provider's gas limit may have caused.
func Reverted(err error) ([]byte, bool) {
	var reverted *revertError
	if !errors.As(err, &reverted) {
		return nil, false
	}
	text, ok := reverted.data.(string)
	if !ok {
		return nil, false
	}
	data, err := hexutil.Decode(text)
	return data, err == nil && len(data) >= 4
}

// CallAll executes calls at the view's block, and returns their results in order. If the chain has Multicall3, it
// combines the calls, because providers charge for each one. Otherwise, it uses JSON-RPC batches. The quorum must agree
// on each combined call or batch as a whole.
func (v View) CallAll(ctx context.Context, calls []Call) ([]Result, error) {
	hasMulticall := false
	if len(calls) > 1 {
		var err error
		if hasMulticall, err = v.hasMulticall(ctx); err != nil {
			return nil, err
		}
	}
	if !hasMulticall {
		return v.callEach(ctx, calls)
	}
	out := make([]Result, len(calls))
	var alone []int
	for from := 0; from < len(calls); from += MaxGathered {
		to := min(from+MaxGathered, len(calls))
		left, err := v.callAggregated(ctx, calls[from:to], out[from:to])
		if err != nil { // For example, the combined call may exceed the node's gas limit.
			return v.callEach(ctx, calls)
		}
		for _, i := range left {
			alone = append(alone, from+i)
		}
	}
	again := make([]Call, len(alone))
	for i, k := range alone {
		again[i] = calls[k]
	}
	rest, err := v.callEach(ctx, again)
	for i := range rest {
		out[alone[i]] = rest[i]
	}
	return out, err
}

// callEach executes calls in batches of MaxBatch, with a few batches in flight at a time.
func (v View) callEach(ctx context.Context, calls []Call) ([]Result, error) {
	out := make([]Result, len(calls))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(batchesAtOnce)
	for from := 0; from < len(calls); from += MaxBatch {
		to := min(from+MaxBatch, len(calls))
		group.Go(func() error {
			part, err := decide(ctx, v.chain, "eth_call", func(ctx context.Context, e *endpoint) ([]outcome, error) {
				return e.calls(ctx, v, calls[from:to])
			})
			if err != nil {
				return fmt.Errorf("calls %d to %d of %d: %w", from, to-1, len(calls), err)
			}
			for i, o := range part {
				out[from+i] = o.result()
			}
			return nil
		})
	}
	return out, group.Wait()
}

// callOne executes a single call.
func (v View) callOne(ctx context.Context, c Call) ([]byte, error) {
	call := callObject(ethereum.CallMsg{To: &c.To, Data: c.Data})
	return quorum[hexutil.Bytes](ctx, v.chain, "eth_call", call, v.block())
}

// outcome is a Result in the form that is compared between endpoints.
type outcome struct {
	Data   hexutil.Bytes
	Revert any
	text   string // The error message. It is not compared, because honest clients word a revert differently.
}

func (o outcome) result() Result {
	if o.Revert != nil {
		return Result{Err: &revertError{text: o.text, data: o.Revert}}
	}
	return Result{Data: o.Data}
}

// calls sends one batch of calls to the endpoint. It returns either an outcome for every call or an error.
func (e *endpoint) calls(ctx context.Context, v View, calls []Call) ([]outcome, error) {
	batch, data := make([]rpc.BatchElem, len(calls)), make([]hexutil.Bytes, len(calls))
	for i, call := range calls {
		batch[i] = rpc.BatchElem{Method: "eth_call",
			Args: []any{callObject(ethereum.CallMsg{To: &call.To, Data: call.Data}), v.block()}, Result: &data[i]}
	}
	if err := e.batch(ctx, v.chain.cfg.ChainID, batch); err != nil {
		return nil, err
	}
	out := make([]outcome, len(calls))
	for i := range batch {
		out[i].Data = data[i]
		if batch[i].Error == nil {
			continue
		}
		err := e.classifyError(batch[i].Error)
		var reverted *revertError
		if !errors.As(err, &reverted) {
			return nil, err
		}
		out[i] = outcome{Revert: reverted.data, text: reverted.text}
	}
	return out, nil
}

// batch sends a JSON-RPC batch. The errors of individual calls are stored in the elements.
func (e *endpoint) batch(ctx context.Context, chainID uint64, batch []rpc.BatchElem) error {
	client, err := e.connect(ctx, chainID)
	if err != nil {
		return err
	}
	sent := time.Now()
	err = client.BatchCallContext(ctx, batch)
	for took := time.Since(sent); len(batch) > 0; batch = batch[1:] {
		e.observe(batch[0].Method, took)
	}
	if err != nil {
		return e.classifyError(err)
	}
	return nil
}

// parents fetches the n headers that end at top, and returns the parent hash of the oldest one. It hashes each header
// locally, and returns an error unless they form a chain.
func (e *endpoint) parents(ctx context.Context, chainID uint64, top types.L1Ref, n uint64) (types.Hash, error) {
	batch, raw := make([]rpc.BatchElem, n), make([]headerReply, n)
	for i := range n {
		// Block numbers are far below 2^63, so the conversion is safe.
		batch[i] = rpc.BatchElem{Method: "eth_getBlockByNumber", Args: []any{rpc.BlockNumber(top.Number - i), false},
			Result: &raw[i]}
	}
	if err := e.batch(ctx, chainID, batch); err != nil {
		return types.Hash{}, err
	}
	want := top.Hash
	for i := range raw {
		if batch[i].Error != nil {
			return types.Hash{}, e.classifyError(batch[i].Error)
		}
		if !raw[i].isFound() {
			return types.Hash{}, fmt.Errorf("the endpoint does not have block %d", top.Number-uint64(i))
		}
		e.seen.keep(want, &raw[i].Header)
		if types.Hash(raw[i].Header.Hash()) != want {
			return types.Hash{}, fmt.Errorf(
				"invalid headers or a reorg: the endpoint's block %d is not the parent of block %d",
				top.Number-uint64(i), top.Number-uint64(i)+1)
		}
		want = types.Hash(raw[i].Header.ParentHash)
	}
	return want, nil
}
