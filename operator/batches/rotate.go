package batches

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/internal/clock"
)

// rotateInterval limits how long the newest file keeps batches that have been ordered. They reappear after a restart,
// and the node would order their transactions again if it had pruned them from its index by then.
const rotateInterval = 30 * time.Second

// rotateRegularly calls rotate until ctx ends or the disk fails.
func (d *disk) rotateRegularly(ctx context.Context) error {
	for clock.Sleep(ctx, rotateInterval) == nil {
		if err := d.rotate(); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// rotate starts a new file if the newest one has obsolete records, so that it can be deleted.
func (d *disk) rotate() error {
	d.writing.Lock()
	defer d.writing.Unlock()
	d.mu.Lock()
	use := d.files[d.newest]
	obsolete := use != nil && use.live < use.size
	d.mu.Unlock()
	if !obsolete {
		return nil
	}
	if d.file != nil {
		if err := d.end(); err != nil {
			return err
		}
	}
	return d.begin()
}
