package rollup

import (
	"errors"
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/ethereum/go-ethereum/ethdb"
	"github.com/ethereum/go-ethereum/ethdb/memorydb"
)

// simDisk is a database with a write-ahead log. Like Pebble, it can lose its newest writes in a crash, but it never
// reorders writes, splits a batch or loses a write that was synced.
type simDisk struct {
	*memorydb.Database
	mu     sync.Mutex // guards log and synced
	log    []simWrite
	synced int // the number of writes that a crash cannot lose
}

// simWrite is one atomic write.
type simWrite []simChange

type simChange struct {
	key, value []byte
	deleted    bool
}

func (w *simWrite) Put(key, value []byte) error {
	*w = append(*w, simChange{key: slices.Clone(key), value: slices.Clone(value)})
	return nil
}

func (w *simWrite) Delete(key []byte) error {
	*w = append(*w, simChange{key: slices.Clone(key), deleted: true})
	return nil
}

func newSimDisk() *simDisk { return &simDisk{Database: memorydb.New()} }

func (d *simDisk) write(w simWrite) (err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.log = append(d.log, w)
	for _, c := range w {
		if c.deleted {
			err = errors.Join(err, d.Database.Delete(c.key))
		} else {
			err = errors.Join(err, d.Database.Put(c.key, c.value))
		}
	}
	return err
}

func (d *simDisk) Put(key, value []byte) error {
	return d.write(simWrite{{key: slices.Clone(key), value: slices.Clone(value)}})
}

func (d *simDisk) Delete(key []byte) error {
	return d.write(simWrite{{key: slices.Clone(key), deleted: true}})
}

func (d *simDisk) SyncKeyValue() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.synced = len(d.log)
	return nil
}

func (d *simDisk) NewBatch() ethdb.Batch            { return simBatch{d.Database.NewBatch(), d} }
func (d *simDisk) NewBatchWithSize(int) ethdb.Batch { return d.NewBatch() }

// afterCrash returns the database as the next start finds it.
func (d *simDisk) afterCrash(random *rand.Rand) (*simDisk, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	out, lost := newSimDisk(), random.IntN(1+min(len(d.log)-d.synced, 1<<random.IntN(8)))
	for _, w := range d.log[:len(d.log)-lost] {
		if err := out.write(w); err != nil {
			return nil, err
		}
	}
	return out, out.SyncKeyValue()
}

type simBatch struct {
	ethdb.Batch
	disk *simDisk
}

func (b simBatch) Write() error {
	var w simWrite
	if err := b.Replay(&w); err != nil {
		return err
	}
	return b.disk.write(w)
}
