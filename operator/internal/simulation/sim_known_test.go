package simulation

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/knownfailures"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// In this scenario, one node is offered as much as its uplink can send, and all nodes then get tiny fair submissions.
const simFairFloodInOverload = `
seed: 888817283505
network: n=5,epoch=24,protocol=5,skew=0,mbit=4,slow=1,far=1
pruned_l1: true
da_draws: 3
checkpoint: 5
traffic: [ordinary, paid, reserved]
operators:
  - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
  - {config: '{start_from: genesis, storage: {}}'}
  - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
  - {config: '{start_from: genesis, storage: {archive: true, recent_payloads: 20s},
      consensus: {no_vote_broadcast: true}}'}
  - {config: '{start_from: checkpoint, storage: {recent_payloads: 20s}}'}
events:
  - {at: 5, do: load, for: 50, nodes: [1], rate: 250, bytes: 2000, namespaces: 1}
  - {at: 10, do: flood, for: 10, rate: 100, bytes: 16, namespaces: 64, fair: true}
`

// The failure depends on timing, so the scenario is replayed until it fails.
func TestWholeNodeSimulationFindsKnownFailures(t *testing.T) {
	runSimIfRequested(t)
	testsize.FullOnly(t)
	var scenario simScenario
	err := decodeKnownYAML(simFairFloodInOverload, &scenario)
	if err != nil {
		t.Fatal(err)
	}
	for replay := 0; replay < 20 && err == nil; replay++ {
		if f := runSim(t, &scenario).Failure; f != nil {
			err = errors.New(f.Text)
		}
	}
	knownfailures.Expect(t, "fair-flood-in-overload", "was not delivered|is late, although it has a reservation", err)
}
