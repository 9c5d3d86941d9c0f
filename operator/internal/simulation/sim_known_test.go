package simulation

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/testutil/knownfailures"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// This file recognizes the entries of internal/testutil/knownfailures. The checks themselves make no exception for
// them, and a run ends when it hits one.

const simNodeFallsBehind = "overload-outruns-nodes"

// In this scenario, five of six operators leave, and the last one is then offered as much as its uplink can send.
const simSoleMember = `
seed: 5
network: n=6,epoch=64,protocol=2,skew=0,mbit=4,slow=0,far=1
da_draws: 3
checkpoint: 5
traffic: [ordinary]
operators: [{config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}]
events:
  - {at: 2, do: leave, nodes: [1, 2, 3, 4, 5]}
  - {at: 2, do: load, for: 45, nodes: [0], rate: 10, bytes: 16, namespaces: 1}
  - {at: 50, do: load, for: 50, nodes: [0], rate: 250, bytes: 2000, namespaces: 1}
`

// The failure depends on timing, so each scenario is replayed until it fails.
func TestWholeNodeSimulationFindsKnownFailures(t *testing.T) {
	runSimIfRequested(t)
	testsize.FullOnly(t)
	var soleMember simScenario
	if err := decodeKnownYAML(simSoleMember, &soleMember); err != nil {
		t.Fatal(err)
	}
	for name, scenario := range map[string]*simScenario{"sole": &soleMember, "largest": newSimScenario(266583823556)} {
		t.Run(name, func(t *testing.T) {
			var err error
			for replay := 0; replay < 10 && err == nil; replay++ {
				if f := runSim(t, scenario).Failure; f != nil {
					err = errors.New(f.Known + ": " + f.Text)
				}
			}
			knownfailures.Expect(t, simNodeFallsBehind, "^"+simNodeFallsBehind+": ", err)
		})
	}
}

// failBehind reports a failure of a node that has been late since the given time. It is the known one if the network
// has been overloaded since then, and the node is at least 10 seconds behind a chain in which one operator is a quorum.
func (o *simOperator) failBehind(since time.Time, text string) {
	s, p, table := o.s, o.serving(), o.s.currentTable()
	if p != nil && s.overloaded.After(since) && slices.Max(table.Weights()) >= table.Quorum() &&
		s.blocks[s.height()].at.Sub(s.blocks[min(p.view.Tip(), s.height())].at) >= 10*time.Second {
		s.failKnown(simNodeFallsBehind, text)
	} else {
		s.failf("%s", text)
	}
}

// failUndelivered reports a transaction that is overdue.
func (s *sim) failUndelivered(tx *simTx) {
	if text := fmt.Sprintf("%v was not delivered", tx); tx.entry != nil {
		tx.entry.failBehind(tx.accepted, text)
	} else {
		s.failf("%s", text)
	}
}
