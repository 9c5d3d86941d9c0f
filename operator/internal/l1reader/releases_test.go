package l1reader

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/operator/store/storetest"
)

// contracts is an L1 with a real deployment.
type contracts struct {
	*chain.Chain
	deployment *deployment.Deployment
}

func (c contracts) Releases(ctx context.Context, from, to uint64) ([]registry.Release, error) {
	return registry.Releases(ctx, c.Chain, c.deployment, max(from, c.deployment.DeployedAtBlock), to)
}

// noticeReader is a Releases watcher with its own Ethereum RPC provider.
type noticeReader struct {
	*Releases
	provider      *rpctest.Provider
	chain         *chain.Chain
	noteFinalized []string
	warnings      bytes.Buffer
}

func newNoticeReader(t *testing.T, w *avstest.Fixture, b rpctest.Behaviour) *noticeReader {
	t.Helper()
	r := &noticeReader{provider: rpctest.New(t, w.L1.HTTP(), b)}
	var err error
	if r.chain, err = chain.New(chain.Config{ChainID: w.L1.ChainID(), URLs: []string{r.provider.URL}}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.chain.Close)
	r.Releases = NewReleases(contracts{r.chain, w.Deployment}, storetest.New(t),
		func(notice registry.Release) { r.noteFinalized = append(r.noteFinalized, notice.Version) },
		zerolog.New(&r.warnings).Level(zerolog.WarnLevel))
	return r
}

// read loads the watcher's state from disk, as after a restart, and reads the release announcements up to the finalized
// block.
func (r *noticeReader) read(t *testing.T) *releaseNotes {
	t.Helper()
	final, err := r.chain.Finalized(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	notes, err := r.storedNotes()
	if err == nil {
		err = r.readReleases(t.Context(), notes, final.Number)
	}
	if err != nil {
		t.Fatal(err)
	}
	return notes
}

// announceRelease posts a notice and finalizes its block.
func announceRelease(t *testing.T, w *avstest.Fixture, version string) {
	t.Helper()
	avs, err := bindings.NewEspressoAVS(w.Deployment.EspressoAVS, w.L1.Client())
	if err != nil {
		t.Fatal(err)
	}
	admin, err := w.L1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	tx, err := avs.AnnounceRelease(admin, version, common.Hash{1}, 1, "")
	if err != nil {
		t.Fatal(err)
	}
	avstest.Until(t, func() bool {
		w.Mine(t, 1)
		_, err := w.L1.Client().TransactionReceipt(t.Context(), tx.Hash())
		return err == nil
	})
	w.Mine(t, 3)
}

func TestReleaseWatcherReadsNewNoticesIfTheProviderLacksOldLogs(t *testing.T) {
	w := avstest.New(t, avstest.Options{Operators: 1})
	old, recent, later := registry.VersionWith("v2.0.0", types.ProtocolLatest+1), "v2.0.1", "v2.0.2"
	announceRelease(t, w, old)
	w.Mine(t, 30)
	announceRelease(t, w, recent)
	readers := map[string]*noticeReader{
		"error":      newNoticeReader(t, w, rpctest.Behaviour{LogsKept: 20}),
		"empty list": newNoticeReader(t, w, rpctest.Behaviour{LogsKept: 20, Forgets: true}),
	}
	for _, r := range readers {
		r.read(t)
	}
	announceRelease(t, w, later)
	for name, r := range readers {
		if r.read(t); !slices.Equal(r.noteFinalized, []string{recent, later}) {
			t.Errorf("%s: the watcher saw %q", name, r.noteFinalized)
		}
		if !strings.Contains(r.warnings.String(), "cannot read release notices") {
			t.Errorf("%s: no warning about the unread blocks: %s", name, &r.warnings)
		}
		r.provider.SetBehaviour(rpctest.Behaviour{})
	}

	// Once the provider has the old logs, the watcher finds the announcement that it missed.
	w.Mine(t, 40)
	for name, r := range readers {
		notes := r.read(t)
		if !slices.Equal(r.noteFinalized, []string{recent, later, old}) || notes.Unread != nil ||
			notes.Newest.Version != later || notes.Protocol.Version != old {
			t.Errorf("%s: the watcher saw %q and stored %+v", name, r.noteFinalized, notes)
		}
	}
}

// Version 0.2.0 stored only the newest release announcement, which could hide an earlier one that announced a protocol
// version.
func TestReleaseWatcherRereadsTheLastWeekAfterAnUpgrade(t *testing.T) {
	w := avstest.New(t, avstest.Options{Operators: 1})
	announcement := registry.VersionWith("v2.0.0", types.ProtocolLatest+1)
	announceRelease(t, w, announcement)
	announceRelease(t, w, "v2.0.1")
	r := newNoticeReader(t, w, rpctest.Behaviour{})
	final, err := r.chain.Finalized(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	stored := fmt.Appendf(nil, `{"next":%d,"newest":{"Version":"v2.0.1","L1Block":%d}}`, final.Number+1, final.Number)
	if err := r.disk.PutMeta(releasesKey, stored); err != nil {
		t.Fatal(err)
	}
	if notes := r.read(t); notes.Protocol == nil || notes.Protocol.Version != announcement || r.warnings.Len() > 0 {
		t.Errorf("stored %+v, logged %s", notes, &r.warnings)
	}
}
