package operator

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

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

// archiveState reports which history a node with storage.archive has (docs/operators/syncing.md, "Archives").
type archiveState struct {
	disk     *store.Store
	progress *progress.Progress
	retain   store.Retention
	gaps     *indexer.GapSet
	reindex  func(indexer.Gap) error
	log      zerolog.Logger
	from     types.Height // The first height whose absence is a problem.
	// peerRetention is the number of L1 blocks for which every operator retains a payload.
	peerRetention uint64

	checked atomic.Bool   // The gaps include the payloads that earlier settings have deleted.
	damaged atomic.Uint64 // The last height whose payload waits for a repair, or 0.
	problem atomic.Pointer[string]
}

func (n *Node) openArchiveState() error {
	n.archive = &archiveState{
		disk:          n.disk,
		progress:      n.progress,
		retain:        n.retain,
		gaps:          n.indexer.Gaps(),
		reindex:       n.indexer.Reindex,
		log:           n.deps.Log,
		from:          types.Height(n.cfg.Storage.ArchiveFrom),
		peerRetention: n.promised,
	}
	return n.registry.Register(n.archive.metric())
}

var _ api.Archiver = (*apiView)(nil)

// Archived implements api.Archiver. The claim starts after the last payload that is missing or damaged.
func (v *apiView) Archived() *schema.Archive {
	if !v.retain.Archive {
		return nil
	}
	a, from := v.archive, v.FirstHeight()
	lacks := max(a.gaps.Last(v.disk.Tip().Height), types.Height(a.damaged.Load()))
	if !a.checked.Load() {
		lacks = max(lacks, v.Tip())
	}
	if lacks > 0 {
		from = max(from, lacks+1)
	}
	return &schema.Archive{From: from, Namespaces: []types.NamespaceID{}}
}

// services returns the archive's entry of the health check, or nothing if the node prunes.
func (a *archiveState) services() []api.Service {
	if a == nil || !a.retain.Archive {
		return nil
	}
	s := api.Service{ID: string(progress.Archive), Name: "Archive", Status: api.Up,
		Description: "the archive lacks no payload that its peers have pruned or will prune soon"}
	if problem := a.problem.Load(); problem != nil {
		s.Status, s.Reason, s.Advisory = api.Down, *problem, true
	}
	return []api.Service{s}
}

func (a *archiveState) metric() prometheus.Collector {
	return retention.MissingBlocks(func() uint64 {
		if !a.retain.Archive {
			return 0
		}
		_, heights := a.gaps.Since(a.from)
		return heights
	})
}

// run keeps the state current until ctx ends or the store fails. It returns nil at once if the node prunes.
func (a *archiveState) run(ctx context.Context) error {
	if !a.retain.Archive {
		return nil
	}
	trimmed, err := a.disk.TrimmedHeight()
	if err == nil {
		err = a.restoreDeleted(ctx, trimmed)
	}
	for ; err == nil; err = clock.Sleep(ctx, archivePoll) {
		if trimmed > 0 && a.gaps.Last(trimmed) == 0 {
			trimmed, err = 0, a.disk.ResetTrim()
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
func (a *archiveState) restoreDeleted(ctx context.Context, trimmed types.Height) error {
	first, err := a.disk.First()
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
	return a.reindex(indexer.Gap{From: first, To: trimmed})
}

// lacksOldest reports whether the first payload of the stored chain was pruned, which shows that others may have been.
func (a *archiveState) lacksOldest(ctx context.Context, first types.Height) (bool, error) {
	for h := first; h <= a.progress.IndexedHeight() && ctx.Err() == nil; h++ {
		b, err := a.disk.BlockAt(h)
		if err != nil {
			return false, err
		} else if b.Header.PayloadSize > 0 {
			inGap := a.gaps.Last(h) == h
			stored, err := a.disk.HasPayload(b.Slot.Epoch, b.Header.Payload)
			return !stored && !inGap, err
		}
	}
	return false, ctx.Err()
}

func (a *archiveState) findDamage() error {
	var last types.Height
	r, err := a.disk.NextRepair(nil)
	for ; r != nil && err == nil; r, err = a.disk.NextRepair(r) {
		if r.Block != nil {
			last = max(last, r.Block.Height)
		}
	}
	a.damaged.Store(uint64(last))
	return err
}

// checkGaps sets the problem, and logs it if it is new.
func (a *archiveState) checkGaps() error {
	text, err := a.describeGaps()
	if err != nil || text == "" {
		a.problem.Store(nil)
		return err
	}
	if previous := a.problem.Swap(&text); previous == nil || *previous != text {
		a.log.Warn().Uint64("last_missing_height", uint64(a.gaps.Last(a.disk.Tip().Height))).Msg(text)
	}
	return nil
}

// describeGaps returns a problem if the oldest missing payload has passed half of the peers' retention period.
func (a *archiveState) describeGaps() (string, error) {
	disk := a.disk
	lowest, heights := a.gaps.Since(a.from)
	if heights == 0 {
		return "", nil
	}
	first, firstErr := disk.First()
	oldest, err := disk.BlockAt(max(lowest, first))
	if err := errors.Join(firstErr, err); err != nil {
		return "", err
	}
	pruned, prunedErr := disk.Expired(oldest, store.Retention{L1Blocks: a.peerRetention})
	urgent, err := disk.Expired(oldest, store.Retention{L1Blocks: (a.peerRetention + 1) / 2})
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
