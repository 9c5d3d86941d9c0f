package epochs

import (
	"errors"
	"iter"
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// storedEpoch is an epoch's stake table in the store.
type storedEpoch struct {
	*decodedTable
	epoch  types.Epoch
	readAt uint64 // The L1 block at which the table was read.
}

// storedEpochs yields the stored epochs from newest down to 2. It ends at the first one that is missing, and skips
// damaged ones.
func storedEpochs(disk *store.Store, newest types.Epoch, keys *KeyCache) iter.Seq[storedEpoch] {
	return func(yield func(storedEpoch) bool) {
		for n := newest; n >= 2; n-- {
			record, rows, err := readEpochRecord(disk, n, keys)
			if errors.Is(err, store.ErrNotFound) || err == nil && !yield(storedEpoch{rows, n, record.l1.Number}) {
				return
			}
		}
	}
}

// StoredOwner returns the operator that has the key with the given hash, in the saved operator set or in any stored
// stake table up to epoch tip.
func StoredOwner(disk *store.Store, tip types.Epoch, key types.Hash, keys *KeyCache) (types.Address, bool) {
	hasKey := func(m committee.Member) bool { return m.Key.Hash() == key }
	_, saved := loadRegistrations(disk)
	registered := saved.members
	if i := slices.IndexFunc(registered, hasKey); i >= 0 {
		return registered[i].Operator, true
	}
	for table := range storedEpochs(disk, tip, keys) {
		if i := slices.IndexFunc(table.members, hasKey); i >= 0 {
			return table.members[i].Operator, true
		}
	}
	return types.Address{}, false
}

// LastMembership returns the last epoch up to tip whose stake table includes this operator, or false if none is known.
func (e *Epochs) LastMembership(tip types.Epoch) (types.Epoch, bool) {
	oldest := tip + 1
	for table := range storedEpochs(e.disk, tip, e.keys) {
		if oldest = table.epoch; entryOf(e.tables.self, table.members).member {
			return table.epoch, true
		}
	}
	_, member := e.genesis[0].Index(e.tables.self)
	return min(tip, 1), member && oldest <= 2
}

// restorePeers recalls the peers that are in no open stake table: the saved operator set, and the former members that
// still store shares.
func (e *Epochs) restorePeers(tip types.Epoch) {
	var last *decodedTable
	for table := range storedEpochs(e.disk, tip, e.keys) {
		if table.decodedTable != last && !e.recallMembers(table) { // A later epoch with that table keeps them longer.
			break
		}
		last = table.decodedTable
	}
	_, saved := loadRegistrations(e.disk)
	e.peerManager.setSaved(saved)
}

// recallMembers makes the members of an old epoch peers, and reports whether they still store its shares.
func (e *Epochs) recallMembers(table storedEpoch) bool {
	until := sharesKeptUntil(table.readAt+e.window/2, e.window)
	if until < e.tables.Newest().ReadAt().Number {
		return false
	}
	e.peerManager.learnSockets(table.members, table.sockets)
	e.peerManager.keepMembers(table.members, until)
	return true
}
