package rollup

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/ethereum/go-ethereum/ethdb"
	"github.com/ethereum/go-ethereum/rlp"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// sequencerPrefix starts the database key of a stored sequencer block, and is followed by a height and a namespace. It
// includes the version of the record, so a release with a different format downloads the blocks again.
const sequencerPrefix = "espresso/rollup/sequencer/v1/"

// sequencerStore holds verified sequencer blocks in the database of the rollup's chain until the rollup blocks that
// need them are finalized. A node can therefore derive them again after a rollback, even if all operators are offline.
type sequencerStore struct {
	db       ethdb.KeyValueStore
	from, to types.Height // the heights from <= h < to are known to be stored
	pruned   types.Height // no lower height is stored
	sale     *derive.Sale // if it is set, the marketplace's namespace is stored too
	withHubs atomic.Bool  // whether the block that was last passed to put is in an epoch with hubs
}

// storedNamespace is one namespace of a sequencer block.
type storedNamespace struct {
	Block        types.Hash
	TimestampMs  uint64
	L1Number     uint64
	L1Hash       types.Hash
	Transactions [][]byte
}

func sequencerKey(height types.Height, namespace types.NamespaceID) []byte {
	key := binary.BigEndian.AppendUint64([]byte(sequencerPrefix), uint64(height))
	return binary.BigEndian.AppendUint64(key, uint64(namespace))
}

// put stores all namespaces of one sequencer block atomically.
func (s *sequencerStore) put(namespaces []*client.Namespace) error {
	s.withHubs.Store(slices.ContainsFunc(namespaces, func(b *client.Namespace) bool { return b.WithHubs }))
	batch := s.db.NewBatch()
	defer batch.Close()
	for _, b := range namespaces {
		record := storedNamespace{Block: b.Block, TimestampMs: b.TimestampMs, L1Number: b.L1.Number, L1Hash: b.L1.Hash}
		for _, tx := range b.Transactions {
			record.Transactions = append(record.Transactions, tx.Data)
		}
		raw, err := rlp.EncodeToBytes(&record)
		if s.sale != nil && b.ID == s.sale.Namespace {
			raw, err = encodeMarketBlock(b)
		}
		if err == nil {
			err = batch.Put(sequencerKey(b.Height, b.ID), raw)
		}
		if err != nil {
			return fmt.Errorf("encode sequencer block %d: %w", b.Height, err)
		}
	}
	if err := batch.Write(); err != nil {
		return fmt.Errorf("store sequencer block %d: %w", namespaces[0].Height, err)
	}
	return nil
}

func (s *sequencerStore) get(height types.Height, namespace types.NamespaceID) (*client.Namespace, error) {
	var record storedNamespace
	raw, err := s.db.Get(sequencerKey(height, namespace))
	if err == nil {
		err = rlp.DecodeBytes(raw, &record)
	}
	if err != nil {
		return nil, fmt.Errorf("read the stored sequencer block %d: %w", height, err)
	}
	b := &client.Namespace{
		Height:      height,
		Block:       record.Block,
		TimestampMs: record.TimestampMs,
		L1:          types.L1Ref{Number: record.L1Number, Hash: record.L1Hash},
		ID:          namespace,
	}
	for _, data := range record.Transactions {
		b.Transactions = append(b.Transactions, payload.Transaction{Namespace: namespace, Data: data})
	}
	return b, nil
}

// firstMissing returns the first height, starting with from, that is not stored.
func (s *sequencerStore) firstMissing(from types.Height, namespace types.NamespaceID) (types.Height, error) {
	if from < s.from || from > s.to {
		s.from, s.to = from, from
	}
	for ; ; s.to++ {
		found, err := s.db.Has(sequencerKey(s.to, namespace))
		if err != nil {
			return 0, fmt.Errorf("look for the stored sequencer block %d: %w", s.to, err)
		}
		if !found {
			return s.to, nil
		}
	}
}

// prune deletes the blocks below a height.
func (s *sequencerStore) prune(below types.Height) error {
	if below <= s.pruned {
		return nil
	}
	records := s.db.NewIterator([]byte(sequencerPrefix), binary.BigEndian.AppendUint64(nil, uint64(s.pruned)))
	defer records.Release()
	// Delete atomically, because firstMissing assumes that a height has either all of its namespaces or none.
	batch := s.db.NewBatch()
	defer batch.Close()
	var err error
	for end := string(sequencerKey(below, 0)); err == nil && records.Next() && string(records.Key()) < end; {
		err = batch.Delete(records.Key())
	}
	if err = errors.Join(err, records.Error()); err == nil {
		err = batch.Write()
	}
	if err != nil {
		return fmt.Errorf("delete the sequencer blocks below %d: %w", below, err)
	}
	s.pruned, s.from = below, max(s.from, below)
	return nil
}
