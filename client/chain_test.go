package client_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// epochs returns a chain of four epochs. Two operators leave after epoch 1, and the weights change after epoch 2.
func epochs(t *testing.T) *apitest.Chain {
	t.Helper()
	c := apitest.NewChain(t, 3, 5, 5, 5, 5)
	c.Epochs.EpochBlocks = types.MinEpochBlocks
	genesis := c.Table(0).Members()
	table := func(e types.Epoch, members ...committee.Member) {
		next, err := committee.New(e, types.Hash{byte(e)}, members)
		if err != nil {
			t.Fatal(err)
		}
		c.Tables[e] = next
	}
	table(2, genesis[1], genesis[2])
	heavier := genesis[1]
	heavier.Weight = 50
	table(3, genesis[0], heavier)
	for h := 1; h <= 3*types.MinEpochBlocks+4; h++ {
		if h == int(c.Epochs.Root(0)) {
			c.SkipView() // The block that fixes the stake table of epoch 2 follows a skipped view.
		}
		if h == int(c.Epochs.Root(1))+1 {
			c.SkipView() // This view lies between the block that fixes epoch 3's stake table and its child.
		}
		c.Append(tx(42, "block"))
	}
	return c
}

func TestChainDerivesTablesFromEpochRoots(t *testing.T) {
	c := epochs(t)
	server := serve(t, apitest.NewNode(c, mempool.Limits{}))
	node, err := client.New([]string{server.URL})
	if err != nil {
		t.Fatal(err)
	}
	tables := client.NewChain(c.Domain, c.Epochs, c.Table(0))
	v := client.NewFollower(tables)
	last := c.Tip()
	got, err := node.Verified(t.Context(), v, last, 42)
	if err != nil || len(got.Transactions) != 1 || got.Height != last {
		t.Fatalf("%+v, %v", got, err)
	}
	for e := range types.Epoch(4) {
		table, err := tables.Table(e)
		if err != nil || table.Commitment() != c.Table(e).Commitment() || table.Epoch() != e {
			t.Errorf("epoch %d: %v", e, err)
		}
	}
	if _, err := tables.Table(4); !errors.Is(err, client.ErrTable) {
		t.Errorf("a table that nobody proved: %v", err)
	}
	fixed := client.NewVerifier(c.Domain, client.FixedTable(c.Table(0)))
	if _, err := node.Verified(t.Context(), fixed, last, 42); !errors.Is(err, client.ErrTable) {
		t.Errorf("verified epoch 3 with the genesis table alone: %v", err)
	}
}

func TestChainEvictsTablesOfALargeCommitteeAndFetchesThemAgain(t *testing.T) {
	c := epochs(t)
	node, tables := dial(t, serve(t, node(c)).URL), client.NewChain(c.Domain, c.Epochs, c.Table(0))
	if err := tables.Reach(t.Context(), node, 3); err != nil {
		t.Fatal(err)
	}
	large := apitest.NewChain(t, 1, slices.Repeat([]types.Weight{1}, 256)...).Committee
	for e := types.Epoch(4); e < 2100; e++ {
		tables.Add(e, large)
	}
	if _, err := tables.Table(0); !errors.Is(err, client.ErrTable) {
		t.Fatalf("the oldest table was not evicted: %v", err)
	}
	if _, err := tables.Table(100); err != nil {
		t.Errorf("too many tables were evicted: %v", err)
	}
	for e := range types.Epoch(4) {
		table, err := tables.Reached(t.Context(), node, e)
		if err != nil || table.Commitment() != c.Table(e).Commitment() {
			t.Errorf("epoch %d: %v", e, err)
		}
	}
}

func TestChainRejectsForgedRootsAndTables(t *testing.T) {
	c := epochs(t)
	server := serve(t, apitest.NewNode(c, mempool.Limits{}))
	for name, lie := range map[string]func(path string, body []byte) []byte{
		"other weights": func(path string, body []byte) []byte {
			if !strings.HasSuffix(path, "/stake-table/2") {
				return body
			}
			var rows schema.StakeTable
			if err := json.Unmarshal(body, &rows); err != nil {
				t.Error(err)
			}
			members := c.Table(2).Members()
			forged := append([]committee.Member(nil), members...)
			forged[0].Weight = 1 << 40
			next, err := committee.New(2, rows.Seed, forged)
			if err != nil {
				t.Error(err)
			}
			out, _ := json.Marshal(schema.NewStakeTable(c.Domain, c.Epochs, next))
			return out
		},
		"another epoch's table": func(path string, body []byte) []byte {
			if !strings.HasSuffix(path, "/stake-table/2") {
				return body
			}
			out, _ := json.Marshal(schema.NewStakeTable(c.Domain, c.Epochs, c.Table(0)))
			return out
		},
	} {
		liar := tamperingServer(t, server.URL, lie)
		node, err := client.New([]string{liar.URL})
		if err != nil {
			t.Fatal(err)
		}
		v := client.NewFollower(client.NewChain(c.Domain, c.Epochs, c.Table(0)))
		if _, err := node.Verified(t.Context(), v, c.Tip(), 42); !errors.Is(err, client.ErrProof) {
			t.Errorf("%s: %v", name, err)
		}
		both, err := client.New([]string{liar.URL, server.URL})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := both.Verified(t.Context(), v, c.Tip(), 42); err != nil {
			t.Errorf("%s, with an honest node beside: %v", name, err)
		}
	}
}

// tamperingServer returns a proxy that modifies the responses of the node at target.
func tamperingServer(t *testing.T, target string, change func(path string, body []byte) []byte) *httptest.Server {
	t.Helper()
	to, err := url.Parse(target)
	if err != nil {
		t.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(to)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		rec := httptest.NewRecorder()
		proxy.ServeHTTP(rec, r)
		body := change(r.URL.Path, rec.Body.Bytes())
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(rec.Code)
		if _, err := w.Write(body); err != nil {
			t.Log(err)
		}
	}))
	t.Cleanup(s.Close)
	return s
}
