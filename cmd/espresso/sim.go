package main

import (
	"context"
	"encoding/json"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/core/sim"
)

// simCommand returns the commands that run the consensus code in the deterministic simulator of core/sim.
func simCommand() *cli.Command {
	scenario := &cli.StringFlag{Name: "scenario", Value: "twins",
		Usage: "`NAME` of the scenario; see 'espresso sim list'"}
	seed := &cli.Uint64Flag{Name: "seed", Required: true, Usage: "`SEED` of the simulation run to repeat"}
	asJSON := jsonFlag()
	return &cli.Command{
		Name:  "sim",
		Usage: "Run consensus in a deterministic simulator",
		Description: "Runs the real consensus code on a simulated network. The scenario and the seed determine all " +
			"delays, message losses, partitions, crashes, Byzantine operators and L1 events.\n\n  espresso sim run " +
			"--scenario twins --seeds 100\n  espresso sim story --scenario twins --seed 7\n\nExit code 1 means that " +
			"an invariant was violated. The error message names the seed that reproduces it.",
		Subcommands: []*cli.Command{
			{Name: "list", Usage: "List the scenarios", Action: simList},
			{
				Name: "run", Usage: "Run many seeds, and stop at the first invariant violation", Action: simRun,
				Flags: []cli.Flag{
					scenario, asJSON,
					&cli.Uint64Flag{Name: "seeds", Value: 1000, Usage: "Number of seeds to run"},
					&cli.Uint64Flag{Name: "from", Usage: "First `SEED` to run"},
					&cli.DurationFlag{Name: "for", Usage: "Run for this long instead of for a number of seeds"},
					&cli.IntFlag{Name: "workers", Value: runtime.GOMAXPROCS(0), Usage: "Number of seeds to run in " +
						"parallel"},
				},
			},
			{Name: "replay", Usage: "Run one seed twice, and check that both runs are identical",
				Action: simReplay, Flags: []cli.Flag{scenario, seed, asJSON}},
			{
				Name: "story", Usage: "Run one seed and print a trace of its events", Action: simStory,
				Flags: []cli.Flag{
					scenario, seed, asJSON,
					&cli.StringSliceFlag{Name: "who", Usage: "Only print the events of these `REPLICAS`"},
					&cli.BoolFlag{Name: "all", Usage: "Also print every view change and every rejected message"},
				},
			},
			simCostCommand(),
		},
	}
}

func simConfig(c *cli.Context) (sim.Config, error) {
	s, ok := sim.Named(c.String("scenario"))
	if !ok {
		return sim.Config{}, cli.Exit(fmt.Sprintf("unknown scenario %q; see espresso sim list", c.String("scenario")),
			exitRejected)
	}
	return s.Config()
}

func simList(c *cli.Context) error {
	for _, s := range sim.Scenarios() {
		if _, err := fmt.Fprintf(c.App.Writer, "%-10s %s\n", s.Name, s.Doc); err != nil {
			return err
		}
	}
	return nil
}

// simSummary holds the totals of `sim run`.
type simSummary struct {
	Scenario  string   `json:"scenario"`
	Schedules uint64   `json:"schedules"`
	Seconds   float64  `json:"seconds"`
	PerSecond float64  `json:"schedules_per_second"`
	Steps     int      `json:"steps"`
	Hours     float64  `json:"virtual_hours"`
	Blocks    uint64   `json:"blocks"`
	Epochs    uint64   `json:"epochs"`
	Crashes   int      `json:"crashes"`
	Accused   int      `json:"accusations"`
	GapMs     uint64   `json:"longest_gap_ms"`
	Bad       []uint64 `json:"seeds_that_broke_a_law"`
	Violation string   `json:"violation,omitempty"`
}

func (s *simSummary) add(r sim.Result) {
	s.Schedules++
	s.Steps += r.Steps
	s.Hours += float64(r.VirtualMs) / 3_600_000
	s.Blocks += uint64(r.Decided)
	s.Epochs += uint64(r.Epoch)
	s.Crashes += r.Crashes
	s.Accused += r.Accused
	s.GapMs = max(s.GapMs, r.GapMs)
	if r.Violation != "" {
		s.Bad = append(s.Bad, r.Seed)
		s.Violation = r.Violation
	}
}

