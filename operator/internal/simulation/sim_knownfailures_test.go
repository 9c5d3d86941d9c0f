package simulation

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/knownfailures"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func TestWholeNodeSimulationOrdersALeafTransactionOnce(t *testing.T) {
	runSimIfRequested(t)
	testsize.FullOnly(t)
	t.Parallel()
	var err error
	if f := runSim(t, newSimScenario(simFirstHubSeed+1010)).Failure; f != nil {
		err = errors.New(f.Text)
	}
	knownfailures.Expect(t, "leaf-transaction-ordered-twice", "was delivered twice", err)
}
