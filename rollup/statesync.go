package rollup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/rollup/derive"
	"github.com/espresso-avs/espresso/rollup/internal/statesync"
)

// These are the keys under which a state sync records its status in the database of the node's own chain.
var (
	// syncingKey exists from the first write of a state sync until its last write.
	syncingKey = []byte("espresso/rollup/sync/unfinished")
	// anchorsKey holds the anchors, which are the state roots on Ethereum that a finished state sync was verified
	// against. checkAnchors deletes the record once they are confirmed.
	anchorsKey = []byte("espresso/rollup/sync/anchors")
)

// syncRetry is the first delay after all sources have failed.
const syncRetry = 500 * time.Millisecond

// SyncState fills an empty data directory with the blocks and the state from the nodes in cfg.SyncFrom. Call it before
// Open. It verifies the data against the most recent state root that is final on Ethereum, and the data of each partner
// against the root in the partner's contract. If it is interrupted, the next call resumes the download.
//
// It does nothing if SyncFrom is empty, if the directory already has blocks, or if no root has been accepted yet. It
// only uses the fields Ethereum and Log of from.
func SyncState(ctx context.Context, cfg Config, genesis *Genesis, from Sources) (err error) {
	if len(cfg.SyncFrom) == 0 {
		return nil
	}
	if err := compareParameters(cfg.DataDir, genesis); err != nil {
		return health.Permanent(fmt.Errorf("rollup in %s: %w", cfg.DataDir, err))
	}
	n := &Node{genesis: genesis, from: from}
	defer func() { err = errors.Join(err, n.close()) }()
	for i, g := range append([]*Genesis{genesis}, genesis.Partners...) {
		chain, err := openChain(cfg, chainName(i, g), g, nil)
		if err != nil {
			return health.Permanent(fmt.Errorf("rollup in %s: %w", cfg.DataDir, err))
		}
		n.sides = append(n.sides, side{genesis: g, chain: chain})
	}
	n.chain = n.sides[0].chain
	if number(n.chain.BlockChain().CurrentBlock()) > 0 {
		return nil
	}
	anchors, err := n.findAnchors(ctx)
	if err == nil && anchors != nil {
		err = n.download(ctx, statesync.NewSources(cfg.SyncFrom, syncRetry, from.Log), anchors)
	}
	if err != nil {
		return fmt.Errorf("state sync: %w; check l1_rpc and sync_from", err)
	}
	return nil
}

// chainName returns the directory of the rollup's own chain if i is 0, and otherwise of a partner's chain.
func chainName(i int, g *Genesis) string {
	if i == 0 {
		return "chain"
	}
	return fmt.Sprintf("partner-%d", g.chainID())
}

// findAnchors returns a state root that Ethereum has accepted for the rollup and for each partner, or nil if one of
// them has none.
func (n *Node) findAnchors(ctx context.Context) ([]registry.StateRoot, error) {
	l1 := n.from.Ethereum.chain
	final, err := l1.Finalized(ctx)
	if err != nil {
		return nil, err
	}
	begin, err := derive.CursorOf(n.chain.BlockChain().Genesis().Header())
	if err != nil {
		return nil, err
	}
	anchors := make([]registry.StateRoot, len(n.sides))
	for i, s := range n.sides {
		if contract := s.genesis.Terms.Contract; contract != (common.Address{}) {
			if anchors[i], err = registry.RecentStateRoot(ctx, l1, contract, begin.L1, final); err != nil {
				return nil, err
			}
		}
		// The download ends one block before the accepted root, so a root below block 2 leaves nothing to download.
		if anchors[i].Block < 2 {
			if err := n.from.Ethereum.checkCurrent(ctx); err != nil {
				return nil, err
			}
			n.from.Log.Warn().Uint64("chain_id", s.genesis.chainID()).Msg("skipping state sync, because no state " +
				"root of this chain is final on Ethereum; deriving from the genesis instead")
			return nil, nil
		}
	}
	return anchors, nil
}

