package tcpbench

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator"
)

const (
	// voteLimit is how soon an operator must vote again once its line works.
	voteLimit = 10 * time.Second
	// recoveryLimit is how long the test waits for anything else.
	recoveryLimit = 75 * time.Second
)

// shipped returns four operators with the shipped settings, on the sample deployment. The epoch outlasts the test, so
// that its end cannot make a mute operator vote again.
func shipped() layout {
	return layout{operators: 4, mbit: 50, configure: useDefaults,
		devnet: []string{"--sample-sets", "--epoch-blocks", "8192", "--l1-block-time", "12s"}}
}

// useDefaults replaces the devnet's settings with the shipped ones, and keeps its files.
func useDefaults(c *operator.Config) {
	d := operator.DefaultConfig()
	c.P2P, c.API, c.Consensus, c.Payload, c.LogLevel = d.P2P, d.API, d.Consensus, d.Payload, d.LogLevel
	c.Key.Doppelganger, c.Storage.CacheMB = d.Key.Doppelganger, d.Storage.CacheMB
}

// TestNetworkFaults runs the scenarios whose names match NETWORK_SCENARIOS. The groups run side by side, each on its
// own network. The group that needs the processors for itself runs afterward.
func TestNetworkFaults(t *testing.T) {
	if os.Getenv("NETWORK_SCENARIOS") == "" {
		t.Skip("run `make network-test`")
	}
	selected, err := regexp.Compile(os.Getenv("NETWORK_SCENARIOS"))
	must(t, err)
	var together, alone []group
	for _, g := range groups {
		g.scenarios = slices.DeleteFunc(slices.Clone(g.scenarios), func(s scenario) bool {
			return !selected.MatchString(s.name)
		})
		if len(g.scenarios) > 0 && g.alone {
			alone = append(alone, g)
		} else if len(g.scenarios) > 0 {
			together = append(together, g)
		}
	}
	if len(together)+len(alone) == 0 {
		t.Fatalf("no scenario matches %q", selected)
	}
	runGroups(t, together)
	for _, g := range alone {
		runGroups(t, []group{g})
	}
}

// runGroups runs groups side by side. No scenario begins before all networks have started, because starting one keeps
// a processor busy.
func runGroups(t *testing.T, groups []group) {
	var starting, running sync.WaitGroup
	starting.Add(len(groups))
	for _, g := range groups {
		running.Go(func() {
			started := sync.OnceFunc(starting.Done)
			defer started()
			t.Run(g.name, func(t *testing.T) {
				l := shipped()
				g.adapt(&l)
				n := startNetwork(t, l)
				ledger := startLedger(t, n)
				started()
				starting.Wait()
				for _, sc := range g.scenarios {
					t.Run(sc.name, func(t *testing.T) { (&trial{T: t, network: n, ledger: ledger}).run(sc) })
				}
			})
		})
	}
	running.Wait()
}

// trial is one run of a scenario.
type trial struct {
	*testing.T
	*network
	ledger *ledger

	want       []diagnosis
	began      time.Time
	repairs    []func()    // These end the faults, in reverse order.
	diagnosed  bool        // Whether the doctor has run.
	restarting atomic.Bool // While this is set, operators may fail their health checks.
	settled    atomic.Bool // See settle.
}

// run causes the scenario's fault under a light load, and checks that the network recovers completely.
func (s *trial) run(sc scenario) {
	if s.want = slices.Clone(sc.want); len(s.want) == 0 {
		s.want = []diagnosis{{at: []int{subject}}}
	}
	s.ledger.setLoad(lightLoad)
	s.awaitHealthy()
	s.began = time.Now()
	ctx, stop := context.WithCancel(s.Context())
	var watching sync.WaitGroup
	for _, site := range s.sites {
		watching.Go(func() { s.watchHealth(ctx, site) })
	}
	defer s.printLogsOnFailure()
	defer watching.Wait()
	defer stop()
	defer s.repair()
	sc.run(s)
	s.repair()
	if !s.diagnosed {
		s.Error("the scenario has not run the doctor")
	}
	s.ledger.setLoad(lightLoad)
	s.awaitHealthy()
	s.awaitVotes(recoveryLimit, everyone...)
	s.ledger.verify(s.T)
	for _, site := range s.sites {
		s.checkLog(site)
	}
	s.logLatency("in total", s.began)
	if view := s.view(); view.Epoch > 0 {
		s.Errorf("epoch %d has begun, which could hide a mute operator", view.Epoch)
	}
}

