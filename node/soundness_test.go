package node_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// serveWithoutWaiting imitates an operator of version 0.4.0, which does not wait for soundness certificates.
func serveWithoutWaiting(t *testing.T, op api.Node) string {
	h := handler(t, op, api.DefaultLimits())
	return serveHandler(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()
		query.Del("wait")
		r.URL.RawQuery = query.Encode()
		h.ServeHTTP(w, r)
	}))
}

// checkWhole checks at which of the heights the node stores the whole payload.
func checkWhole(t *testing.T, url string, want map[types.Height]bool) {
	t.Helper()
	for h, whole := range want {
		if status, _ := get(fmt.Sprintf("%s/v0/availability/payload/%d", url, h)); status == http.StatusOK != whole {
			t.Errorf("the payload at height %d has status %d, want it stored: %t", h, status, whole)
		}
	}
}

// A node with keep.blocks fills no gaps, so its first download must be enough.
func TestFullNodeStoresOldPayloadsThatHaveNoCertificate(t *testing.T) {
	t.Parallel()
	c, op := operators(t, 8)
	op.Sound = func(commitment types.Hash) bool { return commitment != c.Blocks[2].Header.Payload }
	url, _ := start(t, c, disk(t), node.Keep{Namespaces: namespaces(42), Blocks: 1000}, serve(t, op))
	verifyAll(t, c, await(t, url, c.Tip()))
	checkWhole(t, url, map[types.Height]bool{1: false, 2: true})
}

// An epoch with hubs may have no certificates, so a new block must be readable at once.
func TestFullNodeStoresNewPayloadsOfHubsThatHaveNoCertificate(t *testing.T) {
	t.Parallel()
	c, op := operators(t, 1)
	c.Wait(time.Since(op.Status().LastDecide))
	c.Amend = func(b *types.Block) {
		b.Header.Flags |= types.FlagHubs
		b.SetHubNote(types.HubNote{Schedule: types.Hash{1}})
	}
	b := c.Append(tx(42, "new"))
	c.Append()
	c.Append()
	op.Sound = func(commitment types.Hash) bool { return commitment != b.Header.Payload }
	url, _ := start(t, c, disk(t), node.Keep{Namespaces: namespaces(42)}, serveWithoutWaiting(t, op))
	v := client.Trust(c.Domain, c.Epochs, c.Table(0))
	if _, err := await(t, url, c.Tip()).Verified(t.Context(), v, b.Height, 42); err != nil {
		t.Error(err)
	}
}

// Three new blocks are stored without a certificate. One gets it while the node is stopped, one never gets it, and one
// does not contain the node's namespace.
func TestFullNodeMakesUncertifiedNamespacesVerifiable(t *testing.T) {
	t.Parallel()
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		c, op := operators(t, 1)
		c.Wait(time.Since(op.Status().LastDecide))
		late, never, absent := c.Append(tx(42, "late")), c.Append(tx(42, "never")), c.Append(tx(7, "absent"))
		for range 3 {
			c.Append()
		}
		op.Sound = func(commitment types.Hash) bool { return commitment == c.Blocks[1].Header.Payload }
		keep, from := node.Keep{Namespaces: namespaces(42)}, serveWithoutWaiting(t, op)
		r := run(t, c, open(), keep, from)
		await(t, r.url, c.Tip())
		checkWhole(t, r.url, map[types.Height]bool{late.Height: false, never.Height: false})
		awaitClaim(t, r.url, schema.Archive{Namespaces: keep.Namespaces})

		r = r.restart(t, c, open, keep, serve(t, &pruned{op, c.Tip()}))
		r.ahead.Store(int64(2 * time.Minute))
		awaitClaim(t, r.url, schema.Archive{From: never.Height + 1, Namespaces: keep.Namespaces})

		op.Do(func(*apitest.Chain) {
			op.Sound = func(commitment types.Hash) bool { return commitment == late.Header.Payload }
		})
		r = r.restart(t, c, open, keep, from)
		r.ahead.Store(int64(2 * time.Minute))
		nodes, v := await(t, r.url, c.Tip()), client.Trust(c.Domain, c.Epochs, c.Table(0))
		for h := range c.Tip() {
			waitUntil(t, func() error {
				_, err := nodes.Verified(t.Context(), v, h, 42)
				return err
			})
		}
		awaitClaim(t, r.url, schema.Archive{Namespaces: keep.Namespaces})
		checkWhole(t, r.url, map[types.Height]bool{late.Height: false, never.Height: true, absent.Height: false})
	})
}
