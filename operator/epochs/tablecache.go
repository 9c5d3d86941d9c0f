package epochs

import (
	"fmt"
	"sync"

	"github.com/ethereum/go-ethereum/common/lru"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// cachedTables is enough for the stake tables of the previous epoch, the current one and the next two.
const cachedTables = 4

// decodedTable is a stake table that several epochs can share. Callers must not modify its rows.
type decodedTable struct {
	*tableRows
	build func() (*committee.Committee, error) // It only builds the committee on the first call.
}

func newDecodedTable(rows *tableRows) *decodedTable {
	return &decodedTable{rows, sync.OnceValues(func() (*committee.Committee, error) {
		return committee.New(0, types.Hash{}, rows.members)
	})}
}

// committee returns the table's committee for an epoch. All such committees share their members and their Merkle tree.
func (t *decodedTable) committee(epoch types.Epoch, seed types.Hash) (*committee.Committee, error) {
	c, err := t.build()
	if err != nil {
		return nil, fmt.Errorf("stake table of epoch %d: %w", epoch, err)
	}
	return c.WithEpoch(epoch, seed), nil
}

// matches reports whether the table is valid, and has the given commitment.
func (t *decodedTable) matches(commitment types.Hash) bool {
	c, err := t.build()
	return err == nil && c.Commitment() == commitment
}

// tableCache holds the recently used stake tables, because decoding a large one is too slow to repeat for each block or
// request.
type tableCache struct {
	once   sync.Once
	tables *lru.Cache[storedTableID, *decodedTable]
}

type storedTableID struct {
	disk       *store.Store
	commitment types.Hash
}

func (c *tableCache) entries() *lru.Cache[storedTableID, *decodedTable] {
	c.once.Do(func() { c.tables = lru.NewCache[storedTableID, *decodedTable](cachedTables) })
	return c.tables
}

// loadTable returns the stored stake table with the given commitment, or store.ErrNotFound.
func loadTable(disk *store.Store, commitment types.Hash, keys *KeyCache) (*decodedTable, error) {
	id, cache := storedTableID{disk, commitment}, keys.tables.entries()
	if t, ok := cache.Get(id); ok {
		return t, nil
	}
	raw, err := disk.Meta(tableKey(commitment))
	if err != nil {
		return nil, err
	}
	rows, err := decodeTableRows(raw)
	if err != nil {
		return nil, err
	}
	t := newDecodedTable(rows)
	cache.Add(id, t)
	return t, nil
}
