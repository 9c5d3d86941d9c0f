package tcpbench

import (
	"os"
	"testing"

	"github.com/espresso-avs/espresso/operator"
)

// shipped returns four operators with the shipped settings, on the sample deployment. The epoch outlasts the test, so
// that its end cannot make a mute operator vote again.
func shipped() layout {
	return layout{operators: 4, mbit: 50, configure: useDefaults,
		devnet: []string{"--sample-sets", "--epoch-blocks", "8192", "--l1-block-time", "12s"}}
}

// useDefaults replaces the devnet's settings with the shipped ones, and keeps its files.
func useDefaults(c *operator.Config) {
	d := operator.DefaultConfig()
	c.P2P, c.API, c.Consensus, c.Payload, c.LogLevel = d.P2P, d.API, d.Consensus, d.Payload, d.LogLevel
	c.Key.Doppelganger, c.Storage.CacheMB = d.Key.Doppelganger, d.Storage.CacheMB
}

func TestNetworkFaults(t *testing.T) {
	if os.Getenv("NETWORK_SCENARIOS") == "" {
		t.Skip("run `make network-test`")
	}
	l := shipped()
	l.homes = []int{2, 3}
	startNetwork(t, l)
}
