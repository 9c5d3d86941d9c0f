package operator

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/internal/testutil/knownfailures"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// The files sim_*_test.go are the randomized simulation of whole nodes, which docs/internals/simulation.md describes.

// simFixedSeeds use every event together. The first simQuickSeeds of them run for every change.
var simFixedSeeds = []uint64{346, 26, 502, 3357, 1462, 205, 3977, 313, 331, 149, 285, 863}

const (
	simQuickSeeds = 4
	// simMinChecked is the percentage of the fixed seeds' node-seconds in which the progress checks must be active.
	simMinChecked = 60
)

const (
	simSeedsVariable    = "NODE_SEEDS"
	simScenarioVariable = "NODE_SCENARIO"
	simLogVariable      = "NODE_LOG"
	simReportVariable   = "NODE_REPORT" // The file in which a seed's process reports what occurred.
)

// simReport is the result of one run.
type simReport struct {
	Counts  map[string]int
	Failure *simFailure // Nil if the run passed.
}

func TestWholeNodeSimulation(t *testing.T) {
	if os.Getenv(wanDirVariable) != "" {
		runInVirtualTime(t, runSimProcess)
	}
	testsize.Slow(t)
	t.Parallel()
	totals := map[string]int{}
	seeds, fixed := simSeeds(t)
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := runSimSeed(t, seed)
			for name, count := range r.Counts {
				totals[name] += count
			}
			// The fixed seeds avoid the known failures, but an outage can cause a lone era timeout in one of them.
			switch f := r.Failure; {
			case f == nil:
			case f.Known == "" || fixed && (f.Known != simLoneEraTimeout || totals["known failure "+f.Known] > 0):
				t.Errorf("FAULT %s", f.Text)
			default:
				totals["known failure "+f.Known]++
				knownfailures.Expect(t, f.Known, "", errors.New(f.Text))
			}
			totals["seeds"]++
		})
	}
	if t.Log("totals:", totals); totals["seeds"] == 0 {
		t.Fatal("no seed ran")
	}
	checked := percentChecked(totals)
	t.Logf("the progress checks were active for %d%% of all node-seconds", checked)
	if fixed && checked < simMinChecked {
		t.Errorf("want at least %d%%", simMinChecked)
	}
}

func TestWholeNodeSimulationFindsKnownFailures(t *testing.T) {
	if os.Getenv(wanDirVariable) != "" {
		runInVirtualTime(t, runSimProcess)
	}
	testsize.Slow(t)
	t.Parallel()
	for _, c := range simKnownSeeds {
		t.Run(c.name, func(t *testing.T) {
			var err error
			for _, seed := range c.seeds {
				if f := runSimSeed(t, seed).Failure; f != nil {
					err = fmt.Errorf("%s: %s", cmp.Or(f.Known, "unknown failure"), f.Text)
					break
				}
			}
			knownfailures.Expect(t, c.name, "^"+c.name+": .*"+c.symptom, err)
		})
	}
}

// runSimSeed runs a seed in a new process. If the test fails, it prints the scenario.
func runSimSeed(t *testing.T, seed uint64) (r simReport) {
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("seed %d failed. To edit its scenario, save this text and set %s to the file:\n%s", seed,
				simScenarioVariable, loadSimScenario(t, seed))
		}
	})
	file := filepath.Join(t.TempDir(), "report")
	runInNewProcess(t, fmt.Sprint(simSeedsVariable, "=", seed), simReportVariable+"="+file, "GOMAXPROCS=1",
		"NO_PROXY=*")
	raw, err := os.ReadFile(file)
	if err = errors.Join(err, json.Unmarshal(raw, &r)); err != nil {
		t.Fatal(err)
	}
	return r
}

func percentChecked(counts map[string]int) int {
	return 100 * counts[simCheckedSeconds] / max(1, counts[simNodeSeconds])
}

// simSeeds returns the seeds to run, and whether they are the fixed ones. With HUNT_FOR, new seeds follow the last one
// until that time has passed.
func simSeeds(t *testing.T) (_ iter.Seq[uint64], fixed bool) {
	var seeds []uint64
	for text := range strings.FieldsSeq(strings.ReplaceAll(os.Getenv(simSeedsVariable), ",", " ")) {
		seed, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			t.Fatalf("%s: %v", simSeedsVariable, err)
		}
		seeds = append(seeds, seed)
	}
	switch {
	case len(seeds) > 0:
	case os.Getenv(simScenarioVariable) != "":
		seeds = []uint64{0}
	case os.Getenv("HUNT_FOR") != "":
		seeds = []uint64{rand.Uint64N(1e12)}
	default:
		seeds, fixed = simFixedSeeds[:testsize.Choose(len(simFixedSeeds), simQuickSeeds)], true
	}
	return func(yield func(uint64) bool) {
		for i := 0; testsize.More(t, i < len(seeds)); i++ {
			if last := min(i, len(seeds)-1); !yield(seeds[last] + uint64(i-last)) {
				return
			}
		}
	}, fixed
}

func loadSimScenario(t *testing.T, seed uint64) *simScenario {
	path := os.Getenv(simScenarioVariable)
	if path == "" {
		return newSimScenario(seed)
	}
	var scenario simScenario
	raw, err := os.ReadFile(path)
	if err = errors.Join(err, decodeKnownYAML(string(raw), &scenario)); err != nil {
		t.Fatalf("%s: %v", simScenarioVariable, err)
	}
	return &scenario
}

func decodeKnownYAML(text string, into any) error {
	decoder := yaml.NewDecoder(strings.NewReader(text))
	decoder.KnownFields(true)
	return decoder.Decode(into)
}

func runSimProcess(t *testing.T) {
	seed, _ := strconv.ParseUint(os.Getenv(simSeedsVariable), 10, 64) // The parent process wrote the number.
	s := newSim(t, loadSimScenario(t, seed))
	s.runScenario()
	s.counts["blocks"], s.counts["virtual seconds"] = len(s.blocks)-1, int(time.Since(s.began).Seconds())
	t.Logf("seed %d took %.0f s of CPU time, with the progress checks active for %d%% of its node-seconds: %v", seed,
		processSeconds(), percentChecked(s.counts), s.counts)
	raw, err := json.Marshal(simReport{s.counts, s.failure.Load()})
	s.must(errors.Join(err, os.WriteFile(os.Getenv(simReportVariable), raw, 0o600)))
}

// A printed scenario must describe the same run when it is read again, and the fixed seeds must use every event.
func TestSimScenariosRoundTripAndCoverAllEvents(t *testing.T) {
	unused := maps.Clone(simActions)
	for _, seed := range simFixedSeeds {
		want, got := newSimScenario(seed), &simScenario{}
		if err := decodeKnownYAML(want.String(), got); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("seed %d: got %+v (%v), want %+v", seed, *got, err, *want)
		}
		for _, e := range want.Events {
			delete(unused, e.Do)
		}
	}
	if len(unused) > 0 {
		t.Errorf("no fixed seed has the events %v", slices.Sorted(maps.Keys(unused)))
	}
}
