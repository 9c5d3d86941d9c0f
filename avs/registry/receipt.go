package registry

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/rawdb"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/rlp"
	"github.com/ethereum/go-ethereum/trie"
	"github.com/ethereum/go-ethereum/trie/trienode"
	"github.com/ethereum/go-ethereum/triedb"
)

// Receipt is a Merkle proof of a transaction's receipt. Verifying it only requires the block header, which nodes do not
// prune.
type Receipt struct {
	Block uint64          `json:"l1_block"`
	Index uint64          `json:"transaction"` // The transaction's index in the block.
	Proof []hexutil.Bytes `json:"proof"`       // Nodes of the receipt trie, starting at the root.
}

// maxProof is the maximum number of nodes in a proof. It is more than enough for a trie of 2^32 receipts.
const maxProof = 16

// proveReceipt builds the proof for one receipt from all receipts of a block. It returns an error if they do not match
// the header.
func proveReceipt(header *gethtypes.Header, all gethtypes.Receipts, index uint64) (*Receipt, error) {
	if index >= uint64(len(all)) {
		return nil, fmt.Errorf("block %v has %d receipts, and none at index %d", header.Number, len(all), index)
	}
	tree := trie.NewEmpty(triedb.NewDatabase(rawdb.NewMemoryDatabase(), nil))
	for i := range all {
		var value bytes.Buffer
		all.EncodeIndex(i, &value)
		if err := tree.Update(rlp.AppendUint64(nil, uint64(i)), value.Bytes()); err != nil {
			return nil, fmt.Errorf("insert receipt %d into the trie: %w", i, err)
		}
	}
	if tree.Hash() != header.ReceiptHash {
		return nil, fmt.Errorf("the receipts do not match block %v", header.Number)
	}
	var nodes trienode.ProofList
	if err := tree.Prove(rlp.AppendUint64(nil, index), &nodes); err != nil {
		return nil, fmt.Errorf("prove receipt %d: %w", index, err)
	}
	out := &Receipt{Block: header.Number.Uint64(), Index: index}
	for _, n := range nodes {
		out.Proof = append(out.Proof, hexutil.Bytes(n))
	}
	return out, nil
}

// logs verifies the proof against the header, and returns the receipt's logs from one contract, in order. The logs have
// a block number and hash, but no transaction hash.
func (r *Receipt) logs(header *gethtypes.Header, contract common.Address) ([]gethtypes.Log, error) {
	if len(r.Proof) > maxProof {
		return nil, errors.New("the receipt proof has too many nodes")
	}
	nodes := trienode.NewProofSet()
	for _, n := range r.Proof {
		if err := nodes.Put(crypto.Keccak256(n), n); err != nil {
			return nil, err
		}
	}
	value, err := trie.VerifyProof(header.ReceiptHash, rlp.AppendUint64(nil, r.Index), nodes)
	if err != nil || value == nil {
		return nil, errors.Join(fmt.Errorf("the receipt is not in block %v", header.Number), err)
	}
	var receipt gethtypes.Receipt
	if err := receipt.UnmarshalBinary(value); err != nil {
		return nil, fmt.Errorf("decode the receipt: %w", err)
	}
	var out []gethtypes.Log
	for _, l := range receipt.Logs {
		if l.Address == contract {
			l.BlockNumber, l.BlockHash = header.Number.Uint64(), header.Hash()
			out = append(out, *l)
		}
	}
	return out, nil
}
