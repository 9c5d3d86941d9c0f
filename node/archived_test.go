package node_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobchaintest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// gapped is a source that responds with err for the payloads of the heights [from, until).
type gapped struct {
	*apitest.Node
	from, until types.Height
	err         error
}

func (g *gapped) Payload(ctx context.Context, h types.Height) ([]byte, error) {
	if g.from <= h && h < g.until {
		return nil, g.err
	}
	return g.Node.Payload(ctx, h)
}

func (g *gapped) Prove(ctx context.Context, h types.Height, ns types.NamespaceID) (*payload.Proof, error) {
	if g.from <= h && h < g.until {
		return nil, g.err
	}
	return g.Node.Prove(ctx, h, ns)
}

func namespaces(ids ...types.NamespaceID) []types.NamespaceID {
	return append([]types.NamespaceID{}, ids...)
}

// awaitClaim waits until a node advertises exactly the given archive.
func awaitClaim(t *testing.T, url string, want schema.Archive) {
	t.Helper()
	nodes := await(t, url, 0)
	waitUntil(t, func() error {
		if got, err := nodes.Archives(t.Context()); err != nil || !reflect.DeepEqual(got, []schema.Archive{want}) {
			return fmt.Errorf("the node advertises %+v, want %+v: %w", got, want, err)
		}
		return nil
	})
}

// restart stops r, and runs a node on the reopened archive.
func (r *running) restart(t *testing.T, c *apitest.Chain, open func() archive.Archive, keep node.Keep,
	urls ...string) *running {
	t.Helper()
	if err := r.wait(); err != nil {
		t.Fatal(err)
	}
	return run(t, c, open(), keep, urls...)
}

// A team's node started at a checkpoint, and the operators have pruned since. A second node starts at genesis. It has
// keep.blocks, so that only its first download can get the payloads.
func TestFullNodeCopiesEverythingFromANodeThatStartsLater(t *testing.T) {
	t.Parallel()
	c, op := operators(t, 60)
	for _, ids := range [][]types.NamespaceID{nil, {42}} {
		first, _ := startAt(t, c, 21, disk(t), node.Keep{Namespaces: ids}, serve(t, op))
		await(t, first, c.Tip())
		pruning := serve(t, &pruned{op, 40})
		for _, gaps := range []bool{false, true} {
			second, stop := start(t, c, disk(t), node.Keep{Namespaces: ids, Gaps: gaps, Blocks: 1000}, first, pruning)
			nodes, v := await(t, second, c.Tip()), client.Trust(c.Domain, c.Epochs, c.Table(0))
			for _, h := range []types.Height{19, 20, 39, 40} {
				if _, err := nodes.Verified(t.Context(), v, h, 42); err == nil != (h >= 20) {
					t.Errorf("namespaces %v, gaps %t, height %d: %v", ids, gaps, h, err)
				}
			}
			stop()
		}
	}
}

func TestFullNodeNamesTheFirstHeightOfItsSource(t *testing.T) {
	t.Parallel()
	c, op := operators(t, 45)
	first, _ := startAt(t, c, 21, disk(t), node.Keep{}, serve(t, op))
	await(t, first, c.Tip())
	second, _ := start(t, c, disk(t), node.Keep{}, first)
	awaitHealth(t, second, "has the block at height 0 ("+first+" starts at height 20)")
}

// One source has a gap, and the other one has stopped after that gap.
func TestFullNodeCombinesSourcesThatEachLackSomePayloads(t *testing.T) {
	t.Parallel()
	c, op := operators(t, 45)
	_, stopped := operators(t, 30)
	for _, ids := range [][]types.NamespaceID{nil, {42}} {
		url, _ := start(t, c, disk(t), node.Keep{Namespaces: ids, Blocks: 1000},
			serve(t, &gapped{op, 15, 25, api.ErrPruned}), serve(t, &pruned{stopped, 15}))
		verifyAll(t, c, await(t, url, c.Tip()))
	}
}

// An operator responds with 503 for a gap that it cannot fill.
func TestFullNodeSkipsOnlyTheGapOfAnOperator(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	c, op := operators(t, 45)
	r := run(t, c, openDisk(t, t.TempDir()), node.Keep{Gaps: true}, serve(t, &gapped{op, 15, 20, api.ErrUnavailable}),
		serve(t, &pruned{op, 30}))
	eventually(t, "the payloads around the gap are stored", func() bool {
		r.ahead.Add(int64(10 * time.Second))
		before, _ := get(r.url + "/v0/availability/payload/1")
		after, _ := get(r.url + "/v0/availability/payload/20")
		return before == http.StatusOK && after == http.StatusOK
	})
	awaitClaim(t, r.url, schema.Archive{From: 20, Namespaces: namespaces()})
}

