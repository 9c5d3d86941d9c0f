package slasher_test

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

func TestConvictionsReportsAProviderThatHasPrunedItsLogs(t *testing.T) {
	testsize.Slow(t)
	w := avstest.New(t, avstest.Options{Operators: 1})
	w.Mine(t, ethlogs.Recent)
	at := slasher.Contracts{Slasher: w.Deployment.Slasher, Since: w.Deployment.DeployedAtBlock}
	if _, err := slasher.Convictions(t.Context(), w.L1.Client(), at, 1); err != nil {
		t.Errorf("with all logs: %v", err)
	}
	if _, err := slasher.Convictions(t.Context(), pruned{w.L1.Client()}, at, 1); !errors.Is(err, ethlogs.ErrPruned) {
		t.Errorf("with an empty list for every query: %v", err)
	}
}
