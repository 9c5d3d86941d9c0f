package espressoapi_test

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/espressoapi"
)

func tx(ns types.NamespaceID, text string) payload.Transaction {
	return payload.Transaction{Namespace: ns, Data: []byte(text)}
}

// object is a JSON object, decoded without this package's types.
type object = map[string]any

// server serves a chain whose block 1 has transactions of three rollups, one of them above 2^32-1, and whose block 2 is
// empty.
func server(t *testing.T) (*apitest.Node, string) {
	t.Helper()
	chain := apitest.NewChain(t, 1, 5, 5, 5, 5)
	chain.Epochs.MaxPayload = 16 << 20
	chain.Append(tx(7, "seven"), tx(42, "hello"), tx(42, "world"), tx(1<<40, "far"))
	chain.Append()
	chain.Append()
	node := apitest.NewNode(chain, mempool.Limits{Bytes: 6000, NamespaceBytes: 3000, TxBytes: 1000, Decided: 100})
	limits := api.DefaultLimits()
	s, err := api.New(node, prometheus.NewRegistry(), zerolog.Nop(), time.Now, limits)
	if err != nil {
		t.Fatal(err)
	}
	s.Mount(espressoapi.Routes(node, limits))
	web := httptest.NewServer(s.Handler())
	t.Cleanup(web.Close)
	return node, web.URL
}

func ask(t *testing.T, method, url, body string, into any) int {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	respond, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer respond.Body.Close()
	raw, err := io.ReadAll(respond.Body)
	if err != nil {
		t.Fatal(err)
	}
	if respond.StatusCode == http.StatusOK {
		if err := json.Unmarshal(raw, into); err != nil {
			t.Fatalf("%s: %v", raw, err)
		}
	}
	return respond.StatusCode
}

func get(t *testing.T, url string, into any) {
	t.Helper()
	if status := ask(t, http.MethodGet, url, "", into); status != http.StatusOK {
		t.Fatalf("%s answers %d", url, status)
	}
}

// Espresso's decoders reject a header in which one of these fields is missing or null.
func TestHeaderHasRequiredFields(t *testing.T) {
	_, url := server(t)
	var h struct {
		Version object
		Fields  object
	}
	get(t, url+"/v1/availability/header/1", &h)
	if want := (object{"Version": object{"major": 0.0, "minor": 4.0}}); !reflect.DeepEqual(h.Version, want) {
		t.Errorf("version %v", h.Version)
	}
	for _, name := range []string{"chain_config", "height", "timestamp", "timestamp_millis", "l1_head", "l1_finalized",
		"payload_commitment", "builder_commitment", "ns_table", "block_merkle_tree_root", "fee_merkle_tree_root",
		"fee_info", "reward_merkle_tree_root", "total_reward_distributed"} {
		if h.Fields[name] == nil {
			t.Errorf("no %s", name)
		}
	}
	config := object{"chain_config": object{"Left": object{"chain_id": "31337", "max_block_size": "16777216",
		"base_fee": "0", "fee_contract": nil, "fee_recipient": types.Address{}.String(), "stake_table_contract": nil}}}
	if !reflect.DeepEqual(h.Fields["chain_config"], config) {
		t.Errorf("chain_config %v", h.Fields["chain_config"])
	}
	l1 := object{"number": 7.0, "timestamp": "0x0", "hash": types.Hash{7}.String()}
	if !reflect.DeepEqual(h.Fields["l1_finalized"], l1) {
		t.Errorf("l1_finalized %v", h.Fields["l1_finalized"])
	}
	root, _ := h.Fields["block_merkle_tree_root"].(string)
	if tag, value, err := schema.ParseTagged(root); tag != "MERKLE_COMM" || len(value) != 48 || err != nil {
		t.Errorf("block_merkle_tree_root %s: %v", root, err)
	}
	var many []object
	if get(t, url+"/availability/header/0/3", &many); len(many) != 3 {
		t.Errorf("%d headers of 3", len(many))
	}
}

