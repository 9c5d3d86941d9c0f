package epochs

import (
	"errors"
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
	const delay = 1000
	at, err := resumeEvaluation(filepath.Join(scenario.Unpack(t, "."), "beacon.progress"), types.Hash{1}, delay)
	if err != nil || at.Done() != 400 {
		t.Fatalf("did not resume after 400 squarings: %v", err)
	}
	for !at.Finished() {
		at.Evaluation = at.Advance(delay)
	}
	result, err := at.Result()
	if err := errors.Join(err, beacon.Verify(types.Hash{1}, delay, result)); err != nil {
		t.Error(err)
	}
}
