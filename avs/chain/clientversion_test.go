package chain_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/chain"
)

func TestObserveClientReportsNameAndVersion(t *testing.T) {
	for response, want := range map[string]string{
		`"result":"Geth/v1.17.11-stable/linux-amd64/go1.26.8"`: "Geth/v1.17.11-stable",
		`"result":"anvil/v1.7.1"`:                              "anvil/v1.7.1",
		`"result":"` + strings.Repeat("x", 500) + `"`:          strings.Repeat("x", 32),
		`"result":""`: "unknown",
		`"error":{"code":-32601,"message":"method not found"}`: "unknown",
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var request struct {
				ID     json.RawMessage
				Method string
			}
			if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
				t.Error(err)
			}
			body := map[string]string{"eth_chainId": `"result":"0x1"`, "web3_clientVersion": response,
				"eth_getBlockByNumber": `"result":null`}[request.Method]
			_, _ = fmt.Fprintf(w, `{"jsonrpc":"2.0","id":%s,%s}`, request.ID, body)
		}))
		var got string
		reader, _, _ := newReader(t, chain.Config{URLs: []string{server.URL}, ChainID: 1,
			ObserveClient: func(method, client string, _ time.Duration) { got = method + " " + client }})
		_, _ = reader.Finalized(t.Context()) // the server has no blocks, but the request is observed
		server.Close()
		if got != "eth_getBlockByNumber "+want {
			t.Errorf("response %s: observed %q, want client %q", response, got, want)
		}
	}
}
