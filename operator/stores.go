package operator

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/slashing/cases"
)

// ErrOtherChain means that the store in the data directory has a different genesis block than the configured chain.
var ErrOtherChain = errors.New("the data directory holds another chain")

// openStores opens the block store and the evidence store. It checks that the stored chain has the expected genesis
// block.
func (n *Node) openStores() (err error) {
	if err := atomicfile.MkdirAll(n.cfg.DataDir, 0o700); err != nil {
		return fmt.Errorf("create data directory: %w", err)
	}
	if n.disk, err = store.Open(filepath.Join(n.cfg.DataDir, "store"), store.Options{CacheMB: n.cfg.Storage.CacheMB,
		MemTableMB: 8, Log: n.deps.Log, Fatal: n.deps.Fatal}); err != nil {
		return n.cfg.withRemovalAdvice(err)
	}
	genesis := n.deps.Start.Genesis
	if n.disk.Tip() == nil {
		if err := n.removeBatches(); err != nil {
			return err
		}
		tree := types.EmptyTree().Append(genesis.Hash())
		agenda := hotshot.EncodeAgenda(n.deps.Start.firstSchedule())
		if err := n.disk.Decide([]store.Decided{{Block: genesis, Hash: genesis.Hash(), Tree: tree, Agenda: agenda}},
			nil, types.QC{}); err != nil {
			return err
		}
	}
	first, err := n.disk.HashAt(0)
	if err != nil {
		return n.cfg.withRemovalAdvice(err)
	}
	if first != genesis.Hash() {
		return n.cfg.withRemovalAdvice(fmt.Errorf("%w: block 0 is %s in %s and %s on L1; check data_dir and "+
			"deployment (to reuse the directory for another chain, also remove its subdirectory blobs)",
			ErrOtherChain, first, n.cfg.DataDir, genesis.Hash()))
	}
	if n.tip, err = n.disk.Block(n.disk.Tip().Hash); err != nil {
		return err
	}
	n.evidence, err = cases.Open(n.cfg.evidence())
	return err
}

// lowDiskBytes is the free space below which a node prunes before it starts to work.
const lowDiskBytes = 1 << 30

// pruneIfDiskIsLow applies the retention period before new blocks can use up the remaining space.
func (n *Node) pruneIfDiskIsLow(ctx context.Context) {
	if store.FreeSpace(n.cfg.DataDir) >= lowDiskBytes {
		return
	}
	pruned, err := n.disk.Retain(ctx, n.retain)
	n.deps.Log.Warn().Err(err).Int("payloads", pruned.Payloads).Uint64("free_bytes", store.FreeSpace(n.cfg.DataDir)).
		Msg("the disk is almost full; pruned the store before starting")
}
