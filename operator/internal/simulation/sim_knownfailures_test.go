package simulation

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/knownfailures"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// knownFailureRuns is how often a seed runs at most, because these faults do not occur in every run.
const knownFailureRuns = 8

func TestWholeNodeSimulationReproducesKnownFailures(t *testing.T) {
	runSimIfRequested(t)
	testsize.FullOnly(t)
	t.Parallel()
	for _, c := range []struct {
		name    string
		seed    uint64
		symptom string
	}{
		{"hub-lacks-signed-batch", simFirstHubSeed + 1004, "lacks the batch"},
		{"leaf-transaction-ordered-twice", simFirstHubSeed + 1010, "was delivered twice"},
		{"transaction-late-after-hubs", simFirstHubSeed + 2001, "was not delivered|is late"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var err error
			for run := 0; run < knownFailureRuns && err == nil; run++ {
				if f := runSim(t, newSimScenario(c.seed)).Failure; f != nil {
					err = errors.New(f.Text)
				}
			}
			knownfailures.Expect(t, c.name, c.symptom, err)
		})
	}
}
