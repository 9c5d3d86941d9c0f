package main

// This file plays a user who does exactly what `status` prints.

import (
	"math"
	"slices"
	"strings"
)

const (
	// lifeMostRounds is the number of lists of steps after which the user gives up.
	lifeMostRounds = 4
	// lifeSlack is the number of blocks by which a goal may be late. A user sees a block only once it is mined, and a
	// pod can only be given proofs about the previous block.
	lifeSlack = 3
	// lifeGas is more ETH than the operator's transactions cost on the way to a goal.
	lifeGas = 0.1
	// lifePodDust is the ETH that may stay in a pod, which rounds each payment down to a whole gwei.
	lifePodDust = 2e-8
)

// lifeJourney is one attempt to reach a goal.
type lifeJourney struct {
	w       *lifeWorld
	goal    string
	reached *lifeState // The first state in which the goal was reached.
}

// remaining returns the printed steps that the user can do or wait for.
func (j *lifeJourney) remaining() []lifeStep {
	j.w.record("the user reads `status --goal %s`", j.goal)
	steps := slices.Clone(j.w.checkStatus(j.goal).Steps)
	j.observe()
	return slices.DeleteFunc(steps, func(s lifeStep) bool {
		return s.Command == "" && s.FromBlock <= j.w.now.block && s.Needs.Amount.wei == nil
	})
}

func (j *lifeJourney) observe() {
	if j.reached == nil && j.missing() == "" {
		j.reached = j.w.now
	}
}

// followPartly leaves the operator on the way to a goal.
func (w *lifeWorld) followPartly(goal string) {
	j := &lifeJourney{w: w, goal: goal}
	steps := j.remaining()
	for _, step := range steps[:min(len(steps), oneOf(w, 1, 1, 2, 3))] {
		j.do(step)
	}
}

// follow does the printed steps in order, and reads the status again after the last one. Once no step is left, it
// checks the result and the time that it took.
func (w *lifeWorld) follow(goal string) {
	j, start := &lifeJourney{w: w, goal: goal}, w.refresh()
	beacon, chores := w.readBeacon(), w.chores
	for round, steps := 0, j.remaining(); len(steps) > 0; round, steps = round+1, j.remaining() {
		if round == lifeMostRounds {
			w.fault("the steps to %s do not end: %+v", goal, steps)
		}
		for _, step := range steps {
			j.do(step)
		}
	}
	if missing := j.missing(); missing != "" {
		w.fault("the steps to %s end, but %s. The status says: %q", goal, missing, w.checkStatus(goal).Next)
	}
	sent := j.reached.nonce - start.nonce
	required := start.earliestVote()
	if goal == "withdraw" {
		required = w.earliestWithdrawal(start, beacon.balance, beacon.paidOut(start.block+sent))
		w.checkWallet(start, beacon)
	}
	if j.reached.block > required+sent+w.chores-chores+lifeSlack {
		w.fault("the steps to %s took from block %d to %d with %d transactions, but the delays could end in block %d",
			goal, start.block, j.reached.block, sent, required)
	}
	if j.reached != start {
		j.countStart(start)
	}
}

// do waits for a step, obtains exactly what it needs, and runs its command.
func (j *lifeJourney) do(step lifeStep) {
	w := j.w
	w.mineUntil(step.FromBlock)
	if step.Beacon {
		j.awaitBeacon(step.Command)
	}
	if strings.Contains(step.Command, "deposit_data.json") {
		w.writeDeposits(lifeOperator, max(32, uint64(math.Ceil(step.Needs.Amount.tokens))))
	}
	for _, s := range w.tokenStrategies() {
		if s.token == step.Needs.Token {
			w.count("follow: obtains tokens", true)
			w.mint(s, w.self, step.Needs.Amount.wei)
			w.chores++
		}
	}
	if step.Command == "" {
		w.checkStatus(j.goal)
	} else if err := w.checkedRun(strings.TrimPrefix(step.Command, "espresso "), j.goal); err != nil {
		w.fault("the printed step `%s` failed: %v", step.Command, err)
	}
	j.observe()
}

// awaitBeacon waits until the beacon chain has done what a command depends on.
func (j *lifeJourney) awaitBeacon(command string) {
	w, beacon := j.w, j.w.readBeacon()
	switch {
	case strings.Contains(command, "pod exit"):
		w.mineUntil(beacon.mayExit)
	case strings.Contains(command, "pod verify"): // This beacon chain activates a validator immediately.
	default:
		w.count("follow: waits for an exit", beacon.exited > w.head())
		w.mineUntil(beacon.exited)
	}
}

