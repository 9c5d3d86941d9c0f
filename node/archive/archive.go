// Package archive stores a full node's copy of the chain: the blocks, the payloads that the node is configured to
// retain, a transaction index and the stake tables. The caller must verify data before appending it. The archive only
// checks that new blocks extend the stored chain.
//
// Disk is the embedded implementation, built on operator/store. Package postgres stores the same data in a database.
// All methods are safe for concurrent use, but only one goroutine may call Append and Prune.
package archive

import (
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

var (
	// ErrNotFound means that the archive does not contain the requested object.
	ErrNotFound = errors.New("not found")
	// ErrNotKept means that the block exists, but the node does not retain the requested part of it.
	ErrNotKept = errors.New("not stored on this node")
	// ErrMoved means that another process has appended to the archive. Read the tip again.
	ErrMoved = errors.New("another process has appended to the archive")
	// ErrNoIndex means that this kind of archive does not support the query.
	ErrNoIndex = errors.New("no such index")
	// ErrUnavailable means that the request failed temporarily and can be retried.
	ErrUnavailable = errors.New("the archive is unavailable")
)

// Archive stores a chain of finalized blocks.
type Archive interface {
	// Tip returns the end of the stored chain, or nil if the archive is empty.
	Tip(ctx context.Context) (*Tip, error)
	// Append adds entries to the chain atomically. The argument final is the finality proof of the last entry. If that
	// block has no proof of its own, it is the proof of a descendant.
	Append(ctx context.Context, entries []Entry, final *types.Checkpoint) error
	// AddSoundness stores soundness certificates, which show that a payload is correctly erasure-coded, for blocks that
	// were stored before their certificate was available.
	AddSoundness(ctx context.Context, certs []*types.AvailabilityCert) error
	// Prune deletes the payloads and transactions of all heights below keep.
	Prune(ctx context.Context, keep types.Height) error

	Block(ctx context.Context, h types.Height) (*types.Block, error)
	HeightOf(ctx context.Context, block types.Hash) (types.Height, error)
	// Path returns the Merkle path of the block at height h in the tree of all blocks before anchor.
	Path(ctx context.Context, h, anchor types.Height) ([]types.Hash, error)
	// Data returns the retained parts of a block's payload, or ErrNotKept if there are none.
	Data(ctx context.Context, b *types.Block) (*Data, error)
	// Soundness returns the certificate that a payload is correctly erasure-coded, or nil if there is none.
	Soundness(ctx context.Context, e types.Epoch, commitment types.Hash) (*types.AvailabilityCert, error)
	BadEncoding(ctx context.Context, e types.Epoch, commitment types.Hash) ([]byte, error)
	Transaction(ctx context.Context, tx types.Hash) (*Location, error)
	// HeightOfPayload returns the height of the first block with this payload commitment.
	HeightOfPayload(ctx context.Context, commitment types.Hash) (types.Height, error)
	// Search lists transactions in chain order. It returns ErrNoIndex if they are only indexed by hash.
	Search(ctx context.Context, q Query) ([]Found, error)

	// Table returns the stake table of an epoch, as it was passed to PutTable.
	Table(ctx context.Context, e types.Epoch) ([]byte, error)
	PutTable(ctx context.Context, e types.Epoch, table []byte) error

	Close() error
}

// Tip describes the last stored block, with cumulative totals.
type Tip struct {
	Height       types.Height
	Hash         types.Hash
	Tree         types.Tree // Merkle frontier of the tree of all blocks, including this one
	Transactions uint64     // number of transactions in the payloads that the node has fetched
	Bytes        uint64     // total size of all payloads, fetched or not
	Final        *types.Checkpoint
}

// Entry is a finalized block and the data to store with it.
type Entry struct {
	Block     *types.Block
	Soundness *types.AvailabilityCert // shows that the payload is correctly encoded; nil if unknown
	Data      *Data                   // nil if the payload is empty or not retained
}

// Data is a block's payload, or the namespaces of it that the node retains.
type Data struct {
	Raw []byte // the complete payload
	// Parts holds encoded namespace proofs (payload.EncodeProof). It is set instead of Raw.
	Parts map[types.NamespaceID][]byte
	// BadEncoding is a proof that the payload was encoded incorrectly, and therefore counts as empty.
	BadEncoding []byte
}

// Location is a transaction's position in the chain.
type Location struct {
	Height    types.Height
	Namespace types.NamespaceID
	Index     int // The position among the namespace's transactions in the block.
}

// Transaction is a transaction with the fields that the index needs.
type Transaction struct {
	Hash      types.Hash
	Namespace types.NamespaceID
	Index     uint32 // The position among the namespace's transactions in the block.
	Start     int    // offset of Data in Raw or in the namespace proof
	Data      []byte
}

// partStart is the offset at which a namespace's transaction data begins in that namespace's encoded inclusion proof
// (payload.EncodeProof).
const partStart = 1 + 1 + 4

// Transactions lists the transactions in the entry's retained data.
func (e *Entry) Transactions() ([]Transaction, error) {
	if e.Data == nil || e.Data.BadEncoding != nil {
		return nil, nil
	}
	var out []Transaction
	start := uint32(0)
	for _, n := range e.Block.Namespaces {
		var data []byte
		at := partStart
		if part, kept := e.Data.Parts[n.ID]; kept {
			proof, err := payload.DecodeProof(part)
			if err != nil {
				return nil, fmt.Errorf("height %d, namespace %d: %w", e.Block.Height, n.ID, err)
			}
			data = proof.Data
		} else if e.Data.Raw != nil {
			data, at = e.Data.Raw[start:n.End], int(start)
		}
		index := uint32(0)
		for tx := range payload.Transactions(data, n.Count) {
			at += payload.PrefixSize
			out = append(out, Transaction{payload.Transaction{Namespace: n.ID, Data: tx}.Hash(), n.ID, index, at, tx})
			at += len(tx)
			index++
		}
		start = n.End
	}
	return out, nil
}

// Follow returns the tip that results from appending entries, or an error if they do not extend the chain. It calls
// each for every entry, with the block tree before that entry and the tip after it.
func Follow(tip *Tip, entries []Entry, final *types.Checkpoint, each func(*Entry, types.Tree, *Tip) error) (*Tip,
	error) {
	next := Tip{Tree: types.EmptyTree()}
	if tip != nil {
		next = *tip
	}
	next.Final = final
	for i := range entries {
		e := &entries[i]
		b, before := e.Block, next.Tree
		if uint64(b.Height) != before.Size() || b.Height > 0 && b.Parent != next.Hash {
			return nil, fmt.Errorf("block at height %d with parent %s does not extend the tip at height %d (%s)",
				b.Height, b.Parent, next.Height,
				next.Hash)
		}
		if b.Header.TreeRoot != before.Root() {
			return nil, fmt.Errorf("height %d commits to a different block tree", b.Height)
		}
		next.Height, next.Hash = b.Height, b.Hash()
		next.Tree = before.Append(next.Hash)
		next.Bytes += b.Header.PayloadSize
		// Count transactions only if the payload was fetched and is encoded correctly, because the namespace table is
		// unverified otherwise.
		if e.Data != nil && e.Data.BadEncoding == nil {
			for _, n := range b.Namespaces {
				next.Transactions += uint64(n.Count)
			}
		}
		if err := each(e, before, &next); err != nil {
			return nil, err
		}
	}
	return &next, nil
}