// logf logs an event with the time since the scenario began.
func (s *trial) logf(format string, args ...any) {
	s.Helper()
	s.Logf("%5.1f s: %s", time.Since(s.began).Seconds(), fmt.Sprintf(format, args...))
}

// logLatency logs how long the transactions since start took.
func (s *trial) logLatency(name string, start time.Time) {
	s.Helper()
	took := s.ledger.latencies(start)
	if len(took) == 0 {
		s.Errorf("%s: no transaction became final", name)
		return
	}
	s.logf("%s: %d transactions, median %.2f s, slowest %.2f s", name, len(took), took[len(took)/2].Seconds(),
		took[len(took)-1].Seconds())
}

func (s *trial) printLogsOnFailure() {
	for _, site := range s.sites {
		if lines := site.log.since(s.began); s.Failed() {
			for _, line := range lines[:min(len(lines), 40)] {
				s.Logf("log of operator %d at %.1f s: %s", site.index, line.read.Sub(s.began).Seconds(), line.text)
			}
		}
	}
}

// repair ends all faults.
func (s *trial) repair() {
	repairs := s.repairs
	s.repairs = nil
	for _, repair := range slices.Backward(repairs) {
		repair()
	}
}

// onRepair registers a function that ends a fault.
func (s *trial) onRepair(f func()) { s.repairs = append(s.repairs, f) }

// awaitHealthy waits until every operator is healthy and connected to all others.
func (s *trial) awaitHealthy() {
	s.Helper()
	var problem string
	if !await(recoveryLimit, func() bool {
		time.Sleep(200 * time.Millisecond)
		return !slices.ContainsFunc(s.sites, func(site *site) bool {
			reasons, peers := site.reasons(s.Context(), "/healthz"), s.peers(site)
			problem = fmt.Sprintf("operator %d has %d peers, and reports %q", site.index, peers, reasons)
			return len(reasons) > 0 || peers != len(s.sites)-1
		})
	}) {
		s.Errorf("without a fault, %s", problem)
	}
}

func (s *trial) peers(site *site) int {
	status, err := site.client.Status(s.Context())
	if err != nil {
		return 0
	}
	return status.Peers
}

// view returns the latest view that any operator is in.
func (s *trial) view() (latest types.Rank) {
	for _, site := range s.sites {
		status, err := site.client.Status(s.Context())
		must(s.T, err)
		if view := (types.Rank{Epoch: status.Epoch, Era: status.Era, View: status.View}); latest.Less(view) {
			latest = view
		}
	}
	return latest
}

// awaitVotes returns the time until the operators have voted in a view that has not begun yet. A vote only counts once
// it is in the finality proof of another operator. It fails the scenario if that takes longer than limit.
func (s *trial) awaitVotes(limit time.Duration, operators ...int) time.Duration {
	s.Helper()
	start, view := time.Now(), s.view()
	for _, i := range operators {
		if !await(recoveryLimit, func() bool { return s.ledger.votedAfter(i, view) }) {
			s.Errorf("no vote of operator %d has reached the others for %v", i, recoveryLimit)
			return time.Since(start)
		}
	}
	took := time.Since(start)
	if took > limit {
		s.Errorf("operators %v needed %.1f s to vote, want at most %v", operators, took.Seconds(), limit)
	}
	return took
}

// expectVotes checks that the operators vote within voteLimit, and logs the time.
func (s *trial) expectVotes(event string, operators ...int) {
	s.Helper()
	s.logf("%s: operators %v voted after %.1f s", event, operators, s.awaitVotes(voteLimit, operators...).Seconds())
}
