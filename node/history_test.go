package node_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

func anchorAt(c *apitest.Chain, h types.Height) *client.Anchor {
	return &client.Anchor{Height: h, Block: c.Blocks[h].Hash(), Table: c.TableOnL1}
}

// startAt is like start, with a checkpoint on Ethereum at height h.
func startAt(t *testing.T, c *apitest.Chain, h types.Height, kept archive.Archive, keep node.Keep,
	urls ...string) (url string, stop func()) {
	t.Helper()
	cfg := node.DefaultConfig()
	cfg.Operators, cfg.Keep = urls, keep
	return startWith(t, cfg, node.Trust{Domain: c.Domain, Params: c.Epochs, Table: c.Table(0),
		Checkpoint: anchorAt(c, h)}, kept)
}

func serveChain(t *testing.T, c *apitest.Chain) string {
	return serve(t, apitest.NewNode(c, mempool.DefaultLimits()))
}

func TestCheckpointSyncCostDoesNotGrowWithTheChain(t *testing.T) {
	cost := func(epochs int) (requests, bytes int64) {
		c := apitest.LongChain(t, epochs, "real")
		var meter apitest.Meter
		url, stop := startAt(t, c, c.Tip()-30, disk(t), node.Keep{}, meter.Proxy(t, serveChain(t, c)))
		defer stop()
		await(t, url, c.Tip())
		return meter.Requests.Load(), meter.Bytes.Load()
	}
	requests, bytes := cost(4)
	longRequests, longBytes := cost(40)
	t.Logf("4 epochs: %d requests, %d bytes; 40 epochs: %d requests, %d bytes", requests, bytes, longRequests,
		longBytes)
	if 2*longRequests > 3*requests || 2*longBytes > 3*bytes {
		t.Error("ten times as many epochs cost more than 1.5 times as much")
	}
}

// checkHistory checks that the node has exactly the blocks from height first on, and proves them like the operator.
func checkHistory(t *testing.T, url, operator string, first, tip types.Height) {
	t.Helper()
	for _, route := range []string{"/v0/availability/header/%d", "/v0/availability/block/%d/namespace/42",
		"/v0/checkpoint/%d"} {
		status, body := get(url + fmt.Sprintf(route, first-1))
		if want := fmt.Sprintf("blocks from height %d on", first); status != http.StatusGone ||
			!strings.Contains(body, want) {
			t.Errorf("%s: got %d %s, want 410 and %q", route, status, body, want)
		}
	}
	for _, h := range []types.Height{first, first + 1, tip - 1} {
		route := fmt.Sprintf("/v0/checkpoint/%d/below/%d", h, tip)
		if got, want := statusAndBody(t, url+route), statusAndBody(t, operator+route); got != want {
			t.Errorf("%s: got %s, want %s", route, got, want)
		}
	}
	for _, route := range []string{"/v0/explorer/live", "/v0/explorer/totals", "/v0/explorer/transactions",
		"/v0/explorer/namespace/42", "/v1/explorer/explorer-summary", "/v1/node/sync-status", "/v1/node/oldest-leaf"} {
		if status, body := get(url + route); status != http.StatusOK {
			t.Errorf("%s: %d %s", route, status, body)
		}
	}
}

func TestFullNodeStartsFromCheckpointAndRestarts(t *testing.T) {
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		c, op := operators(t, 60)
		operator := serve(t, op)
		for _, checkpoint := range []types.Height{54, 58} { // The second start must not skip ahead.
			kept := open()
			url, stop := startAt(t, c, checkpoint, kept, node.Keep{}, operator)
			await(t, url, op.Tip())
			growBy(op, 20)
			tip := op.Tip()
			nodes := await(t, url, tip)
			checkHistory(t, url, operator, 53, tip)
			v := client.NewFollower(client.NewChainAt(c.Domain, c.Epochs, *anchorAt(c, 58)))
			for _, h := range []types.Height{53, tip} {
				if _, err := nodes.Verified(t.Context(), v, h, 42); err != nil {
					t.Errorf("height %d: %v", h, err)
				}
			}
			stop()
			if err := kept.Close(); err != nil {
				t.Fatal(err)
			}
		}
	})
}

func TestFullNodeDownloadsTheHistoryThatKeepSelects(t *testing.T) {
	c, op := operators(t, 60)
	operator := serve(t, op)
	for first, keep := range map[types.Height]node.Keep{20: {From: 20}, 43: {Blocks: 10}} {
		url, _ := startAt(t, c, 54, disk(t), keep, operator)
		await(t, url, c.Tip())
		checkHistory(t, url, operator, first, c.Tip())
	}
}

func TestFullNodeRejectsFalseHistory(t *testing.T) {
	c, forged := apitest.LongChain(t, 3, "real"), apitest.LongChain(t, 3, "forged")
	liar := serveChain(t, forged)
	for _, keep := range []node.Keep{{}, {From: 2}, {Blocks: 1000}} { // The last one starts at the genesis block.
		kept := disk(t)
		url, stop := startAt(t, c, 40, kept, keep, liar)
		awaitHealth(t, url, "not proven")
		stop()
		if tip, err := kept.Tip(t.Context()); tip != nil || err != nil {
			t.Errorf("%+v: the archive has the tip %+v (%v)", keep, tip, err)
		}
	}
}

func TestFullNodePrunesBlocks(t *testing.T) {
	c := apitest.LongChain(t, 16, "real")
	operator := serveChain(t, c)
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		kept := open()
		defer func() { _ = kept.Close() }()
		url, stop := startAt(t, c, 230, kept, node.Keep{Blocks: 20, PruneBlocks: true}, operator)
		defer stop()
		await(t, url, c.Tip())
		first := c.Tip() - 20
		eventually(t, "the old blocks are deleted", func() bool {
			_, err := kept.Block(t.Context(), first-1)
			return err != nil
		})
		checkHistory(t, url, operator, first, c.Tip())
	})
}

func TestLoadConfigKeepsTheHistoryThatOlderFilesRequest(t *testing.T) {
	for text, want := range map[string]string{
		"":                  "",
		"keep: {from: 0}\n": node.FromGenesis,
		"keep: {from: 0}\nstart_from: checkpoint\n": node.FromCheckpoint,
	} {
		path := filepath.Join(t.TempDir(), "node.yaml")
		if err := os.WriteFile(path, []byte("operators: [http://127.0.0.1:1]\nstake_table: t.json\n"+text),
			0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := node.LoadConfig(path); err != nil || got.StartFrom != want || got.Keep.From != 0 {
			t.Errorf("%q: start_from %q, keep.from %d, %v; want %q", text, got.StartFrom, got.Keep.From, err, want)
		}
	}
}

func TestFullNodePrunesAtItsStart(t *testing.T) {
	c, kept := apitest.LongChain(t, 18, "real"), disk(t)
	url, stop := start(t, c, kept, node.Keep{}, serveChain(t, c))
	await(t, url, c.Tip())
	stop()
	start(t, c, kept, node.Keep{Blocks: 10, PruneBlocks: true}, serveChain(t, c))
	waitUntil(t, func() error {
		if _, err := kept.Block(t.Context(), 1); err == nil {
			return errors.New("block 1 is still stored")
		}
		_, err := kept.Table(t.Context(), 0)
		return err
	})
}
