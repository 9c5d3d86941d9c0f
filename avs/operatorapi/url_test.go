package operatorapi_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/avs/operatorapi"
)

func TestNodeAcceptsVersionedURLAndHidesItsCredentials(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		t.Error("the client followed a redirect to another server")
	}))
	defer other.Close()
	routes := http.NewServeMux()
	routes.HandleFunc("/s3cret/v0/status", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "ok") })
	routes.HandleFunc("/s3cret/v0/closed", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	routes.Handle("/s3cret/v0/moved", http.RedirectHandler(other.URL, http.StatusFound))
	server := httptest.NewServer(routes)
	defer server.Close()
	for _, suffix := range []string{"", "/", "/v0", "/v0/", "/v0?key=s3cret"} {
		address := fmt.Sprintf("http://user:s3cret@%s/s3cret%s", server.Listener.Addr(), suffix)
		node := &operatorapi.Node{URL: address, Client: &http.Client{}}
		if body, err := node.Get(t.Context(), "/v0/status", 2); string(body) != "ok" {
			t.Errorf("%s: got %q, %v", address, body, err)
		}
		for _, path := range []string{"/v0/status", "/v0/closed", "/v0/moved"} {
			_, err := node.Get(t.Context(), path, 1)
			if err == nil || strings.Contains(fmt.Sprint(node, err), "s3cret") {
				t.Errorf("%s of %s: want an error without credentials, got %v", path, node, err)
			}
		}
	}
}
