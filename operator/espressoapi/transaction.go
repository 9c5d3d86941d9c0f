package espressoapi

import (
	"context"
	"errors"
	"math"
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// submit queues a transaction. One that waits or is decided already is no error: their batchers send again until they
// see it.
func (s *server) submit(r *http.Request) (any, error) {
	tx, err := api.ReadTransaction(nil, r, s.limits.BodyBytes)
	if err != nil {
		return nil, err
	}
	if tx.Namespace > math.MaxUint32 {
		return nil, api.BadRequest("Take a smaller one, or submit under /v0.", "namespace %d is above 2^32-1",
			tx.Namespace)
	}
	hash, err := s.node.Submit(r.Context(), tx)
	var refusal *mempool.Refusal
	if errors.As(err, &refusal) && (refusal.Reason == mempool.Duplicate || refusal.Reason == mempool.Decided) {
		err = nil
	}
	if err != nil {
		return nil, err
	}
	return schema.TxHash(hash), nil
}

// transaction is a decided one and where it stands.
type transaction struct {
	Transaction schema.Transaction `json:"transaction"`
	Hash        schema.TxHash      `json:"hash"`
	Index       uint64             `json:"index"` // in the block
	Proof       *proof             `json:"proof"` // of the whole namespace; streams have none
	BlockHash   schema.BlockHash   `json:"block_hash"`
	BlockHeight uint64             `json:"block_height"`
	Namespace   uint64             `json:"namespace"`
	Position    uint64             `json:"pos_in_namespace"`
}

// placeIn is where all transactions of a block stand.
func placeIn(b *types.Block) transaction {
	return transaction{BlockHash: schema.BlockHash(b.Hash()), BlockHeight: uint64(b.Height)}
}

// with puts a transaction there, at a position of its namespace, whose first one has an index in the block.
func (t transaction) with(tx schema.Transaction, first, position uint64) transaction {
	t.Transaction, t.Hash, t.Namespace = tx, schema.TxHash(tx.Core().Hash()), tx.Namespace
	t.Index, t.Position = first+position, position
	return t
}

// transactionIn is one of a namespace's in a block.
func (s *server) transactionIn(ctx context.Context, b *types.Block, ns types.NamespaceID, index uint64) (*transaction,
	error) {
	data, err := s.namespaceData(ctx, b, ns)
	if err != nil {
		return nil, err
	}
	if index >= uint64(len(data.Transactions)) {
		return nil, api.ErrNotFound
	}
	out := placeIn(b).with(data.Transactions[index], before(b.Namespaces, ns), index)
	out.Proof = data.Proof
	return &out, nil
}

// proven and plain are the two forms of a transaction's answer.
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

// before counts the transactions in front of a namespace's.
func before(rows []types.Namespace, ns types.NamespaceID) (n uint64) {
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
	place, err := s.node.Transaction(r.Context(), hash)
	if err != nil {
		return nil, nil, err
	}
	b, err := s.block(r.Context(), place.Height)
	if err != nil {
		return nil, nil, err
	}
	tx, err := s.transactionIn(r.Context(), b, place.Namespace, uint64(place.Index))
	return b, tx, err
}

func (s *server) transactionByHash(r *http.Request) (*transaction, error) {
	_, tx, err := s.find(r)
	return tx, err
}

// explorerAnswer is what their explorer shows of a transaction.
type explorerAnswer struct {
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
	return explorerAnswerOf(b, tx), nil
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
	return explorerAnswerOf(b, v), nil
}

func explorerAnswerOf(b *types.Block, tx *transaction) explorerAnswer {
	var out explorerAnswer
	out.Detail.Data = []schema.Transaction{tx.Transaction}
	out.Detail.Details = details{Hash: tx.Hash, Height: tx.BlockHeight, Confirmed: true, Offset: tx.Index,
		Transactions: before(b.Namespaces, math.MaxUint64), Size: uint64(len(tx.Transaction.Payload)),
		Time: timeOf(b), Fees: []struct{}{}, FeeDetails: []struct{}{}}
	return out
}
