package nextsteps

import (
	"fmt"
	"math/big"
	"slices"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

// sendBlocks is the estimated number of blocks until the transactions of the next command are mined.
const sendBlocks = 3

// withdraw adds the steps that return the operator's tokens. Everything that starts a delay comes first, so that the
// delays run at the same time.
func (l *list) withdraw() {
	p := l.p
	own, member := p.Withdrawable(0, 1), p.Sets[0].Member || p.Sets[1].Member
	if l.podIsLocked() {
		own = slices.DeleteFunc(own, (*position.Strategy).Native)
	}
	if !member && slices.ContainsFunc(p.Slots(0, 1), func(s position.Slot) bool { return s.Planned() > 0 }) {
		l.add(Step{Text: "decide whether to withdraw, which the steps below do; if you are replacing the BLS key, " +
			"run `espresso operator rotate-key …` instead; to rejoin, see `espresso operator status --goal vote`"})
	}
	switch {
	case member && len(own) > 0:
		l.add(Step{Text: "leave, deallocate, and queue the withdrawal of " + p.DescribeOwn(own...),
			Command: l.command("espresso operator deregister --withdraw")})
	case member:
		l.add(Step{Text: "leave and deallocate", Command: l.command("espresso operator deregister")})
	default:
		for _, s := range own {
			l.add(Step{Text: "queue the withdrawal of " + p.DescribeOwn(s) + " now, so that the delays overlap",
				Command: l.command("%s", s.WithdrawCommand())})
		}
	}
	l.keepRunning()
	pending := l.emptyPod()
	for _, s := range own {
		pending = append(pending, l.completion(p.Block+sendBlocks+uint64(p.WithdrawalDelay)+1, s.Native(),
			s.Unit.Format(s.Own.Int)+" from "+s.Place()))
	}
	for _, w := range p.Withdrawals {
		pending = append(pending, l.completion(w.ReadyFrom, w.NativeETH() != nil, p.DescribeWithdrawal(w)))
	}
	for _, slot := range p.Slots(0, 1) {
		if slot.Allocated() {
			pending = append(pending, l.free(slot))
		}
	}
	l.inOrder(pending)
}

// releaseBlock is like Position.ReleaseBlock, but assumes that a member is about to leave.
func (l *list) releaseBlock(set uint32) uint64 {
	if l.p.Sets[set].Member {
		return l.p.Block + sendBlocks + uint64(l.p.DeallocationDelay) + 1
	}
	return l.p.ReleaseBlock(set)
}

func (l *list) keepRunning() {
	if block := l.releaseBlock(0); block > 0 {
		l.add(Step{Text: fmt.Sprintf("keep the node running until it logs that it can be turned off, which is after "+
			"block %d; keep the BLS key secret and its slashing protection database unchanged until then", block-1)})
	}
}

// podIsLocked reports whether the pod cannot count the ETH of its validators, and therefore cannot pay it out.
func (l *list) podIsLocked() bool { return l.p.Gloas && l.p.Pod != nil && l.p.Pod.Validators > 0 }

// emptyPod adds the steps that move the ETH of validators into the pod, and that count it there. It returns the steps
// that must wait for a delay.
func (l *list) emptyPod() (pending []Step) {
	pod, native := l.p.Pod, l.p.Strategy(deploy.NativeETH)
	// A pod pays nothing after a full slash. If this AVS has never accepted native ETH, the pod is for other AVSs.
	if pod == nil || native == nil || native.MaxMagnitude == 0 || native.Multiplier.Sign() == 0 {
		return nil
	}
	if l.podIsLocked() {
		l.add(Step{Text: "keep the pod's validators running until EigenLayer upgrades its pods, because Ethereum's " +
			"Gloas fork would lock their ETH in the pod (docs/operators/eigenpods.md)"})
		return nil
	}
	checkpoint := l.beaconCommand("espresso operator pod checkpoint")
	if pod.OpenCheckpoint {
		l.add(Step{Text: "finish the open EigenPod checkpoint", Command: checkpoint})
	}
	if idle := pod.Idle(); idle.Sign() > 0 && !l.p.Gloas {
		l.add(Step{Text: "restake the " + position.Ether.Format(idle) + " of the other validators, so that the pod " +
			"can exit them (or exit them with their own keys, and skip two steps)",
			Command: l.beaconCommand("espresso operator pod verify"), Beacon: true})
		pending = append(pending, l.queueETH(idle))
	}
	uncounted := new(big.Int).Sub(pod.Balance.Int, pod.Payable.Int)
	if pod.Unrestaked != nil {
		uncounted.Add(uncounted, pod.Unrestaked.Exiting.Int)
	}
	switch {
	case pod.Validators > 0 || len(pending) > 0:
		warning := "an exit cannot be undone"
		if l.p.BacksOtherAVS(native) {
			warning += ", and other AVSs lose this stake too"
		}
		l.add(Step{Text: "request the exit of the pod's validators that are not exiting yet, once they have been " +
			"active for 27 hours (" + warning + ")",
			Command: l.beaconCommand("espresso operator pod exit --all"), Beacon: true})
		l.add(Step{Text: "once their ETH has reached the pod, count it", Command: checkpoint, Beacon: true})
		l.add(Step{Text: "queue the withdrawal of any rewards that the checkpoint has added",
			Command: l.command("espresso operator deregister --withdraw")})
	case uncounted.Cmp(big.NewInt(1e9)) >= 0: // A pod only counts whole gwei.
		l.add(Step{Text: "once " + position.Ether.Format(uncounted) + " is in the pod, count it", Command: checkpoint,
			Beacon: pod.Unrestaked != nil && pod.Unrestaked.Exiting.Sign() > 0})
		pending = append(pending, l.queueETH(uncounted))
	}
	return pending
}

// queueETH adds the step that queues ETH which the previous step has added to the stake. It returns the step that
// completes the withdrawal.
func (l *list) queueETH(amount *big.Int) Step {
	l.add(Step{Text: "queue its withdrawal", Command: l.command("espresso operator pod withdraw --amount all")})
	return l.completion(l.p.Block+sendBlocks+uint64(l.p.WithdrawalDelay)+1, true,
		position.Ether.Format(amount)+" from EigenPods")
}

func (l *list) completion(from uint64, native bool, what string) Step {
	step := Step{Text: "complete the queued withdrawal of " + what, From: from,
		Command: l.command("espresso operator withdrawal complete")}
	if native {
		step.Command = l.command("espresso operator pod withdraw")
	}
	return step
}

// free returns the step that ends an allocation. An allocation that was not reduced when the operator left is freed
// after the slashable window, because a deallocation takes effect immediately from then on.
func (l *list) free(slot position.Slot) Step {
	s, member := slot.Strategy, l.p.Sets[slot.Set].Member
	what := fmt.Sprintf("the stake in %s from set %d", s.Place(), slot.Set)
	switch {
	case slot.Planned() == 0:
		return Step{Text: "the deallocation of " + what + " takes effect", From: slot.EffectBlock}
	case member && slot.Pending == 0:
		return Step{Text: "the deallocation of " + what + " takes effect", From: l.releaseBlock(slot.Set)}
	}
	step := Step{Text: "deallocate " + what, From: slot.EffectBlock,
		Command: l.command("espresso operator deregister")}
	if slot.Counts() {
		step.From = max(step.From, l.releaseBlock(slot.Set))
	}
	return step
}

// payOut adds the steps that complete the withdrawals of an operator that wants to stay.
func (l *list) payOut() {
	var pending []Step
	payable := new(big.Int)
	if l.p.Pod != nil {
		payable.Set(l.p.Pod.Payable.Int)
	}
	for _, w := range l.p.Withdrawals {
		step := l.completion(w.ReadyFrom, w.NativeETH() != nil, l.p.DescribeWithdrawal(w))
		if eth := w.NativeETH(); eth != nil && payable.Sub(payable, eth).Sign() < 0 {
			step.Text += " with `espresso operator pod withdraw`, after moving enough ETH into the pod " +
				"(docs/operators/eigenpods.md)"
			step.Command = ""
		}
		pending = append(pending, step)
	}
	l.inOrder(pending)
}
