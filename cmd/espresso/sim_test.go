package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/core/sim"
)

// simulate runs `espresso sim` with the arguments and returns its output.
func simulate(t *testing.T, args ...string) (string, error) {
	t.Helper()
	var out bytes.Buffer
	app := &cli.App{Commands: []*cli.Command{simCommand()}, Writer: &out, ErrWriter: &out,
		ExitErrHandler: func(*cli.Context, error) {}}
	err := app.RunContext(t.Context(), append([]string{"espresso", "sim"}, args...))
	return out.String(), err
}

func TestSimRunSumsTheSchedules(t *testing.T) {
	out, err := simulate(t, "run", "--scenario", "twins", "--seeds", "10", "--json")
	if err != nil {
		t.Fatal(err)
	}
	var got simSummary
	if err := json.Unmarshal([]byte(out), &got); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if got.Schedules != 10 || got.Blocks == 0 || len(got.Bad) != 0 {
		t.Fatalf("%+v", got)
	}
}

// A scenario that must fork exits with code 1 and names a seed, which reproduces the same violation.
func TestSimFindsReplaysAndTracesAFork(t *testing.T) {
	_, err := simulate(t, "run", "--scenario", "fork", "--seeds", "2000", "--workers", "1")
	var coded cli.ExitCoder
	if !errors.As(err, &coded) || coded.ExitCode() != exitRejected {
		t.Fatalf("no violation: %v", err)
	}
	words := strings.Fields(err.Error())
	seed := words[len(words)-1]
	if out, err := simulate(t, "replay", "--scenario", "fork", "--seed", seed); err == nil ||
		!strings.Contains(out, "both runs identical") {
		t.Fatalf("replay: %v, %s", err, out)
	}
	story, err := simulate(t, "story", "--scenario", "fork", "--seed", seed)
	if err == nil || !strings.Contains(story, "VIOLATION") || !strings.Contains(story, "votes") {
		t.Fatalf("story: %v, %s", err, story)
	}
}

func TestSimNamesItsScenarios(t *testing.T) {
	out, err := simulate(t, "list")
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range sim.Scenarios() {
		if !strings.Contains(out, s.Name) {
			t.Errorf("%s is missing", s.Name)
		}
	}
	if _, err := simulate(t, "run", "--scenario", "nothing"); err == nil || !strings.Contains(err.Error(),
		"espresso sim list") {
		t.Errorf("an unknown scenario: %v", err)
	}
}

// The output of `sim cost` has rows for the leader and the voters in every mode, and for the inner nodes if votes are
// aggregated along a tree.
func TestSimCost(t *testing.T) {
	out, err := simulate(t, "cost", "--n", "16", "--blocks", "5")
	if err != nil {
		t.Fatal(err)
	}
	rows := map[string]int{}
	for line := range strings.Lines(out) {
		rows[strings.Fields(line)[0]]++
	}
	if rows["leader"] != 3 || rows["every"] != 3 || rows["inner"] != 1 {
		t.Fatal(out)
	}
	if _, err := simulate(t, "cost", "--n", "1"); err == nil {
		t.Fatal("a committee of one was played")
	}
}
