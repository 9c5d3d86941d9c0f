//go:build unix

package servicetest

import (
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/devl1"
)

// openAggregator runs the only aggregator of a network.
func openAggregator(l *lane) program {
	n := l.useOwnNetwork(networkConfig{})
	n.startSequencer(l.workspace)
	return aggregatorOf(n.l1, n.deployment.LightClient)
}

// openRemoteAggregator runs the only aggregator of a light client on a second chain.
func openRemoteAggregator(l *lane) program {
	n := l.net
	l.secondChain = startChain(l.t, foreignChainID+1, 0)
	must(l.t, l.secondChain.Fast(false))
	// Ethereum starts in the past, so the first stake tables are too old for a second chain.
	l.await("recent stake tables", checkpointed(n.l1, n.deployment.LightClient, n.params.Last(2)))
	created, err := decode[object](l.espresso(l.account.sending("remote", "deploy", "--json", "--strict-checkpoints",
		"--rpc", n.l1.HTTP(), "--deployment", n.file, "--remote-rpc", l.secondChain.HTTP())...), nil)
	must(l.t, err)
	return aggregatorOf(l.secondChain, common.HexToAddress(created["light_client"].(string)))
}

// aggregatorOf returns an aggregator that must take a light client into a new epoch. That needs two epoch roots
// and a stake table, which it cannot have read before the fault.
func aggregatorOf(chain *devl1.L1, light common.Address) program {
	flags := func(r *trial) []string {
		settings := r.settings(object{
			"data_dir": "data",
			"account":  r.accountSettings(),
			"every":    object{"blocks": 1000, "time": "5s"},
			"listen":   r.listen,
		})
		if chain == r.lane.secondChain {
			settings["remote"] = object{"rpc": r.urls(secondChain.name), "light_client": light}
		}
		return []string{r.config(settings)}
	}
	return program{flags: flags, job: func(r *trial) []step {
		n := r.lane.net
		return []step{checkpointed(chain, light, n.params.First(n.unknownEpoch(r.workspace))+1)}
	}}
}
