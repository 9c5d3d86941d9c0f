package statesync

import (
	"context"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/rawdb"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethdb"
	"github.com/ethereum/go-ethereum/rlp"
	"github.com/ethereum/go-ethereum/trie"
)

// verifiedBlock is a block whose header, body and receipts match a trusted hash.
type verifiedBlock struct {
	*types.Block
	receipts types.Receipts
}

// verify decodes a block, and checks it against its expected hash.
func (b *Block) verify(hash common.Hash) (*verifiedBlock, error) {
	var header types.Header
	if err := rlp.DecodeBytes(b.Header, &header); err != nil || header.Hash() != hash {
		return nil, fmt.Errorf("the header does not have the hash %s", hash)
	}
	var body types.Body
	var stored []*types.ReceiptForStorage
	if err := errors.Join(rlp.DecodeBytes(b.Body, &body), rlp.DecodeBytes(b.Receipts, &stored)); err != nil {
		return nil, fmt.Errorf("decode block %d: %w", header.Number, err)
	}
	if rootOf(types.Transactions(body.Transactions)) != header.TxHash || len(body.Uncles) > 0 ||
		body.Withdrawals == nil || header.WithdrawalsHash == nil ||
		rootOf(types.Withdrawals(body.Withdrawals)) != *header.WithdrawalsHash {
		return nil, fmt.Errorf("the body of block %d does not match its header", header.Number)
	}
	if len(stored) != len(body.Transactions) {
		return nil, fmt.Errorf("block %d has %d transactions, but %d receipts", header.Number, len(body.Transactions),
			len(stored))
	}
	receipts := make(types.Receipts, len(stored))
	for i := range stored { // the storage encoding omits these two fields
		receipts[i] = (*types.Receipt)(stored[i])
		receipts[i].Type, receipts[i].Bloom = body.Transactions[i].Type(), types.CreateBloom(receipts[i])
	}
	if rootOf(receipts) != header.ReceiptHash {
		return nil, fmt.Errorf("the receipts of block %d do not match its header", header.Number)
	}
	return &verifiedBlock{types.NewBlockWithHeader(&header).WithBody(body), receipts}, nil
}

func rootOf(list types.DerivableList) common.Hash {
	return types.DeriveSha(list, trie.NewStackTrie(nil))
}

func storedHeader(db ethdb.Reader, hash common.Hash) *types.Header {
	number, ok := rawdb.ReadHeaderNumber(db, hash)
	if !ok {
		return nil
	}
	return rawdb.ReadHeader(db, hash, number)
}

// fetchBlocks returns the block with a hash and some of its ancestors, at most count in total.
func (d *Download) fetchBlocks(ctx context.Context, hash common.Hash, count uint64) (out []*verifiedBlock, err error) {
	err = fetch(ctx, d.sources, func(blocks []Block) error {
		out = nil
		next := hash
		for _, b := range blocks[:min(uint64(len(blocks)), count)] {
			verified, err := b.verify(next)
			if err != nil {
				return err
			}
			out, next = append(out, verified), verified.ParentHash()
		}
		return nil
	}, Namespace+"_blocks", d.genesis, hash, min(count, maxItems))
	return out, err
}

// Ancestor returns the header with a number that is an ancestor of a trusted block, or that block itself.
func (d *Download) Ancestor(ctx context.Context, from Ref, number uint64) (*types.Header, error) {
	for {
		blocks, err := d.fetchBlocks(ctx, from.Hash, from.Number-number+1)
		if err != nil {
			return nil, err
		}
		last := blocks[len(blocks)-1]
		switch {
		case blocks[0].NumberU64() != from.Number:
			return nil, fmt.Errorf("the state root belongs to block %d instead of block %d", blocks[0].NumberU64()+1,
				from.Number+1)
		case last.NumberU64() <= number:
			return last.Header(), nil
		}
		from = Ref{Number: last.NumberU64() - 1, Hash: last.ParentHash()}
	}
}

// Blocks stores all blocks from a trusted header down to the genesis, except for those that are already stored.
func (d *Download) Blocks(ctx context.Context, head *types.Header) error {
	at := Ref{Number: head.Number.Uint64(), Hash: head.Hash()}
	for at.Number > 0 {
		d.report(Progress{BlocksLeft: at.Number})
		batch := d.db.NewBatch()
		next, err := d.nextBlocks(ctx, batch, at)
		if err == nil {
			err = batch.Write()
		}
		if err != nil {
			return fmt.Errorf("download block %d: %w", at.Number, err)
		}
		at = next
	}
	if at.Hash != d.genesis {
		return fmt.Errorf("the state root belongs to a chain with the genesis block %s instead of %s; check the "+
			"genesis file", at.Hash, d.genesis)
	}
	return nil
}

// nextBlocks adds one or more blocks to the canonical chain, starting at at. It returns the parent of the last one.
func (d *Download) nextBlocks(ctx context.Context, batch ethdb.Batch, at Ref) (Ref, error) {
	// A stored header implies that the block's body is stored too, because they are written together.
	if header := rawdb.ReadHeader(d.db, at.Hash, at.Number); header != nil {
		if rawdb.ReadCanonicalHash(d.db, at.Number) != at.Hash {
			rawdb.WriteCanonicalHash(batch, at.Hash, at.Number)
			rawdb.WriteTxLookupEntriesByBlock(batch, rawdb.ReadBlock(d.db, at.Hash, at.Number))
		}
		return Ref{Number: at.Number - 1, Hash: header.ParentHash}, ctx.Err()
	}
	blocks, err := d.fetchBlocks(ctx, at.Hash, at.Number)
	if err != nil {
		return at, err
	}
	for _, b := range blocks {
		rawdb.WriteBlock(batch, b.Block)
		rawdb.WriteReceipts(batch, at.Hash, at.Number, b.receipts)
		rawdb.WriteCanonicalHash(batch, at.Hash, at.Number)
		rawdb.WriteTxLookupEntriesByBlock(batch, b.Block)
		at = Ref{Number: at.Number - 1, Hash: b.ParentHash()}
	}
	return at, nil
}

// SetHead adds the writes to a batch that make a downloaded block the finalized head of the chain. Call it after Blocks
// and State. The database must be opened again for go-ethereum to see the new head.
func (d *Download) SetHead(batch ethdb.Batch, head *types.Header) {
	for n := head.Number.Uint64() + 1; rawdb.ReadCanonicalHash(d.db, n) != (common.Hash{}); n++ {
		rawdb.DeleteCanonicalHash(batch, n) // left by an earlier attempt with a later block
	}
	rawdb.WriteHeadHeaderHash(batch, head.Hash())
	rawdb.WriteHeadFastBlockHash(batch, head.Hash())
	rawdb.WriteHeadBlockHash(batch, head.Hash())
	rawdb.WriteFinalizedBlockHash(batch, head.Hash())
	rawdb.WriteTxIndexTail(batch, 0)
}
