package espressoapi

import (
	"context"
	"errors"
	"math"
	"net/http"
	"slices"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// transactionSummaries is a list of transactions, newest first.
type transactionSummaries struct {
	Transactions []transactionSummary `json:"transaction_summaries"`
}

type transactionSummary struct {
	Hash         schema.TxHash `json:"hash"`
	Rollups      []uint64      `json:"rollups"`
	Height       uint64        `json:"height"`
	Offset       uint64        `json:"offset"`
	Transactions uint64        `json:"num_transactions"` // the number of transactions in the block
	Time         string        `json:"time"`
}

func transactionSummaryOf(b *types.Block, tx schema.Transaction, index uint64) transactionSummary {
	return transactionSummary{schema.TxHash(tx.Core().Hash()), []uint64{tx.Namespace}, uint64(b.Height), index,
		countBefore(b.Namespaces, math.MaxUint64), timeOf(b)}
}

// txPosition is the height of a transaction's block, and its index in that block.
type txPosition struct {
	height types.Height
	index  uint64
}

// everything is the namespace filter that accepts all namespaces.
func everything(types.NamespaceID) bool { return true }

// wantedNamespaces returns a filter for the path's {namespace}, or for all namespaces if the route has none.
func wantedNamespaces(r *http.Request) (func(types.NamespaceID) bool, error) {
	if r.PathValue("namespace") == "" {
		return everything, nil
	}
	ns, err := api.Number(r, "namespace")
	return func(id types.NamespaceID) bool { return uint64(id) == ns }, err
}

// transactionList lists transactions in descending order, starting at the one in the path or at the latest one.
func (s *server) transactionList(r *http.Request) (any, error) {
	limit, err := listLimit(r, s.limits.Blocks)
	if err != nil {
		return nil, err
	}
	from, err := s.listStart(r)
	if err != nil {
		return nil, err
	}
	wanted, err := wantedNamespaces(r)
	if err != nil {
		return nil, err
	}
	if r.PathValue("block") == "" {
		list, err := s.transactionsDown(r.Context(), from, limit, wanted)
		return transactionSummaries{list}, err
	}
	only, err := api.Number(r, "block")
	if err != nil {
		return nil, err
	}
	b, err := s.block(r.Context(), types.Height(only))
	if err != nil {
		return nil, err
	}
	if b.Height != from.height {
		from.index = math.MaxUint64
	}
	list := []transactionSummary{}
	if b.Height <= from.height {
		more, err := s.transactionsIn(r.Context(), b, from.index, limit, wanted)
		if err != nil {
			return nil, err
		}
		list = append(list, more...)
	}
	return transactionSummaries{list}, nil
}

func (s *server) listStart(r *http.Request) (txPosition, error) {
	if r.PathValue("hash") != "" {
		b, tx, err := s.find(r)
		if err != nil {
			return txPosition{}, err
		}
		return txPosition{b.Height, tx.Index}, nil
	}
	if r.PathValue("height") == "" {
		return txPosition{s.node.Tip(), math.MaxUint64}, nil
	}
	index, err := api.Number(r, "offset")
	if err != nil {
		return txPosition{}, err
	}
	b, err := s.blockAt(r)
	if err != nil {
		return txPosition{}, err
	}
	return txPosition{b.Height, index}, nil
}

// transactionsDown lists transactions in descending order. It reads no more blocks and payload bytes than a range
// request may, so it can return fewer than limit even if more exist.
func (s *server) transactionsDown(ctx context.Context, from txPosition, limit uint64,
	wanted func(types.NamespaceID) bool) ([]transactionSummary, error) {
	out, bytes := []transactionSummary{}, uint64(0)
	for n := range min(uint64(s.limits.Headers), uint64(from.height)+1) {
		if uint64(len(out)) == limit || bytes > uint64(s.limits.RangeBytes) {
			break
		}
		b, err := s.block(ctx, from.height-types.Height(n))
		if n > 0 && errors.Is(err, api.ErrPruned) {
			break
		}
		if err != nil {
			return nil, err
		}
		more, err := s.transactionsIn(ctx, b, from.index, limit-uint64(len(out)), wanted)
		if err != nil {
			return nil, err
		}
		if more != nil {
			bytes += b.Header.PayloadSize
		}
		out, from.index = append(out, more...), math.MaxUint64
	}
	return out, nil
}

// transactionsIn lists a block's transactions in descending order, starting at index from.
func (s *server) transactionsIn(ctx context.Context, b *types.Block, from, limit uint64,
	wanted func(types.NamespaceID) bool) ([]transactionSummary, error) {
	if countOf(b, wanted) == 0 {
		return nil, nil
	}
	raw, err := s.node.Payload(ctx, b.Height)
	if err != nil || len(raw) == 0 {
		return nil, err
	}
	type indexed struct {
		tx    payload.Transaction
		index uint64
	}
	var last []indexed // holds at most limit entries, because a block can have many more
	index := uint64(0)
	for tx := range payload.All(raw, b.Namespaces) {
		if index > from {
			break
		}
		if wanted(tx.Namespace) {
			if last = append(last, indexed{tx, index}); uint64(len(last)) > limit {
				last = last[1:]
			}
		}
		index++
	}
	out := []transactionSummary{}
	for _, t := range slices.Backward(last) {
		out = append(out, transactionSummaryOf(b, schema.NewTransaction(t.tx), t.index))
	}
	return out, nil
}
