package node_test

import (
	"context"
	"net/http"
	"testing"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

func verifyRange(t *testing.T, url string, chain *client.Chain, first, last types.Height) {
	t.Helper()
	nodes, v := await(t, url, last), client.NewFollower(chain)
	for h := first; h <= last; h++ {
		if _, err := nodes.Verified(t.Context(), v, h, 42); err != nil {
			t.Fatalf("height %d: %v", h, err)
		}
	}
}

// The operator's newest blocks have no proof at first. The restarted node proves its last epoch from its own store.
func TestFullNodePassesEpochsWithoutASteadyCommit(t *testing.T) {
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		c := apitest.FallbackChain(t, 4, "real")
		op, kept := apitest.NewNode(c, mempool.DefaultLimits()), open()
		url, stop := start(t, c, kept, node.Keep{}, serve(t, op))
		await(t, url, 64)
		stop()
		if err := kept.Close(); err != nil {
			t.Fatal(err)
		}
		kept = open()
		t.Cleanup(func() { _ = kept.Close() })
		url, _ = start(t, c, kept, node.Keep{}, serve(t, op))
		second, _ := start(t, c, disk(t), node.Keep{}, url)
		verifyRange(t, second, client.NewChain(c.Domain, c.Epochs, c.Table(0)), 1, 64)
		op.Do(func(c *apitest.Chain) { c.Fallback = false })
		growBy(op, 3)
		verifyRange(t, url, client.NewChain(c.Domain, c.Epochs, c.Table(0)), 1, op.Tip())
	})
}

func TestFullNodeStartsFromACheckpointAmongFallbackEpochs(t *testing.T) {
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		c, kept := apitest.FallbackChain(t, 4, "real"), open()
		t.Cleanup(func() { _ = kept.Close() })
		url, _ := startAt(t, c, 32, kept, node.Keep{}, serveChain(t, c))
		verifyRange(t, url, client.NewChainAt(c.Domain, c.Epochs, *anchorAt(c, 32)), 31, 64)
	})
}

// The opening is further away than one request for blocks, and than the longest list of headers.
func TestFullNodePrunesWithinALongFallbackEpoch(t *testing.T) {
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		c, kept := apitest.NewChain(t, 1, 1), open()
		t.Cleanup(func() { _ = kept.Close() })
		c.Epochs.EpochBlocks, c.Fallback = 600, true
		for range 604 {
			c.Append()
		}
		url, _ := start(t, c, kept, node.Keep{Blocks: 550, PruneBlocks: true}, serveChain(t, c))
		await(t, url, 600)
		eventually(t, "pruning", func() bool {
			status, _ := get(url + "/v0/checkpoint/49")
			return status == http.StatusGone
		})
		verifyRange(t, url, client.NewChain(c.Domain, c.Epochs, c.Table(0)), 50, 53)
	})
}

// The operator cannot prove its tip, and the first request for blocks ends within keep.blocks of the payload.
func TestFullNodeSkipsOldPayloadsDuringFallbackEras(t *testing.T) {
	c := apitest.NewChain(t, 1, 1)
	c.Epochs.EpochBlocks, c.Fallback = 600, true
	c.Append(payload.Transaction{Namespace: 42, Data: []byte("old")})
	for c.Tip() < 604 {
		c.Append()
	}
	url, _ := start(t, c, disk(t), node.Keep{Blocks: 550}, serve(t, unread{apitest.NewNode(c,
		mempool.DefaultLimits()), t}))
	await(t, url, 600)
}

// unread is an operator that fails the test if a payload is requested.
type unread struct {
	*apitest.Node
	t *testing.T
}

func (u unread) Payload(ctx context.Context, h types.Height) ([]byte, error) {
	u.t.Errorf("the node has requested the payload of block %d", h)
	return u.Node.Payload(ctx, h)
}
