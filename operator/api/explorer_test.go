package api_test

import (
	"bytes"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/marketplace/marketview"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/explorer"
	"github.com/espresso-avs/espresso/operator/page"
)

// hostile is a cross-site scripting payload.
const hostile = `</script><img src=x onerror=alert(1)>&"'`

func TestPageHasContentSecurityPolicy(t *testing.T) {
	w := start(t, limits())
	status, header, body := w.call(http.MethodGet, "/", "", "")
	p, err := page.Load()
	if err != nil {
		t.Fatal(err)
	}
	if status != http.StatusOK || header.Get("Content-Type") != "text/html; charset=utf-8" ||
		!bytes.Equal(body, p.HTML) {
		t.Errorf("GET /: %d %s, %d bytes", status, header.Get("Content-Type"), len(body))
	}
	if header.Get("Content-Security-Policy") != p.Policy || header.Get("X-Content-Type-Options") != "nosniff" {
		t.Errorf("GET /: %v", header)
	}
}

// If the page requested a route that does not exist, it would show a blank view.
func TestPageUsesOnlyServedRoutes(t *testing.T) {
	p, err := page.Load()
	if err != nil {
		t.Fatal(err)
	}
	served := []*regexp.Regexp{regexp.MustCompile("^" + marketview.Path + "$")} // the daemon adds this route
	for r := range api.ServedRoutes() {
		_, path, _ := strings.Cut(r, " ")
		path = regexp.MustCompile(`\{[a-z]+\}`).ReplaceAllString(path, "[^/]+")
		served = append(served, regexp.MustCompile("^"+path+"$"))
	}
	asked := regexp.MustCompile("['\"`](v0/[^'\"`?]*)").FindAllStringSubmatch(string(p.HTML), -1)
	if len(asked) < 15 {
		t.Fatalf("the page asks for %d paths only", len(asked))
	}
	for _, m := range asked {
		path := "/" + regexp.MustCompile(`\$\{[^}]*\}`).ReplaceAllString(m[1], "1")
		if strings.HasSuffix(path, "/") { // the page appends a parameter
			path += "1"
		}
		if !slices.ContainsFunc(served, func(r *regexp.Regexp) bool { return r.MatchString(path) }) {
			t.Errorf("the page asks for %s, which nobody serves", path)
		}
	}
}

func TestExplorerEscapesUntrustedText(t *testing.T) {
	w := start(t, limits())
	w.node.Do(func(c *apitest.Chain) {
		c.Append(tx(1<<64-1, hostile))
		c.Append()
		c.Append()
		w.node.State.Name = hostile
		w.node.State.Faults = []api.Fault{{At: time.Unix(1, 0), Reason: hostile, Detail: hostile}}
		w.node.Known = map[types.Address]explorer.Peer{c.Committee.Operator(0): {Name: hostile, Version: hostile}}
	})
	const last = "namespace/18446744073709551615"
	for _, path := range []string{"live", "totals", "contents/5", last, "blocks/1/5", "evidence"} {
		status, header, body := w.call(http.MethodGet, "/v0/explorer/"+path, "", "")
		if status != http.StatusOK || header.Get("Content-Type") != "application/json" ||
			bytes.ContainsAny(body, "<>&") {
			t.Errorf("%s: %d %s", path, status, body)
		}
	}
	var totals schema.Totals
	w.get("/v0/explorer/totals", &totals)
	if o := totals.Operators[0]; o.Name != hostile || o.Blocks == 0 {
		t.Errorf("operator 0 is %+v", o)
	}
	var rollup schema.NamespaceActivity
	w.get("/v0/explorer/"+last, &rollup)
	if rollup.ID != 1<<64-1 || len(rollup.Latest) != 1 || string(rollup.Latest[0].Start) != hostile {
		t.Errorf("namespace 2^64-1 has %+v", rollup)
	}
}

