package operator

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
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// The files sim_*_test.go are the randomized simulation of whole nodes, which docs/internals/simulation.md describes.

// simFixedSeeds run with TEST_SIZE=full. Together they use every event.
var simFixedSeeds = []uint64{25, 5, 6, 11, 13, 15, 20, 21, 23, 26, 27, 30, 115}

const (
	simSeedsVariable    = "NODE_SEEDS"
	simScenarioVariable = "NODE_SCENARIO"
	simLogVariable      = "NODE_LOG"
	simCountsVariable   = "NODE_COUNTS" // The file in which a seed's process reports what occurred.
)

func TestWholeNodeSimulation(t *testing.T) {
	if os.Getenv(wanDirVariable) != "" {
		runInVirtualTime(t, runSimProcess)
	}
	t.Parallel()
	totals := map[string]int{}
	for seed := range simSeeds(t) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "counts")
			defer func() {
				var counts map[string]int
				if raw, err := os.ReadFile(file); err != nil || json.Unmarshal(raw, &counts) != nil || t.Failed() {
					t.Errorf("seed %d failed. To edit its scenario, save this text and set %s to the file:\n%s", seed,
						simScenarioVariable, loadSimScenario(t, seed))
				}
				for name, count := range counts {
					totals[name] += count
				}
				totals["seeds"]++
			}()
			runInNewProcess(t, fmt.Sprint(simSeedsVariable, "=", seed), simCountsVariable+"="+file, "GOMAXPROCS=1",
				"NO_PROXY=*")
		})
	}
	if t.Log("totals:", totals); totals["seeds"] == 0 {
		t.Fatal("no seed ran")
	}
}

// simSeeds returns the seeds to run. With HUNT_FOR, new seeds follow the last one until that time has passed.
func simSeeds(t *testing.T) iter.Seq[uint64] {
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
		seeds = simFixedSeeds[:testsize.Choose(len(simFixedSeeds), 1)]
	}
	return func(yield func(uint64) bool) {
		for i := 0; testsize.More(t, i < len(seeds)); i++ {
			if last := min(i, len(seeds)-1); !yield(seeds[last] + uint64(i-last)) {
				return
			}
		}
	}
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
	t.Logf("seed %d took %.0f s of CPU time: %v", seed, processSeconds(), s.counts)
	raw, err := json.Marshal(s.counts)
	s.must(errors.Join(err, os.WriteFile(os.Getenv(simCountsVariable), raw, 0o600)))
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
