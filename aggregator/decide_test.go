package aggregator

import (
	"math/big"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/core/types"
)

var (
	policy = Policy{Blocks: 10, Time: 12 * time.Second, Value: big.NewInt(100), Turn: 2 * time.Second}
	noon   = time.Unix(1_800_000_000, 0)
)

func at(h types.Height) *types.Words { return &types.Words{Height: h} }

func after(s int) time.Time { return noon.Add(time.Duration(s) * time.Second) }

// decisions lists situations and whether a checkpoint should be posted in each.
var decisions = map[string]struct {
	s    Situation
	post bool
}{
	"nothing is final":                      {Situation{}, false},
	"genesis alone is on L1 already":        {Situation{Best: at(0)}, false},
	"the first block goes at once":          {Situation{Best: at(1), Now: noon}, true},
	"too early":                             {Situation{Best: at(9), OnChain: 1, Last: noon, Now: after(11)}, false},
	"enough blocks":                         {Situation{Best: at(11), OnChain: 1, Last: noon, Now: noon}, true},
	"enough time":                           {Situation{Best: at(2), OnChain: 1, Last: noon, Now: after(12)}, true},
	"an idle chain costs nothing":           {Situation{Best: at(5), OnChain: 5, Last: noon, Now: after(3600)}, false},
	"somebody else posted it":               {Situation{Best: at(5), OnChain: 7, Last: noon, Now: after(3600)}, false},
	"the same is in flight":                 {Situation{Best: at(5), InFlight: 5, Last: noon, Now: after(3600)}, false},
	"a little newer does not supersede":     {Situation{Best: at(9), InFlight: 5, Last: noon, Now: after(3600)}, false},
	"a much newer one supersedes":           {Situation{Best: at(15), InFlight: 5, Last: noon, Now: noon}, true},
	"what L1 refused is not repeated":       {Situation{Best: at(5), Refused: 5, Last: noon, Now: after(3600)}, false},
	"after a refusal the next one is tried": {Situation{Best: at(6), Refused: 5, Last: noon, Now: after(12)}, true},
	"a closing block is no part of the chain": {Situation{Best: &types.Words{Height: 50,
		Header: types.Header{Flags: types.FlagClosing}}}, false},
	"an epoch root goes at once": {Situation{Roots: 1, OnChain: 5, Last: noon, Now: noon}, true},
	"an epoch root is in flight": {Situation{Roots: 1, OnChain: 5, InFlight: 11, Last: noon, Now: noon}, false},
	"an epoch root that L1 refused just now": {Situation{Roots: 1, OnChain: 5, Refused: 11, Last: noon,
		Now: noon}, false},
	"expensive gas waits": {Situation{Best: at(2), OnChain: 1, Last: noon, Now: after(12),
		Cost: big.NewInt(101)}, false},
	"fair gas does not": {Situation{Best: at(2), OnChain: 1, Last: noon, Now: after(12),
		Cost: big.NewInt(100)}, true},
	"after three intervals it may cost thrice": {Situation{Best: at(2), OnChain: 1, Last: noon, Now: after(36),
		Cost: big.NewInt(300)}, true},
	"after three intervals it may cost no more": {Situation{Best: at(2), OnChain: 1, Last: noon, Now: after(36),
		Cost: big.NewInt(301)}, false},
	"ten intervals are the longest": {Situation{Best: at(2), OnChain: 1, Last: noon, Now: after(120),
		Cost: big.NewInt(1e9)}, true},
	"an epoch root pays any price": {Situation{Roots: 1, OnChain: 1, Last: noon, Now: after(1),
		Cost: big.NewInt(1e9)}, true},
	"another aggregator's transaction waits": {Situation{Best: at(2), OnChain: 1, Last: noon, Now: after(12),
		Waiting: true}, false},
	"the second in order waits for its turn": {Situation{Best: at(2), OnChain: 1, Last: noon, Due: after(12),
		Now: after(13), Place: 1}, false},
	"the second in order has its turn": {Situation{Best: at(2), OnChain: 1, Last: noon, Due: after(12),
		Now: after(14), Place: 1}, true},
	"the last of four has its turn": {Situation{Roots: 1, Due: after(12), Now: after(18), Place: 3}, true},
	"nobody gives way to itself when it waits": {Situation{Best: at(20), OnChain: 1, InFlight: 9, Last: noon,
		Due: after(12), Now: after(12), Place: 3}, true},
	"a turn is counted from when it became due": {Situation{Best: at(2), OnChain: 1, Last: noon, Now: after(12),
		Place: 1}, false},
	"without a last checkpoint gas is no matter": {Situation{Best: at(2), Now: noon, Cost: big.NewInt(1e9)}, true},
}

func TestDecide(t *testing.T) {
	for name, tc := range decisions {
		if v := Decide(policy, tc.s); v.Post != tc.post {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

// Every posted height must exceed all earlier ones. A checkpoint must be posted once the interval has passed, if the
// chain has grown and nothing is pending.
func TestDecidePostsIncreasingHeights(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 7))
	posts := 0
	for range 300 {
		s := Situation{Now: noon}
		var posted types.Height
		best := types.Height(0)
		for range 200 {
			best += types.Height(r.IntN(4))
			s.Best, s.Now = at(best), s.Now.Add(time.Duration(r.IntN(3000))*time.Millisecond)
			if !Decide(policy, s).Post {
				floor := max(s.OnChain, s.Refused)
				if s.InFlight <= s.OnChain && best > floor && (best-floor >= policy.Blocks ||
					s.Now.Sub(s.Last) >= policy.Time) {
					t.Fatalf("nothing posted in %+v", s)
				}
			} else {
				if best <= posted || best <= s.OnChain {
					t.Fatalf("posted height %d after %d, on chain %d", best, posted, s.OnChain)
				}
				posts++
				posted, s.InFlight = best, best
			}
			switch r.IntN(8) {
			case 0:
				s.OnChain, s.InFlight, s.Last = max(s.OnChain, s.InFlight), 0, s.Now
			case 1:
				s.Refused, s.InFlight = max(s.Refused, s.InFlight), 0
			case 2: // Another aggregator posts.
				s.OnChain, s.Last = max(s.OnChain, best-types.Height(r.IntN(int(best)+1))), s.Now
			}
		}
	}
	if posts < 1000 {
		t.Fatalf("only %d posts", posts)
	}
}

func TestTurnPositionIsAPermutation(t *testing.T) {
	var all []common.Address
	for i := range 7 {
		all = append(all, common.Address{byte(i + 1)})
	}
	first := map[common.Address]int{}
	for round := range 700 {
		seed := types.Keccak([]byte{byte(round), byte(round >> 8)})
		taken := map[int]bool{}
		for _, a := range all {
			p := TurnPosition(seed, a, all)
			if p < 0 || p >= len(all) || taken[p] {
				t.Fatalf("round %d: place %d", round, p)
			}
			taken[p] = true
			if p == 0 {
				first[a]++
			}
		}
	}
	for _, a := range all {
		if n := first[a]; n < 60 || n > 140 {
			t.Errorf("%s is first in %d of 700 rounds", a, n)
		}
	}
	if p := TurnPosition(types.Hash{1}, all[0], []common.Address{all[0], all[0]}); p != 0 {
		t.Errorf("alone at place %d", p)
	}
	if p := TurnPosition(types.Hash{1}, all[0], nil); p != 0 {
		t.Errorf("alone at place %d", p)
	}
}