func simRun(c *cli.Context) error {
	cfg, err := simConfig(c)
	if err != nil {
		return err
	}
	debug.SetGCPercent(800) // Each run allocates little and is short-lived, so collect garbage less often.
	seeds, began := c.Uint64("seeds"), time.Now()
	if c.IsSet("for") {
		seeds = ^uint64(0) - c.Uint64("from")
	}
	out := simSummary{Scenario: c.String("scenario"), Bad: []uint64{}}
	err = sweep(c.Context, cfg, c.Uint64("from"), seeds, c.Int("workers"), func(r sim.Result) bool {
		out.add(r)
		return r.Violation == "" && (!c.IsSet("for") || time.Since(began) < c.Duration("for"))
	})
	if err != nil {
		return fmt.Errorf("simulate scenario %s: %w", out.Scenario, err)
	}
	out.Seconds = time.Since(began).Seconds()
	out.PerSecond = float64(out.Schedules) / out.Seconds
	if c.Bool("json") {
		err = printJSON(c.App.Writer, out)
	} else {
		_, err = fmt.Fprintf(c.App.Writer,
			"%d schedules of %s in %.1f s (%.0f/s): %d steps, %.1f virtual hours, %d blocks, %d epochs, %d crashes, "+
				"%d accusations, longest gap %.1f s\n",
			out.Schedules, out.Scenario, out.Seconds, out.PerSecond, out.Steps, out.Hours, out.Blocks, out.Epochs,
			out.Crashes, out.Accused, float64(out.GapMs)/1000)
	}
	if err == nil && len(out.Bad) > 0 {
		slices.Sort(out.Bad)
		err = violationError(out.Scenario, out.Bad[0], out.Violation)
	}
	return err
}

func violationError(scenario string, seed uint64, violation string) error {
	return cli.Exit(fmt.Sprintf("%s; see: espresso sim story --scenario %s --seed %d", violation, scenario, seed),
		exitRejected)
}

func simReplay(c *cli.Context) error {
	cfg, err := simConfig(c)
	if err != nil {
		return err
	}
	var results [2]sim.Result
	for i := range results {
		if results[i], err = sim.Run(cfg, c.Uint64("seed")); err != nil {
			return fmt.Errorf("simulate seed %d: %w", c.Uint64("seed"), err)
		}
	}
	r := results[0]
	if r.Trace != results[1].Trace {
		return fmt.Errorf("seed %d is not deterministic: its runs have the traces %x and %x", r.Seed, r.Trace,
			results[1].Trace)
	}
	if c.Bool("json") {
		err = printJSON(c.App.Writer, r)
	} else {
		_, err = fmt.Fprintf(c.App.Writer,
			"seed %d, both runs identical: trace %016x, %d steps, %.1f s of virtual time, height %d, epoch %d, era "+
				"%d, %d crashes, %d messages, %d accusations, longest gap %.1f s\n",
			r.Seed, r.Trace, r.Steps, float64(r.VirtualMs)/1000, r.Decided, r.Epoch, r.Era, r.Crashes, r.Messages,
			r.Accused, float64(r.GapMs)/1000)
	}
	if err == nil && r.Violation != "" {
		err = violationError(c.String("scenario"), r.Seed, r.Violation)
	}
	return err
}

func simStory(c *cli.Context) error {
	cfg, err := simConfig(c)
	if err != nil {
		return err
	}
	who, all := c.StringSlice("who"), c.Bool("all")
	var writeErr error
	cfg.Story = func(l sim.StoryLine) {
		quiet := !all && (l.What == "refuses" || l.What == "enters")
		if writeErr != nil || quiet || len(who) > 0 && l.Who != "" && !slices.Contains(who, l.Who) {
			return
		}
		if c.Bool("json") {
			writeErr = json.NewEncoder(c.App.Writer).Encode(l)
			return
		}
		_, writeErr = fmt.Fprintln(c.App.Writer, strings.TrimRight(l.String(), " "))
	}
	r, err := sim.Run(cfg, c.Uint64("seed"))
	if err != nil {
		return fmt.Errorf("simulate seed %d: %w", c.Uint64("seed"), err)
	}
	if writeErr != nil {
		return fmt.Errorf("write the trace: %w", writeErr)
	}
	if r.Violation != "" {
		return cli.Exit(r.Violation, exitRejected)
	}
	return nil
}

// sweep runs one simulation for each of n seeds, starting at from, on several goroutines. It passes the results to
// report one at a time, in no particular order. It stops early if report returns false, a run fails or ctx ends.
func sweep(ctx context.Context, cfg sim.Config, from, n uint64, workers int,
	report func(sim.Result) (more bool)) error {
	var next atomic.Uint64
	var mu sync.Mutex
	var first error
	var done atomic.Bool
	work := func() {
		for !done.Load() && ctx.Err() == nil {
			i := next.Add(1) - 1
			if i >= n {
				return
			}
			res, err := sim.Run(cfg, from+i)
			mu.Lock()
			if err != nil && first == nil {
				first = err
			}
			if err != nil || !report(res) {
				done.Store(true)
			}
			mu.Unlock()
		}
	}
	var all sync.WaitGroup
	for range max(1, workers) {
		all.Go(work)
	}
	all.Wait()
	if first != nil {
		return first
	}
	return ctx.Err()
}
