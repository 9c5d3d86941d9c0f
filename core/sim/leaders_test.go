package sim_test

import (
	"encoding/binary"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// watched records the proposers of finalized blocks and the skipped views in a run.
type watched struct {
	fromMs   uint64 // Blocks before this time are not counted.
	blocks   int
	proposed map[types.OperatorIndex]int // Blocks per operator.
	lost     map[types.Rank]bool
	failed   types.Bitmap // Operators that were suspended at any time.
}

func watch(cfg *sim.Config) *watched {
	w := &watched{proposed: map[types.OperatorIndex]int{}, lost: map[types.Rank]bool{}}
	drop := cfg.Drop
	cfg.Drop = func(l sim.Delivery) bool {
		if m, ok := l.Message.(*types.TCMsg); ok && m.TC.View != types.ViewEra && m.TC.View > 0 {
			w.lost[m.TC.Rank()] = true
		}
		return drop != nil && drop(l)
	}
	cfg.Grown = func(atMs uint64, d *hotshot.Decided) {
		if atMs >= w.fromMs {
			w.blocks++
			w.proposed[d.Block.Header.Proposer]++
		}
		if l := d.Agenda.Leaders; l != nil {
			for _, s := range l.Suspended { // Simulated addresses are numbered starting at 1.
				w.failed = w.failed.With(types.OperatorIndex(binary.BigEndian.Uint32(s.Operator[:])) - 1)
			}
		}
	}
	return w
}

// share returns the fraction of blocks that the given operators proposed.
func (w *watched) share(who ...types.OperatorIndex) float64 {
	n := 0
	for _, op := range who {
		n += w.proposed[op]
	}
	return float64(n) / float64(max(1, w.blocks))
}

// thirds lists, for each committee size, a set of operators with just under one third of the stake.
var thirds = map[int][]types.OperatorIndex{4: {2}, 7: {0, 5}, 16: {1, 4, 7, 8, 13}}

// leading returns a configuration that runs for the given virtual time with full blocks, 20 ms delays and a 2 s view
// timeout.
func leading(t *testing.T, n int, seconds uint64) sim.Config {
	cfg := calmNetwork(t, n)
	cfg.Protocol, cfg.Blocks, cfg.Busy = types.ProtocolLatest, 1, true
	cfg.DelayMs, cfg.TauMs, cfg.GapTau, cfg.PlayMs = 20, 2000, 60, 1000*seconds
	return cfg
}

// Each offline operator may cost one view. After that, the chain must be as fast as with all operators online, at 25
// blocks per second.
func TestOfflineOperatorCostsOneView(t *testing.T) {
	for n, dead := range thirds {
		cfg := leading(t, n, 40)
		cfg.Down = dead
		w := watch(&cfg)
		w.fromMs = 30_000
		runWithoutViolation(t, cfg, 1)
		if len(w.lost) > len(dead) || w.blocks < 245 {
			t.Errorf("n=%d: %d views lost, then %d blocks in ten seconds", n, len(w.lost), w.blocks)
		}
	}
}

// The view before an offline leader's view must succeed whether or not operators broadcast their votes. Otherwise its
// honest leader would be suspended.
func TestViewBeforeOfflineLeaderSucceeds(t *testing.T) {
	testsize.Slow(t)
	for _, n := range []int{4, 7, 16} {
		for _, old := range []int{0, n / 2, n - 2, n - 1, n} {
			for seed := range uint64(4) {
				cfg := leading(t, n, 15)
				cfg.DelayMs, cfg.Honest = 50, withoutExchange(old)
				cfg.Script = func(s *sim.Control) { s.After(2_000+100*seed, func() { s.Cut(0, 1) }) }
				w := watch(&cfg)
				runWithoutViolation(t, cfg, seed)
				if len(w.lost) > 1 || w.failed.Count() != 1 || !w.failed.Has(0) {
					t.Errorf("n=%d, %d without, seed %d: one dead operator lost %d views, and %v were suspended", n,
						old, seed, len(w.lost), slices.Collect(w.failed.All()))
				}
			}
		}
	}
}

// The quorum needs a vote that arrives after half of the view timeout, so the leader cannot wait another half for its
// offline successor.
func TestViewBeforeOfflineLeaderSucceedsWithLateVotes(t *testing.T) {
	for _, slowMs := range []uint64{550, 700} {
		for seed := range uint64(8) {
			cfg := leading(t, 4, 40)
			cfg.Exchange = -1
			cfg.SlowOf = func(op types.OperatorIndex) uint64 { return []uint64{0, 0, 0, slowMs}[op] }
			cfg.Script = func(s *sim.Control) { s.After(2_000+500*seed, func() { s.Cut(0, 1) }) }
			w := watch(&cfg)
			runWithoutViolation(t, cfg, seed)
			if len(w.lost) > 1 || w.failed.Count() != 1 || !w.failed.Has(0) {
				t.Errorf("slower by %d ms, seed %d: one dead operator lost %d views, and %v were suspended", slowMs,
					seed, len(w.lost), slices.Collect(w.failed.All()))
			}
		}
	}
}

// A crashed operator must cost only one view, however votes are routed. That also holds on an idle chain, whose leaders
// delay their proposals.
func TestCrashCostsOneViewInEveryVoteRoute(t *testing.T) {
	for name, route := range map[string]func(*sim.Config){
		"to two leaders": func(c *sim.Config) { c.Exchange = -1 },
		"to everybody":   func(c *sim.Config) { c.Exchange = 7 },
		"up a tree":      func(c *sim.Config) { c.TreeFrom = 7 },
	} {
		for _, idle := range []bool{false, true} {
			for seed, delayMs := range []uint64{50, 150, 300} {
				cfg := leading(t, 7, 40)
				cfg.DelayMs, cfg.Quiet, cfg.Busy = delayMs, idle, !idle
				cfg.Script = func(s *sim.Control) { s.After(6_000, func() { s.Cut(0, 1) }) }
				route(&cfg)
				w := watch(&cfg)
				runWithoutViolation(t, cfg, uint64(seed))
				if len(w.lost) != 1 || w.failed.Count() != 1 || !w.failed.Has(0) {
					t.Errorf("%s, idle %t, %d ms: one dead operator lost %d views, and %v were suspended", name, idle,
						delayMs, len(w.lost), slices.Collect(w.failed.All()))
				}
			}
		}
	}
}

// The maximum number of operators is offline, and a live operator misses one view. To keep a quorum eligible, the live
// operator must be reinstated, not an offline one.
func TestSuspensionPrefersToReinstateLiveOperator(t *testing.T) {
	cfg := leading(t, 7, 60)
	cfg.Down = thirds[7]
	blink, lost := types.View(0), types.OperatorIndex(3)
	cfg.Drop = func(l sim.Delivery) bool { // Drop one of the live operator's proposals.
		p, ok := l.Message.(*types.ProposalMsg)
		if !ok || l.From != lost || l.AtMs < 30_000 || blink > 0 && blink != p.Block.Slot.View {
			return false
		}
		blink = p.Block.Slot.View
		return true
	}
	w := watch(&cfg)
	runWithoutViolation(t, cfg, 1)
	if blink == 0 || len(w.lost) != len(thirds[7])+1 {
		t.Errorf("%d views lost by two dead operators and one blink", len(w.lost))
	}
}

// A suspended operator leads again as soon as a block includes its vote, no matter how long it was offline.
func TestReturningOperatorIsReinstatedQuickly(t *testing.T) {
	testsize.Slow(t)
	for n := range thirds {
		for _, away := range []uint64{20, 100} {
			cfg := leading(t, n, away+15)
			cfg.Script = func(s *sim.Control) {
				s.After(5_000, func() { s.Cut(3, 1) })
				s.After(5_000+1000*away, func() { s.Cut(3, 0) })
			}
			w := watch(&cfg)
			w.fromMs = 5_500 + 1000*away
			runWithoutViolation(t, cfg, 1)
			if w.proposed[3] == 0 {
				t.Errorf("n=%d: away for %d s, and does not lead within ten", n, away)
			}
		}
	}
}

// A suspended operator whose votes are too late for every QC must still become a leader again.
func TestSlowOperatorKeepsItsTurns(t *testing.T) {
	cfg := leading(t, 7, 60)
	cfg.SlowOf = func(op types.OperatorIndex) uint64 { return map[types.OperatorIndex]uint64{3: 200}[op] }
	cfg.Script = func(s *sim.Control) {
		s.After(2_000, func() { s.Cut(3, 1) })
		s.After(8_000, func() { s.Cut(3, 0) })
	}
	w := watch(&cfg)
	w.fromMs = 20_000
	runWithoutViolation(t, cfg, 1)
	if got := w.share(3); got < 0.1 {
		t.Errorf("an operator of seven led %.2f of the blocks", got)
	}
}

// attacks returns ways in which Byzantine operators can drop their own messages to waste time or other leaders' views.
func attacks(bad types.Bitmap) map[string]func(sim.Delivery) bool {
	half := func(l sim.Delivery, v types.View) bool { return (uint64(v)*2654435761+uint64(l.To)*40503)>>7&1 == 1 }
	return map[string]func(sim.Delivery) bool{
		"they vote and do not lead": func(l sim.Delivery) bool {
			return bad.Has(l.From) && l.Message.Kind() == types.KindProposal
		},
		"their proposals reach half of the others": func(l sim.Delivery) bool {
			p, ok := l.Message.(*types.ProposalMsg)
			return ok && bad.Has(l.From) && half(l, p.Block.Slot.View)
		},
		"they vote for each other only": func(l sim.Delivery) bool {
			return bad.Has(l.From) && !bad.Has(l.To) && l.Message.Kind() == types.KindVote
		},
	}
}

// Suspensions get longer with each wasted view, and honest operators are never suspended.
func TestOperatorsThatWasteViewsAreSuspended(t *testing.T) {
	testsize.Slow(t)
	for _, n := range []int{4, 7} {
		for name, drop := range attacks(types.NewBitmap(thirds[n]...)) {
			cfg := leading(t, n, 120)
			cfg.Drop = drop
			w := watch(&cfg)
			runWithoutViolation(t, cfg, 1)
			if !w.failed.Within(types.NewBitmap(thirds[n]...)) {
				t.Errorf("n=%d, %s: suspended %v", n, name, w.failed)
			}
			fair := float64(len(thirds[n])) / float64(n)
			theirs := w.share(thirds[n]...)
			say := t.Logf
			if w.blocks < 2400 || len(w.lost) > 5*len(thirds[n]) || theirs > fair+0.05 {
				say = t.Errorf
			}
			say("n=%d, %s: %d of 3,000 blocks, %.2f of them theirs, %d views lost", n, name, w.blocks, theirs,
				len(w.lost))
		}
	}
}

// Timestamps that are 12 s ahead shorten suspensions only once, because the chain's time then waits for real time.
func TestFutureTimestampsShortenSuspensionsOnlyOnce(t *testing.T) {
	testsize.Slow(t)
	lost := map[uint64]int{}
	for _, ahead := range []uint64{0, 11_900} {
		cfg := leading(t, 7, 120)
		cfg.Drop = attacks(types.NewBitmap(thirds[7]...))["they vote and do not lead"]
		cfg.Script = func(s *sim.Control) {
			for _, op := range thirds[7] {
				s.Skew(op, ahead)
			}
			s.Skew(3, ahead) // Also skew an operator whose blocks are delivered.
		}
		w := watch(&cfg)
		runWithoutViolation(t, cfg, 1)
		lost[ahead] = len(w.lost)
	}
	if lost[11_900] > lost[0]+len(thirds[7]) {
		t.Errorf("%d views lost with true clocks, %d with clocks ahead", lost[0], lost[11_900])
	}
}
