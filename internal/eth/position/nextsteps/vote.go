package nextsteps

import (
	"fmt"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

// vote adds the steps that lead to a voting weight.
func (l *list) vote() {
	p := l.p
	contest := Step{Text: "cancel the ejection", Command: l.command("espresso operator contest"), By: p.EjectionAfter}
	if p.EjectionAfter > 0 && !p.EjectionForStake {
		l.add(contest)
	}
	restaked := false
	if !p.Sets[0].Member || p.WeightGwei < p.Required() {
		first := len(l.steps)
		r, ok := l.gainWeight()
		if !ok {
			return
		}
		if contest.From, restaked = r.ready, r.restake; p.EjectionForStake && r.misses(p.EjectionAfter) {
			contest.By, contest.Text = 0, "cancel the ejection if it is still pending"
			l.steps = slices.Insert(l.steps, first, Step{By: p.EjectionAfter,
				Text: "the weight must reach the minimum to prevent the ejection, but no step is fast enough"})
		}
	}
	if p.EjectionAfter > 0 && p.EjectionForStake {
		l.add(contest)
	}
	if !restaked {
		l.payOut()
	}
}

// gainWeight adds the steps of the best route to the minimum weight. It returns false if there is none.
func (l *list) gainWeight() (route, bool) {
	p := l.p
	if !p.IsOperator && p.DelegatedTo != (common.Address{}) {
		l.add(Step{Text: fmt.Sprintf("undelegate this account from %s in EigenLayer's app, or use another account, "+
			"because a delegator cannot become an operator", p.DelegatedTo)})
		return route{}, false
	}
	r, ok := bestRoute(p)
	if !ok {
		l.add(Step{Text: fmt.Sprintf("no stake can reach the minimum weight of %s, because it was slashed, other "+
			"operator sets hold it, or Ethereum's Gloas fork prevents new validators; deallocate stake from other "+
			"sets, or list the steps to withdraw with `espresso operator status --goal withdraw`",
			position.FormatWeight(p.Required()))})
		return r, false
	}
	if !p.Sets[0].Member && p.JoinedBlock > 0 {
		l.add(Step{Text: "the steps below rejoin with the old BLS key; to replace it, run `espresso operator " +
			"rotate-key …` instead of `register`"})
	}
	if r.lacking != nil {
		l.add(Step{Text: "choose the stake to add: " + p.Accepted()})
		l.add(Step{Text: fmt.Sprintf("the steps below reach the minimum weight of %s with %s",
			position.FormatWeight(p.MinimumGwei), r.into.Unit.Symbol)})
	}
	if !p.Sets[0].Member && p.Sets[0].Members >= uint64(p.Capacity) {
		l.add(Step{Text: fmt.Sprintf("wait until an operator leaves, because all %d places are taken", p.Capacity)})
	}
	l.follow(r)
	return r, true
}

// follow adds the steps of a route.
func (l *list) follow(r route) {
	if r.restake {
		line := "espresso operator withdrawal complete --as-shares"
		if slices.ContainsFunc(l.p.Withdrawals, func(w position.Withdrawal) bool { return w.NativeETH() != nil }) {
			line += " --strategy " + deploy.NativeETH.Hex()
		}
		l.add(Step{Text: "return the queued withdrawals to the stake", From: lastReady(l.p),
			Command: l.command("%s", line)})
	}
	switch {
	case r.into == nil:
	case r.into.Native():
		l.addValidators(r)
	case l.deposit(r):
		return
	}
	if r.registers() {
		l.add(l.register(r, r.joining, ""))
	}
	if r.ready > l.p.Block && l.p.Sets[0].Member {
		l.add(Step{Text: "the allocation takes effect, and the weight reaches the minimum", From: r.ready})
	}
}

// deposit adds the steps of a deposit. It returns true if its command also registers the operator.
func (l *list) deposit(r route) bool {
	s := r.into
	if r.lacking != nil {
		l.add(Step{Text: fmt.Sprintf("send %s (token %s) to %s", s.Unit.Format(r.lacking), s.Token, l.p.Operator),
			Needs: &Needs{s.Token, position.Amount{Int: r.lacking}}})
	}
	flags := fmt.Sprintf(" --strategy %s --deposit %s", s.Address, position.FormatUnits(r.target, s.Unit.Decimals))
	text := "raise your own stake to " + s.Describe(r.target) + " or more"
	alone := r.before.Join(position.Request{Scope: position.Scope{Sets: bothSets, Strategy: s.Address},
		Deposit: r.target, Fraction: r.fraction})
	if !l.p.Sets[0].Member && alone.Weight() >= l.p.Required() && slices.EqualFunc(alone.Changes, r.joining.Changes,
		func(a, b position.Change) bool { return a.Same(b.Slot) }) {
		step := l.register(r, alone, flags)
		step.Text = text + ", and " + step.Text
		l.add(step)
		return true
	}
	step := Step{Text: text, Command: l.command("espresso operator stake%s", flags)}
	if r.restake {
		step.From = lastReady(l.p)
	}
	l.add(step)
	return false
}

func (l *list) addValidators(r route) {
	if l.p.Pod == nil {
		l.add(Step{Text: "create the EigenPod, which your validators must use as their withdrawal address",
			Command: l.command("espresso operator pod create")})
	}
	if lacking := new(big.Int).Sub(r.lacking, l.p.Pod.Idle()); lacking.Sign() > 0 {
		l.add(Step{
			Text: "write deposit_data.json with a deposit tool, and deposit " + position.Ether.Format(lacking) +
				" for new validators, unless you have already done so",
			Command: l.beaconCommand("espresso operator pod stake --deposit-data deposit_data.json"),
			Needs:   &Needs{Amount: position.Amount{Int: lacking}},
		})
	}
	l.add(Step{Text: "once the beacon chain has activated them, restake the validators",
		Command: l.beaconCommand("espresso operator pod verify"), Beacon: true})
}

// register returns the step that allocates the stake and joins the operator sets.
func (l *list) register(r route, j position.Joining, flags string) Step {
	if r.fraction > 0 {
		flags += " --magnitude " + position.FormatUnits(new(big.Int).SetUint64(r.fraction), 18)
	}
	text := "join"
	if l.p.Sets[0].Member {
		text = "raise the weight to the minimum"
	}
	if exposed := j.Exposed(); len(exposed) > 0 {
		text += ", which makes " + position.Risks(exposed)
	}
	return Step{Text: text, Command: l.command("espresso operator register%s", flags), From: r.start}
}
