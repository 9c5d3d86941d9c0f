package main

import (
	"fmt"
	"io"
	"slices"
	"text/tabwriter"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
)

func simCostCommand() *cli.Command {
	return &cli.Command{
		Name:  "cost",
		Usage: "Compare the cost per block of the three ways to deliver votes", Action: simCost,
		Description: "Simulates a fault-free network of operators with equal stake, using the CPU times measured in " +
			"docs/internals/performance.md. It prints the messages, bytes and CPU time of the leader, " +
			"an inner node of the " +
			"aggregation tree and every operator.\n\nPayload shares are excluded, because they cost the same in " +
			"every mode. Votes are only broadcast to all operators if a view takes at least 80 ms.",
		Flags: []cli.Flag{
			&cli.IntFlag{Name: "n", Value: 100, Usage: "Number of operators"},
			&cli.IntFlag{Name: "blocks", Value: 20, Usage: "Number of blocks to simulate"},
			&cli.DurationFlag{Name: "delay", Value: 50_000_000, Usage: "Network delay of every message"},
		},
	}
}

func simCost(c *cli.Context) error {
	n := c.Int("n")
	if n < 4 || n > types.MaxOperators || c.Int("blocks") < 1 || c.Duration("delay").Milliseconds() < 1 {
		return cli.Exit(fmt.Sprintf("--n must be from 4 to %d, --blocks at least 1, and --delay at least 1ms",
			types.MaxOperators), exitRejected)
	}
	weights := make([]types.Weight, n)
	for i := range weights {
		weights[i] = 1
	}
	cast, err := sim.NewOperators(weights...)
	if err != nil {
		return fmt.Errorf("create %d operators: %w", n, err)
	}
	w := tabwriter.NewWriter(c.App.Writer, 0, 0, 2, ' ', tabwriter.AlignRight)
	_, _ = fmt.Fprintf(w, "n = %d\tdecided after\tmessages out\tin\tKB out\tin\tms of a core\t\n", n)
	for _, votes := range []struct {
		name           string
		exchange, from int
	}{{"votes to two leaders", -1, types.MaxOperators + 1}, {"votes to all operators", n, types.MaxOperators + 1},
		{"votes up the tree", -1, 1}} {
		cfg := sim.Config{Operators: cast, Blocks: c.Int("blocks"), Busy: true,
			DelayMs: uint64(c.Duration("delay").Milliseconds()), TauMs: 10_000, TreeFrom: votes.from,
			Exchange: votes.exchange, Costs: &sim.Measured}
		r, err := sim.Run(cfg, 1)
		if err != nil {
			return fmt.Errorf("simulate: %w", err)
		}
		if r.Violation != "" {
			return cli.Exit(r.Violation, exitRejected)
		}
		_, _ = fmt.Fprintf(w, "%s\t%d ms\t\t\t\t\t\t\n", votes.name, median(r.LatencyMs))
		printWork(w, &r)
	}
	return w.Flush()
}

func median(of []uint64) uint64 {
	if len(of) == 0 {
		return 0
	}
	slices.Sort(of)
	return of[len(of)/2]
}

// printWork prints the total number of messages per block, and the cost of each consensus role. Leaders and the inner
// nodes of the vote aggregation tree also do the work of a voter.
func printWork(w io.Writer, r *sim.Result) {
	total := 0
	for _, k := range r.Work {
		total += k.Sent
	}
	_, _ = fmt.Fprintf(w, "total\t\t%.0f\t\t\t\t\t\n", float64(total)/float64(max(1, r.Work[sim.Leading].Times)))
	for _, role := range []struct {
		name string
		of   sim.Role
	}{{"leader", sim.Leading}, {"inner node", sim.Gathering}, {"every voter", sim.Voting}} {
		if k := r.Work[role.of]; k.Times > 0 {
			per := func(v float64) float64 { return v / float64(k.Times) }
			_, _ = fmt.Fprintf(w, "%s\t\t%.1f\t%.1f\t%.1f\t%.1f\t%.2f\t\n", role.name, per(float64(k.Sent)),
				per(float64(k.Received)), per(float64(k.BytesOut)/1000),
				per(float64(k.BytesIn)/1000), per(float64(k.CPU)/1e6))
		}
	}
}
