package ethdial_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/espresso-avs/espresso/internal/httpx/ethdial"
)

func TestClientSendsCredentialsAndHidesThemInErrors(t *testing.T) {
	for name, respond := range map[string]func(w http.ResponseWriter, echo string){
		"closed connection": func(http.ResponseWriter, string) { panic(http.ErrAbortHandler) },
		"HTTP error":        func(w http.ResponseWriter, echo string) { http.Error(w, echo, http.StatusForbidden) },
		"JSON-RPC error": func(w http.ResponseWriter, echo string) {
			fmt.Fprintf(w, `{"jsonrpc": "2.0", "id": 1, "error": {"code": 1, "message": %q}}`, echo)
		},
	} {
		var received atomic.Int32
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, password, _ := r.BasicAuth()
			received.Store(int32(strings.Count(password+r.RequestURI, "s3cret")))
			respond(w, password+r.RequestURI)
		}))
		defer server.Close()
		for _, scheme := range []string{"http", "ws"} {
			client, err := ethdial.Client(t.Context(),
				fmt.Sprintf("%s://user:s3cret-a@%s/s3cret-b?key=s3cret-c", scheme, server.Listener.Addr()))
			if err == nil {
				_, err = client.ChainID(t.Context())
			}
			if n := received.Swap(0); n != 3 || err == nil || strings.Contains(err.Error(), "s3cret") {
				t.Errorf("%s over %s: sent %d of 3 credentials, and the error is %v", name, scheme, n, err)
			}
		}
	}
}
