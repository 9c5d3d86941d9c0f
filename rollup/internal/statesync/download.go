package statesync

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/rawdb"
	"github.com/ethereum/go-ethereum/core/state"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethdb"
	"github.com/ethereum/go-ethereum/params"
	"github.com/ethereum/go-ethereum/rlp"
	"github.com/ethereum/go-ethereum/trie"
)

// Ref identifies a block.
type Ref struct {
	Number uint64
	Hash   common.Hash
}

// Progress describes a running download. Download.Blocks sets the first field, and Download.State sets the others.
type Progress struct {
	BlocksLeft uint64
	StateItems uint64 // trie nodes and contracts that this attempt has downloaded
	StateBytes uint64
}

// Download copies one chain into a database that contains its genesis block.
type Download struct {
	db      ethdb.Database
	genesis common.Hash
	sources *Sources
	report  func(Progress)
}

// NewDownload returns a Download that calls report before each request.
func NewDownload(db ethdb.Database, sources *Sources, report func(Progress)) *Download {
	return &Download{db: db, genesis: rawdb.ReadCanonicalHash(db, 0), sources: sources, report: report}
}

// Parent returns the parent of the block with a given number and trusted state root. It reads the parent's hash from
// the EIP-2935 history contract in that state. The number must be positive.
func (d *Download) Parent(ctx context.Context, number uint64, root common.Hash) (Ref, error) {
	nodes := remoteNodes(func(hash common.Hash) ([]byte, error) {
		data, err := d.fetchPreimages(ctx, []common.Hash{hash})
		if err != nil {
			return nil, err
		}
		return data[0], nil
	})
	var account types.StateAccount
	if err := nodes.read(root, params.HistoryStorageAddress[:], &account); err != nil {
		return Ref{}, fmt.Errorf("read the history contract at block %d: %w", number, err)
	}
	if common.BytesToHash(account.CodeHash) != crypto.Keccak256Hash(params.HistoryStorageCode) {
		return Ref{}, errors.New("the chain does not have the history contract of EIP-2935")
	}
	slot := common.BigToHash(new(big.Int).SetUint64((number - 1) % params.HistoryServeWindow))
	var hash []byte
	if err := nodes.read(account.Root, slot[:], &hash); err != nil {
		return Ref{}, fmt.Errorf("read the hash of block %d from the history contract: %w", number-1, err)
	}
	return Ref{Number: number - 1, Hash: common.BytesToHash(hash)}, nil
}

// remoteNodes returns the verified trie node with a hash.
type remoteNodes func(common.Hash) ([]byte, error)

// Has reports that every node exists.
func (remoteNodes) Has([]byte) (bool, error) { return true, nil }

// Get returns a node.
func (r remoteNodes) Get(hash []byte) ([]byte, error) { return r(common.BytesToHash(hash)) }

// read decodes the value of a key in a trie.
func (r remoteNodes) read(root common.Hash, key []byte, out any) error {
	var failed error // VerifyProof discards the errors of Get
	recording := remoteNodes(func(hash common.Hash) (node []byte, _ error) {
		node, failed = r(hash)
		return node, failed
	})
	value, err := trie.VerifyProof(root, crypto.Keccak256(key), recording)
	switch {
	case failed != nil:
		return failed
	case err != nil:
		return err
	case len(value) == 0:
		return errors.New("the state does not contain it")
	}
	return rlp.DecodeBytes(value, out)
}

// fetchPreimages downloads the trie node or contract code that has each of the hashes.
func (d *Download) fetchPreimages(ctx context.Context, hashes []common.Hash) ([][]byte, error) {
	var out [][]byte
	for len(out) < len(hashes) {
		missing := hashes[len(out):]
		err := fetch(ctx, d.sources, func(items [][]byte) error {
			for i, data := range items {
				if i == len(missing) || crypto.Keccak256Hash(data) != missing[i] {
					return errors.New("the state does not match its hash")
				}
			}
			out = append(out, items...)
			return nil
		}, Namespace+"_preimages", d.genesis, missing)
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// State stores all accounts, storage and code under a trusted state root, except for the parts that are already stored.
func (d *Download) State(ctx context.Context, root common.Hash) error {
	scheduler := state.NewStateSync(root, d.db, nil, rawdb.HashScheme)
	var progress Progress
	for scheduler.Pending() > 0 {
		d.report(progress)
		paths, nodes, codes := scheduler.Missing(maxItems)
		items, err := d.fetchPreimages(ctx, slices.Concat(nodes, codes))
		if err != nil {
			return fmt.Errorf("download the state: %w", err)
		}
		if len(items) == 0 {
			return errors.New("download the state: the scheduler has pending items, but requests none")
		}
		for i, data := range items {
			if i < len(paths) {
				err = scheduler.ProcessNode(trie.NodeSyncResult{Path: paths[i], Data: data})
			} else {
				err = scheduler.ProcessCode(trie.CodeSyncResult{Hash: codes[i-len(paths)], Data: data})
			}
			if err != nil {
				return fmt.Errorf("decode the state: %w", err)
			}
			progress.StateItems, progress.StateBytes = progress.StateItems+1, progress.StateBytes+uint64(len(data))
		}
		batch := d.db.NewBatch()
		if err = scheduler.Commit(batch); err == nil {
			err = batch.Write()
		}
		if err != nil {
			return fmt.Errorf("store the state: %w", err)
		}
	}
	return nil
}
