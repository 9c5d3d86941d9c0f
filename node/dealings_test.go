package node_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/encryptedtest"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/operator/api"
)

// A full node stores an epoch's encryption key, and serves it after a restart without any upstream node. It still
// follows upstream nodes that do not serve such keys.
func TestFullNodeStoresDealings(t *testing.T) {
	c, operator := operators(t, epochBlocks+2)
	committee := encryptedtest.New(t, c.Domain.Separator(), 2, 5, 5, 5, 9)
	c.AppendDealing(committee.Dealing.Encode())
	for len(c.Blocks) < 2*epochBlocks+5 {
		c.Append()
	}
	limits := api.DefaultLimits()
	limits.Rate, limits.Burst = 1e6, 1<<20
	routes := handler(t, operator, limits)
	var outdated atomic.Bool
	upstream := serveHandler(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if outdated.Load() && strings.Contains(r.URL.Path, "/dealing/") {
			r.URL.Path = "/unknown"
		}
		routes.ServeHTTP(w, r)
	}))
	kept := disk(t)
	url, stop := start(t, c, kept, node.Keep{}, upstream)
	await(t, url, c.Tip())
	stop()

	outdated.Store(true)
	url, _ = start(t, c, kept, node.Keep{}, upstream)
	v := client.Trust(c.Domain, types.Params{EpochBlocks: epochBlocks}, c.Table(0))
	if key, err := await(t, url, c.Tip()).EncryptionKey(t.Context(), v, 2); err != nil || *key != committee.Public {
		t.Fatalf("wrong key, or %v", err)
	}
	url, _ = start(t, c, disk(t), node.Keep{}, upstream)
	await(t, url, c.Tip())
}
