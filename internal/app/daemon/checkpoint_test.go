package daemon

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

// The test chain's latest block is about an hour old.
func TestStaleEndpointNeitherRenewsNorReplacesASavedCheckpoint(t *testing.T) {
	f := startFixture{avstest.New(t, avstest.Options{Operators: 1}), t.TempDir()}
	deployment, urls := filepath.Join(f.dir, "deployment.json"), []string{f.L1.HTTP()}
	f.must(t, f.Deployment.Save(deployment))
	ctx, log := withoutWaiting(t)
	file := verifiedFile[savedCheckpoint]{filepath.Join(f.dir, "checkpoint.verified.json"), f.Deployment, log}
	newer, err := saveCheckpoint(ctx, file, urls)
	f.must(t, err)
	if age := time.Since(file.load().Time); age < 30*time.Minute {
		t.Errorf("the stale endpoint's checkpoint was saved with an age of %v", age)
	}
	newer.At.Number += 1000
	newer.Height += 5
	file.save(&savedCheckpoint{*newer, time.Now()})

	got, err := awaitCheckpoint(ctx, log, f.dir, deployment, urls)
	f.must(t, err)
	if saved := file.load().Anchor.Height; got.Anchor.Height != newer.Height || saved != newer.Height {
		t.Errorf("started at height %d and saved %d, want %d", got.Anchor.Height, saved, newer.Height)
	}
}
