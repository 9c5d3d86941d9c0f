package api_test

import (
	"net/http"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/operator/api"
)

func TestTransactionListFollowsItsCursor(t *testing.T) {
	inVirtualTime(t, limits(), func(t *testing.T, w *fixture) {
		var first, second schema.TransactionPage
		w.get("/v0/explorer/transactions?namespace=42&limit=2", &first)
		w.get("/v0/explorer/transactions?namespace=42&before="+first.Next, &second)
		if len(first.Transactions) != 2 || string(first.Transactions[1].Start) != "world" {
			t.Errorf("first page: %+v", first)
		}
		if len(second.Transactions) != 1 || string(second.Transactions[0].Start) != "hello" || second.Next != "" {
			t.Errorf("second page: %+v", second)
		}
	})
}

func TestScanRoutesRejectInvalidParameters(t *testing.T) {
	w, hash := start(t, limits()), "0x"+strings.Repeat("ab", 32)
	for _, path := range []string{
		"transactions?limit=0", "transactions?limit=101", "transactions?before=-1", "transactions?before=1.x",
		"transactions?namespace=x", "rollup-transaction/0xab", "rollup-transaction/" + hash + "?lowest=x",
		"batch/0xab", "batch/" + hash + "?from=x", "history?last=2h",
	} {
		if status, _, body := w.call(http.MethodGet, "/v0/explorer/"+path, "", ""); status != http.StatusBadRequest {
			t.Errorf("%s: status %d, body %s", path, status, body)
		}
	}
}

func TestNamespaceNamesCheckCountsCharacters(t *testing.T) {
	for name, valid := range map[string]bool{"": false, strings.Repeat("é", 40): true, strings.Repeat("e", 41): false} {
		if err := (api.NamespaceNames{7: name}).Check(); (err == nil) != valid {
			t.Errorf("name %q: %v", name, err)
		}
	}
}

func TestNamespaceNamesAcceptQuotedIDs(t *testing.T) {
	for text, valid := range map[string]bool{
		`{901: a}`: true, `{"901": a}`: true, `{"0901": a}`: false, `{"one": a}`: false, `{901: a, "901": b}`: false,
	} {
		var names api.NamespaceNames
		if err := yaml.Unmarshal([]byte(text), &names); (err == nil) != valid || valid && names[901] != "a" {
			t.Errorf("%s: %v, %v", text, names, err)
		}
	}
}
