package tcpbench

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io"
	"math"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// maxFactor is how much the simulation and real TCP may differ.
	maxFactor = 1.5
	// maxLateness is the mean lateness of packets above which the machine counts as too busy for a comparison.
	maxLateness = 2 * time.Millisecond
	// attempts is how often a phase is run if its results differ and the machine was too busy.
	attempts = 3
)

// phase is the result of one phase of load. Throughput is in kB/s at the slowest node, and Latency is the median in
// seconds.
type phase struct {
	Network, Phase      string
	Throughput, Latency float64
	Blobs               struct{ Throughput, Latency float64 } // These are compared instead if the phase has blobs.
}

// TestSimulationMatchesTCP repeats the phases that `make bench-wan` has recorded in the file WAN_JSON, with the binary
// in TCP_BINARY. It compares every second phase, because the others warm up.
func TestSimulationMatchesTCP(t *testing.T) {
	if os.Getenv("TCP_BINARY") == "" || os.Getenv("WAN_JSON") == "" {
		t.Skip("run `make bench-tcp`")
	}
	simulated := readPhases(t, os.Getenv("WAN_JSON"))
	settings := parseSettings(t, simulated[0].Network)
	n := startNetwork(t, layout{operators: int(settings["n"]), mbit: settings["mbit"], apiOnLine: true,
		devnet: []string{"--epoch-blocks", strconv.Itoa(int(settings["epoch"]))}})
	for i, want := range simulated {
		runPhase(t, n, want, i%2 == 1)
	}
	verifyBlobs(t, n.sites[0].client, uint64(settings["epoch"]))
	for _, s := range n.sites {
		for _, line := range s.log.since(time.Time{}) {
			t.Logf("operator %d: %s", s.index, line.text)
		}
	}
}

// runPhase runs a phase of the simulation over TCP, and compares the results unless the phase only warms up.
func runPhase(t *testing.T, n *network, want phase, compare bool) {
	t.Helper()
	load, settings := measure, parseSettings(t, want.Network+","+want.Phase)
	if settings["blobkB"] > 0 {
		load, want.Throughput, want.Latency = measureBlobs, want.Blobs.Throughput, want.Blobs.Latency
	}
	for attempt := 1; ; attempt++ {
		takeLateness()
		got := load(t, n.clients(), settings)
		late := takeLateness()
		t.Logf("%s: %.0f kB/s and %.2f s over TCP, %.0f kB/s and %.2f s in the simulation; packets were %v late",
			want.Phase, got.Throughput, got.Latency, want.Throughput, want.Latency, late.Round(10*time.Microsecond))
		logMetrics(t, n.sites[0])
		switch {
		case !compare || isClose(got.Throughput, want.Throughput) && isClose(got.Latency, want.Latency):
			return
		case late <= maxLateness:
			t.Errorf("real TCP and the simulation differ by more than a factor of %v", maxFactor)
			return
		case attempt == attempts:
			t.Error("this machine is too busy to compare real TCP with the simulation; stop other programs and retry")
			return
		}
	}
}

// logMetrics logs an operator's height, CPU time and network counters. They show whether the machine was the
// limit.
func logMetrics(t *testing.T, s *site) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.api+"/v0/status/metrics", nil)
	must(t, err)
	response, err := http.DefaultClient.Do(request)
	must(t, err)
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	must(t, err)
	selected := regexp.MustCompile(`(?m)^(process_cpu|espresso_p2p_(uplink|cuts|frames.*"out")|\w*(height|timeouts)).*`)
	t.Log(strings.Join(selected.FindAllString(string(text), -1), "\n"))
}

func isClose(a, b float64) bool { return min(a, b) > 0 && max(a, b) <= maxFactor*min(a, b) }

func readPhases(t *testing.T, path string) (phases []phase) {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	for decoder := json.NewDecoder(strings.NewReader(string(text))); ; {
		var p phase
		if err := decoder.Decode(&p); errors.Is(err, io.EOF) && len(phases) > 0 {
			return phases
		} else if err != nil {
			t.Fatalf("read the results of the simulation: %v", err)
		}
		phases = append(phases, p)
	}
}

