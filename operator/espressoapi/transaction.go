package espressoapi

import (
	"context"
	"errors"
	"math"
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

func (s *server) submit(r *http.Request) (any, error) {
	tx, err := s.readTransaction(r)
	if err != nil {
		return nil, err
	}
	return s.queue(r.Context(), tx)
}

func (s *server) readTransaction(r *http.Request) (payload.Transaction, error) {
	tx, err := api.ReadTransaction(nil, r, s.limits.BodyBytes)
	if err == nil && tx.Namespace > math.MaxUint32 {
		err = api.BadRequest("Use a smaller namespace, or submit under /v0.", "namespace %d is above 2^32-1",
			tx.Namespace)
	}
	return tx, err
}

// queue submits a transaction. A pending or finalized duplicate is not an error, because Espresso's batchers resend a
// transaction until they see it in a block.
func (s *server) queue(ctx context.Context, tx payload.Transaction) (any, error) {
	hash, err := s.node.Submit(ctx, tx)
	var refusal *mempool.Refusal
	if errors.As(err, &refusal) && (refusal.Reason == mempool.Duplicate || refusal.Reason == mempool.Decided) {
		err = nil
	}
	if err != nil {
		return nil, err
	}
	return schema.TxHash(hash), nil
}

// transaction is a finalized transaction and its position in the chain.
type transaction struct {
	Transaction schema.Transaction `json:"transaction"`
	Hash        schema.TxHash      `json:"hash"`
	Index       uint64             `json:"index"` // the transaction's index in the block
	Proof       *proof             `json:"proof"` // covers the whole namespace, and is null in streams
	BlockHash   schema.BlockHash   `json:"block_hash"`
	BlockHeight uint64             `json:"block_height"`
	Namespace   uint64             `json:"namespace"`
	Position    uint64             `json:"pos_in_namespace"`
}

// templateFor returns a transaction value that has only the block's fields set.
func templateFor(b *types.Block) transaction {
	return transaction{BlockHash: schema.BlockHash(b.Hash()), BlockHeight: uint64(b.Height)}
}

// with returns a copy of t for tx, which is at position within its namespace. The namespace starts at index first in
// the block.
func (t transaction) with(tx schema.Transaction, first, position uint64) transaction {
	t.Transaction, t.Hash, t.Namespace = tx, schema.TxHash(tx.Core().Hash()), tx.Namespace
	t.Index, t.Position = first+position, position
	return t
}

// transactionIn returns the transaction at an index within a namespace of a block.
func (s *server) transactionIn(ctx context.Context, b *types.Block, ns types.NamespaceID, index uint64) (*transaction,
	error) {
	data, err := s.namespaceData(ctx, b, ns)
	if err != nil {
		return nil, err
	}
	if index >= uint64(len(data.Transactions)) {
		return nil, api.ErrNotFound
	}
	out := templateFor(b).with(data.Transactions[index], countBefore(b.Namespaces, ns), index)
	out.Proof = data.Proof
	return &out, nil
}

// proven and plain wrap a transaction lookup in a handler that responds with or without the proof.
func proven(find func(*http.Request) (*transaction, error)) func(*http.Request) (any, error) {
	return func(r *http.Request) (any, error) { return find(r) }
}

func plain(find func(*http.Request) (*transaction, error)) func(*http.Request) (any, error) {
	return func(r *http.Request) (any, error) {
		tx, err := find(r)
		if err != nil {
			return nil, err
		}
		return plainTransaction{tx.Transaction, tx.Hash, tx.Index, tx.BlockHash, tx.BlockHeight, tx.Namespace,
			tx.Position}, nil
	}
}

type plainTransaction struct {
	Transaction schema.Transaction `json:"transaction"`
	Hash        schema.TxHash      `json:"hash"`
	Index       uint64             `json:"index"`
	BlockHash   schema.BlockHash   `json:"block_hash"`
	BlockHeight uint64             `json:"block_height"`
	Namespace   uint64             `json:"namespace"`
	Position    uint64             `json:"pos_in_namespace"`
}

// countBefore returns the number of transactions in the namespaces below ns.
func countBefore(rows []types.Namespace, ns types.NamespaceID) (n uint64) {
	for _, row := range rows {
		if row.ID >= ns {
			break
		}
		n += uint64(row.Count)
	}
	return n
}

func (s *server) transactionAt(r *http.Request) (*transaction, error) {
	index, err := api.Number(r, "index")
	if err != nil {
		return nil, err
	}
	b, err := s.blockAt(r)
	if err != nil {
		return nil, err
	}
	for _, row := range b.Namespaces {
		if index < uint64(row.Count) {
			return s.transactionIn(r.Context(), b, row.ID, index)
		}
		index -= uint64(row.Count)
	}
	return nil, api.ErrNotFound
}

func (s *server) find(r *http.Request) (*types.Block, *transaction, error) {
	hash, err := api.TxHash(r)
	if err != nil {
		return nil, nil, err
	}
	txPosition, err := s.node.Transaction(r.Context(), hash)
	if err != nil {
		return nil, nil, err
	}
	b, err := s.block(r.Context(), txPosition.Height)
	if err != nil {
		return nil, nil, err
	}
	tx, err := s.transactionIn(r.Context(), b, txPosition.Namespace, uint64(txPosition.Index))
	return b, tx, err
}

func (s *server) transactionByHash(r *http.Request) (*transaction, error) {
	_, tx, err := s.find(r)
	return tx, err
}

// explorerResponse is the transaction detail response of Espresso's explorer API.
type explorerResponse struct {
	Detail struct {
		Details details              `json:"details"`
		Data    []schema.Transaction `json:"data"`
	} `json:"transaction_detail"`
}

type details struct {
	Hash         schema.TxHash `json:"hash"`
	Height       uint64        `json:"height"`
	Confirmed    bool          `json:"block_confirmed"`
	Offset       uint64        `json:"offset"`
	Transactions uint64        `json:"num_transactions"`
	Size         uint64        `json:"size"`
	Time         string        `json:"time"`
	Fees         []struct{}    `json:"sequencing_fees"`
	FeeDetails   []struct{}    `json:"fee_details"`
}

func (s *server) explorerTransaction(r *http.Request) (any, error) {
	b, tx, err := s.find(r)
	if err != nil {
		return nil, err
	}
	return explorerResponseOf(b, tx), nil
}

func (s *server) explorerTransactionAt(r *http.Request) (any, error) {
	v, err := s.transactionAt(r)
	if err != nil {
		return nil, err
	}
	b, err := s.blockAt(r)
	if err != nil {
		return nil, err
	}
	return explorerResponseOf(b, v), nil
}

func explorerResponseOf(b *types.Block, tx *transaction) explorerResponse {
	var out explorerResponse
	out.Detail.Data = []schema.Transaction{tx.Transaction}
	out.Detail.Details = details{Hash: tx.Hash, Height: tx.BlockHeight, Confirmed: true, Offset: tx.Index,
		Transactions: countBefore(b.Namespaces, math.MaxUint64), Size: uint64(len(tx.Transaction.Payload)),
		Time: timeOf(b), Fees: []struct{}{}, FeeDetails: []struct{}{}}
	return out
}
