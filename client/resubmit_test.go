package client_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/operator/httplimit/pipetest"
)

// namedNodes is a handler for nodes that behave as their host names indicate.
type namedNodes struct {
	mu       sync.Mutex // guards accepted
	accepted []string
}

func (n *namedNodes) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var tx schema.Transaction
	if json.NewDecoder(r.Body).Decode(&tx) != nil || strings.HasPrefix(r.Host, "failing") {
		http.NotFound(w, r)
		return
	}
	select {
	case <-r.Context().Done():
		return
	case <-time.After(map[string]time.Duration{"slow": time.Second, "hung": time.Hour}[r.Host]):
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.accepted = append(n.accepted, r.Host)
	json.NewEncoder(w).Encode(schema.TxHash(payload.Transaction{Namespace: 9, Data: tx.Payload}.Hash()))
}

func TestResubmitSendsCopiesToThreeNodes(t *testing.T) {
	for _, c := range []struct {
		nodes, want string
		data        []byte
	}{
		{nodes: "a", want: "a"},
		{nodes: "a b c d", want: "a b c"},
		{nodes: "failing a b c d", want: "a b c"},
		{nodes: "hung slow a", want: "a slow"},
		{nodes: "failing1 failing2 failing3 failing4"},
		{nodes: "a b c", want: "a", data: fair.Submission([]byte("each copy could be delivered"))},
	} {
		synctest.Test(t, func(t *testing.T) {
			listener, nodes := pipetest.New(), &namedNodes{}
			serveUntilEnd(t, listener, nodes)
			var urls []string
			for host := range strings.FieldsSeq(c.nodes) {
				urls = append(urls, "http://"+host)
			}
			sender, err := client.New(urls, client.WithHTTP(listener.Client()))
			if err != nil {
				t.Fatal(err)
			}
			began := time.Now()
			_, err = sender.Resubmit(t.Context(), 9, c.data)
			if (err != nil) != (c.want == "") || time.Since(began) > 0 {
				t.Errorf("%s: returned %v after %v", c.nodes, err, time.Since(began))
			}
			time.Sleep(time.Minute)
			nodes.mu.Lock()
			defer nodes.mu.Unlock()
			accepted, failed := sender.Submissions()
			if slices.Sort(nodes.accepted); strings.Join(nodes.accepted, " ") != c.want || accepted+failed != 1 {
				t.Errorf("%s: %v have a copy, which counts as %d submissions", c.nodes, nodes.accepted, accepted+failed)
			}
		})
	}
}
