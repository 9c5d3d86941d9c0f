package history

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/health/retention"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/internal/indexer"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/store"
)

// archivePoll is the time between two checks of an archive's gaps and damaged payloads.
const archivePoll = 2 * time.Second

// Archive reports which history a node with storage.archive has (docs/operators/syncing.md, "Archives").
type Archive struct {
	cfg Config

	checked atomic.Bool   // The gaps include the payloads that earlier settings have deleted.
	damaged atomic.Uint64 // The last height whose payload waits for a repair, or 0.
	problem atomic.Pointer[string]
}

// NewArchive returns the state of a node's archive. It reports nothing if the node prunes.
func NewArchive(cfg Config) *Archive { return &Archive{cfg: cfg} }

// Checked reports whether the archive has listed its missing payloads.
func (a *Archive) Checked() bool { return a.checked.Load() }

// Claim returns the history that the archive offers. The claim starts after the last payload that is missing or
// damaged, and not before the first stored block.
func (a *Archive) Claim(first types.Height) *schema.Archive {
	lacks := max(a.cfg.Gaps.Last(a.cfg.Disk.Tip().Height), types.Height(a.damaged.Load()))
	if !a.checked.Load() {
		lacks = max(lacks, a.cfg.Progress.IndexedHeight())
	}
	if lacks > 0 {
		first = max(first, lacks+1)
	}
	return &schema.Archive{From: first, Namespaces: []types.NamespaceID{}}
}

// Services returns the archive's entry of the health check, or nothing if the node prunes.
func (a *Archive) Services() []api.Service {
	if a == nil || !a.cfg.Retain.Archive {
		return nil
	}
	s := api.Service{ID: string(progress.Archive), Name: "Archive", Status: api.Up,
		Description: "the archive lacks no payload that its peers have pruned or will prune soon"}
	if problem := a.problem.Load(); problem != nil {
		s.Status, s.Reason, s.Advisory = api.Down, *problem, true
	}
	return []api.Service{s}
}

// Metric returns the gauge of the blocks whose payloads the archive lacks.
func (a *Archive) Metric() prometheus.Collector {
	return retention.MissingBlocks(func() uint64 {
		if !a.cfg.Retain.Archive {
			return 0
		}
		_, heights := a.cfg.Gaps.Since(a.cfg.ArchiveFrom)
		return heights
	})
}

// Run keeps the state current until ctx ends or the store fails. It returns nil at once if the node prunes.
func (a *Archive) Run(ctx context.Context) error {
	if !a.cfg.Retain.Archive {
		return nil
	}
	trimmed, err := a.cfg.Disk.TrimmedHeight()
	if err == nil {
		err = a.restoreDeleted(ctx, trimmed)
	}
	for ; err == nil; err = clock.Sleep(ctx, archivePoll) {
		if trimmed > 0 && a.cfg.Gaps.Last(trimmed) == 0 {
			trimmed, err = 0, a.cfg.Disk.ResetTrim()
		}
		if err := errors.Join(err, a.findDamage(), a.checkGaps()); err != nil {
			return fmt.Errorf("check the archive: %w", err)
		}
		a.checked.Store(true)
	}
	return err
}

// restoreDeleted passes the payloads to the gap filler that the node pruned or reduced to shares before it became an
// archive. The filler skips the heights that are still stored.
func (a *Archive) restoreDeleted(ctx context.Context, trimmed types.Height) error {
	first, err := a.cfg.Disk.First()
	if err != nil {
		return err
	}
	first = max(first, 1)
	pruned, err := a.lacksOldest(ctx, first)
	if err != nil || !pruned && trimmed < first {
		return err
	}
	if pruned {
		trimmed = math.MaxUint64
	}
	return a.cfg.Reindex(indexer.Gap{From: first, To: trimmed})
}

// lacksOldest reports whether the first payload of the stored chain was pruned, which shows that others may have been.
func (a *Archive) lacksOldest(ctx context.Context, first types.Height) (bool, error) {
	for h := first; h <= a.cfg.Progress.IndexedHeight() && ctx.Err() == nil; h++ {
		b, err := a.cfg.Disk.BlockAt(h)
		if err != nil {
			return false, err
		} else if b.Header.PayloadSize > 0 {
			inGap := a.cfg.Gaps.Last(h) == h
			stored, err := a.cfg.Disk.HasPayload(b.Slot.Epoch, b.Header.Payload)
			return !stored && !inGap, err
		}
	}
	return false, ctx.Err()
}

func (a *Archive) findDamage() error {
	var last types.Height
	r, err := a.cfg.Disk.NextRepair(nil)
	for ; r != nil && err == nil; r, err = a.cfg.Disk.NextRepair(r) {
		if r.Block != nil {
			last = max(last, r.Block.Height)
		}
	}
	a.damaged.Store(uint64(last))
	return err
}

// checkGaps sets the problem, and logs it if it is new.
func (a *Archive) checkGaps() error {
	text, err := a.describeGaps()
	if err != nil || text == "" {
		a.problem.Store(nil)
		return err
	}
	if previous := a.problem.Swap(&text); previous == nil || *previous != text {
		a.cfg.Log.Warn().Uint64("last_missing_height", uint64(a.cfg.Gaps.Last(a.cfg.Disk.Tip().Height))).Msg(text)
	}
	return nil
}

// describeGaps returns a problem if the oldest missing payload has passed half of the peers' retention period.
func (a *Archive) describeGaps() (string, error) {
	disk := a.cfg.Disk
	lowest, heights := a.cfg.Gaps.Since(a.cfg.ArchiveFrom)
	if heights == 0 {
		return "", nil
	}
	first, firstErr := disk.First()
	oldest, err := disk.BlockAt(max(lowest, first))
	if err := errors.Join(firstErr, err); err != nil {
		return "", err
	}
	pruned, prunedErr := disk.Expired(oldest, store.Retention{L1Blocks: a.cfg.Promised})
	urgent, err := disk.Expired(oldest, store.Retention{L1Blocks: (a.cfg.Promised + 1) / 2})
	switch err := errors.Join(prunedErr, err); {
	case err != nil || !urgent:
		return "", err
	case pruned:
		return "the archive lacks payloads that only other archives still have; it downloads them if an operator " +
			"with storage.archive is online; otherwise, accept the loss with storage.archive_from", nil
	}
	return "the archive lacks payloads that its peers will prune soon; check its bandwidth and its peers, and watch " +
		"espresso_archive_missing_blocks", nil
}
