package batches

import (
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
)

// compact moves the records of pending batches (live bytes) out of the emptiest files, while the obsolete bytes exceed
// the live bytes by more than spareFiles full files. Otherwise an operator could fill the disk by keeping one small
// batch pending in every file. The caller holds d.writing, and has an open file.
func (d *disk) compact() error {
	for {
		number, ok := d.emptiest()
		if !ok {
			return nil
		}
		if err := d.move(number); err != nil {
			return fmt.Errorf("move batches out of file %d: %w", number, err)
		}
		if err := d.sweep(); err != nil {
			return err
		}
	}
}

// emptiest returns the file with the fewest bytes of pending batches, or false if compaction is not needed.
func (d *disk) emptiest() (number uint64, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	var dead, live int64
	for n, e := range d.files {
		dead, live = dead+e.size-e.live, live+e.live
		if n != d.newest && e.live < e.size && (!ok || e.live < d.files[number].live) {
			number, ok = n, true
		}
	}
	return number, ok && dead > live+spareFiles*d.full
}

// move copies a file's records of pending batches to the newest file. Batches that are dropped meanwhile stay dropped.
func (d *disk) move(number uint64) error {
	d.mu.Lock()
	live := map[int64]types.Hash{}
	for digest, p := range d.positions {
		for _, at := range p {
			if at.size > 0 && at.file == number {
				live[at.at] = digest
			}
		}
	}
	d.mu.Unlock()
	f, err := d.fs.Open(d.path(number))
	if err != nil {
		return err
	}
	var list []*pendingWrite
	err = readRecords(f, func(at int64, r record) error {
		if digest, lives := live[at]; lives && digest == r.digest {
			list = append(list, &pendingWrite{record: r, durable: true, known: true})
		}
		return nil
	})
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	if len(list) < len(live) {
		return fmt.Errorf("%w: found only %d of %d records", types.ErrMalformed, len(list), len(live))
	}
	return d.append(list)
}
