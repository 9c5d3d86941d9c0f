package node

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/node/archive"
)

// has reports whether a namespace is retained.
func (k Keep) has(ns types.NamespaceID) bool {
	return len(k.Namespaces) == 0 || slices.Contains(k.Namespaces, ns)
}

// withBlobHistory also selects the earlier payloads that a reader of blobs searches for repeated references. Without
// them, the first selected blobs could not be read once the operators have pruned those payloads.
func (k Keep) withBlobHistory() Keep {
	const history = blob.Window - 1
	if k.Blobs && k.From > 0 {
		k.From -= min(history, k.From-1)
	}
	if k.Blobs && k.Blocks > 0 {
		k.Blocks = max(k.Blocks, k.Blocks+history) // The sum can overflow.
	}
	return k
}

// blobsAt returns the valid references among the selected transactions of a stored block. The error wraps api.ErrPruned
// if the node does not have the block's data.
func (v *view) blobsAt(ctx context.Context, h types.Height,
	selected func(archive.Transaction) bool) ([]archive.QueuedBlob, error) {
	txs, err := v.searchedTransactions(ctx, h)
	if err != nil {
		return nil, err
	}
	return v.blobsAmong(ctx, h, txs, selected)
}

// searchedTransactions returns the transactions of a stored block, or none if it cannot have a reference.
func (v *view) searchedTransactions(ctx context.Context, h types.Height) ([]archive.Transaction, error) {
	b, err := v.Block(ctx, h)
	if err != nil || b.Header.PayloadSize == 0 {
		return nil, err
	}
	data, err := v.archive.Data(ctx, b)
	if err != nil || !mayHaveReference(data) {
		return nil, apiError(err)
	}
	if b, err = v.WithTable(ctx, b); err != nil {
		return nil, err
	}
	return (&archive.Entry{Block: b, Data: data}).Transactions()
}

// blobsAmong returns the valid references among the selected transactions of the block at height h.
func (v *view) blobsAmong(ctx context.Context, h types.Height, txs []archive.Transaction,
	selected func(archive.Transaction) bool) (found []archive.QueuedBlob, err error) {
	references := blob.Verifier{
		Separator: v.identity.Domain.Separator(),
		Params:    v.identity.Params,
		Crypto:    verify.BLS{},
		Committee: func(e types.Epoch) (verify.Committee, error) { return v.blobTable(ctx, e) },
	}
	for _, tx := range txs {
		if !blob.IsReference(tx.Data) || !v.keep.has(tx.Namespace) || !selected(tx) {
			continue
		}
		if ref, err := references.Verify(h, tx.Namespace, tx.Data); err == nil {
			found = append(found, archive.QueuedBlob{Receipt: ref.Receipt, Height: h, Index: int(tx.Index)})
		} else if !errors.Is(err, blob.ErrInvalid) {
			return nil, err
		}
	}
	return found, nil
}

// mayHaveReference rules out most payloads without the cost of verifying their namespace tables.
func mayHaveReference(data *archive.Data) bool {
	for _, part := range data.Parts {
		if bytes.Contains(part, []byte(blob.Magic)) {
			return true
		}
	}
	return bytes.Contains(data.Raw, []byte(blob.Magic))
}

// blobTable returns the stake table of a blob's epoch. That epoch can precede the node's first block, and its table is
// then fetched and stored.
func (v *view) blobTable(ctx context.Context, e types.Epoch) (*committee.Committee, error) {
	table, err := v.tables.get(ctx, e)
	if !errors.Is(err, archive.ErrNotFound) {
		return table, apiError(err)
	}
	chain := newStakeTables(v.tables.trust, v.archive).chain
	table, err = failover.First(ctx, v.blobSources, func(ctx context.Context, s *source) (*committee.Committee, error) {
		return chain.Reached(ctx, s.nodes, e)
	})
	if err != nil {
		return nil, err
	}
	stored := &storedEpoch{StakeTable: schema.NewStakeTable(v.identity.Domain, v.identity.Params, table)}
	return table, apiError(writeEpoch(ctx, v.archive, e, stored))
}
