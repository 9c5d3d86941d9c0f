package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common/lru"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node/archive"
)

// cachedTables is the number of stake tables from the archive that stay in memory.
const cachedTables = 16

// stakeTables provides the verified stake table of every epoch that the node has blocks of. The recent tables come from
// the client.Chain that verifies new blocks, and older ones are read from the archive when they are needed.
type stakeTables struct {
	trust   Trust
	chain   *client.Chain
	genesis client.Tables
	archive archive.Archive
	cache   *lru.Cache[types.Epoch, *committee.Committee]
}

func newStakeTables(trust Trust, kept archive.Archive) *stakeTables {
	t := &stakeTables{trust: trust, genesis: client.FixedTable(trust.Table), archive: kept,
		cache: lru.NewCache[types.Epoch, *committee.Committee](cachedTables)}
	if trust.Checkpoint != nil {
		t.chain = client.NewChainAt(trust.Domain, trust.Params, *trust.Checkpoint)
	} else {
		t.chain = client.NewChain(trust.Domain, trust.Params, trust.Table)
	}
	t.chain.Resume(trust.Table, trust.Table.WithEpoch(1, trust.Table.Seed()))
	return t
}

// get returns an epoch's stake table. The error wraps archive.ErrNotFound if the node does not have it.
func (t *stakeTables) get(ctx context.Context, e types.Epoch) (*committee.Committee, error) {
	if table, err := t.genesis(e); err == nil {
		return table, nil
	}
	if table, err := t.chain.Table(e); err == nil {
		return table, nil
	}
	if table, ok := t.cache.Get(e); ok {
		return table, nil
	}
	table, err := t.read(ctx, e)
	if err == nil {
		t.cache.Add(e, table)
	}
	return table, err
}

// read is like get, but does not use the tables in memory.
func (t *stakeTables) read(ctx context.Context, e types.Epoch) (*committee.Committee, error) {
	if table, err := t.genesis(e); err == nil {
		return table, nil
	}
	raw, err := t.archive.Table(ctx, e)
	if err != nil {
		return nil, err
	}
	var rows schema.StakeTable
	var table *committee.Committee
	if err = json.Unmarshal(raw, &rows); err == nil {
		table, err = rows.Committee()
	}
	if err != nil {
		return nil, fmt.Errorf("stake table of epoch %d: %w", e, err)
	}
	return table.WithEpoch(e, table.Seed()), nil
}

// resume continues the verification of new blocks from the stored tables of epoch e and of the epoch before it.
func (t *stakeTables) resume(ctx context.Context, e types.Epoch) error {
	last, err := t.read(ctx, max(e, 1))
	if err != nil {
		return err
	}
	before, err := t.read(ctx, last.Epoch()-1)
	if errors.Is(err, archive.ErrNotFound) {
		before, err = last, nil // The node started from a checkpoint in epoch e.
	}
	if err == nil {
		t.chain.Resume(before, last)
	}
	return err
}

// scratchChain returns a new client.Chain that continues from the stored block last, which may be nil. It can verify
// distant epochs without evicting the tables that syncing needs.
func (t *stakeTables) scratchChain(ctx context.Context, last *types.Block) (*client.Chain, error) {
	scratch := newStakeTables(t.trust, t.archive)
	if last == nil {
		return scratch.chain, nil
	}
	return scratch.chain, scratch.resume(ctx, last.Slot.Epoch)
}

// loadTables continues from the stake tables of the last stored block.
func (f *follower) loadTables(ctx context.Context) error {
	_, last, _ := f.view.state()
	if last == nil {
		f.tables = max(2, f.params.EpochOf(f.start))
		return nil
	}
	f.tables = max(2, last.Slot.Epoch+1)
	return f.view.tables.resume(ctx, last.Slot.Epoch)
}

// storeTables stores the verified stake tables up to and including epoch last, each with its epoch's dealing.
func (f *follower) storeTables(ctx context.Context, last types.Epoch, dealings map[types.Epoch][]byte) error {
	for ; f.tables <= last; f.tables++ {
		table, err := f.view.tables.get(ctx, f.tables)
		if err != nil {
			return err
		}
		stored := &storedEpoch{schema.NewStakeTable(f.domain, f.params, table), dealings[f.tables]}
		if err := writeEpoch(ctx, f.archive, f.tables, stored); err != nil {
			return err
		}
	}
	return nil
}
