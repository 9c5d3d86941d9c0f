package model

import (
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// exploreUnordered explores all states without the two shortcuts of Explore, which fixes the order of the signing steps
// (layers) and forgets obsolete data. Any replica can act at any time, in any layer after its own last one.
func exploreUnordered(r *rules) map[state]struct{} {
	seen := map[state]struct{}{statements(r, start()): {}}
	for todo := []state{start()}; len(todo) > 0; {
		s := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		for i := range r.Honest {
			for k := int(s.replicas[i].at); k < len(r.layers); k++ {
				for _, c := range plainOptions(r, s, i, k) {
					t := plainAct(r, s, i, k, c)
					if key := statements(r, t); !has(seen, key) {
						seen[key] = struct{}{}
						todo = append(todo, t)
					}
				}
			}
		}
	}
	return seen
}

func plainOptions(r *rules, s state, i, k int) []uint8 {
	arrive(r, &s.replicas[i], k)
	return r.options(&s, i, r.layers[k], nil)
}

func plainAct(r *rules, s state, i, k int, choice uint8) state {
	p, l := &s.replicas[i], r.layers[k]
	arrive(r, p, k)
	r.act(&s, i, l, choice)
	p.at = uint8(k) + 1
	if l.kind == votes {
		r.certify(&s, l.slot)
	}
	return s
}

// arrive applies the result of the common coin to a replica that acts in the era after the fallback era (Rule R11).
func arrive(r *rules, p *replica, k int) {
	for j := int(p.at); j < k; j++ {
		if r.layers[j].kind == entry {
			p.high = r.merged(p, r.layers[j], elected)
		}
	}
}

// inOrder explores one signing step (layer) at a time like Explore, but does not forget obsolete data.
func inOrder(r *rules) map[state]struct{} {
	level := map[state]struct{}{start(): {}}
	for _, l := range r.layers {
		for i := range r.Honest {
			out := map[state]struct{}{}
			for s := range level {
				out[s] = struct{}{}
				for _, c := range r.options(&s, i, l, nil) {
					t := s
					r.act(&t, i, l, c)
					out[t] = struct{}{}
				}
			}
			level = out
		}
		out := map[state]struct{}{}
		for s := range level {
			if l.kind == votes {
				r.certify(&s, l.slot)
			}
			for i := range s.replicas[:r.Honest] {
				if l.kind == entry {
					s.replicas[i].high = r.merged(&s.replicas[i], l, elected)
				}
			}
			out[s] = struct{}{}
		}
		level = out
	}
	all := map[state]struct{}{}
	for s := range level {
		all[statements(r, s)] = struct{}{}
	}
	return all
}

// statements reduces a state to its signed statements, under the smallest of all numberings of replicas and blocks.
func statements(r *rules, s state) state {
	least := state{}
	for n, order := range [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		var t state
		for to, from := range order {
			t.replicas[to] = replica{votes: s.replicas[from].votes, timeouts: s.replicas[from].timeouts}
		}
		for at := range r.slots {
			rename(&t, at)
		}
		if n == 0 || less(&t, &least) {
			least = t
		}
	}
	return least
}

// rename swaps the numbers of the two conflicting blocks in a slot, so that the first replica's vote is for block 0.
func rename(s *state, at int) {
	first := map[cert]int{}
	for i := range s.replicas[:3] {
		b := s.replicas[i].votes[at]
		if b == 0 {
			continue
		}
		if _, known := first[b.parent()]; !known {
			first[b.parent()] = b.variant()
		}
		s.replicas[i].votes[at] = blockOf(b.parent(), b.variant()^first[b.parent()])
	}
}

func less(a, b *state) bool {
	for i := range a.replicas {
		if d := a.replicas[i].compare(&b.replicas[i]); d != 0 {
			return d < 0
		}
	}
	return false
}

func has(of map[state]struct{}, s state) bool {
	_, ok := of[s]
	return ok
}

// Explore, which fixes the order in which replicas sign, must reach exactly the same sets of statements as a search
// over all orders.
func TestLayeredExplorationIsComplete(t *testing.T) {
	small := map[string]Instance{"two views": {Honest: 3, Need: 2, Views: 2}}
	if testsize.Full() {
		small["three views"] = Instance{Honest: 3, Need: 2, Views: 3}
		small["an era timeout and the lanes"] = Instance{Honest: 2, Need: 2, Views: 1, Fallback: 1}
	}
	for name, in := range small {
		r := compile(in)
		any, ordered := exploreUnordered(r), inOrder(r)
		for s := range any {
			if !has(ordered, s) {
				t.Fatalf("%s: a state is missed: %v", name, s)
			}
		}
		for s := range ordered {
			if !has(any, s) {
				t.Fatalf("%s: a state is invented: %v", name, s)
			}
		}
		t.Logf("%s: %d sets of statements", name, len(any))
	}
}
