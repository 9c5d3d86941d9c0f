package traces

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// seen holds the fields of a span that the test collector reads.
type seen struct {
	TraceID, SpanID, ParentSpanID, Name string
	StartTimeUnixNano, EndTimeUnixNano  int64 `json:",string"`
}

func spansOf(t *testing.T, body []byte) (out []seen) {
	t.Helper()
	var request struct {
		ResourceSpans []struct{ ScopeSpans []struct{ Spans []seen } }
	}
	if err := json.Unmarshal(body, &request); err != nil {
		t.Fatal(err)
	}
	for _, r := range request.ResourceSpans {
		for _, s := range r.ScopeSpans {
			out = append(out, s.Spans...)
		}
	}
	return out
}

func tracer(collector string) (*Tracer, *[]schema.L1Checkpoint) {
	known := new([]schema.L1Checkpoint)
	return New(Config{Settings: Settings{Collector: collector, Share: 1}, Self: types.Address{1}, Now: time.Now,
		Checkpoints: func() []schema.L1Checkpoint { return *known }, Log: zerolog.Nop()}), known
}

// drain returns the queued spans.
func drain(t *testing.T, of *Tracer) []seen {
	t.Helper()
	var spans []span
	for len(of.queue) > 0 {
		spans = append(spans, <-of.queue)
	}
	body, err := of.request(spans)
	if err != nil {
		t.Fatal(err)
	}
	return spansOf(t, body)
}

// The trace ID must be the transaction's hash, and the spans must follow each other.
func TestTracerPutsTransactionInOneTrace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr, known := tracer("http://127.0.0.1:1")
		tx, foreign := types.Hash{0xab, 1}, types.Hash{0xcd, 2}
		began := time.Now()
		tr.Submitted(tx)
		time.Sleep(time.Second)
		b := &types.Block{}
		b.Height, b.Header.TimestampMs = 7, uint64(time.Now().UnixMilli())
		time.Sleep(time.Second)
		tr.Decided(b)
		time.Sleep(time.Second)
		tr.Indexed(b, []types.Hash{foreign, tx})
		*known = []schema.L1Checkpoint{{Height: 6}, {Height: 9, Timestamp: uint64(began.Unix()) + 60}}
		time.Sleep(time.Minute)
		tr.checkpointed(*known)

		parts := map[string][2]time.Duration{}
		for _, s := range drain(t, tr) {
			if s.TraceID == "ab010000000000000000000000000000" {
				parts[s.Name] = [2]time.Duration{time.Duration(s.StartTimeUnixNano - began.UnixNano()),
					time.Duration(s.EndTimeUnixNano - began.UnixNano())}
			} else if s.Name != "block" {
				t.Errorf("%s of a transaction that came to another node", s.Name)
			}
		}
		for name, want := range map[string][2]time.Duration{"transaction": {0, 3 * time.Second},
			"mempool": {0, time.Second}, "consensus": {time.Second, 2 * time.Second},
			"index": {2 * time.Second, 3 * time.Second}, "checkpoint": {3 * time.Second, time.Minute}} {
			if parts[name] != want {
				t.Errorf("%s took %v, want %v", name, parts[name], want)
			}
		}
		if tr.awaitsCheckpoint() {
			t.Error("still waits")
		}
	})
}

// Two operators' spans for a view must share a trace, and a block's span must be a child of its view.
func TestTracerSharesViewTraceAcrossOperators(t *testing.T) {
	a, _ := tracer("http://127.0.0.1:1")
	b, _ := tracer("http://127.0.0.1:1")
	b.cfg.Self = types.Address{2}
	block := &types.Block{}
	block.Slot.View = 1
	var all []seen
	for _, tr := range []*Tracer{a, b} {
		tr.Entered(types.Rank{View: 1})
		tr.Decided(block)
		tr.Entered(types.Rank{View: 2})
		all = append(all, drain(t, tr)...)
	}
	if len(all) != 4 || all[0].TraceID != all[2].TraceID || all[1].SpanID == all[3].SpanID ||
		all[0].ParentSpanID != all[1].SpanID {
		t.Fatalf("%+v", all)
	}
}

func TestTracerDoesNothingWithoutCollector(t *testing.T) {
	none := New(Config{Settings: DefaultSettings()})
	none.Submitted(types.Hash{})
	none.Entered(types.Rank{})
	none.Decided(nil)
	none.Indexed(nil, nil)
	if err := none.Run(t.Context()); none != nil || err != nil {
		t.Fatal(none, err)
	}
}

// The collector must receive JSON at the configured path, and redirects must not be followed.
func TestTracerExportsToConfiguredURL(t *testing.T) {
	var got []seen
	elsewhere := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		t.Error("redirected")
	}))
	defer elsewhere.Close()
	collector := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/moved" {
			http.Redirect(w, r, elsewhere.URL, http.StatusTemporaryRedirect)
			return
		}
		body, err := io.ReadAll(r.Body)
		if err != nil || r.Method != http.MethodPost || r.Header.Get("Content-Type") != "application/json" {
			t.Error(r.Method, r.Header, err)
		}
		got = append(got, spansOf(t, body)...)
	}))
	defer collector.Close()
	tr, _ := tracer(collector.URL + "/v1/traces")
	for v := range types.View(maxSpansPerRequest + 2) {
		tr.Entered(types.Rank{View: v})
	}
	if err := tr.flush(t.Context(), http.DefaultClient); err != nil || len(got) != maxSpansPerRequest+1 ||
		!slices.ContainsFunc(got, func(s seen) bool { return s.Name == "view" }) {
		t.Fatalf("%d spans, %v", len(got), err)
	}
	tr.cfg.Collector = collector.URL + "/moved"
	tr.Entered(types.Rank{View: 1})
	client := newHTTPClient()
	if err := tr.flush(t.Context(), client); err == nil {
		t.Fatal("a redirection is no answer")
	}
}

func TestSettingsFaultReportsInvalidValues(t *testing.T) {
	for s, good := range map[Settings]bool{DefaultSettings(): true, {}: false,
		{Collector: "127.0.0.1:4318", Share: 1}:                  false,
		{Collector: "http://127.0.0.1:4318/v1/traces", Share: 1}: true, {Share: 2}: false} {
		if fault := s.Fault(); (fault == "") != good {
			t.Errorf("%+v: %q", s, fault)
		}
	}
}
