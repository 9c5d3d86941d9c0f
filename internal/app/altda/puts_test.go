package altda_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/app/altda"
	"github.com/espresso-avs/espresso/internal/testutil/blobchaintest"
)

func framesOf(size int) []byte { return append([]byte{0}, altda.Frame(size)...) }

func TestServerRejectsAFrameThatOpNodeWouldDrop(t *testing.T) {
	o := blobchaintest.New(t, 3)
	f := &fixture{t: t, chain: o.Chain}
	cfg := config(o.Serve(o))
	const advice = "--max-l1-tx-size-bytes=1000000"
	f.expect(f.start(cfg)+"/put", framesOf(1_048_548), http.StatusRequestEntityTooLarge, advice)
	cfg.Blobs, cfg.MaxInputBytes = true, 4<<20
	url := f.start(cfg)
	f.expect(url+"/put", framesOf(1_686_325), http.StatusRequestEntityTooLarge, advice)
	f.expect(url+"/put", framesOf(999_976), http.StatusOK, "")
}

func TestHealthReportsABatcherWhoseInputsAreRejected(t *testing.T) {
	for name, c := range map[string]struct {
		path   string
		input  []byte
		status int
		advice string
	}{
		"max_input_bytes": {"/put", make([]byte, 1_100_000), 413, "--max-l1-tx-size-bytes=1000000"},
		"frame":           {"/put", framesOf(1_000_001), 413, "--max-l1-tx-size-bytes=1000000"},
		"operators":       {"/put", make([]byte, 1<<19), 413, "--max-l1-tx-size-bytes"},
		"keccak":          {"/put/0x00", []byte("frame"), 400, "--altda.da-service=true"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			url := f.startHealthy(config(f.operator(f.node)))
			for range 3 {
				f.expect(url+"/healthz", nil, http.StatusOK, "")
				f.expect(url+c.path, c.input, c.status, c.advice)
			}
			f.expect(url+"/healthz", nil, http.StatusServiceUnavailable, c.advice)
			f.put(url, "valid")
			f.expect(url+"/put/0x01", []byte("another frame"), http.StatusBadRequest, "")
			f.expect(url+"/healthz", nil, http.StatusOK, "")
		})
	}
}

// Both clients have the same IP address, as they do with the default listen address.
func TestHealthReportsAStuckBatcherAlthoughAnotherClientSucceeds(t *testing.T) {
	f := newFixture(t)
	url := f.startHealthy(config(f.operator(f.node)))
	for i := range 3 {
		f.expect(url+"/healthz", nil, http.StatusOK, "")
		f.expect(url+"/put", make([]byte, 1_100_000), http.StatusRequestEntityTooLarge, "")
		f.put(url, fmt.Sprint("valid ", i))
	}
	f.expect(url+"/healthz", nil, http.StatusServiceUnavailable, "--max-l1-tx-size-bytes")
	f.nowMs.Add(3 * time.Minute.Milliseconds())
	if _, text := request(url+"/healthz", nil); strings.Contains(text, "--max-l1-tx-size-bytes") {
		t.Errorf("after the batcher has stopped retrying, the health check reports %s", text)
	}
}

func TestHealthForgetsOldRejections(t *testing.T) {
	f := newFixture(t)
	url := f.start(config(f.operator(f.node)))
	for range 3 {
		f.expect(url+"/put/0x00", []byte("frame"), http.StatusBadRequest, "")
	}
	f.nowMs.Add(3 * time.Minute.Milliseconds())
	for range 2 {
		if _, text := request(url+"/healthz", nil); strings.Contains(text, "rejected") {
			t.Errorf("the health check reports %s", text)
		}
		f.expect(url+"/put/0x00", []byte("frame"), http.StatusBadRequest, "")
	}
}

func TestServerLimitsTheRateOfRepeatedWarnings(t *testing.T) {
	f := newFixture(t)
	url := f.start(config(f.operator(f.node)))
	for range 20 {
		f.expect(url+"/put/0x00", []byte("frame"), http.StatusBadRequest, "")
	}
	f.expect(url+"/get/hello", nil, http.StatusBadRequest, "")
	if puts, gets := f.log.count("keccak"), f.log.count("invalid commitment"); puts != 1 || gets != 1 {
		t.Errorf("%d lines about puts and %d about gets, want one each", puts, gets)
	}
	f.nowMs.Add(time.Minute.Milliseconds())
	f.expect(url+"/put/0x00", []byte("frame"), http.StatusBadRequest, "")
	if f.log.count(`"omitted":19`) != 1 {
		t.Error("the next line does not count the omitted ones")
	}
}

// heldPuts is a server whose operator never responds to a submission.
type heldPuts struct {
	*fixture
	url       string
	submitted chan struct{}
}

func startHeldPuts(t *testing.T) *heldPuts {
	h := &heldPuts{fixture: newFixture(t), submitted: make(chan struct{}, 16)}
	h.url = h.startHealthy(config(h.operatorWith("/v0/submit/", func(_ http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body) // Go only notices a disconnect after the body.
		h.submitted <- struct{}{}
		<-r.Context().Done()
	})))
	return h
}

// begin returns once the operator has received the input. The put lasts until disconnect is called.
func (h *heldPuts) begin(input string) (disconnect func()) {
	ctx, cancel := context.WithCancel(h.t.Context())
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, h.url+"/put", strings.NewReader(input))
	if err != nil {
		h.t.Fatal(err)
	}
	go http.DefaultClient.Do(r)
	h.await("the submission", func() bool { return len(h.submitted) > 0 })
	<-h.submitted
	return cancel
}

// abandon disconnects during a put, and waits until the server has counted it as the nth.
func (h *heldPuts) abandon(input string, nth int) {
	h.begin(input)()
	h.awaitMetric(h.url, fmt.Sprint(`espresso_altda_requests_total{code="503",operation="put"} `, nth))
}

func TestHealthIgnoresAClientThatDisconnects(t *testing.T) {
	h := startHeldPuts(t)
	for i := range 5 {
		h.abandon(fmt.Sprint("batch ", i), i+1)
		h.expect(h.url+"/healthz", nil, http.StatusOK, "")
	}
	if h.log.count("request failed") > 0 || h.log.count("overlap") > 0 {
		t.Error("the log blames the nodes or the client's concurrency")
	}
}

func TestHealthReportsABatcherThatNeverWaitsLongEnough(t *testing.T) {
	h := startHeldPuts(t)
	for i := range 3 {
		h.expect(h.url+"/healthz", nil, http.StatusOK, "")
		h.abandon("batch", i+1)
	}
	h.expect(h.url+"/healthz", nil, http.StatusServiceUnavailable, "--altda.put-timeout")
}

func TestServerWarnsIfAClientsPutsOverlap(t *testing.T) {
	h := startHeldPuts(t)
	for i, c := range []struct {
		input    string
		warnings int
	}{{"first", 0}, {"first", 0}, {"second", 1}, {"third", 1}} {
		defer h.begin(c.input)()
		if got := h.log.count("--altda.max-concurrent-da-requests=1"); got != c.warnings {
			t.Errorf("%d warnings after put %d, want %d", got, i, c.warnings)
		}
	}
}
