package api_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/espressoapi"
)

// heldNode keeps submissions in namespace 1 waiting until their request ends, and accepts all others.
type heldNode struct{ api.Node }

func (heldNode) Submit(ctx context.Context, tx payload.Transaction) (types.Hash, error) {
	if tx.Namespace == 1 {
		<-ctx.Done()
	}
	return types.Hash{}, nil
}

type largeBlobs struct{ rejectingBlobs }

func (largeBlobs) MaxBlob() int { return 2 << 20 }

// submissionServer returns a function that posts to a server with all routes for submissions.
func submissionServer(t *testing.T, l api.Limits) func(client int, path, body string) *httptest.ResponseRecorder {
	l.TxBytes = 768 << 10 // This is 1 MiB in base64.
	node := heldNode{}
	server, err := api.New(node, prometheus.NewRegistry(), zerolog.Nop(), time.Now, l)
	if err != nil {
		t.Fatal(err)
	}
	server.ServeBlobs(largeBlobs{})
	server.Mount(espressoapi.Routes(node, l))
	return func(client int, path, body string) *httptest.ResponseRecorder {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, path, strings.NewReader(body))
		r.RemoteAddr = fmt.Sprintf("192.0.2.%d:1", client)
		r.Header.Set("Content-Type", "application/json")
		if strings.Contains(path, "blob") {
			r.Header.Set("Content-Type", "application/octet-stream")
		}
		w := httptest.NewRecorder()
		server.Handler().ServeHTTP(w, r)
		return w
	}
}

func submission(namespace, digits int) string {
	return fmt.Sprintf(`{"namespace":%d,"payload":"%s"}`, namespace, strings.Repeat("A", digits))
}

// checkSizeComesFirst checks that the largest valid submissions get the status, and that larger ones get 413.
func checkSizeComesFirst(t *testing.T, post func(int, string, string) *httptest.ResponseRecorder, status int) {
	t.Helper()
	largest, oversized := submission(2, 1<<20), strings.Replace(submission(2, 1<<20+4), `AA"`, `=="`, 1)
	for _, c := range []struct {
		path, body string
		status     int
		text       string
	}{
		{"/v0/submit/submit", largest, status, ""},
		{"/v0/submit/submit", oversized, 413, string(mempool.TooLarge)},
		{"/v0/submit/submit", submission(2, 2<<20), 413, schema.ReasonBodyLarge},
		{"/v1/submit/submit", largest, status, "Custom"},
		{"/v1/submit/submit", oversized, 413, "Custom"},
		{"/txn_submit/submit", oversized, 413, "Custom"},
		{"/v1/txn_submit/batch", "[" + largest + "]", status, "Custom"},
		{"/v1/txn_submit/batch", "[" + submission(2, 4) + "," + oversized + "]", 413, "786433 bytes"},
		{"/v0/submit/blob/2", largest, status, ""},
		{"/v0/submit/blob/2", submission(2, 2<<20), 413, schema.ReasonBodyLarge},
		{"/v0/reservations", largest, 413, schema.ReasonBodyLarge},
	} {
		w := post(200, c.path, c.body)
		if w.Code != c.status || !strings.Contains(w.Body.String(), c.text) ||
			(w.Header().Get("Retry-After") == "") != (c.status == 413) {
			t.Errorf("%s with %d bytes: %d %v %s, want %d", c.path, len(c.body), w.Code, w.Header(), w.Body, c.status)
		}
	}
}

func TestOversizedSubmissionsGet413AboveRateLimit(t *testing.T) {
	l := limits()
	l.Rate, l.Burst = 1e-6, 1
	post := submissionServer(t, l)
	post(200, "/v0/submit/submit", submission(2, 4))
	checkSizeComesFirst(t, post, http.StatusTooManyRequests)
}

func TestWaitingSubmissionsExhaustOneBudgetForAllRoutes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		post := submissionServer(t, limits())
		for client := range 34 {
			go post(client, "/v0/submit/submit", submission(1, 1<<20>>(client/32)))
			synctest.Wait()
		}
		checkSizeComesFirst(t, post, http.StatusServiceUnavailable)
		if w := post(200, "/v0/submit/submit", submission(2, (16<<10)/3*4+4)); w.Code != http.StatusOK {
			t.Errorf("a transaction of 16 KiB got %d %s", w.Code, w.Body)
		}
	})
}
