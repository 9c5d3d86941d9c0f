package devl1

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/eth"

	"github.com/espresso-avs/espresso/internal/eth/evmnode"
)

func init() {
	evmnode.CopyDevChain = func(l1 any) (evmnode.StartCopy, error) { return l1.(*L1).takeSnapshot() }
}

// snapshot is a copy of a chain's database. Any number of independent chains can start from it.
type snapshot struct {
	head    *types.Block
	entries [][2][]byte // The keys and values.
}

// takeSnapshot implements evmnode.CopyDevChain.
func (l *L1) takeSnapshot() (evmnode.StartCopy, error) {
	chain, beacon := l.node.BlockChain(), l.producer.beacon
	head := chain.CurrentBlock()
	if l.cfg.DataDir != "" || beacon.at(head).Number != 0 || beacon.gloas.Load() != 0 {
		return nil, errors.New("only a chain in memory whose beacon chain is unchanged can be copied")
	}
	s, cfg, inputs := &snapshot{head: chain.GetBlockByHash(head.Hash())}, l.cfg, beacon.inputs
	it := l.node.ChainDb().NewIterator(nil, nil)
	defer it.Release()
	for it.Next() {
		s.entries = append(s.entries, [2][]byte{bytes.Clone(it.Key()), bytes.Clone(it.Value())})
	}
	return func(ctx context.Context) (any, error) { return start(ctx, cfg, &inputs, s) }, it.Error()
}

// restore copies the snapshot into a chain that only has the same genesis block.
func (s *snapshot) restore(backend *eth.Ethereum) error {
	for _, e := range s.entries {
		if err := backend.ChainDb().Put(e[0], e[1]); err != nil {
			return fmt.Errorf("copy the snapshot: %w", err)
		}
	}
	// Jump to the parent first. Otherwise, geth would handle all blocks as a reorg, and decode their logs.
	if err := backend.BlockChain().SnapSyncComplete(s.head.ParentHash(), false); err != nil {
		return fmt.Errorf("move to the snapshot's last block but one: %w", err)
	}
	if _, err := backend.BlockChain().SetCanonical(s.head); err != nil {
		return fmt.Errorf("move to the head of the snapshot: %w", err)
	}
	return backend.TxPool().Sync()
}
