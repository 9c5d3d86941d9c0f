package rollup

import (
	"bytes"
	"net/http"
	"net/url"
	"testing"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

// readingOperators is like droppingOperators, but forwards reads to a server.
type readingOperators struct {
	*droppingOperators
	server *url.URL
}

func (o readingOperators) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method == http.MethodPost {
		return o.droppingOperators.RoundTrip(r)
	}
	r = r.Clone(r.Context())
	r.URL.Host = o.server.Host
	return http.DefaultTransport.RoundTrip(r)
}

// Copies with different ciphertexts would all be ordered and decrypted.
func TestOverdueBatchIsEncryptedOnceForAllOperators(t *testing.T) {
	w := newProtectedWorld(t, client.Protection{Encrypted: true})
	server, err := url.Parse(w.server.URL)
	ok(t, err)
	operators := readingOperators{&droppingOperators{received: map[string][][]byte{}}, server}
	n := &Node{genesis: w.genesis}
	n.from.Verifier = client.NewFollower(client.NewChain(w.seq.Domain, w.Start.Params, w.seq.Table(0)))
	n.from.Nodes, err = client.New([]string{"http://first", "http://second"},
		client.WithHTTP(&http.Client{Transport: operators}))
	ok(t, err)
	batch := []byte("a batch that must stay secret")
	ok(t, n.protectedSubmit()(t.Context(), batch, true))
	var first, second [][]byte
	avstest.Until(t, func() bool {
		operators.mu.Lock()
		defer operators.mu.Unlock()
		first, second = operators.received["first"], operators.received["second"]
		return len(first)+len(second) >= 2
	})
	if len(first) != 1 || len(second) != 1 || !bytes.Equal(first[0], second[0]) {
		t.Fatalf("the operators did not get one copy each of the same bytes, but %d and %d", len(first), len(second))
	}
	if !encrypted.IsCiphertext(first[0]) || bytes.Contains(first[0], batch) {
		t.Error("the batch is not encrypted")
	}
}