func TestFullNodeAdvertisesReportsAndFillsAGap(t *testing.T) {
	t.Parallel()
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		c, op := operators(t, 45)
		lacking, complete := serve(t, &gapped{op, 15, 25, api.ErrPruned}), serve(t, op)
		r := run(t, c, open(), node.Keep{}, lacking)
		r.awaitStatus(t, "/healthz", http.StatusServiceUnavailable, "starting at height 15")
		r = r.restart(t, c, open, node.Keep{Gaps: true}, lacking)
		awaitClaim(t, r.url, schema.Archive{From: 25, Namespaces: namespaces()})
		r.awaitStatus(t, "/healthz", http.StatusOK, "")
		r.awaitStatus(t, "/v0/status/metrics", http.StatusOK, "espresso_archive_missing_blocks 10")

		var online atomic.Bool
		target, _ := url.Parse(complete)
		late := serveHandler(t, http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
			if !online.Load() && strings.Contains(req.URL.Path, "/block/") {
				http.Error(w, "offline", http.StatusBadGateway)
				return
			}
			httputil.NewSingleHostReverseProxy(target).ServeHTTP(w, req)
		}))
		r = r.restart(t, c, open, node.Keep{}, lacking, late)
		r.awaitStatus(t, "/healthz", http.StatusServiceUnavailable, "lacks payloads below height 25")
		r.awaitStatus(t, "/readyz", http.StatusOK, "")
		awaitClaim(t, r.url, schema.Archive{From: 25, Namespaces: namespaces()})
		online.Store(true)
		awaitClaim(t, r.url, schema.Archive{Namespaces: namespaces()})
		r.awaitStatus(t, "/healthz", http.StatusOK, "")
		compareAnswers(t, c, complete, r.url, "/v0/node/transactions/count")
		hash := schema.TxHash(tx(42, "second of 16").Hash()).String()
		r.awaitStatus(t, "/v0/availability/transaction/hash/"+hash+"/noproof", http.StatusOK, "")
	})
}

func TestFullNodeBackfillsAnAddedNamespace(t *testing.T) {
	t.Parallel()
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		c, op := operators(t, 45)
		r := run(t, c, open(), node.Keep{Namespaces: namespaces(42)}, serve(t, op))
		await(t, r.url, c.Tip())
		r = r.restart(t, c, open, node.Keep{Namespaces: namespaces(7, 42)}, serve(t, &pruned{op, 20}))
		awaitClaim(t, r.url, schema.Archive{From: 20, Namespaces: namespaces(7, 42),
			Older: []schema.Archive{{Namespaces: namespaces(42)}}})
		r = r.restart(t, c, open, node.Keep{Namespaces: namespaces(7)}, serve(t, op))
		awaitClaim(t, r.url, schema.Archive{Namespaces: namespaces(7)})
		verifyAll(t, c, await(t, r.url, c.Tip())) // Namespace 42 is still stored.
		for _, tx := range []payload.Transaction{tx(7, "seven 9"), tx(42, "first of 9")} {
			hash := schema.TxHash(tx.Hash()).String()
			r.awaitStatus(t, "/v0/availability/transaction/hash/"+hash+"/noproof", http.StatusOK, "")
		}
	})
}

// The payloads were deleted after the node had saved its inventory, as in a run with keep.blocks.
func TestFullNodeDoesNotAdvertiseWhatItHasPruned(t *testing.T) {
	t.Parallel()
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		c, op := operators(t, 70)
		kept := open()
		r := run(t, c, kept, node.Keep{}, serve(t, op))
		eventually(t, "the inventory is saved", func() bool {
			record, _ := kept.(interface {
				Inventory(context.Context) ([]byte, error)
			}).Inventory(t.Context())
			return record != nil
		})
		if err := kept.Prune(t.Context(), 69); err != nil {
			t.Fatal(err)
		}
		r = r.restart(t, c, open, node.Keep{}, serve(t, &pruned{op, 30}))
		awaitClaim(t, r.url, schema.Archive{From: 30, Namespaces: namespaces()})
	})
}

func TestFullNodeAdvertisesAndFillsASkippedBlob(t *testing.T) {
	t.Parallel()
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		o := blobchaintest.New(t, 1)
		lost := o.Order(o.Reference(1, "lost"))
		pruning := o.ServeFaulty(func(types.Height, []byte) ([]byte, error) { return nil, api.ErrPruned })
		keep := node.Keep{Blobs: true, Gaps: true}
		r := run(t, o.Chain, open(), keep, pruning)
		for range 2 {
			r.awaitStatus(t, blobPath(lost), http.StatusGone, "")
			awaitClaim(t, r.url, schema.Archive{From: lost + 1, Namespaces: namespaces(), Blobs: true,
				Older: []schema.Archive{{Namespaces: namespaces()}}})
			r = r.restart(t, o.Chain, open, keep, pruning)
		}
		r = r.restart(t, o.Chain, open, keep, pruning, o.Serve(o))
		r.awaitStatus(t, blobPath(lost), http.StatusOK, "lost")
		awaitClaim(t, r.url, schema.Archive{Namespaces: namespaces(), Blobs: true})
	})
}
