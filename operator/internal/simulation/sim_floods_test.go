package simulation

import (
	"testing"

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

// Here the flood is longer than any that the generator creates, and one overloaded node is slower than the others.
const simFairFloodAtSlowAuthor = `
seed: 1
network: n=7,epoch=24,protocol=5,mbit=4,slow=1,slowmbit=3.2
checkpoint: 5
traffic: [ordinary, fair, encrypted, reserved]
operators: [{config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'},
  {config: '{}'}]
events:
  - {at: 5, do: load, for: 80, nodes: [1, 2, 6], rate: 250, bytes: 2000, namespaces: 1}
  - {at: 10, do: flood, for: 40, rate: 200, bytes: 16, namespaces: 64, fair: true}
`

// Here two leaves of one group have two thirds of the stake, so their shares are twice as large as the payload.
const simFloodWithLargeLeaves = `
seed: 1
network: n=12,closed=2,epoch=32,protocol=5,skew=-1.5,mbit=10
checkpoint: 20
traffic: [ordinary, reserved]
operators: [{config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'},
  {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}]
events:
  - {at: 0, do: hubs-on}
  - {at: 10, do: flood, for: 20, rate: 250, bytes: 5000, namespaces: 4096}
  - {at: 10, do: load, for: 1, nodes: [3], rate: 1, bytes: 1000000, namespaces: 1}
`

func TestWholeNodeSimulationPassesFloodsDuringAnOverload(t *testing.T) {
	runSimIfRequested(t)
	testsize.FullOnly(t)
	t.Parallel()
	for name, text := range map[string]string{"OneAuthor": simFairFloodInOverload,
		"SlowAuthor": simFairFloodAtSlowAuthor, "LargeLeaves": simFloodWithLargeLeaves} {
		t.Run(name, func(t *testing.T) {
			var scenario simScenario
			if err := decodeKnownYAML(text, &scenario); err != nil {
				t.Fatal(err)
			}
			if f := runSim(t, &scenario).Failure; f != nil {
				t.Errorf("FAULT %s", f.Text)
			}
		})
	}
}
