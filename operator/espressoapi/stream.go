package espressoapi

import (
	"context"
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// each returns a LineBuilder that sends one message per block.
func (s *server) each(respond func(context.Context, *types.Block) (any, error)) (api.LineBuilder, error) {
	return func(ctx context.Context, b *types.Block) ([]any, error) {
		v, err := withTable(s, respond)(ctx, b)
		return []any{v}, err
	}, nil
}

func (s *server) streamHeaders(*http.Request) (api.LineBuilder, error) {
	return s.each(func(_ context.Context, b *types.Block) (any, error) { return s.headerOf(b), nil })
}

func (s *server) streamBlocks(*http.Request) (api.LineBuilder, error) {
	return s.each(s.blockResponse)
}

func (s *server) streamPayloads(*http.Request) (api.LineBuilder, error) {
	return s.each(s.payloadResponse)
}

func (s *server) streamLeaves(*http.Request) (api.LineBuilder, error) {
	return s.each(s.leafResponse)
}

func (s *server) streamVidCommon(*http.Request) (api.LineBuilder, error) {
	return s.each(s.vidCommon)
}

// streamNamespaceData sends one namespace's data for every block, even if it is empty.
func (s *server) streamNamespaceData(r *http.Request) (api.LineBuilder, error) {
	ns, err := api.Number(r, "namespace")
	if err != nil {
		return nil, err
	}
	return s.each(func(ctx context.Context, b *types.Block) (any, error) {
		return s.namespaceData(ctx, b, types.NamespaceID(ns))
	})
}

// streamTransactions sends one message per transaction.
func (s *server) streamTransactions(*http.Request) (api.LineBuilder, error) {
	return func(ctx context.Context, b *types.Block) ([]any, error) {
		b, err := api.WithTable(ctx, s.node, b)
		if err != nil {
			return nil, err
		}
		raw, err := s.node.Payload(ctx, b.Height)
		if err != nil || len(raw) == 0 {
			return nil, err
		}
		return []any{&api.LazyLines{Bytes: int64(len(raw)), Values: func(yield func(any) bool) {
			block, index, first, last := templateFor(b), uint64(0), uint64(0), types.NamespaceID(0)
			for tx := range payload.All(raw, b.Namespaces) {
				if tx.Namespace != last {
					first, last = index, tx.Namespace
				}
				if !yield(block.with(schema.NewTransaction(tx), first, index-first)) {
					return
				}
				index++
			}
		}}}, nil
	}, nil
}

func (s *server) streamNamespace(r *http.Request) (api.LineBuilder, error) {
	n, err := api.Number(r, "namespace")
	if err != nil {
		return nil, err
	}
	ns := types.NamespaceID(n)
	return func(ctx context.Context, b *types.Block) ([]any, error) {
		b, err := api.WithTable(ctx, s.node, b)
		if err != nil {
			return nil, err
		}
		data, err := s.namespaceData(ctx, b, ns)
		if err != nil {
			return nil, err
		}
		block, first, txs := templateFor(b), countBefore(b.Namespaces, ns), data.Transactions
		return []any{&api.LazyLines{Bytes: api.MemoryOf(txs), Values: func(yield func(any) bool) {
			for i, tx := range txs {
				if !yield(block.with(tx, first, uint64(i))) {
					return
				}
			}
		}}}, nil
	}, nil
}
