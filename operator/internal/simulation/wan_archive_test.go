package simulation

import (
	"context"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/store"
)

// restartWith restarts node i with changed settings.
func (w *wan) restartWith(i int, settings map[string]string) {
	w.stop(i)
	for key, value := range settings {
		w.setup.config[key] = value
	}
	w.run(i)
}

// checkedClaim returns the first height that node i advertises, after checking that it stores all later payloads.
func (w *wan) checkedClaim(i int) types.Height {
	w.t.Helper()
	w.until("the archive is checked", w.nodes[i].Archive.Checked)
	from := w.views[i].Archived().From
	for h := max(from, 1); h <= w.views[i].Tip(); h++ {
		b, err := w.views[i].Block(w.t.Context(), h)
		w.must(err)
		stored, err := w.nodes[i].Disk.HasPayload(b.Slot.Epoch, b.Header.Payload)
		if w.must(err); !stored && b.Header.PayloadSize > 0 {
			w.t.Fatalf("node %d advertises an archive from height %d, but lacks the payload of height %d", i, from, h)
		}
	}
	return from
}

func (w *wan) archiveReports(i int, text string) bool {
	return slices.ContainsFunc(w.views[i].Status().Services, func(s api.Service) bool {
		return s.ID == "archive" && s.Status == api.Down && s.Advisory && strings.Contains(s.Reason, text)
	})
}

const wanShortRetention = "n=4,entry=1,epoch=24,kB=2,tx=200,storage.retention_l1_blocks=10"

// checkLoss checks that archive i advertises and reports a loss after height h, also after a restart that accepts it.
func (w *wan) checkLoss(i int, h types.Height) {
	w.t.Helper()
	w.awaitAtTip(i, 60)
	w.until("the loss is reported", func() bool { return w.archiveReports(i, "storage.archive_from") })
	if from := w.checkedClaim(i); from <= h {
		w.t.Errorf("the node has lost payloads after height %d, but advertises height %d", h, from)
	}
	w.restartWith(i, map[string]string{"storage.archive_from": "1000000"})
	if from := w.checkedClaim(i); from <= h || w.archiveReports(i, "") {
		w.t.Errorf("after a restart, the node advertises height %d, or reports an accepted loss", from)
	}
}

func TestArchiveDoesNotAdvertiseWhatItPrunedEarlier(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, wanShortRetention, func(_ *testing.T, w *wan) {
		w.loadAndPrune(16)
		w.restartWith(3, map[string]string{"storage.archive": "true"})
		w.checkLoss(3, 1)
	})
}

// The only archive is offline for longer than its peers retain payloads.
func TestArchiveDoesNotAdvertiseWhatItMissedWhileOffline(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, wanShortRetention, func(_ *testing.T, w *wan) {
		w.restartWith(3, map[string]string{"storage.archive": "true"})
		w.loadAndPrune(10)
		stopped := w.views[3].Tip()
		w.stop(3)
		w.loadAndPrune(20)
		w.run(3)
		w.checkLoss(3, stopped)
	})
}

// Node 3 reduces payloads to shares, and then becomes an archive while its peers still have them.
func TestArchiveRestoresThePayloadsThatItReducedToShares(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4,entry=1,kB=2,tx=200", func(t *testing.T, w *wan) {
		w.loadAndPrune(3)
		w.trimToShares(3)
		w.restartWith(3, map[string]string{"storage.archive": "true"})
		w.until("the archive is complete", func() bool { return w.checkedClaim(3) <= 1 })
		w.until("the restoration is recorded", func() bool {
			h, err := w.nodes[3].Disk.TrimmedHeight()
			return err == nil && h == 0
		})
	})
}

func (w *wan) trimToShares(i int) {
	w.must(w.nodes[i].Disk.Trim(w.t.Context(), store.TrimPolicy{Height: w.views[i].Tip(), TimestampMs: math.MaxUint64,
		Reduce: func(context.Context, types.Epoch, types.Hash) (store.Keep, error) { return store.KeepNothing, nil }}))
}
