package simulation

import (
	"encoding/json"
	"os"
	"strconv"
	"strings"
	"testing"
)

// TestWideAreaBenchmark runs the scenarios in the variable WAN (`make bench-wan`). It is a test function because
// testing/synctest does not support benchmarks. If WAN_JSON names a file, every phase appends a line to it. See
// docs/internals/performance.md.
func TestWideAreaBenchmark(t *testing.T) {
	scenarios := strings.Fields(os.Getenv("WAN"))
	if len(scenarios) == 0 {
		t.Skip("run `make bench-wan`")
	}
	for i, scenario := range scenarios {
		parts := strings.Split(scenario, ";")
		t.Run(strconv.Itoa(i+1), func(t *testing.T) {
			runWAN(t, parts[0], func(t *testing.T, w *wan) {
				t.Logf("%s: started in %.1f s of CPU time", parts[0], processSeconds())
				for _, phase := range parts[1:] {
					w.must(appendWANResult(os.Getenv("WAN_JSON"), parts[0], w.play(phase)))
				}
			})
		})
	}
}

func appendWANResult(path, network string, r wanResult) error {
	if path == "" {
		return nil
	}
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if err := json.NewEncoder(file).Encode(struct {
		Network string
		wanResult
	}{network, r}); err != nil {
		return err
	}
	return file.Close()
}

// A small instance of the benchmark. Its limits are in virtual time, so the speed of the machine does not affect them.
func TestWideAreaNetworkOrdersItsLoad(t *testing.T) {
	t.Parallel()
	runWAN(t, "n=7,mbit=10,entry=2,kB=100", func(t *testing.T, w *wan) {
		w.play("for=2")
		r := w.play("for=4")
		if r.Throughput < 70 || r.Latency > 1.5 || r.BlocksPerSecond < 3 {
			t.Errorf("want at least 70 kB/s and 3 blocks/s, and a latency of at most 1.5 s")
		}
		for i, node := range r.Nodes {
			if node.Upload > 1250 || node.Download < 0.5*r.Throughput {
				t.Errorf("node %d sent %.0f kB/s and received %.0f kB/s, which its links do not allow", i, node.Upload,
					node.Download)
			}
		}
	})
}
