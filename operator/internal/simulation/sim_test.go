package simulation

import (
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// The files sim_*_test.go are the randomized simulation of whole nodes, which docs/internals/simulation.md describes.

// simQuickSeeds are short, and run for every change. Together, they have every kind of traffic, hubs, an upgrade, a
// new operator, and a crash in each of simRestoreStates.
var simQuickSeeds = []uint64{1000000700001, 1000000700029, 1000000700050, 1000000700051, 1000000700052, 1000000700060,
	1000000700015, 1000000700056}

// simFixedSeeds add long ones, and use every event together.
var simFixedSeeds = slices.Concat(
	[]uint64{346, 26, 502, 3357, 2959, 1462, 205, 3977, 313, 331, 149, 285, 863},
	[]uint64{simFirstHubSeed + 8, simFirstHubSeed + 36, simFirstHubSeed + 64, simFirstHubSeed + 155},
	simQuickSeeds)

const (
	simSeedsVariable    = "NODE_SEEDS"
	simScenarioVariable = "NODE_SCENARIO"
	simLogVariable      = "NODE_LOG"
	simReportVariable   = "NODE_REPORT" // The file in which a seed's process reports what occurred.
)

// simReport is the result of one run.
type simReport struct {
	Counts      map[string]int
	LongestMute time.Duration // The longest time for which a member did not vote although no fault affected it.
	Failure     *simFailure   // Nil if the run passed.
}

func TestWholeNodeSimulation(t *testing.T) {
	runSimIfRequested(t)
	testsize.Slow(t)
	t.Parallel()
	seeds, fixed := simSeeds(t)
	totals := runSims(t, func(yield func(string, *simScenario) bool) {
		for seed := range seeds {
			if !yield(fmt.Sprint(seed), loadSimScenario(t, seed)) {
				return
			}
		}
	})
	if t.Log(describeChecks(totals)); fixed {
		checkTotals(t, totals)
	}
}

// Each of these scenarios has found a fault, which its first lines describe.
func TestWholeNodeSimulationPassesEarlierFailures(t *testing.T) {
	runSimIfRequested(t)
	testsize.FullOnly(t)
	t.Parallel()
	runSims(t, maps.All(readSimScenarios(t, "failures")))
}

// runSims runs one scenario per core at a time, each as a subtest. It returns the sum of their counts.
func runSims(t *testing.T, scenarios iter.Seq2[string, *simScenario]) map[string]int {
	var running errgroup.Group
	var mu sync.Mutex // Guards totals.
	totals, began := map[string]int{}, time.Now()
	running.SetLimit(runtime.GOMAXPROCS(0))
	for name, scenario := range scenarios {
		running.Go(func() error {
			t.Run(name, func(t *testing.T) {
				r := runSim(t, scenario)
				if r.Failure != nil {
					t.Errorf("FAULT %s", r.Failure.Text)
				}
				mu.Lock()
				defer mu.Unlock()
				for name, count := range r.Counts {
					totals[name] += count
				}
				totals["seeds"]++
			})
			return nil
		})
	}
	_ = running.Wait() // The subtests report their own failures.
	if t.Log("totals:", totals); totals["seeds"] == 0 {
		t.Fatal("no seed ran")
	}
	t.Logf("%.0f fault events per hour", float64(totals[simFaultEvents])/time.Since(began).Hours())
	return totals
}

// runSim runs a scenario in a new process, in which the test must call runSimIfRequested. If the test fails, it prints
// the scenario.
func runSim(t *testing.T, scenario *simScenario) (r simReport) {
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("seed %d failed. To edit its scenario, save this text and set %s to the file:\n%s", scenario.Seed,
				simScenarioVariable, scenario)
		}
	})
	dir := t.TempDir()
	input, file := filepath.Join(dir, "scenario"), filepath.Join(dir, "report")
	if err := os.WriteFile(input, []byte(scenario.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	operatortest.RunInNewProcess(t, simScenarioVariable+"="+input, simReportVariable+"="+file,
		"GOMAXPROCS=1", "NO_PROXY=*")
	raw, err := os.ReadFile(file)
	if err = errors.Join(err, json.Unmarshal(raw, &r)); err != nil {
		t.Fatal(err)
	}
	return r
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
		seeds = []uint64{simFirstNewSeed + rand.Uint64N(1e12)}
	default:
		seeds, fixed = testsize.Choose(simFixedSeeds, simQuickSeeds), true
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
	return readSimScenario(t, path)
}

// readSimScenarios returns the scenarios in a directory of testdata, by name.
func readSimScenarios(t *testing.T, dir string) map[string]*simScenario {
	files, err := os.ReadDir(filepath.Join("testdata", dir))
	if err != nil {
		t.Fatal(err)
	}
	scenarios := map[string]*simScenario{}
	for _, f := range files {
		scenarios[strings.TrimSuffix(f.Name(), ".yaml")] = readSimScenario(t, filepath.Join("testdata", dir, f.Name()))
	}
	return scenarios
}

func readSimScenario(t *testing.T, path string) *simScenario {
	var scenario simScenario
	raw, err := os.ReadFile(path)
	if err = errors.Join(err, decodeKnownYAML(string(raw), &scenario)); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return &scenario
}

func decodeKnownYAML(text string, into any) error {
	decoder := yaml.NewDecoder(strings.NewReader(text))
	decoder.KnownFields(true)
	return decoder.Decode(into)
}

// runSimIfRequested does not return in a process that runSim has started.
func runSimIfRequested(t *testing.T) {
	if os.Getenv(operatortest.DirVariable) != "" {
		runWatched(t, runSimProcess)
	}
}

func runSimProcess(t *testing.T) {
	s := newSim(t, loadSimScenario(t, 0))
	s.runScenario()
	s.counts["blocks"], s.counts["virtual seconds"] = len(s.blocks)-1, int(time.Since(s.began).Seconds())
	t.Logf("seed %d took %.0f s of CPU time; the longest wait for a vote was %.0f s; %s: %v", s.scenario.Seed,
		processSeconds(), s.longestMute.Seconds(), describeChecks(s.counts), s.counts)
	raw, err := json.Marshal(simReport{s.counts, s.longestMute, s.failure.Load()})
	s.must(errors.Join(err, os.WriteFile(os.Getenv(simReportVariable), raw, 0o600)))
}

// A printed scenario must describe the same run when it is read again, and the fixed seeds must use every event.
func TestSimScenariosRoundTripAndCoverAllEvents(t *testing.T) {
	unused := maps.Clone(simActions)
	readSimScenarios(t, "failures")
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