// download copies the chains of the rollup and its partner rollups up to the same block. anchors are their state roots
// that Ethereum has accepted, and that block is the parent of the lowest one. The node's own chain gets its head last,
// in the same write that ends the state sync.
func (n *Node) download(ctx context.Context, sources *statesync.Sources, anchors []registry.StateRoot) error {
	head := uint64(math.MaxUint64)
	for _, anchor := range anchors {
		head = min(head, anchor.Block-1)
	}
	record, err := json.Marshal(anchors)
	if err != nil {
		return err
	}
	own := n.chain.ChainDb()
	if err := errors.Join(own.Put(syncingKey, []byte{1}), own.SyncKeyValue()); err != nil {
		return err
	}
	n.from.Log.Info().Uint64("block", head).Stringer("accepted_root", anchors[0].Root).Msg("state sync started")
	for i, s := range slices.Backward(n.sides) {
		db := s.chain.ChainDb()
		d := statesync.NewDownload(db, sources, n.logSyncProgress(s.genesis.chainID()))
		header, err := downloadChain(ctx, d, anchors[i], head)
		if err != nil {
			return fmt.Errorf("chain %d: %w", s.genesis.chainID(), err)
		}
		batch := db.NewBatch()
		d.SetHead(batch, header)
		if i == 0 {
			err = errors.Join(batch.Put(anchorsKey, record), batch.Delete(syncingKey))
		}
		if err == nil {
			err = errors.Join(batch.Write(), db.SyncKeyValue())
		}
		if err != nil {
			return fmt.Errorf("store the head of chain %d: %w", s.genesis.chainID(), err)
		}
	}
	n.from.Log.Info().Uint64("block", head).Msg("state sync finished")
	return nil
}

// downloadChain stores the blocks up to head and the state of that block, and returns its header.
func downloadChain(ctx context.Context, d *statesync.Download, anchor registry.StateRoot,
	head uint64) (*gethtypes.Header, error) {
	parent, err := d.Parent(ctx, anchor.Block, anchor.Root)
	if err != nil {
		return nil, err
	}
	header, err := d.Ancestor(ctx, parent, head)
	if err != nil {
		return nil, err
	}
	if err := d.Blocks(ctx, header); err != nil {
		return nil, err
	}
	return header, d.State(ctx, header.Root)
}

// logSyncProgress returns a function that logs the progress of a download every 10 seconds.
func (n *Node) logSyncProgress(chainID uint64) func(statesync.Progress) {
	var logged time.Time
	return func(p statesync.Progress) {
		if time.Since(logged) >= 10*time.Second {
			logged = time.Now()
			n.from.Log.Info().Uint64("chain_id", chainID).Uint64("blocks_left", p.BlocksLeft).
				Uint64("state_items", p.StateItems).Uint64("state_bytes", p.StateBytes).Msg("state sync in progress")
		}
	}
}

// checkSyncFinished returns an error if the data directory contains a part of a state sync.
func (n *Node) checkSyncFinished() error {
	unfinished, err := n.chain.ChainDb().Has(syncingKey)
	if unfinished {
		return errors.New("data_dir contains an unfinished state sync: set sync_from to resume it, or use an empty " +
			"directory to derive from the genesis")
	}
	return err
}

// errAnchor stops a node whose state sync can no longer be trusted.
var errAnchor = health.Permanent(errors.New("the state root that this node started from is invalid"))

// checkAnchors confirms the state roots on Ethereum that a state sync was verified against. The attesters who reported
// a root can still retract it during a waiting period, and the node must derive the same root itself. It returns
// errAnchor if either check fails. Once both have passed for every chain, it deletes the stored roots.
func (n *Node) checkAnchors(ctx context.Context) error {
	db := n.chain.ChainDb()
	if pending, err := db.Has(anchorsKey); err != nil || !pending {
		return err
	}
	var anchors []registry.StateRoot
	raw, err := db.Get(anchorsKey)
	if err = errors.Join(err, json.Unmarshal(raw, &anchors)); err != nil {
		return err
	}
	l1 := n.from.Ethereum.chain
	final, err := l1.Finalized(ctx)
	if err != nil {
		return err
	}
	confirmed := true
	for i, s := range n.sides[:min(len(anchors), len(n.sides))] {
		anchor := anchors[i]
		now, err := registry.StateRootOf(ctx, l1, s.genesis.Terms.Contract, anchor.Block, final)
		if err != nil {
			return err
		}
		derived := anchor.Block <= number(n.chain.BlockChain().CurrentFinalBlock())
		own := s.chain.BlockChain().GetHeaderByNumber(anchor.Block)
		switch {
		case now.Root != anchor.Root:
			if final.Number < n.from.Ethereum.Final().Number {
				return fmt.Errorf("%w: their finalized block is %d", errL1Behind, final.Number)
			}
			if err := n.from.Ethereum.checkCurrent(ctx); err != nil {
				return err
			}
			return fmt.Errorf("%w: the attesters of chain %d have retracted the root of block %d; start again with "+
				"an empty data_dir", errAnchor, s.genesis.chainID(), anchor.Block)
		case derived && own != nil && own.Root != anchor.Root:
			return fmt.Errorf("%w: block %d of chain %d has the root %s, but Ethereum has accepted %s; check the "+
				"genesis file, then start again with an empty data_dir", errAnchor, anchor.Block, s.genesis.chainID(),
				own.Root, anchor.Root)
		}
		confirmed = confirmed && derived && final.Number >= now.ExitsFrom
	}
	if !confirmed {
		return nil
	}
	return db.Delete(anchorsKey)
}
