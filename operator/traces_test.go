package operator

import (
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// A collector must see a transaction's lifecycle under its hash, and all operators' spans for a view in one trace.
func TestTracesCoverTransactionLifecycle(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	traced := func(c *Config) { c.Traces.Collector, c.Traces.Share = "http://"+serverAddress, 1 }
	runCluster(t, 4, traced, func(t *testing.T, w *cluster) {
		var mu sync.Mutex
		names, views := map[string][]string{}, map[string]int{} // Keyed by trace ID.
		go http.Serve(w.listenForNodes(), http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			var request struct {
				ResourceSpans []struct {
					ScopeSpans []struct {
						Spans []struct{ TraceID, Name string }
					}
				}
			}
			if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
				t.Error(err)
				return
			}
			mu.Lock()
			defer mu.Unlock()
			for _, s := range request.ResourceSpans[0].ScopeSpans[0].Spans {
				if s.Name == "view" {
					views[s.TraceID]++
				}
				names[s.TraceID] = append(names[s.TraceID], s.Name)
			}
		}))
		w.runAll()
		w.await(0, 1)
		answer, err := http.Post("http://"+w.nodes[0].API()+"/v0/submit/submit", "application/json",
			strings.NewReader(`{"namespace": 7, "payload": "AQID"}`))
		if err != nil || answer.StatusCode != http.StatusOK {
			t.Fatal(answer, err)
		}
		answer.Body.Close()
		tx := payload.Transaction{Namespace: 7, Data: []byte{1, 2, 3}}.Hash()
		w.awaitTransaction(0, tx)
		w.await(0, w.nodes[0].disk.Tip().Height)
		for i := range w.nodes {
			w.stop(i) // Stopping a node flushes its spans.
		}
		mu.Lock()
		defer mu.Unlock()
		if got := strings.Join(names[tx.String()[2:34]], " "); got != "transaction mempool consensus index" {
			t.Errorf("the transaction's trace has %q", got)
		}
		shared := 0
		for _, said := range views {
			if said == len(w.nodes) {
				shared++
			}
		}
		if shared == 0 {
			t.Errorf("no view was told by all: %v", views)
		}
	})
}
