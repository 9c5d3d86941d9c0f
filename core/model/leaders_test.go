package model

import (
	"fmt"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// everyHistory calls do with every sequence of blocks of the given length. Each block has up to three skipped views
// before it, a time close to the first suspension term, and any valid reinstatement or none.
func everyHistory(l Leading, blocks int, do func([]Turn)) {
	var walk func([]Turn)
	walk = func(h []Turn) {
		do(h)
		if len(h) == blocks {
			return
		}
		s := l.After(h)
		for lost := range 4 {
			at := l.skipViews(s, lost)
			for _, ms := range []int{0, 1000 * l.Operators} {
				walk(append(slices.Clip(h), Turn{lost, ms, Nobody}))
				for who := range l.Operators {
					if l.MayReturn(at, who) {
						walk(append(slices.Clip(h), Turn{lost, ms, who}))
					}
				}
			}
		}
	}
	walk(nil)
}

// draws returns an arbitrary function for drawing leader candidates that selects different operators in the first draws
// of a view.
func draws(n int) func(view, draw int) int {
	return func(view, draw int) int { return (view*view/3 + view + draw) % n }
}

// leaderLaw returns the name of an invariant that the history violates, or "" if there is none.
func leaderLaw(l Leading, h []Turn) string {
	s := l.After(h)
	if 3*len(s.Out()) >= l.Operators {
		return "room"
	}
	if len(h) == 0 {
		return ""
	}
	last, before := h[len(h)-1], l.After(h[:len(h)-1])
	for lost := range last.Lost {
		who := l.Leader(before, lost)
		if !slices.ContainsFunc(l.skipViews(before, last.Lost).failed, func(f failure) bool { return f.who == who }) {
			return "charge"
		}
	}
	for _, ms := range []int{last.AtMs, 5000 * l.Operators} { // The header must not affect the next leader.
		for back := Nobody; back < l.Operators; back++ {
			other := append(slices.Clone(h[:len(h)-1]), Turn{last.Lost, ms, back})
			if l.Leader(l.After(other), 0) != l.Leader(s, 0) {
				return "known before"
			}
		}
	}
	for _, f := range s.failed {
		if l.MayReturn(s, f.who) && s.clock < f.since+1000*l.Operators {
			return "term"
		}
	}
	return ""
}

// TestLeaders checks every short history. A quorum is always eligible, every skipped view causes a suspension, no
// operator is reinstated early, and the next leader does not depend on a block's header.
func TestLeaders(t *testing.T) {
	histories := 0
	l := Leading{Operators: 4, Draw: draws(4)}
	everyHistory(l, 4, func(h []Turn) {
		histories++
		if law := leaderLaw(l, h); law != "" {
			t.Fatalf("%s is broken by %v", law, h)
		}
	})
	t.Logf("%d histories", histories)
}

// TestLeaderMutants checks that each mutant violates the expected invariant.
func TestLeaderMutants(t *testing.T) {
	for name, c := range map[string]struct {
		mutant LeaderMutant
		law    string
	}{
		"no room":                        {NoRoom, "room"},
		"a header counts at once":        {WordsAtOnce, "known before"},
		"one charge for several losses":  {LastLossOnly, "charge"},
		"a suspension has no least time": {BackAtOnce, "term"},
	} {
		t.Run(name, func(t *testing.T) {
			l, found := Leading{Operators: 4, Draw: draws(4), Mutant: c.mutant}, map[string]int{}
			everyHistory(l, 3, func(h []Turn) { found[leaderLaw(l, h)]++ })
			if found[c.law] == 0 {
				t.Fatalf("the mutant lives: %v", found)
			}
		})
	}
}

// Package committee and the model must elect the same leaders after every short history.
func TestCommitteeLeadersMatchModel(t *testing.T) {
	for _, mutant := range []LeaderMutant{RightLeaders, LossesForgive} {
		table := equals(t, 4)
		l := Leading{Operators: 4, Mutant: mutant, Draw: func(view, draw int) int {
			s := types.Slot{View: types.View(view)}
			if draw == 0 {
				return int(table.Leader(s))
			}
			return int(table.Redraw(s, uint64(draw)))
		}}
		different := ""
		everyHistory(l, 4, func(h []Turn) {
			if different == "" {
				different = compareLeaders(table, l, h)
			}
		})
		if (different == "") != (mutant == RightLeaders) {
			t.Errorf("mutant %d: %s", mutant, different)
		}
	}
}

// compareLeaders runs a history through package committee, and describes the first leader that differs from the model.
func compareLeaders(table *committee.Committee, l Leading, h []Turn) string {
	var last types.Words
	var leaders committee.Leaders
	for _, b := range h {
		next := types.Words{Slot: types.Slot{View: last.Slot.View + types.View(b.Lost) + 1}}
		next.Header.TimestampMs = last.Header.TimestampMs + uint64(b.AtMs)
		if b.Back != Nobody {
			next.Header.Reinstate(types.OperatorIndex(b.Back))
		}
		leaders = leaders.Next(table, &last, next.Slot)
		last = next
	}
	s := l.After(h)
	for lost := range 6 {
		at := types.Slot{View: last.Slot.View + types.View(lost) + 1}
		if got, want := leaders.At(table, last.Slot, at).Of(table, at), l.Leader(s, lost); int(got) != want {
			return fmt.Sprintf("after %v and %d lost views the code names %d, the model %d", h, lost, got, want)
		}
	}
	return ""
}

func equals(t *testing.T, n int) *committee.Committee {
	t.Helper()
	var rows []committee.Member
	for i := range n {
		seed := types.Keccak([]byte{byte(i)})
		seed[0] = 0
		key, err := bls.SecretKeyFromBytes(seed[:])
		if err != nil {
			t.Fatal(err)
		}
		rows = append(rows, committee.Member{Operator: types.Address{byte(i + 1)}, Key: key.Public(), Weight: 1})
	}
	c, err := committee.New(0, types.Hash{7}, rows)
	if err != nil {
		t.Fatal(err)
	}
	return c.WithTerms(committee.Terms{Protocol: types.ProtocolSuspension})
}
