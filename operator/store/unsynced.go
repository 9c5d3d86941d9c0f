package store

import (
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// Unsynced writes shares and payloads without syncing them. They become durable with the next Sync, which a vote or a
// proposal waits for anyway, so that one fsync covers all of them.
type Unsynced struct{ *Store }

// PutShare stores this node's shares of a payload. They are durable after the next Sync.
func (u Unsynced) PutShare(e types.Epoch, commitment types.Hash, share []byte) error {
	defer u.unsynced.Store(true)
	return u.putData(kindShare, e, commitment, pebble.NoSync, share)
}

// PutPayload stores a full payload. It is durable after the next Sync.
func (u Unsynced) PutPayload(e types.Epoch, commitment types.Hash, record ...[]byte) error {
	defer u.unsynced.Store(true)
	return u.putData(kindPayload, e, commitment, pebble.NoSync, record...)
}

// PutLinkedPayload is like PutPayload for a record that consists of head and data, where data already exists in the
// given parts of other files. It hard-links those files, so their owner may delete them. If linking fails, it copies
// the data.
func (u Unsynced) PutLinkedPayload(e types.Epoch, commitment types.Hash, head, data []byte, parts []Part) error {
	defer u.unsynced.Store(true)
	if done, err := u.putLinked(e, commitment, head, data, parts); done || err != nil {
		return err
	}
	return u.PutPayload(e, commitment, head, data)
}

// Sync stores the blocks, and makes them and all earlier Unsynced writes durable, as a vote requires. It does nothing
// if there is nothing to sync. Blocks without a payload also need the fsync. If all operators lost power at once, a
// certified block could otherwise be lost everywhere, and the chain would stall permanently.
func (s *Store) Sync(blocks ...*types.Block) error {
	s.syncMu.Lock() // A caller with nothing to sync must still wait for an fsync that is in progress.
	defer s.syncMu.Unlock()
	// Any write that set the flag before this point precedes the commit in the log, so the commit's fsync covers it.
	if late := s.unsynced.Swap(false); len(blocks) == 0 && !late {
		return nil
	}
	if err := s.bulk.sync(); err != nil { // Values must be durable before the rows that refer to them.
		s.unsynced.Store(true)
		return err
	}
	settle := s.flush
	if len(blocks) > 0 {
		settle = func() error { return s.PutBlocks(blocks...) }
	}
	if err := settle(); err != nil {
		s.unsynced.Store(true)
		return err
	}
	return nil
}

// PutMetaUnsynced stores a small named value, which becomes durable with the next durable write.
func (s *Store) PutMetaUnsynced(name string, value []byte) error {
	if err := s.db.Set(metaKey("user/"+name), value, pebble.NoSync); err != nil {
		return fmt.Errorf("store %s: %w", name, err)
	}
	return nil
}
