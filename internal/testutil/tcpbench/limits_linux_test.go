package tcpbench

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
)

// apiLimits sends the subject requests at and above each limit of its API.
func apiLimits(s *trial) {
	site := s.sites[subject]
	var limits schema.Limits
	must(s.T, site.client.Get(s.Context(), "/v0/availability/limits", &limits))
	const submit, blob, blocks = "/v0/submit/submit", "/v0/submit/blob/7", "/v0/availability/block/"
	const maxBlob = 4 << 20
	namespaces := func(count int) (path string) {
		for i := range count {
			path += fmt.Sprint(",", i)
		}
		return blocks + "1/11/namespaces/" + path[1:]
	}
	for _, r := range []struct {
		name, path string
		body       []byte
		want       int
	}{
		{"the largest transaction", submit, submission(1, make([]byte, limits.TxBytes)), 200},
		{"a larger transaction", submit, submission(1, make([]byte, limits.TxBytes+1)), 413},
		{"a larger body", submit, submission(1, make([]byte, limits.SubmitBytes)), 413},
		{"180,000 unknown keys", submit, []byte("{" + strings.Repeat(`"key":0,`, 180_000) + `"key":0}`), 400},
		{"a blob that is too large", blob, make([]byte, maxBlob+1), 413},
		{"a blob with a wrong length", blob, []byte{255, 255, 255, 255, 1}, 400},
		{"ten blocks", blocks + "1/11", nil, 200},
		{"too many blocks", fmt.Sprint(blocks, "1/", limits.Blocks+2), nil, 400},
		{"too many headers", fmt.Sprint("/v0/availability/header/1/", limits.Headers+2), nil, 400},
		{"all headers", "/v0/availability/header/0/18446744073709551615", nil, 400},
		{"the most namespaces", namespaces(schema.MaxParts), nil, 200},
		{"too many namespaces", namespaces(schema.MaxParts + 1), nil, 400},
	} {
		method, contentType, start := http.MethodPost, "application/json", time.Now()
		if r.body == nil {
			method = http.MethodGet
		} else if r.path == blob {
			contentType = "application/octet-stream"
		}
		response, err := exchange(s.Context(), method, site.api+r.path, contentType, r.body)
		s.logf("%s: status %d after %v", r.name, response.status, time.Since(start).Round(time.Millisecond))
		if err != nil || response.status != r.want {
			s.Errorf("%s: want status %d: %v %.300s", r.name, r.want, err, response.body)
		}
	}
	s.checkStreamLimit(site, limits.Streams)
	s.expectVotes("after the requests", subject)
	s.diagnose()
}

// floodSubmissions runs submissionFlood, which restarts an operator and fills its mempool.
func floodSubmissions(s *trial) {
	s.ledger.verify(s.T) // A restart loses pending transactions.
	s.restarting.Store(true)
	submissionFlood(s.T, s.network)
	s.awaitHealthy()
	s.restarting.Store(false)
	s.diagnose()
}

// checkStreamLimit opens twice as many streams as one client may have. The ledger already has one.
func (s *trial) checkStreamLimit(site *site, limit int) {
	ctx, cancel := context.WithCancel(s.Context())
	defer cancel()
	stream, statuses := site.api+"/v0/availability/stream/headers/1", map[int]int{}
	for range 2 * limit {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, stream, nil)
		must(s.T, err)
		response, err := apiClient.Do(request)
		must(s.T, err)
		statuses[response.StatusCode]++
	}
	if s.logf("%d streams: statuses %v", 2*limit, statuses); statuses[200] != limit-1 || statuses[429] != limit+1 {
		s.Errorf("want %d open streams, and status 429 for the others", limit-1)
	}
}
