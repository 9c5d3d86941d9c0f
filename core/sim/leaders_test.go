package sim_test

import (
	"encoding/binary"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
)

// watched is what a schedule shows of leaders: who led the decided blocks, and which views were lost.
type watched struct {
	fromMs uint64 // blocks count from then on
	blocks int
	led    map[types.OperatorIndex]int // of the cast, which sits in this order
	lost   map[types.Rank]bool
	failed types.Bitmap // who was suspended
}

func watch(cfg *sim.Config) *watched {
	w := &watched{led: map[types.OperatorIndex]int{}, lost: map[types.Rank]bool{}}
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
			w.led[d.Block.Header.Proposer]++
		}
		if l := d.Agenda.Leaders; l != nil {
			for _, s := range l.Suspended { // the cast's addresses are numbers from one on
				w.failed = w.failed.With(types.OperatorIndex(binary.BigEndian.Uint32(s.Operator[:])) - 1)
			}
		}
	}
	return w
}

// share of the blocks that some operators led.
func (w *watched) share(who ...types.OperatorIndex) float64 {
	n := 0
	for _, op := range who {
		n += w.led[op]
	}
	return float64(n) / float64(max(1, w.blocks))
}

// thirds are operators that hold less than a third of the stake.
var thirds = map[int][]types.OperatorIndex{4: {2}, 7: {0, 5}, 16: {1, 4, 7, 8, 13}}

// leading plays so many virtual seconds on a busy chain whose messages take 20 ms and whose view timer is two seconds.
func leading(t *testing.T, n int, seconds uint64) sim.Config {
	cfg := calmNetwork(t, n)
	cfg.Protocol, cfg.Blocks, cfg.Busy = types.ProtocolSuspension, 1, true
	cfg.DelayMs, cfg.TauMs, cfg.GapTau, cfg.PlayMs = 20, 2000, 60, 1000*seconds
	return cfg
}

// TestEachDeadOperatorCostsOneView, and then the chain is as fast as with everybody: 25 blocks a second.
func TestEachDeadOperatorCostsOneView(t *testing.T) {
	for n, dead := range thirds {
		cfg := leading(t, n, 40)
		cfg.Down = dead
		w := watch(&cfg)
		w.fromMs = 30_000
		sound(t, cfg, 1)
		if len(w.lost) > len(dead) || w.blocks < 245 {
			t.Errorf("n=%d: %d views lost, then %d blocks in ten seconds", n, len(w.lost), w.blocks)
		}
	}
}

// TestTheViewBeforeADeadLeaderIsNotLost, whoever sends its votes to everybody and whoever does not: its leader would be
// suspended for it.
func TestTheViewBeforeADeadLeaderIsNotLost(t *testing.T) {
	for _, n := range []int{4, 7, 16} {
		for _, old := range []int{0, n / 2, n - 2, n - 1, n} {
			for seed := range uint64(4) {
				cfg := leading(t, n, 15)
				cfg.DelayMs, cfg.Honest = 50, withoutExchange(old)
				cfg.Script = func(s *sim.Control) { s.After(2_000+100*seed, func() { s.Cut(0, 1) }) }
				w := watch(&cfg)
				sound(t, cfg, seed)
				if len(w.lost) > 1 || w.failed.Count() != 1 || !w.failed.Has(0) {
					t.Errorf("n=%d, %d without, seed %d: one dead operator lost %d views, and %v were suspended", n,
						old, seed, len(w.lost), slices.Collect(w.failed.All()))
				}
			}
		}
	}
}

// TestLateVotesBeforeADeadLeaderAreNotLost: the quorum needs an operator whose vote comes when more than half of the
// view is over, so its leader cannot wait another half for the dead one.
func TestLateVotesBeforeADeadLeaderAreNotLost(t *testing.T) {
	for _, slowMs := range []uint64{550, 700} {
		for seed := range uint64(8) {
			cfg := leading(t, 4, 40)
			cfg.Exchange = -1
			cfg.SlowOf = func(op types.OperatorIndex) uint64 { return []uint64{0, 0, 0, slowMs}[op] }
			cfg.Script = func(s *sim.Control) { s.After(2_000+500*seed, func() { s.Cut(0, 1) }) }
			w := watch(&cfg)
			sound(t, cfg, seed)
			if len(w.lost) > 1 || w.failed.Count() != 1 || !w.failed.Has(0) {
				t.Errorf("slower by %d ms, seed %d: one dead operator lost %d views, and %v were suspended", slowMs,
					seed, len(w.lost), slices.Collect(w.failed.All()))
			}
		}
	}
}

