package epochs

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestBeaconResumesTheProgressOfARelease(t *testing.T) {
	t.Run("0.4.0", func(t *testing.T) { checkReleasedBeacon(t, released.Rare040) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedBeacon(t, released.Rare050) })
}

func checkReleasedBeacon(t *testing.T, scenario released.Scenario) {
	b := &beaconEvaluator{dir: scenario.Unpack(t, "."), delay: 1000}
	renameErr := os.Rename(filepath.Join(b.dir, "beacon.progress"), b.checkpointPath())
	at, err := b.resumeEvaluation(types.Hash{1})
	if err := errors.Join(err, renameErr); err != nil || at.Done() != 400 {
		t.Fatalf("resumed after %d squarings, want 400: %v", at.Done(), err)
	}
	for !at.Finished() {
		at = at.Advance(b.delay)
	}
	result, err := at.Result()
	if err := errors.Join(err, beacon.Verify(types.Hash{1}, b.delay, result)); err != nil {
		t.Error(err)
	}
}
