package archive

import (
	"context"
	"errors"
	"fmt"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// Problem describes any unrepaired damage to the archive's files, and what to do about it. It is empty if none is
// known.
func (d *Disk) Problem() string { return d.store.Problem() }

// Metrics returns the collectors that describe the archive's integrity.
func (d *Disk) Metrics() []prometheus.Collector { return d.store.Metrics() }

// RunVerifier reads all stored data slowly in the background until ctx ends, and returns the context's error.
func (d *Disk) RunVerifier(ctx context.Context) error { return d.store.RunVerifier(ctx) }

// NextRepair returns the damaged payload that follows previous, or the first one if previous is nil. It returns nil
// after the last one.
func (d *Disk) NextRepair(previous *store.Repair) (*store.Repair, error) {
	return d.store.NextRepair(previous)
}

// Repair stores the data of a damaged payload again. The caller must have verified it. If entry is nil, the payload is
// given up and counts as not kept.
func (d *Disk) Repair(r *store.Repair, entry *Entry) error {
	if entry != nil {
		if err := d.putData(entry); err != nil {
			return err
		}
	}
	return d.store.FinishRepair(r)
}

// absent returns the error for a payload that is not stored. A damaged payload is only unavailable until its repair.
func (d *Disk) absent(b *types.Block) error {
	damaged, err := d.store.NeedsRepair(b.Slot.Epoch, b.Header.Payload)
	if err != nil {
		return err
	}
	if !damaged { // a repair may have finished since the caller's read
		record, err := d.store.Payload(b.Slot.Epoch, b.Header.Payload)
		proof, proofErr := d.store.BadEncoding(b.Slot.Epoch, b.Header.Payload)
		if err := errors.Join(err, proofErr); err != nil {
			return err
		}
		if record == nil && proof == nil {
			return fmt.Errorf("the payload at height %d is %w", b.Height, ErrNotKept)
		}
	}
	return fmt.Errorf("%w: the payload at height %d was damaged and is being fetched again", ErrUnavailable, b.Height)
}
