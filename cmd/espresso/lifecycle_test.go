package main

import (
	"fmt"
	"iter"
	"maps"
	"math/rand/v2"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// lifeSeedsVariable lists the seeds to run instead of the fixed ones, separated by commas. With HUNT_FOR, the test
// continues with the seeds after the last one.
const lifeSeedsVariable = "LIFECYCLE_SEEDS"

// lifeTiers lists the fixed seeds, and the states and checks that they must reach. The second tier adds to the first.
var lifeTiers = []struct {
	seeds    []uint64
	required []string
}{
	{
		seeds: []uint64{11, 13, 26},
		required: []string{
			"network: sample", "status: pod allocated", "status: delegated stake",
			"status: member with weight in set 1 only", "status: slashed own stake", "status: slashable withdrawal",
			"status: deallocation pending", "event: slash", "event: slash by another AVS", "event: share price",
			"event: undelegation", "event: ejection", "goal: register joins both sets", "goal: deposit after a slash",
			"goal: deallocate", "goal: deregister", "goal: stake outside the first strategy", "goal: with --strategy",
			"goal: with --set", "goal: with --magnitude", "follow: vote from never joined",
			"follow: withdraw from member", "follow: withdraw from pod",
		},
	},
	{
		seeds: []uint64{22, 2, 4, 6, 25, 29, 52},
		required: []string{
			"network: token in set 0", "status: member with weight in both sets", "status: member without own stake",
			"status: member with an allocation delay", "status: allocation pending", "status: allocated to both AVSs",
			"status: member below the minimum", "status: fully slashed strategy",
			"status: stake in a strategy of no set", "event: slash after leaving", "event: validator reward",
			"command: waits for a delay", "command: dry run", "goal: allocate", "goal: withdrawal queue",
			"goal: contest", "goal: rotate-key", "goal: pod verify", "goal: names the stake that it leaves out",
			"follow: obtains tokens", "follow: vote from left", "follow: vote from slashed",
			"follow: vote from ejection pending", "follow: vote from queued withdrawal",
			"follow: withdraw from change pending", "follow: withdraw from left but allocated",
			"follow: withdraw from slashed", "follow: withdraw from another AVS's allocation",
		},
	},
}

// lifeCounts counts how often each state and each check was reached.
type lifeCounts map[string]int

// A seed chooses an operator's stake, and mixes its commands with outside events. The test reads the contracts itself,
// and checks that:
//
//   - `status --json` agrees with them after every step (lifecycle_status_test.go);
//   - a command that succeeds has reached its goal (lifecycle_commands_test.go);
//   - the printed steps lead to a vote or to the wallet without a needless delay (lifecycle_follow_test.go).
//
// The seeds do not run in parallel, because the printed commands use files in the working directory.
func TestOperatorLifeCycle(t *testing.T) {
	seeds, required := lifeSeeds(t)
	counts, ran := lifeCounts{}, 0
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			own := lifeCounts{}
			runLife(t, seed, own)
			for name, count := range own {
				counts[name] += count
			}
			t.Logf("reached %q", slices.Sorted(maps.Keys(own)))
		})
		ran++
	}
	report := fmt.Sprintf("%d seeds reached:", ran)
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		report += fmt.Sprintf("\n%7d %s", counts[name], name)
	}
	t.Log(report)
	for _, name := range required {
		if counts[name] == 0 && !t.Failed() {
			t.Errorf("no fixed seed reached %q: add one that does", name)
		}
	}
}

// lifeSeeds returns the seeds to run. If they are the fixed ones, it also returns what they must reach.
func lifeSeeds(t *testing.T) (_ iter.Seq[uint64], required []string) {
	var seeds []uint64
	for text := range strings.FieldsSeq(strings.ReplaceAll(os.Getenv(lifeSeedsVariable), ",", " ")) {
		seed, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			t.Fatalf("%s: %v", lifeSeedsVariable, err)
		}
		seeds = append(seeds, seed)
	}
	switch {
	case len(seeds) > 0:
	case os.Getenv("HUNT_FOR") != "":
		seeds = []uint64{rand.Uint64N(1e12)}
	case testsize.SecondTier():
		seeds = slices.Concat(lifeTiers[0].seeds, lifeTiers[1].seeds)
		required = slices.Concat(lifeTiers[0].required, lifeTiers[1].required)
	default:
		seeds, required = lifeTiers[0].seeds, lifeTiers[0].required
	}
	return func(yield func(uint64) bool) {
		for i := 0; testsize.More(t, i < len(seeds)); i++ {
			if last := min(i, len(seeds)-1); !yield(seeds[last] + uint64(i-last)) {
				return
			}
		}
	}, required
}