func TestTransactionStateFollowsLifecycle(t *testing.T) {
	w := start(t, limits())
	hash := schema.TxHash(tx(9, "new").Hash())
	state := func() (s schema.TransactionState) {
		t.Helper()
		w.get("/v0/explorer/transaction/"+hash.String(), &s)
		if s.Hash != hash {
			t.Errorf("state of %s", s.Hash)
		}
		return s
	}
	if s := state(); s.State != schema.StateUnknown || s.Height != nil {
		t.Errorf("before it is submitted: %+v", s)
	}
	const body = `{"namespace":9,"payload":"bmV3"}`
	if status, _, answer := w.call(http.MethodPost, "/v0/submit/submit", "application/json",
		body); status != http.StatusOK {
		t.Fatalf("submit: %d %s", status, answer)
	}
	if s := state(); s.State != schema.StateWaiting || s.Height != nil {
		t.Errorf("submitted: %+v", s)
	}
	w.node.Propose()
	w.node.Do(func(c *apitest.Chain) { c.Append(); c.Append() })
	if s := state(); s.State != schema.StateDecided || s.Height == nil || *s.Height != 5 {
		t.Errorf("decided: %+v", s)
	}
}

func TestExplorerSummarizesBlocks(t *testing.T) {
	w := start(t, limits())
	var blocks []schema.BlockSummary
	w.get("/v0/explorer/blocks/1/4", &blocks)
	if len(blocks) != 3 || blocks[0].Transactions != 3 || blocks[1].Size != 0 || len(blocks[0].Signers) != 4 ||
		blocks[2].Signers == nil {
		t.Errorf("blocks %+v", blocks)
	}
	var inside schema.BlockContents
	w.get("/v0/explorer/contents/1", &inside)
	if len(inside.Namespaces) != 2 || len(inside.Transactions) != 3 ||
		inside.Transactions[2].Hash != schema.TxHash(tx(42, "world").Hash()) {
		t.Errorf("contents %+v", inside)
	}
	var rollup schema.NamespaceData
	w.get("/v0/availability/block/1/namespace/42", &rollup)
	if len(rollup.Hashes) != 2 || rollup.Hashes[1] != inside.Transactions[2].Hash {
		t.Errorf("hashes of a namespace %v", rollup.Hashes)
	}
	w.node.Do(func(*apitest.Chain) {
		w.node.Cases = []api.Evidence{
			{ID: types.Hash{1}, Slot: types.Slot{View: 2}}, {ID: types.Hash{2}, Slot: types.Slot{View: 99}},
		}
	})
	var cases []schema.EvidenceSummary
	w.get("/v0/explorer/evidence", &cases)
	if len(cases) != 2 || cases[0].ID != (types.Hash{2}) || cases[0].Timestamp != 0 ||
		cases[1].Timestamp != blocks[1].Timestamp {
		t.Errorf("evidence %+v", cases)
	}
}

func TestExplorerReturnsOnlyRequestedOperators(t *testing.T) {
	w := start(t, limits())
	var all, one []schema.BlockSummary
	var totals, first schema.Totals
	w.get("/v0/explorer/blocks/1/3", &all)
	w.get("/v0/explorer/totals", &totals)
	for i, o := range totals.Operators {
		w.get("/v0/explorer/blocks/1/3?operator="+o.Operator.String(), &one)
		want := slices.DeleteFunc(slices.Clone(all[0].Signers), func(s uint32) bool { return s != uint32(i) })
		if !slices.Equal(one[0].Signers, want) {
			t.Errorf("operator %d: signers %v, want %v", i, one[0].Signers, want)
		}
		w.get("/v0/explorer/totals?limit=0&operator="+o.Operator.String(), &first)
		if len(first.Operators) != 1 || first.Operators[0] != o {
			t.Errorf("operator %d: totals %+v", i, first.Operators)
		}
	}
	for _, path := range []string{"totals?limit=x", "totals?offset=-1", "totals?operator=0x", "blocks/1/3?operator=1"} {
		if status, _, _ := w.call(http.MethodGet, "/v0/explorer/"+path, "", ""); status != http.StatusBadRequest {
			t.Errorf("%s: status %d", path, status)
		}
	}
}
