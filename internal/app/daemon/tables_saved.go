package daemon

import (
	"maps"
	"slices"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// savedTables holds the stake tables that a relay or builder has verified, for a restart without Ethereum.
type savedTables struct {
	Epoch  types.Epoch // The light client's epoch.
	Tables []schema.StakeTable
}

// save stores the cached tables, and the light client's epoch.
func (t *stakeTables) save(reached types.Epoch) {
	if t.file.path == "" {
		return
	}
	t.mu.Lock()
	saved, known := savedTables{Epoch: reached}, maps.Clone(t.known)
	t.mu.Unlock()
	for _, e := range slices.Sorted(maps.Keys(known)) {
		saved.Tables = append(saved.Tables, schema.NewStakeTable(t.domain, t.params, known[e]))
	}
	t.file.save(&saved)
}

// restore loads the saved tables, unless Ethereum has been read. The health check still fails until then.
func (t *stakeTables) restore() {
	saved := t.file.load()
	t.mu.Lock()
	defer t.mu.Unlock()
	if saved == nil || t.read {
		return
	}
	t.epoch = saved.Epoch
	for _, table := range saved.Tables {
		if c, err := table.Committee(); err == nil { // A missing table is fetched again once Ethereum responds.
			t.known[c.Epoch()] = c
		}
	}
}