// lifeActions is the number of random actions of a seed.
const lifeActions = 16

func runLife(t *testing.T, seed uint64, counts lifeCounts) {
	w := newLifeWorld(t, seed, counts)
	defer func() {
		if err := recover(); err != nil {
			t.Errorf("%v\n%s", err, debug.Stack())
		}
		if t.Failed() {
			t.Logf("seed %d failed. Repeat it with %s=%[1]d.", seed, lifeSeedsVariable)
		}
	}()
	w.start(w.oneIn(4))
	w.chooseStake()
	for range lifeActions {
		w.act()
	}
	for _, goal := range oneOf(w, []string{"withdraw"}, []string{"withdraw"}, []string{"vote", "withdraw"},
		[]string{"withdraw", "vote"}) {
		w.follow(goal)
	}
}

// act performs one random action. Each has a weight, which is 0 if the action makes no sense in the current state.
func (w *lifeWorld) act() {
	s := w.now
	member, outsider := s.sets[0].member, !s.sets[0].member && !s.sets[0].slashable
	actions := []struct {
		weight int
		do     func()
	}{
		{1 + weightIf(outsider, 10), w.register},
		{1 + weightIf(outsider, 12) + weightIf(s.weight < w.minimum, 4), func() { w.follow("vote") }},
		{2, func() { w.followPartly("vote") }},
		{weightIf(s.joined, 2), func() { w.followPartly("withdraw") }},
		{3 + weightIf(len(w.slashes) > 0, 3), w.deposit},
		{1 + weightIf(s.operator, 9), w.changeAllocation},
		{weightIf(s.joined, 3), w.deregister},
		{weightIf(len(s.holding(lifeHolding.hasOwnStake)) > 0, 4), w.queueWithdrawal},
		{weightIf(len(s.withdrawals) > 0, 3), w.completeWithdrawals},
		{weightIf(s.ejection > 0, 4), w.contest},
		{weightIf(member, 1), w.rotateKey},
		{weightIf(s.pod.address != common.Address{}, 1), w.addValidator},

		{2, w.delegate},
		{weightIf(len(w.delegators) > 0, 2), w.undelegate},
		{weightIf(s.slashable() > lifeDust, 5), w.slash},
		{weightIf(s.operator, 4), w.allocateElsewhere},
		{weightIf(len(s.holding(lifeHolding.isAllocatedElsewhere)) > 0, 4), w.slashElsewhere},
		{2, w.raiseSharePrice},
		{weightIf(s.pod.validators > 0, 1), w.rewardValidator},
		{weightIf(member && s.ejection == 0 && (s.weight < w.minimum || s.block >= s.quietUntil), 3), w.startEjection},
		{weightIf(s.ejection > 0, 14), w.completeEjection},
		{3, w.passTime},
	}
	var choices []func()
	for _, a := range actions {
		choices = append(choices, slices.Repeat([]func(){a.do}, a.weight)...)
	}
	oneOf(w, choices...)()
}

func weightIf(possible bool, weight int) int {
	if possible {
		return weight
	}
	return 0
}

func oneOf[T any](w *lifeWorld, choices ...T) T { return choices[w.rand.IntN(len(choices))] }

// oneIn returns true with a probability of 1/n.
func (w *lifeWorld) oneIn(n int) bool { return w.rand.IntN(n) == 0 }

// count records that a state or a check was reached, if reached is true.
func (w *lifeWorld) count(name string, reached bool) {
	if reached {
		w.counts[name]++
	}
}