// missing returns what keeps the operator from the goal, or "" if it has reached it.
func (j *lifeJourney) missing() string {
	s := j.w.now
	if j.goal == "vote" {
		switch {
		case s.weight < j.w.minimum:
			return "the weight is below the minimum"
		case s.ejection > 0:
			return "an ejection is pending"
		}
		return ""
	}
	if s.sets[0].member || s.sets[1].member {
		return "the operator is still a member"
	}
	for _, h := range s.holding(func(h lifeHolding) bool { return h.strategy.set != noSet }) {
		switch {
		case h.here.exists():
			return h.strategy.symbol + " is still allocated"
		case h.hasOwnStake() || h.queued > lifeDust:
			return h.strategy.symbol + " is still in EigenLayer"
		case h.strategy.isNative() && j.w.podETH(s, j.w.readBeacon().balance) > lifePodDust:
			return "ETH is still in the pod or in its validators"
		}
	}
	return ""
}

// podETH returns the ETH in the pod and its validators that belongs to the operator. Slashed ETH stays in the pod.
func (w *lifeWorld) podETH(s *lifeState, validators float64) float64 {
	return s.pod.balance + validators - w.slashedETH
}

// earliestVote returns the block by which every delay that can keep the operator from voting is over.
func (s *lifeState) earliestVote() uint64 {
	block := max(s.block+s.delay, s.sets[0].slashableUntil+1, s.sets[1].slashableUntil+1)
	for _, h := range s.holdings {
		block = max(block, h.here.effectBlock+s.delay, h.elsewhere.effectBlock+s.delay)
	}
	for _, withdrawal := range s.withdrawals { // It may return to the stake.
		block = max(block, withdrawal.ready+s.delay)
	}
	return block
}

// earliestWithdrawal returns the block by which all delays of leaving are over, if they start together.
func (w *lifeWorld) earliestWithdrawal(s *lifeState, validators float64, paidOut uint64) uint64 {
	block, window := max(s.block, paidOut), s.block+lifeWindow+1
	for _, withdrawal := range s.withdrawals {
		block = max(block, withdrawal.ready)
	}
	for _, h := range s.holding(func(h lifeHolding) bool { return h.strategy.set != noSet }) {
		set := s.sets[h.strategy.set]
		if h.hasOwnStake() || set.member && h.here.planned() > 0 {
			block = max(block, window)
		}
		if h.here.planned() > 0 {
			block = max(block, set.slashableUntil+1)
		}
		block = max(block, h.here.effectBlock)
		// ETH that EigenLayer has not counted yet can only be queued after a checkpoint, and the last one follows the
		// validators' exits.
		if h.strategy.isNative() && w.podETH(s, validators) > h.own+h.queued+lifePodDust {
			block = max(block, max(s.block, paidOut)+lifeWindow+1)
		}
	}
	return block
}

// checkWallet checks that the wallet has received everything that the operator had at the start.
func (w *lifeWorld) checkWallet(start *lifeState, beacon lifeBeacon) {
	for _, was := range start.holding(func(h lifeHolding) bool { return h.strategy.set != noSet }) {
		want, tolerance := was.wallet+was.own+was.queued, lifeDust
		if was.strategy.isNative() {
			want, tolerance = was.wallet+w.podETH(start, beacon.balance), lifeGas
		}
		if got := w.now.in(was.strategy).wallet; math.Abs(got-want) > tolerance {
			w.fault("the wallet holds %v %s after the withdrawal, want %v", got, was.strategy.symbol, want)
		}
	}
}

// countStart records the kinds of state from which the goal was reached.
func (j *lifeJourney) countStart(s *lifeState) {
	count := func(from string, was bool) { j.w.count("follow: "+j.goal+" from "+from, was) }
	exists := func(condition func(lifeHolding) bool) bool { return len(s.holding(condition)) > 0 }
	count("anywhere", true)
	count("never joined", !s.joined)
	count("member", s.sets[0].member)
	count("left", s.joined && !s.sets[0].member)
	count("ejection pending", s.ejection > 0)
	count("pod", s.pod.validators > 0)
	count("queued withdrawal", len(s.withdrawals) > 0)
	count("slashed", exists(func(h lifeHolding) bool { return h.maximum < 1e18 }))
	count("change pending", exists(func(h lifeHolding) bool { return h.here.pending != 0 }))
	count("another AVS's allocation", exists(lifeHolding.isAllocatedElsewhere))
	count("left but allocated", !s.sets[0].member && exists(func(h lifeHolding) bool { return h.here.planned() > 0 }))
}
