package espressoapi_test

import (
	"encoding/json"
	"io"
	"net/http"
	"reflect"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// The test covers every route that looks up a block by payload hash. If several blocks have the same payload, the first
// one is returned.
func TestLookupByPayloadHash(t *testing.T) {
	node, url := server(t)
	var first *types.Block
	node.Do(func(c *apitest.Chain) {
		first = c.Blocks[1]
		c.Append(tx(7, "seven"), tx(42, "hello"), tx(42, "world"), tx(1<<40, "far")) // the same payload again
		c.Append()
	})
	hash := schema.PayloadHash(first.Header.Payload).String()
	for byPayload, byHeight := range map[string]string{
		"header/payload-hash/" + hash:                   "header/1",
		"block/payload-hash/" + hash:                    "block/1",
		"block/payload-hash/" + hash + "/namespace/42":  "block/1/namespace/42",
		"payload/hash/" + hash:                          "payload/1",
		"vid/common/payload-hash/" + hash:               "vid/common/1",
		"header/payload-hash/" + emptyPayload.String():  "header/0",
		"payload/hash/" + first.Header.Payload.String(): "payload/1",
	} {
		var got, want any
		get(t, url+"/v1/availability/"+byPayload, &got)
		if get(t, url+"/availability/"+byHeight, &want); !reflect.DeepEqual(got, want) {
			t.Errorf("%s\n got %v\nwant %v", byPayload, got, want)
		}
	}
	refused(t, url+"/v1/availability/header/payload-hash/"+schema.PayloadHash{1}.String(), http.StatusNotFound)
	refused(t, url+"/v1/availability/header/payload-hash/"+schema.BlockHash(first.Hash()).String(),
		http.StatusBadRequest)
}

var emptyPayload = schema.PayloadHash(savoiardi.EmptyCommitment)

// refused expects an error response in Espresso's format.
func refused(t *testing.T, url string, status int) {
	t.Helper()
	respond, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer respond.Body.Close()
	raw, err := io.ReadAll(respond.Body)
	if err != nil {
		t.Fatal(err)
	}
	var body struct {
		Custom *struct {
			Message string
			Status  int
		}
	}
	if err := json.Unmarshal(raw, &body); err != nil || respond.StatusCode != status || body.Custom == nil ||
		body.Custom.Status != status || body.Custom.Message == "" {
		t.Errorf("%s answers %s %s, want %d", url, respond.Status, raw, status)
	}
}

func TestBlockSummaryOmitsPayload(t *testing.T) {
	node, url := server(t)
	node.Do(func(c *apitest.Chain) { c.AppendGarbled(tx(42, "garbled")); c.Append() })
	type digest struct {
		Header       struct{ Fields struct{ Height int } }
		Hash         schema.BlockHash
		Size         int
		Transactions int `json:"num_transactions"`
		Namespaces   map[string]struct {
			Transactions int `json:"num_transactions"`
			Size         int
		}
	}
	var all []digest
	if get(t, url+"/v1/availability/block/summaries/0/5", &all); len(all) != 5 {
		t.Fatalf("%d blocks of 5", len(all))
	}
	if d := all[1]; d.Header.Fields.Height != 1 || d.Transactions != 4 || d.Namespaces["42"].Transactions != 2 ||
		d.Namespaces["42"].Size != 2*len("4444hello") || len(d.Namespaces) != 2 {
		t.Errorf("%+v", d)
	}
	if d := all[4]; d.Transactions != 0 || d.Size != 0 || d.Namespaces == nil || len(d.Namespaces) != 0 {
		t.Errorf("no codeword, so empty by rule: %+v", d)
	}
	var one digest
	if get(t, url+"/availability/block/summary/1", &one); !reflect.DeepEqual(one, all[1]) {
		t.Errorf("%+v", one)
	}
	refused(t, url+"/v1/availability/block/summaries/0/501", http.StatusBadRequest)
	refused(t, url+"/v1/availability/block/others/0/5", http.StatusNotFound)
}

func TestSyncStatusReportsRetainedRange(t *testing.T) {
	node, url := server(t)
	type resource struct {
		Missing int
		Ranges  []struct {
			Start, End int
			Status     string
		}
	}
	type status struct {
		Blocks, Leaves resource
		Common         resource `json:"vid_common"`
		MissingBlocks  *int     `json:"missing_blocks"`
		Pruned         *int     `json:"pruned_height"`
	}
	var all status
	get(t, url+"/v1/node/sync-status", &all)
	if all.Pruned != nil || len(all.Blocks.Ranges) != 1 || all.Blocks.Ranges[0].End != 3 || all.MissingBlocks == nil {
		t.Errorf("%+v", all)
	}
	node.Do(func(*apitest.Chain) { node.Keeps = 1 })
	var some status
	get(t, url+"/v1/node/sync-status", &some)
	if r := some.Blocks.Ranges; some.Pruned == nil || *some.Pruned != 0 || len(r) != 2 || r[0].Status != "Pruned" ||
		r[1].Status != "Present" || r[1].Start != 1 || !reflect.DeepEqual(some.Leaves, all.Leaves) {
		t.Errorf("%+v", some)
	}
	var oldest, same any
	get(t, url+"/v1/node/oldest-block", &oldest)
	if get(t, url+"/v1/availability/block/1", &same); !reflect.DeepEqual(oldest, same) {
		t.Errorf("%v", oldest)
	}
	node.Do(func(*apitest.Chain) { node.Keeps = 3 })
	if get(t, url+"/v1/node/oldest-block", &oldest); oldest != nil {
		t.Errorf("no payload is kept: %v", oldest)
	}
}

func TestBlockProofByTreeRoot(t *testing.T) {
	_, url := server(t)
	var h struct {
		Fields struct {
			Tree string `json:"block_merkle_tree_root"`
		}
	}
	get(t, url+"/v1/availability/header/2", &h)
	var got, want object
	get(t, url+"/v1/block-state/commit/"+h.Fields.Tree+"/1", &got)
	if get(t, url+"/v1/block-state/2/1", &want); !reflect.DeepEqual(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
	other := schema.Tagged("MERKLE_COMM", append(make([]byte, 40), 2, 0, 0, 0, 0, 0, 0, 0))
	refused(t, url+"/v1/block-state/commit/"+other+"/1", http.StatusNotFound)
	refused(t, url+"/v1/block-state/commit/"+schema.TxHash{}.String()+"/1", http.StatusBadRequest)
}

func TestStakeTableUsesEspressoFormat(t *testing.T) {
	_, url := server(t)
	type peers []struct {
		Entry struct {
			Key   string `json:"stake_key"`
			Stake string `json:"stake_amount"`
		} `json:"stake_table_entry"`
		State string `json:"state_ver_key"`
	}
	var table peers
	get(t, url+"/v1/node/stake-table/0", &table)
	if len(table) != 4 || table[0].Entry.Stake != "0x5" || !strings.HasPrefix(table[0].State, "SCHNORR_VER_KEY~") {
		t.Fatalf("%+v", table)
	}
	if tag, key, err := schema.ParseTagged(table[3].Entry.Key); tag != "BLS_VER_KEY" || len(key) != 64 || err != nil {
		t.Errorf("%s: %v", table[3].Entry.Key, err)
	}
	var now struct {
		Epoch int
		Table peers `json:"stake_table"`
	}
	if get(t, url+"/v1/node/da-stake-table/current", &now); now.Epoch != 0 || !reflect.DeepEqual(now.Table, table) {
		t.Errorf("%+v", now)
	}
	refused(t, url+"/v1/node/stake-table/99", http.StatusNotFound)
}

func TestUnsupportedRoutesReturnNotFoundWithHint(t *testing.T) {
	_, url := server(t)
	for _, path := range []string{"/catchup/2/2/blocks", "/catchup/2/2/account/0x00", "/catchup/2/leafchain",
		"/catchup/chain-config/CHAINCONFIG~AA", "/state-signature/block/2", "/light-client/leaf/2",
		"/light-client/namespace/0/2/42", "/availability/state-cert/1", "/availability/state-cert-v2/1",
		"/availability/cert2/2", "/availability/incorrect-encoding-proof/2/42", "/node/vid/share/2",
		"/node/validators/0", "/node/all-validators/0/0/9", "/node/participation/vote/current", "/fee-state/2/0x00",
		"/reward-state-v2/reward-claim-input/2/0x00", "/reward-state/proof/latest/0x00", "/token/circulating-supply",
		"/config/hotshot"} {
		refused(t, url+"/v1"+path, http.StatusNotFound)
		refused(t, url+path, http.StatusNotFound)
	}
	if status := ask(t, http.MethodPost, url+"/v1/catchup/2/2/accounts", "[]", nil); status != http.StatusNotFound {
		t.Errorf("accounts to catch up: %d", status)
	}
	account := types.Address{1}.String()
	for path, want := range map[string]any{
		"/node/block-reward":                                nil,
		"/fee-state/fee-balance/latest/" + account:          nil,
		"/reward-state-v2/reward-balance/latest/" + account: nil,
		"/reward-state/reward-balance/2/" + account:         nil,
		"/reward-state-v2/reward-amounts/2/0/100":           []any{},
		"/reward-state-v2/block-height":                     2.0,
		"/status/block-height":                              3.0,
		"/node/payloads/size/namespace/42":                  18.0,
	} {
		var got any
		if get(t, url+path, &got); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %v, want %v", path, got, want)
		}
	}
	var health struct{ Status string }
	if get(t, url+"/v1/healthcheck", &health); health.Status != "Available" {
		t.Errorf("%+v", health)
	}
	for _, path := range []string{"success-rate", "time-since-last-decide"} {
		var got, want float64
		get(t, url+"/v1/status/"+path, &got)
		if get(t, url+"/v0/status/"+path, &want); got > want || got == 0 {
			t.Errorf("%s: %g, want %g", path, got, want)
		}
	}
}