// parseSettings parses those settings of the simulation that this benchmark supports. Their defaults are the same,
// except for the length of an epoch. A devnet with the simulation's long epochs would take minutes to start.
func parseSettings(t *testing.T, text string) map[string]float64 {
	t.Helper()
	settings := map[string]float64{"n": 16, "epoch": 600, "mbit": 50, "entry": 4, "for": 5, "kB": 0, "tx": 4096,
		"blobkB": 0, "blob": 1e6, "readers": 1}
	for setting := range strings.SplitSeq(text, ",") {
		key, value, _ := strings.Cut(setting, "=")
		if _, ok := settings[key]; !ok {
			t.Fatalf("the setting %q is only supported in the simulation", setting)
		}
		var err error
		settings[key], err = strconv.ParseFloat(value, 64)
		must(t, err)
	}
	return settings
}

// measure submits transactions through the API of the entry nodes for one phase.
func measure(t *testing.T, nodes []*client.Client, settings map[string]float64) phase {
	t.Helper()
	var running sync.WaitGroup
	var mu sync.Mutex // Guards waits.
	var waits []float64
	ctx, cancel := context.WithTimeout(t.Context(), time.Duration(settings["for"]*float64(time.Second)))
	defer cancel()
	before := readIndexed(t, nodes)
	if settings["kB"] <= 0 {
		t.Fatal("every phase needs a load, which the setting kB gives")
	}
	gap, sampled := time.Duration(settings["tx"]/settings["kB"]*float64(time.Millisecond)), time.Time{}
	for i, next := 0, time.Now(); ctx.Err() == nil; i, next = i+1, next.Add(gap) {
		time.Sleep(time.Until(next))
		entry := i % int(settings["entry"])
		running.Go(func() { _, _ = submit(ctx, nodes[entry], entry, int(settings["tx"])) }) // Rejections are expected.
		if time.Since(sampled) < 150*time.Millisecond {
			continue
		}
		sampled = time.Now()
		running.Go(func() {
			if took, ok := measureLatency(ctx, nodes[entry], entry); ok {
				mu.Lock()
				defer mu.Unlock()
				waits = append(waits, took.Seconds())
			}
		})
	}
	result := phase{Throughput: math.Inf(1)}
	for i, after := range readIndexed(t, nodes) {
		result.Throughput = min(result.Throughput, (after.kB-before[i].kB)/after.at.Sub(before[i].at).Seconds())
	}
	running.Wait()
	if slices.Sort(waits); len(waits) > 0 {
		result.Latency = waits[len(waits)/2]
	}
	return result
}

func submit(ctx context.Context, node *client.Client, entry, size int) (types.Hash, error) {
	data := make([]byte, size)
	_, _ = rand.Read(data)
	return node.Submit(ctx, types.NamespaceID(entry), data)
}

// measureLatency returns the time from the acceptance of a transaction until the node has indexed it. The result ok is
// false if the node rejects the transaction, or if ctx ends first. The transaction is small, because the node sends it
// back over its limited uplink.
func measureLatency(ctx context.Context, node *client.Client, entry int) (took time.Duration, ok bool) {
	hash, err := submit(ctx, node, entry, 32)
	for accepted := time.Now(); err == nil; {
		// Polls use the node's uplink, so they become rarer. The result is the middle of the last interval.
		interval := max(100*time.Millisecond, time.Since(accepted)/8)
		time.Sleep(interval)
		asked := time.Since(accepted) // The response waits in the uplink's queue, but the request does not.
		if ok, err = node.Has(ctx, hash); ok {
			return asked - interval/2, true
		}
	}
	return 0, false
}

type indexed struct {
	kB float64
	at time.Time
}

func readIndexed(t *testing.T, nodes []*client.Client) (totals []indexed) {
	t.Helper()
	for _, node := range nodes {
		s, err := node.Status(t.Context())
		must(t, err)
		totals = append(totals, indexed{float64(s.Bytes) / 1000, time.Now()})
	}
	return totals
}
