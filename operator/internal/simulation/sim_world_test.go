package simulation

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime/pprof"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// sim is a running scenario. Its own goroutines take turns: only the holder of turn may use its fields, and it passes
// the turn on while it waits. A mutex would not do, because virtual time stops while a goroutine waits for one.
type sim struct {
	*simNetwork
	simLedger
	turn           chan struct{}
	scenario       *simScenario
	random         *rand.Rand
	began          time.Time
	audit          simAudit
	timeline       simTimeline
	blobLog        simBlobLog
	buyer          *simBuyer // Nil without reserved traffic.
	operators      []*simOperator
	readers        []*simReader
	active         map[string]int // The number of events of each kind that are in progress.
	counts         map[string]int
	restoring      bool // If set, an operator has lost its data and is syncing.
	alone          bool // Set while runAlone runs an event.
	leadersBlocked bool // Set while forceFallback runs an event.
	release        simRelease
	quiet          bool                  // If set, users submit no more transactions.
	historyDue     atomic.Bool           // If set, history is no longer slow.
	healthChecked  map[*simOperator]bool // The nodes whose health was checked in this second.

	draws            map[types.Epoch]uint64 // See noteTerms.
	term             types.Epoch
	loads            map[int]time.Time          // When a load last had transactions of each size.
	ethereumImpaired time.Time                  // When Ethereum last had a fault.
	longestMute      time.Duration              // See simReport.
	failure          atomic.Pointer[simFailure] // The first failure, which ends the run.
	badBatches       atomic.Int64               // The number of messages that faulty authors have handled.
	slowBlocks       atomic.Int64               // The number of old blocks that were slow to index.
}

func newSim(t *testing.T, scenario *simScenario) *sim {
	w := newWANHosts(t, scenario.Network)
	s := &sim{simNetwork: newSimNetwork(w, scenario.ethereum(w)), scenario: scenario, turn: make(chan struct{}, 1),
		random: rand.New(rand.NewPCG(scenario.Seed, 2)), began: time.Now(), active: map[string]int{},
		counts: map[string]int{}, healthChecked: map[*simOperator]bool{}, loads: map[int]time.Time{},
		draws: map[types.Epoch]uint64{}, timeline: newSimTimeline()}
	s.release.protocol = types.Protocol(w.setup.protocol)
	s.turn <- struct{}{}
	if len(scenario.Operators) != len(s.hosts) {
		t.Fatalf("the scenario lists %d operators, but n is %d", len(scenario.Operators), len(s.hosts))
	}
	s.simLedger.begin(&s.start)
	for i := range s.hosts {
		s.operators = append(s.operators, s.newOperator(i))
	}
	return s
}

// withTurn calls f from a goroutine that does not have the turn.
func (s *sim) withTurn(f func()) {
	s.turn <- struct{}{}
	defer func() { <-s.turn }()
	f()
}

// withoutTurn lets the other goroutines run while f waits.
func (s *sim) withoutTurn(f func()) {
	<-s.turn
	defer func() { s.turn <- struct{}{} }()
	f()
}

func (s *sim) spawn(f func()) { go s.withTurn(f) }

func (s *sim) sleep(d time.Duration) { s.withoutTurn(func() { time.Sleep(d) }) }

func (s *sim) sleepSeconds(seconds int) { s.sleep(time.Duration(seconds) * time.Second) }

// sleepUntil has no time limit, because the checks end a run that makes no progress.
func (s *sim) sleepUntil(holds func() bool) {
	for !holds() {
		s.sleep(200 * time.Millisecond)
	}
}

// simFailure describes why a run failed.
type simFailure struct {
	Text string
}

// failf records the first failure of the run. It does not need the turn.
func (s *sim) failf(format string, args ...any) {
	text := fmt.Sprintf("after %.1f s: %s", time.Since(s.began).Seconds(), fmt.Sprintf(format, args...))
	s.failure.CompareAndSwap(nil, &simFailure{text})
}

func (s *sim) runEvent(e simEvent) {
	s.counts[e.Do]++
	if slices.Contains(simFaults, e.Do) {
		s.counts[simFaultEvents]++
	}
	s.active[e.Do]++
	s.notef("event", "%s of %v begins", e.Do, e.Nodes)
	simActions[e.Do](s, e)
	s.notef("event", "%s of %v ends", e.Do, e.Nodes)
	s.active[e.Do]--
}

// runScenario plays the timeline, and applies the checks every second until the run ends or one fails.
func (s *sim) runScenario() {
	for _, o := range s.operators {
		s.spawn(o.supervise)
	}
	s.spawn(s.postCheckpoints)
	s.startRelay()
	s.startTraffic()
	remaining, done := len(s.scenario.Events), false
	for _, e := range s.scenario.Events {
		if simActions[e.Do] == nil {
			s.t.Fatalf("unknown event %q; the events are %v", e.Do, slices.Sorted(maps.Keys(simActions)))
		}
		s.spawn(func() {
			s.sleep(time.Duration(e.At)*time.Second + time.Duration(s.random.IntN(1000))*time.Millisecond)
			s.awaitOccasion(e)
			if e.Alone {
				s.runAlone(func() { s.runEvent(e) })
			} else {
				s.runEvent(e)
			}
			remaining--
		})
	}
	s.spawn(func() {
		s.sleepUntil(func() bool { return remaining == 0 })
		s.checkEndState()
		done = true
	})
	for ; !done && s.failure.Load() == nil && !s.t.Failed(); s.sleep(time.Second) {
		if s.checkProgress(); time.Since(s.began) > simRunLimit {
			s.failf("the run did not end; the events in progress are %v", s.active)
		}
	}
	if s.failure.Load() != nil {
		s.t.Logf("the timeline:\n%s", strings.Join(s.timeline.lines, ""))
		for _, o := range s.operators {
			s.t.Log(o)
		}
		for _, r := range s.readers {
			s.t.Logf("%s: at height %d", r.name, r.height)
		}
		if slices.ContainsFunc(s.operators, (*simOperator).isStopping) {
			s.must(pprof.Lookup("goroutine").WriteTo(s.t.Output(), 1))
		}
	}
}