// The payload is parsed as Espresso's payload.rs does, with a namespace table and one transaction table per namespace.
func TestPayloadUsesEspressoLayout(t *testing.T) {
	_, url := server(t)
	var p struct {
		Size int
		Data struct {
			Raw []byte                 `json:"raw_payload"`
			NS  struct{ Bytes []byte } `json:"ns_table"`
		}
	}
	get(t, url+"/v1/availability/payload/1", &p)
	word := func(b []byte, i int) int { return int(binary.LittleEndian.Uint32(b[4*i:])) }
	var got []payload.Transaction
	table, start := p.Data.NS.Bytes, 0
	for i := range word(table, 0) {
		id, end := word(table, 1+2*i), word(table, 2+2*i)
		part := p.Data.Raw[start:end]
		bodies, from := part[4+4*word(part, 0):], 0
		for j := range word(part, 0) {
			to := word(part, 1+j)
			got = append(got, tx(types.NamespaceID(id), string(bodies[from:to])))
			from = to
		}
		start = end
	}
	want := []payload.Transaction{tx(7, "seven"), tx(42, "hello"), tx(42, "world")}
	if !reflect.DeepEqual(got, want) || start != p.Size {
		t.Errorf("%d of %d bytes: %v", start, p.Size, got)
	}
}

type namespace struct {
	Proof        *struct{ Savoiardi []byte }
	Transactions []schema.Transaction
}

func (n namespace) texts() (out []string) {
	for _, tx := range n.Transactions {
		out = append(out, string(tx.Payload))
	}
	return out
}

func TestNamespaceByHeightAndRange(t *testing.T) {
	_, url := server(t)
	var one namespace
	get(t, url+"/v1/availability/block/1/namespace/42", &one)
	if !slices.Equal(one.texts(), []string{"hello", "world"}) || one.Proof == nil {
		t.Fatalf("%+v", one)
	}
	if p, err := payload.DecodeProof(one.Proof.Savoiardi); err != nil || !p.Present {
		t.Errorf("proof: %v", err)
	}
	var all []namespace
	get(t, url+"/v1/availability/block/0/3/namespace/42", &all)
	if len(all) != 3 || len(all[0].Transactions) != 0 || !slices.Equal(all[1].texts(), one.texts()) ||
		all[2].Proof != nil || all[2].Transactions == nil {
		t.Errorf("%+v", all)
	}
	var common object
	if get(t, url+"/v1/availability/vid/common/1", &common); common["common"] == nil {
		t.Errorf("%v", common)
	}
}

// Submitting a duplicate must return its hash, because Espresso's batchers resend a transaction until they see it in a
// block.
func TestSubmitReturnsHashForDuplicate(t *testing.T) {
	node, url := server(t)
	const body = `{"namespace": 9, "payload": "bmluZQ=="}`
	want, got := schema.TxHash(tx(9, "nine").Hash()), schema.TxHash{}
	submit := func() {
		t.Helper()
		got = schema.TxHash{}
		if status := ask(t, http.MethodPost, url+"/v1/submit/submit", body, &got); status != 200 || got != want {
			t.Errorf("%d, %s", status, got)
		}
	}
	submit()
	submit()
	node.Propose()
	node.Do(func(c *apitest.Chain) { c.Append() })
	submit()
	var found struct {
		Transaction schema.Transaction
		Height      uint64 `json:"block_height"`
	}
	get(t, url+"/v1/availability/transaction/hash/"+want.String(), &found)
	if found.Height != 4 || string(found.Transaction.Payload) != "nine" {
		t.Errorf("%+v", found)
	}
	if status := ask(t, http.MethodPost, url+"/v0/submit/submit", body, &got); status != http.StatusConflict {
		t.Errorf("/v0 answers %d", status)
	}
}

