package epochs

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/store"
)

// protoTable is the protocol for fetching a stake table by its commitment. Like protoHandOver, it is served to every
// admitted peer, because new operators need it to catch up.
var protoTable = p2p.Protocol{Name: "table", MaxRequest: 32, MaxResponse: maxTableBytes, Timeout: 10 * time.Second,
	Concurrent: 32, PerPeer: 1, Rate: 2}

// tableKey returns the store key of the stake table with the given commitment.
func tableKey(commitment types.Hash) string { return "roll/" + hex.EncodeToString(commitment[:]) }

// storeTable stores a stake table under its commitment. The write is synced, because the block that commits to the
// table may be certified as soon as this node has voted for it.
func (e *Epochs) storeTable(commitment types.Hash, r *tableRows) error {
	_, err := e.disk.Meta(tableKey(commitment))
	if errors.Is(err, store.ErrNotFound) {
		return e.disk.PutMeta(tableKey(commitment), r.encode())
	}
	return err
}

// storeReadTable is like storeTable for a table that was read from L1. The commitment does not cover the sockets, so it
// replaces those of a stored copy. An operator that has just registered its socket may be drawn as a hub.
func (e *Epochs) storeReadTable(commitment types.Hash, r *tableRows) error {
	old, err := e.storedTable(commitment)
	if err != nil {
		return e.storeTable(commitment, r)
	}
	sockets := slices.Clone(old.sockets)
	for i, socket := range r.sockets[:min(len(r.sockets), len(sockets))] {
		if socket != "" && len(socket) <= maxSocket { // An earlier epoch with this table may need a removed socket.
			sockets[i] = socket
		}
	}
	if slices.Equal(sockets, old.sockets) {
		return nil
	}
	rows := &tableRows{old.members, sockets}
	if err := e.disk.PutMeta(tableKey(commitment), rows.encode()); err != nil {
		return err
	}
	e.keys.tables.entries().Add(storedTableID{e.disk, commitment}, &decodedTable{rows, old.build})
	return nil
}

// storedTable loads a stake table by its commitment, or returns store.ErrNotFound.
func (e *Epochs) storedTable(commitment types.Hash) (*decodedTable, error) {
	return loadTable(e.disk, commitment, e.keys)
}

// findTable returns the stake table with the given commitment from the store, or else from a peer. It retries until it
// succeeds, which is possible because a certified block commits to the table, so honest operators have it.
func (e *Epochs) findTable(ctx context.Context, commitment types.Hash) (*decodedTable, error) {
	if t, err := e.storedTable(commitment); !errors.Is(err, store.ErrNotFound) {
		return t, err
	}
	// The saved operator set is often the same table. All leaves of a hub could otherwise download it at once.
	_, saved := loadRegistrations(e.disk)
	if t := newDecodedTable(saved); t.matches(commitment) {
		return t, e.storeTable(commitment, saved)
	}
	for {
		for _, to := range ShuffledPeers("", e.peers()) {
			raw, err := e.requester.Request(ctx, to, protoTable, commitment[:])
			if err != nil {
				continue
			}
			rows, err := decodeTableRows(raw)
			if err != nil {
				continue
			}
			if t := newDecodedTable(rows); t.matches(commitment) {
				return t, e.storeTable(commitment, rows)
			}
			e.log.Warn().Stringer("operator", to).Msg(
				"peer sent a stake table that does not match the requested commitment")
		}
		if err := clock.Sleep(ctx, requestInterval); err != nil {
			return nil, err
		}
		if t, err := e.storedTable(commitment); !errors.Is(err, store.ErrNotFound) {
			return t, err
		}
	}
}

// serveTable returns the stake table with the requested commitment, or an empty response if this node lacks it.
func (e *Epochs) serveTable(body []byte) ([]byte, error) {
	r := types.NewReader(body)
	commitment := r.Hash()
	if err := r.Finish(); err != nil {
		return nil, err
	}
	raw, err := e.disk.Meta(tableKey(commitment))
	return orEmpty(raw, err)
}

func orEmpty(b []byte, err error) ([]byte, error) {
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	return b, err
}
