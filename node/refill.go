package node

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/node/archive"
)

const (
	// maxRefillBackoff is the longest time between two passes over the gaps with one source.
	maxRefillBackoff = time.Hour
	// After a pass that fills nothing, a source is left alone for idleFactor times as long as passes over all sources
	// would take. Data that no source has therefore costs a fixed part of the time, whatever their number.
	idleFactor = 10
)

// refillSchedule determines when the gaps are next requested from one source.
type refillSchedule struct {
	changes   uint64 // the inventory's counter before the last pass
	attempts  int
	due       time.Time // when the backoff ends, unless the inventory changes
	notBefore time.Time
}

// fillGaps requests the archive's missing data from each source in turn, until ctx ends. It never concludes that the
// data is lost, because a source may come online, or fill its own gaps.
func (f *follower) fillGaps(ctx context.Context) {
	store, ok := f.archive.(refillable)
	schedules := make([]refillSchedule, len(f.sources))
	for ok && clock.Sleep(ctx, pollInterval/4) == nil {
		for i, s := range f.sources {
			held, _ := f.view.inventory.state()
			at, changes, began := &schedules[i], f.view.inventory.changes.Load(), f.now()
			if at.changes != changes {
				at.changes, at.attempts, at.due = changes, 0, time.Time{}
			}
			if len(held.Gaps) == 0 || !s.confirmed.Load() || began.Before(at.due) || began.Before(at.notBefore) {
				continue
			}
			filled, err := (&refiller{follower: f, store: store, source: s}).pass(ctx, held.Gaps)
			if err != nil && ctx.Err() == nil {
				s.log.Warn().Err(err).Msg("failed to fill the archive's gaps from an upstream node; retrying")
			}
			if filled {
				at.attempts = 0
			} else {
				at.notBefore = f.now().Add(idleFactor * time.Duration(len(f.sources)) * f.now().Sub(began))
			}
			at.due = f.now().Add(backoff.Delay(firstBackoff, maxRefillBackoff, at.attempts))
			at.attempts++
		}
	}
}

// refiller is one pass over the gaps with one source.
type refiller struct {
	*follower
	store  refillable
	source *source
	filled bool
}

// pass goes through the gaps, newest first, so that the advertised history grows as early as possible. It reports
// whether it has stored any data.
func (r *refiller) pass(ctx context.Context, list gaps) (bool, error) {
	for _, g := range slices.Backward(list) {
		for until := g.Until; until > g.From; {
			blocks, err := r.inspectBelow(ctx, g.From, until)
			if err == nil {
				err = r.fill(ctx, blocks)
			}
			if err != nil {
				return r.filled, err
			}
			until = blocks[0].From
		}
	}
	if r.filled {
		r.source.log.Info().Msg("filled gaps in the archive from an upstream node")
	}
	return r.filled, nil
}

// inspectBelow inspects one batch of the last blocks in [from, until), and returns them in ascending order.
func (r *refiller) inspectBelow(ctx context.Context, from, until types.Height) (blocks []*inspection, _ error) {
	for h, size := until, uint64(0); h > from && len(blocks) < batchBlocks && size < batchBytes; h-- {
		got, err := r.view.inventory.inspect(ctx, h-1)
		if err != nil {
			return nil, err
		}
		blocks, size = append(blocks, got), size+got.block.Header.PayloadSize
	}
	slices.Reverse(blocks)
	return blocks, nil
}

// fill stores what the source has of some consecutive blocks, and updates the inventory even if the source fails.
func (r *refiller) fill(ctx context.Context, blocks []*inspection) error {
	failure := r.fillPayloads(ctx, blocks)
	var left []gap
	for _, got := range blocks {
		if failure == nil {
			failure = r.fillBlobs(ctx, got)
		}
		if got.incomplete() {
			left = append(left, got.gap)
		}
	}
	changed := false
	r.view.inventory.update(func(h *holdings) {
		before := h.Gaps
		h.Gaps = before.without(blocks[0].From, blocks[len(blocks)-1].Until).with(left...)
		changed = !slices.EqualFunc(before, h.Gaps, func(a, b gap) bool {
			return a.From == b.From && a.Until == b.Until && a.Payloads == b.Payloads && a.Blobs == b.Blobs
		})
	})
	if !changed {
		return failure
	}
	return errors.Join(failure, r.view.inventory.save(ctx))
}

// fillPayloads fetches and stores the missing payloads, and replaces the inspections of their blocks.
func (r *refiller) fillPayloads(ctx context.Context, blocks []*inspection) (err error) {
	entries := make([]archive.Entry, len(blocks))
	for i, got := range blocks {
		entries[i].Block = got.block
		if !got.Payloads {
			entries[i].Data = &archive.Data{} // This marks the payload as not missing.
			continue
		}
		entries[i].Soundness, err = r.archive.Soundness(ctx, got.block.Slot.Epoch, got.block.Header.Payload)
		if err != nil {
			return err
		}
	}
	failure := r.fetchAvailable(ctx, r.source.stored(entries))
	var fetched []archive.Entry
	for i, e := range entries {
		if !blocks[i].Payloads || e.Data == nil {
			continue
		}
		// Retain the namespaces of earlier settings.
		if e.Data.Parts != nil && (len(blocks[i].Except) > 0 || blocks[i].uncertified) {
			old, err := r.archive.Data(ctx, e.Block)
			if err != nil {
				return err
			}
			maps.Copy(e.Data.Parts, old.Parts)
		}
		fetched = append(fetched, e)
	}
	if len(fetched) == 0 {
		return failure
	}
	r.view.verified.admit(fetched)
	if err := r.store.Fill(ctx, fetched); err != nil {
		return err
	}
	r.filled = true
	for _, e := range fetched {
		got, err := r.view.inventory.inspect(ctx, e.Block.Height)
		if err != nil {
			return err
		}
		blocks[e.Block.Height-blocks[0].From] = got
	}
	return failure
}

// fetchAvailable is like fetchFrom, but divides the range if the source has not downloaded a part of it itself.
func (r *refiller) fetchAvailable(ctx context.Context, entries []archive.Entry) error {
	if entries = r.keep.missing(entries, 0); len(entries) == 0 {
		return nil
	}
	err := r.fetchFrom(ctx, r.source, entries)
	if !isUnavailable(err) {
		return err
	} else if len(entries) == 1 {
		return nil
	}
	middle := len(entries) / 2
	if err := r.fetchAvailable(ctx, entries[middle:]); err != nil {
		return err
	}
	return r.fetchAvailable(ctx, entries[:middle])
}

// fillBlobs fetches and stores the blobs of a block that the node has given up. The blob archiver retries the others.
func (r *refiller) fillBlobs(ctx context.Context, got *inspection) error {
	stored := false
	for _, b := range got.skipped {
		found, err := r.source.nodes.FetchBlob(ctx, r.view.blobs.newVerifier(ctx), b.Height, b.Index, b.Receipt)
		if statusOf(err) != 0 {
			continue // The source lacks this blob, but may have others.
		}
		if err == nil {
			err = r.view.blobs.store.PutBlob(ctx, b.ID(), found.Opening)
		}
		if err != nil {
			return err
		}
		stored, r.filled = true, true
	}
	if !stored {
		return nil
	}
	again, err := r.view.inventory.inspect(ctx, got.From)
	if err == nil {
		*got = *again
	}
	return err
}