func TestStreamsAreWebSockets(t *testing.T) {
	node, url := server(t)
	conn, respond, err := websocket.DefaultDialer.DialContext(t.Context(),
		strings.Replace(url, "http", "ws", 1)+"/availability/stream/transactions/0/namespace/42", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer respond.Body.Close()
	defer conn.Close()
	next := func() (v struct {
		Transaction schema.Transaction
		Hash        schema.TxHash
		Index       int
		Height      int `json:"block_height"`
	}) {
		t.Helper()
		if err := conn.ReadJSON(&v); err != nil {
			t.Fatal(err)
		}
		return v
	}
	if v := next(); string(v.Transaction.Payload) != "hello" || v.Height != 1 || v.Index != 1 {
		t.Errorf("%+v", v)
	}
	if v := next(); string(v.Transaction.Payload) != "world" || v.Hash != schema.TxHash(tx(42, "world").Hash()) {
		t.Errorf("%+v", v)
	}
	node.Do(func(c *apitest.Chain) {
		c.Append(tx(42, "later"))
		c.Append()
	})
	if v := next(); string(v.Transaction.Payload) != "later" || v.Height != 4 {
		t.Errorf("%+v", v)
	}
}

func TestHeaderWindowSelectsByTime(t *testing.T) {
	node, url := server(t)
	node.Do(func(c *apitest.Chain) {
		c.Wait(2 * time.Second)
		c.Append() // block 4, two seconds later
		c.Wait(2 * time.Second)
		c.Append()
		c.Append()
	})
	type numbered struct{ Fields struct{ Height int } }
	var w struct {
		Window     []numbered
		Prev, Next *numbered
	}
	get(t, url+"/v1/node/header/window/1700000001/1700000004", &w)
	if len(w.Window) != 1 || w.Window[0].Fields.Height != 4 || w.Prev.Fields.Height != 3 || w.Next.Fields.Height != 5 {
		t.Errorf("%+v", w)
	}
	w.Window, w.Prev, w.Next = nil, nil, nil
	get(t, url+"/v1/node/header/window/from/0/1700000001", &w)
	if len(w.Window) != 4 || w.Prev != nil || w.Next.Fields.Height != 4 {
		t.Errorf("%+v", w)
	}
	if status := ask(t, http.MethodGet, url+"/v1/node/header/window/1800000000/1800000001", "", &w); status != 404 {
		t.Errorf("the future answers %d", status)
	}
}

func TestBlockSummaries(t *testing.T) {
	_, url := server(t)
	type respond struct {
		Blocks []struct {
			Height, Size int
			Transactions int `json:"num_transactions"`
		} `json:"block_summaries"`
	}
	var latest, all respond
	get(t, url+"/v1/explorer/blocks/latest/1", &latest)
	if len(latest.Blocks) != 1 || latest.Blocks[0].Height != 2 {
		t.Errorf("%+v", latest)
	}
	get(t, url+"/v1/explorer/blocks/1/100", &all)
	if len(all.Blocks) != 2 || all.Blocks[0].Transactions != 4 || all.Blocks[1].Height != 0 {
		t.Errorf("%+v", all)
	}
}

// Espresso's batchers can submit to builders, so every operator serves those routes.
func TestBuilderRoutesAcceptTransactions(t *testing.T) {
	node, url := server(t)
	var hashes []schema.TxHash
	list := `[{"namespace": 9, "payload": "b25l"}, {"namespace": 9, "payload": "dHdv"}]`
	if status := ask(t, http.MethodPost, url+"/v1/txn_submit/batch", list, &hashes); status != 200 ||
		len(hashes) != 2 || hashes[1] != schema.TxHash(tx(9, "two").Hash()) {
		t.Fatalf("%d, %v", status, hashes)
	}
	var one schema.TxHash
	if status := ask(t, http.MethodPost, url+"/txn_submit/submit", `{"namespace": 9, "payload": "b25l"}`,
		&one); status != 200 || one != hashes[0] {
		t.Errorf("%d, %s", status, one)
	}
	if status := ask(t, http.MethodPost, url+"/v1/txn_submit/batch", `{}`, &hashes); status != 400 {
		t.Errorf("no list: %d", status)
	}
	became := func(hash schema.TxHash) (v any) {
		t.Helper()
		get(t, url+"/v1/txn_submit/status/"+hash.String(), &v)
		return v
	}
	if v := became(one); v != "Pending" {
		t.Errorf("waiting: %v", v)
	}
	node.Propose()
	node.Do(func(c *apitest.Chain) { c.Append() })
	if v := became(one); !reflect.DeepEqual(v, object{"Sequenced": object{"leaf": 4.0}}) {
		t.Errorf("decided: %v", v)
	}
	if v := became(schema.TxHash{1}); v != "Unknown" {
		t.Errorf("never sent: %v", v)
	}
}

func TestLeafByHeightHashAndRange(t *testing.T) {
	_, url := server(t)
	type leaf struct {
		Leaf struct {
			Justify struct {
				Leaf schema.BlockHash `json:"leaf_commitment"`
			} `json:"justify_qc"`
			Parent schema.BlockHash                      `json:"parent_commitment"`
			Header struct{ Fields struct{ Height int } } `json:"block_header"`
		}
		QC *struct {
			Leaf schema.BlockHash `json:"leaf_commitment"`
		}
	}
	var all []leaf
	get(t, url+"/v1/availability/leaf/0/3", &all)
	if len(all) != 3 || all[1].QC == nil || all[2].QC != nil {
		t.Fatalf("%+v", all)
	}
	for i := 1; i < 3; i++ {
		if at := all[i].Leaf; at.Parent != at.Justify.Leaf || at.Parent != all[i-1].QC.Leaf ||
			at.Header.Fields.Height != i {
			t.Errorf("%+v", at)
		}
	}
	var found leaf
	get(t, url+"/v1/availability/leaf/hash/"+all[1].QC.Leaf.String(), &found)
	if !reflect.DeepEqual(found, all[1]) {
		t.Errorf("%+v", found)
	}
	var own schema.Leaf
	get(t, url+"/v0/availability/leaf/hash/"+all[1].QC.Leaf.String(), &own)
	if own.Header.Fields.Height != 1 {
		t.Errorf("/v0: %+v", own)
	}
}

func TestTransactionSummaries(t *testing.T) {
	node, url := server(t)
	node.Do(func(c *apitest.Chain) {
		c.Append(tx(42, "later"))
		c.Append()
	})
	short := func(path string) (out []string) {
		t.Helper()
		var v struct {
			List []struct{ Height, Offset int } `json:"transaction_summaries"`
		}
		get(t, url+"/v1/explorer/transactions"+path, &v)
		for _, one := range v.List {
			out = append(out, fmt.Sprint(one.Height, ".", one.Offset))
		}
		return out
	}
	world := schema.TxHash(tx(42, "world").Hash()).String()
	for path, want := range map[string][]string{
		"/latest/3":                     {"4.0", "1.3", "1.2"},
		"/latest/9/namespace/42":        {"4.0", "1.2", "1.1"},
		"/latest/9/block/1":             {"1.3", "1.2", "1.1", "1.0"},
		"/from/1/1/9":                   {"1.1", "1.0"},
		"/hash/" + world + "/1":         {"1.2"},
		"/hash/" + world + "/9/block/4": nil,
	} {
		if got := short(path); !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v", path, got, want)
		}
	}
	var first struct {
		Summary struct {
			Latest       struct{ Height int } `json:"latest_block"`
			Genesis      struct{ Blocks int } `json:"genesis_overview"`
			Transactions []any                `json:"latest_transactions"`
			Histograms   map[string][]int
		} `json:"explorer_summary"`
	}
	get(t, url+"/v1/explorer/explorer-summary", &first)
	if s := first.Summary; s.Latest.Height != 4 || s.Genesis.Blocks != 5 || len(s.Transactions) != 5 ||
		!slices.Equal(s.Histograms["block_heights"], []int{1, 2, 3, 4}) || len(s.Histograms["block_time"]) != 4 {
		t.Errorf("%+v", s)
	}
	var found struct {
		Result struct{ Blocks, Transactions []any } `json:"search_results"`
	}
	get(t, url+"/v1/explorer/search/"+world, &found)
	if len(found.Result.Transactions) != 1 || len(found.Result.Blocks) != 0 {
		t.Errorf("%+v", found)
	}
	get(t, url+"/v1/explorer/search/"+schema.BlockHash{1}.String(), &found)
	if len(found.Result.Transactions)+len(found.Result.Blocks) != 0 {
		t.Errorf("a stranger: %+v", found)
	}
}

func TestCountAndSizeOfRange(t *testing.T) {
	_, url := server(t)
	for path, want := range map[string]int{
		"transactions/count": 4, "transactions/count/1": 4, "transactions/count/2/2": 0,
		"transactions/count/namespace/42": 2, "transactions/count/namespace/42/0": 0,
		"payloads/size/7/0/2": len("seven") + 4, "payloads/size/0": 0,
	} {
		var got int
		if get(t, url+"/v1/node/"+path, &got); got != want {
			t.Errorf("%s: %d, want %d", path, got, want)
		}
	}
}
