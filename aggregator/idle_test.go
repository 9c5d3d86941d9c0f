package aggregator_test

import (
	"testing"

	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
)

// RPC providers charge per request. While there is no checkpoint to post, each L1 block may only cost two requests, for
// its header and for the light client's finalized height.
func aQuietChainCostsTwoRequestsABlock(t *testing.T, w *testChain) {
	rpc := rpctest.New(t, w.L1.HTTP(), rpctest.Behaviour{})
	client, err := ethclient.DialContext(t.Context(), rpc.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	p := w.newProcess(t)
	p.wire.Client = client
	p.start()
	defer p.kill()
	w.Mine(t, 1)
	p.decide()
	const blocks = 10
	before := rpc.MethodCounts()[""]
	for range blocks {
		w.Mine(t, 1)
		p.decide()
	}
	if n := rpc.MethodCounts()[""] - before; n != 2*blocks {
		t.Errorf("%d requests for %d blocks: %v", n, blocks, rpc.MethodCounts())
	}
}
