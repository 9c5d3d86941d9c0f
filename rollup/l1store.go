package rollup

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethdb"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// The node stores the inbox entries and checkpoints that it has verified in the database of its chain, because
// providers prune old logs. A record is written before any block that depends on it.
//
// Each range of L1 blocks that has events is one record, under l1Prefix and the number of its last block. The newest
// range without events is stored under l1IdleKey, and replaces the previous one.
//
// Each forced transaction is stored separately, under l1ForcedPrefix and its hash. It is written as soon as it has been
// read, and is only used once a verified record refers to it.
var (
	l1ForcedPrefix = []byte("espresso/rollup/l1/forced/")
	l1Prefix       = []byte("espresso/rollup/l1/events/")
	l1IdleKey      = []byte("espresso/rollup/l1/idle")
)

const l1RecordVersion = 1

// l1Record is the stored form of the L1 events in one range of blocks. The range starts after that of the previous
// record, and ends with the block Final.
type l1Record struct {
	Version      int                              `json:"version"`
	LightClient  common.Address                   `json:"light_client"`
	Final        storedBlock                      `json:"final"`
	HistoryEntry *uint64                          `json:"history_entry"` // see registry.CheckpointCursor
	Checkpoints  []storedCheckpoint               `json:"checkpoints,omitempty"`
	Entries      map[common.Address][]storedEntry `json:"entries,omitempty"` // by Rollup contract
}

type storedBlock struct {
	Number  uint64      `json:"number"`
	Hash    common.Hash `json:"hash"`
	Seconds uint64      `json:"seconds"`
}

type storedCheckpoint struct {
	Height types.Height `json:"height"`
	L1     uint64       `json:"l1_block"`
}

type storedEntry struct {
	Number      uint64         `json:"number"`
	L1          uint64         `json:"l1_block"`
	Seconds     uint64         `json:"seconds"`
	To          common.Address `json:"to"`
	AmountGwei  uint64         `json:"amount_gwei"`
	Transaction common.Hash    `json:"transaction_hash,omitzero"` // hash of the forced transaction; zero for a deposit
}

// saveForced stores a forced transaction and returns its hash. It returns the zero hash if there is no transaction.
func saveForced(db ethdb.KeyValueWriter, raw []byte) (common.Hash, error) {
	if len(raw) == 0 {
		return common.Hash{}, nil
	}
	hash := crypto.Keccak256Hash(raw)
	if err := db.Put(slices.Concat(l1ForcedPrefix, hash[:]), raw); err != nil {
		return common.Hash{}, fmt.Errorf("store the forced transaction %s: %w", hash, err)
	}
	return hash, nil
}

// forced returns the bytes of the entry's transaction, or nil if it has none.
func (s *storedEntry) forced(db ethdb.KeyValueReader) ([]byte, error) {
	if s.Transaction == (common.Hash{}) {
		return nil, nil
	}
	raw, err := db.Get(slices.Concat(l1ForcedPrefix, s.Transaction[:]))
	if err != nil {
		return nil, fmt.Errorf("read the stored transaction of inbox entry %d: %w", s.Number, err)
	}
	return raw, nil
}

// hashAfter returns the hash that the bridge contract keeps over all inbox entries, as it is after this entry.
func (s *storedEntry) hashAfter(db ethdb.KeyValueReader, before common.Hash) (common.Hash, error) {
	raw, err := s.forced(db)
	if err != nil {
		return common.Hash{}, err
	}
	entry := registry.Entry{Number: s.Number, L1: types.L1Ref{Number: s.L1}, To: s.To, AmountGwei: s.AmountGwei,
		Transaction: raw}
	return entry.HashAfter(before)
}

// entry returns the entry with its decoded transaction.
func (s *storedEntry) entry(db ethdb.KeyValueReader) (derive.Entry, error) {
	raw, err := s.forced(db)
	if err != nil {
		return derive.Entry{}, err
	}
	entry := derive.Entry{Number: s.Number, L1: s.L1, Seconds: s.Seconds, To: s.To, AmountGwei: s.AmountGwei}
	if txs := derive.Decode(raw); len(txs) == 1 {
		entry.Transaction = txs[0]
	}
	return entry, nil
}

// save writes the L1 events of one range of blocks to the database.
func (e *Ethereum) save(r *l1Record) error {
	key := l1IdleKey
	if len(r.Checkpoints) > 0 || len(r.Entries) > 0 {
		key = binary.BigEndian.AppendUint64(slices.Clone(l1Prefix), r.Final.Number)
	}
	raw, err := json.Marshal(r)
	if err == nil {
		err = e.db.Put(key, raw)
	}
	if err != nil {
		return fmt.Errorf("store the L1 events up to block %d: %w", r.Final.Number, err)
	}
	return nil
}

// attach loads the stored events, and stores all later ones in db. It must be called before Run.
func (e *Ethereum) attach(db ethdb.KeyValueStore) error {
	e.db = db
	for _, prefix := range [][]byte{l1Prefix, l1IdleKey} {
		if err := e.load(prefix); err != nil {
			return fmt.Errorf("load the stored L1 events: %w", err)
		}
	}
	return nil
}

func (e *Ethereum) load(prefix []byte) error {
	records := e.db.NewIterator(prefix, nil)
	defer records.Release()
	for records.Next() {
		var r l1Record
		err := json.Unmarshal(records.Value(), &r)
		switch {
		case r.Version > l1RecordVersion:
			return errors.New("a newer release wrote them: start that release again")
		case err != nil:
			return err
		case r.LightClient != e.deployment.LightClient:
			return fmt.Errorf("they are from the light client %s, but the deployment file names %s: use the "+
				"original deployment file, or a new data directory", r.LightClient, e.deployment.LightClient)
		case r.Final.Number <= e.Final().Number: // a stored range without events, which a later record has overtaken
			continue
		}
		inboxes, err := e.extendedInboxes(&r)
		if err != nil {
			return err
		}
		e.publish(&r, inboxes)
	}
	return records.Error()
}
