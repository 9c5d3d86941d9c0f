package node_test

import (
	"fmt"
	"testing"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// BenchmarkCatchingUp measures the initial sync of a node that retains one of two namespaces.
func BenchmarkCatchingUp(b *testing.B) {
	const count = 2000
	c := apitest.NewChain(b, 1, 5, 5, 5, 5)
	c.Epochs = types.Params{EpochBlocks: 600}
	for h := range count {
		c.Append(tx(7, fmt.Sprintf("%-200d", h)), tx(42, fmt.Sprintf("%-200d", h)), tx(42, fmt.Sprintf("%-300d", h)))
	}
	from := serve(b, apitest.NewNode(c, mempool.DefaultLimits()))
	for b.Loop() {
		url, stop := start(b, c, disk(b), node.Keep{Namespaces: []types.NamespaceID{42}}, from)
		await(b, url, c.Tip())
		stop()
	}
	b.ReportMetric(float64(count*b.N)/b.Elapsed().Seconds(), "blocks/s")
}
