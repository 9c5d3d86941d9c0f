package evmnode

import (
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/eth/ethconfig"
	"github.com/ethereum/go-ethereum/params"
)

// A node must neither look for peers nor open a port, even if Settings.Change configures peer discovery.
func TestAChainIsAlone(t *testing.T) {
	config := *params.AllDevChainProtocolChanges
	n, err := Open(Settings{Name: "test", Genesis: &core.Genesis{Config: &config, Difficulty: new(big.Int),
		GasLimit: 30_000_000, BaseFee: big.NewInt(1), Alloc: core.SystemContractAllocs()},
		Change: func(c *ethconfig.Config) { c.EthDiscoveryURLs = []string{"enrtree://key@localhost"} }})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	})
	peers, c := n.stack.Server(), n.stack.Config()
	if peers.ListenAddr != "" || peers.NAT != nil || peers.MaxPeers != 0 || !peers.NoDial {
		t.Errorf("peers can be met: %+v", peers.Config)
	}
	if peers.DiscoveryV4() != nil || peers.DiscoveryV5() != nil {
		t.Error("it looks for peers")
	}
	if c.HTTPHost != "" || c.WSHost != "" || c.IPCEndpoint() != "" {
		t.Error("go-ethereum's own servers run")
	}
}
