package operator

import (
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/internal/atomicfile/fsync"
)

func requestOf(t *testing.T, node *Node, path, body string) (*http.Response, string) {
	t.Helper()
	method := http.MethodGet
	if body != "" {
		method = http.MethodPost
	}
	request, _ := http.NewRequest(method, "http://"+node.API()+path, strings.NewReader(body))
	request.Header.Set("Content-Type", "application/json")
	if strings.Contains(path, "/blob/") {
		request.Header.Set("Content-Type", "application/octet-stream")
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	return response, string(text)
}

func TestNodeWithAStalledDiskIsNotReadyAndRejectsSubmissions(t *testing.T) {
	t.Parallel()
	runCluster(t, 1, nil, func(t *testing.T, w *cluster) {
		var stalled atomic.Bool
		resumed, sync := make(chan struct{}), fsync.Data
		fsync.Data = func(f *os.File) error { // The test has its own process.
			if stalled.Load() {
				<-resumed
			}
			return sync(f)
		}
		w.runAll()
		node := w.nodes[0]
		ready := func() bool {
			response, _ := requestOf(t, node, "/readyz", "")
			return response.StatusCode == http.StatusOK
		}
		w.eventually("the node is ready", ready)

		stalled.Store(true)
		for _, wait := range []time.Duration{8 * time.Second, 3 * time.Minute} {
			time.Sleep(wait)
			checkReportsStall(t, node)
			checkRejectsSubmissions(t, node)
		}
		close(resumed)
		w.eventually("the node is ready again", ready)
		if response, body := requestOf(t, node, "/v0/submit/submit", txBody([]byte("a"))); response.StatusCode != 200 {
			t.Errorf("a submission after the stall: %s", body)
		}
	})
}

func checkReportsStall(t *testing.T, node *Node) {
	for _, path := range []string{"/healthz", "/readyz"} {
		response, body := requestOf(t, node, path, "")
		if response.StatusCode != http.StatusServiceUnavailable || strings.Contains(body, "peers") ||
			!strings.Contains(body, `"reasons":[{"reason":"storage","detail":"the disk of `+node.cfg.DataDir) {
			t.Errorf("%s: %d %s", path, response.StatusCode, body)
		}
	}
	if _, page := requestOf(t, node, "/v0/explorer/live", ""); !strings.Contains(page, "has stalled") {
		t.Errorf("the web page shows %.500s", page)
	}
	_, metrics := requestOf(t, node, "/metrics", "")
	for _, want := range []string{"\nespresso_disk_failing 1\n", "\nespresso_healthy 0\n", "\nconsensus_epoch "} {
		if strings.Count(metrics, want) != 1 {
			t.Errorf("the metrics do not have %q exactly once", want)
		}
	}
}

func txBody(data []byte) string {
	return fmt.Sprintf(`{"namespace":7,"payload":%q}`, base64.StdEncoding.EncodeToString(data))
}

func checkRejectsSubmissions(t *testing.T, node *Node) {
	plain := txBody([]byte("a"))
	for _, s := range [][2]string{
		{"/v0/submit/submit", plain},
		{"/v0/submit/submit", txBody(fair.Submission([]byte("a")))},
		{"/v0/submit/blob/7", "\x00\x00\x00\x01a"},
		{"/v1/submit/submit", plain},
		{"/v1/txn_submit/batch", "[" + plain + "]"},
	} {
		response, body := requestOf(t, node, s[0], s[1])
		if response.StatusCode != http.StatusServiceUnavailable || response.Header.Get("Retry-After") == "" ||
			!strings.Contains(body, "disk has stalled") {
			t.Errorf("%s %s: %d %s", s[0], s[1], response.StatusCode, body)
		}
	}
}
