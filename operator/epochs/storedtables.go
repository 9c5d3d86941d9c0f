package epochs

import (
	"context"
	"encoding/hex"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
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

// storedTable loads a stake table by its commitment, or returns store.ErrNotFound.
func (e *Epochs) storedTable(commitment types.Hash) (*tableRows, error) {
	raw, err := e.disk.Meta(tableKey(commitment))
	if err != nil {
		return nil, err
	}
	return decodeTableRows(raw, e.keys)
}

// findTable returns the stake table with the given commitment from the store, or else from a peer. It retries until it
// succeeds, which is possible because a certified block commits to the table, so honest operators have it.
func (e *Epochs) findTable(ctx context.Context, commitment types.Hash) (*tableRows, error) {
	for {
		r, err := e.storedTable(commitment)
		if !errors.Is(err, store.ErrNotFound) {
			return r, err
		}
		for _, to := range ShuffledPeers("", e.peers()) {
			raw, err := e.requester.Request(ctx, to, protoTable, commitment[:])
			if err != nil {
				continue
			}
			if r, err = decodeTableRows(raw, e.keys); err != nil {
				continue
			}
			if c, err := committee.New(0, types.Hash{}, r.members); err == nil && c.Commitment() == commitment {
				return r, e.storeTable(commitment, r)
			}
			e.log.Warn().Stringer("operator", to).Msg(
				"peer sent a stake table that does not match the requested commitment")
		}
		if err := clock.Sleep(ctx, requestInterval); err != nil {
			return nil, err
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
