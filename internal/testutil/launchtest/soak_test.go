//go:build unix

package launchtest

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/httpx"
)

const (
	soakOperators = 4
	soakRate      = 2 // Transactions per second.
	soakGrowth    = 1.2
	soakScrapes   = 6 // The number of readings in one sample. Their median hides the garbage collector's cycle.
)

// soakMetrics lists what TestSoak prints. It fails if a limited one grows by more than soakGrowth.
var soakMetrics = []struct {
	name, label string
	unit        float64
	limited     bool
}{
	{"process_resident_memory_bytes", "MiB resident", 1 << 20, true},
	{"process_open_fds", "open files", 1, true},
	{"go_memstats_heap_alloc_bytes", "MiB of Go heap", 1 << 20, false},
	{"go_goroutines", "goroutines", 1, false},
	{"process_cpu_seconds_total", "CPU seconds", 1, false},
	{"consensus_votes_total", "votes", 1, false},
	{"consensus_decided_transactions", "transactions", 1, false},
}

// soakSample holds the readings of each operator by metric.
type soakSample [soakOperators]map[string][]float64

func (s *soakSample) median(operator int, metric string) float64 {
	return slices.Sorted(slices.Values(s[operator][metric]))[soakScrapes/2]
}

// The operators of a devnet order transactions, change epochs and prune for the duration in SOAK_TEST. Their memory and
// open files at the end are compared with those after a fifth of that time.
func TestSoak(t *testing.T) {
	if os.Getenv("SOAK_TEST") == "" {
		t.Skip("takes 50 minutes: run `make soak-test`")
	}
	duration, err := time.ParseDuration(os.Getenv("SOAK_TEST"))
	must(t, err)
	// Otherwise a node changes GOGC with its load, and its heap varies by a factor of four for the same live data.
	t.Setenv("GOGC", "100")
	n := startNetwork(t, "--operators", fmt.Sprint(soakOperators), "--load", fmt.Sprint(soakRate),
		"--tx-bytes", "16384", "--min-block-interval", "900ms", "--epoch-blocks", "128", "--retention-l1-blocks", "300",
		"--checkpoint-time", "10s")
	interval := min(time.Minute, duration/5)
	var early, last *soakSample
	for at := interval; at <= duration; at += interval {
		if last = n.sample(interval); at <= duration/5 {
			early = last
		}
		for i := range soakOperators {
			line := fmt.Sprintf("%6v operator-%d:", at, i)
			for _, m := range soakMetrics {
				line += fmt.Sprintf(" %4.0f %s,", last.median(i, m.name)/m.unit, m.label)
			}
			t.Log(strings.TrimSuffix(line, ","))
		}
	}
	for i := range soakOperators {
		if last.median(i, "consensus_votes_total") <= early.median(i, "consensus_votes_total") {
			t.Errorf("operator-%d has stopped voting", i)
		}
		// The devnet cannot verify the transactions itself, because the operators have pruned most of them.
		ordered := last.median(i, "consensus_decided_transactions") - early.median(i, "consensus_decided_transactions")
		if sent := soakRate * (duration * 4 / 5).Seconds(); ordered < 0.9*sent {
			t.Errorf("operator-%d has ordered %.0f of about %.0f transactions", i, ordered, sent)
		}
		for _, m := range soakMetrics {
			before, after := early.median(i, m.name)/m.unit, last.median(i, m.name)/m.unit
			if m.limited && after > before*soakGrowth {
				t.Errorf("operator-%d grew from %.0f to %.0f %s", i, before, after, m.label)
			}
		}
	}
}

// sample reads the metrics of all operators soakScrapes times within interval.
func (n *network) sample(interval time.Duration) *soakSample {
	s := new(soakSample)
	for i := range s {
		s[i] = map[string][]float64{}
	}
	client := httpx.NewClient(httpx.ClientOptions{Timeout: time.Minute, NoKeepAlive: true})
	ticks := time.Tick(interval / soakScrapes)
	for range soakScrapes {
		<-ticks
		for i := range s {
			r, err := httpx.Fetch(n.t.Context(), client, httpx.Request{URL: n.api(i), Path: "/v0/status/metrics"},
				8<<20)
			must(n.t, err)
			for _, m := range soakMetrics {
				_, rest, _ := strings.Cut(string(r.Body), "\n"+m.name+" ")
				text, _, _ := strings.Cut(rest, "\n")
				value, err := strconv.ParseFloat(text, 64)
				if err != nil {
					n.t.Fatalf("operator-%d does not export %s (%s)", i, m.name, r.Status)
				}
				s[i][m.name] = append(s[i][m.name], value)
			}
		}
	}
	return s
}