// TestADeathCostsOneViewWhereverVotesGo, on an idle chain too, whose leaders hold their proposals.
func TestADeathCostsOneViewWhereverVotesGo(t *testing.T) {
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
				sound(t, cfg, uint64(seed))
				if len(w.lost) != 1 || w.failed.Count() != 1 || !w.failed.Has(0) {
					t.Errorf("%s, idle %t, %d ms: one dead operator lost %d views, and %v were suspended", name, idle,
						delayMs, len(w.lost), slices.Collect(w.failed.All()))
				}
			}
		}
	}
}

// TestABlinkBesideTheDeadCostsNoDeadTurns: with as many dead as there may be, a living operator loses a view. To make
// room it returns itself, and not one of the dead.
func TestABlinkBesideTheDeadCostsNoDeadTurns(t *testing.T) {
	cfg := leading(t, 7, 60)
	cfg.Down = thirds[7]
	blink, lost := types.View(0), types.OperatorIndex(3)
	cfg.Drop = func(l sim.Delivery) bool { // one proposal of its own is lost
		p, ok := l.Message.(*types.ProposalMsg)
		if !ok || l.From != lost || l.AtMs < 30_000 || blink > 0 && blink != p.Block.Slot.View {
			return false
		}
		blink = p.Block.Slot.View
		return true
	}
	w := watch(&cfg)
	sound(t, cfg, 1)
	if blink == 0 || len(w.lost) != len(thirds[7])+1 {
		t.Errorf("%d views lost by two dead operators and one blink", len(w.lost))
	}
}

// TestWhoReturnsLeadsAgainAtOnce, however long it was away: when the chain has shown its vote.
func TestWhoReturnsLeadsAgainAtOnce(t *testing.T) {
	for n := range thirds {
		for _, away := range []uint64{20, 100} {
			cfg := leading(t, n, away+15)
			cfg.Script = func(s *sim.Control) {
				s.After(5_000, func() { s.Cut(3, 1) })
				s.After(5_000+1000*away, func() { s.Cut(3, 0) })
			}
			w := watch(&cfg)
			w.fromMs = 5_500 + 1000*away
			sound(t, cfg, 1)
			if w.led[3] == 0 {
				t.Errorf("n=%d: away for %d s, and does not lead within ten", n, away)
			}
		}
	}
}

// TestSlowLinesKeepTheirTurns: an operator whose votes come too late for every certificate returns all the same.
func TestSlowLinesKeepTheirTurns(t *testing.T) {
	cfg := leading(t, 7, 60)
	cfg.SlowOf = func(op types.OperatorIndex) uint64 { return map[types.OperatorIndex]uint64{3: 200}[op] }
	cfg.Script = func(s *sim.Control) {
		s.After(2_000, func() { s.Cut(3, 1) })
		s.After(8_000, func() { s.Cut(3, 0) })
	}
	w := watch(&cfg)
	w.fromMs = 20_000
	sound(t, cfg, 1)
	if got := w.share(3); got < 0.1 {
		t.Errorf("an operator of seven led %.2f of the blocks", got)
	}
}

// attacks are what operators do with their own messages to lose others' time or turns.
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

// TestWhoWastesViewsLosesThem: the more often, the longer, and nobody honest does.
func TestWhoWastesViewsLosesThem(t *testing.T) {
	for _, n := range []int{4, 7} {
		for name, drop := range attacks(types.NewBitmap(thirds[n]...)) {
			cfg := leading(t, n, 120)
			cfg.Drop = drop
			w := watch(&cfg)
			sound(t, cfg, 1)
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

// TestClocksAheadBringNobodyBackForGood: times 12 s ahead end suspensions sooner, once; then the chain's time waits for
// the true one.
func TestClocksAheadBringNobodyBackForGood(t *testing.T) {
	lost := map[uint64]int{}
	for _, ahead := range []uint64{0, 11_900} {
		cfg := leading(t, 7, 120)
		cfg.Drop = attacks(types.NewBitmap(thirds[7]...))["they vote and do not lead"]
		cfg.Script = func(s *sim.Control) {
			for _, op := range thirds[7] {
				s.Skew(op, ahead)
			}
			s.Skew(3, ahead) // and one whose blocks come through
		}
		w := watch(&cfg)
		sound(t, cfg, 1)
		lost[ahead] = len(w.lost)
	}
	if lost[11_900] > lost[0]+len(thirds[7]) {
		t.Errorf("%d views lost with true clocks, %d with clocks ahead", lost[0], lost[11_900])
	}
}
