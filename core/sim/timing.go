package sim

import (
	"math/rand/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// This file implements Config.TimedFaults. The Byzantine operators act together, and aim at one height of each epoch.

// timedPlan holds the actions of one epoch. Each height is that of the proposal that triggers the action.
type timedPlan struct {
	timeoutAt types.Height // One operator sends an era timeout, which only the operators in shown receive.
	forwardAt types.Height // All Byzantine operators forward that timeout, or complain about the hubs.
	shown     types.Bitmap
	timeout   *types.TimeoutMsg
	forwarded types.Bitmap

	// Between these heights, the operators complain in every view, and withhold the selected messages.
	from, until types.Height
	withholds   func(types.Message) bool
}

// timedFaults is the state that all Byzantine replicas share.
type timedFaults struct {
	w       *Simulation
	rng     *rand.Rand
	plans   map[types.Epoch]*timedPlan
	height  types.Height              // The highest proposal that a Byzantine replica has received.
	elected map[types.Rank]types.Hash // The value that the timeouts of each era must name.

	// Between these heights, an attack on their links keeps all leaders' proposals from arriving.
	jamFrom, jamUntil types.Height
}

func newTimedFaults(w *Simulation, seed uint64) *timedFaults {
	t := &timedFaults{w: w, rng: rand.New(rand.NewPCG(seed, 0x74696d6564)), plans: map[types.Epoch]*timedPlan{},
		elected: map[types.Rank]types.Hash{}}
	if t.rng.IntN(4) == 0 {
		t.jamFrom = t.near(t.target(0))
		t.jamUntil = t.near(t.target(types.Epoch(t.rng.IntN(3))))
	}
	return t
}

// target draws an epoch's root or its last block.
func (t *timedFaults) target(e types.Epoch) types.Height {
	return pick(t.rng, t.w.params.Root(e), t.w.params.Root(e), t.w.params.Last(e))
}

func (t *timedFaults) near(h types.Height) types.Height { return h + 1 - types.Height(t.rng.IntN(6)) }

func (t *timedFaults) plan(e types.Epoch) *timedPlan {
	if p := t.plans[e]; p != nil {
		return p
	}
	target, first := t.target(e), t.w.params.First(e)
	p := &timedPlan{
		timeoutAt: first + types.Height(t.rng.Uint64N(uint64(target-first))),
		forwardAt: t.near(target),
		from:      t.near(target),
		until:     target + types.Height(t.rng.IntN(3)),
		withholds: pick(t.rng, isProposal, func(types.Message) bool { return true },
			func(types.Message) bool { return false }),
	}
	operators := len(t.w.cfg.Operators.members)
	for _, op := range t.rng.Perm(operators)[:1+t.rng.IntN(operators)] {
		p.shown = p.shown.With(types.OperatorIndex(op))
	}
	t.plans[e] = p
	return p
}

func isProposal(m types.Message) bool { return m.Kind() == types.KindProposal }

// drops reports whether the attack keeps a message from an operator. t may be nil.
func (t *timedFaults) drops(from, to *replica, m types.Message) bool {
	if t == nil {
		return false
	}
	if p, ok := m.(*types.ProposalMsg); ok && p.Block.Slot.Era.Steady() && t.jams(p.Block.Height, p.Block.Height) {
		return true
	}
	if !from.twin {
		return false
	}
	p := t.plan(m.Epoch())
	if m == p.timeout {
		return len(p.forwarded) == 0 && !p.shown.Has(to.op)
	}
	return t.height >= p.from && t.height < p.until && p.withholds(m)
}

// jams reports whether the attack on the leaders covers any of the heights from first to last.
func (t *timedFaults) jams(first, last types.Height) bool {
	return max(first, t.jamFrom) <= min(last, t.jamUntil)
}

// react lets a Byzantine replica follow the plan when it receives a message.
func (t *timedFaults) react(r *replica, e *epoch, m types.Message) {
	if timeout, ok := m.(*types.TimeoutMsg); ok {
		t.elected[eraOf(timeout.Body)] = timeout.Body.Elected
	}
	proposal, ok := m.(*types.ProposalMsg)
	if !ok {
		return
	}
	b, p := proposal.Block, t.plan(m.Epoch())
	if t.height = max(t.height, b.Height); !b.Slot.Era.Steady() {
		return
	}
	if b.WithHubs() {
		if b.Height >= p.forwardAt {
			r.gossipUnguarded(e, types.Complaint{Epoch: b.Slot.Epoch, Era: b.Slot.Era})
		}
		return
	}
	if b.Height >= p.from && b.Height < p.until {
		t.w.broadcast(r, t.timeoutAfter(r, e, b, b.Slot.View))
	}
	if b.Height >= p.timeoutAt && p.timeout == nil {
		p.timeout = t.timeoutAfter(r, e, b, types.ViewEra)
		t.w.broadcast(r, p.timeout)
	}
	if b.Height >= p.forwardAt && p.timeout != nil && !p.forwarded.Has(r.op) {
		p.forwarded = p.forwarded.With(r.op)
		t.w.broadcast(r, p.timeout)
	}
}

// timeoutAfter returns a replica's timeout for a view of b's era, which reports b's certificate.
func (t *timedFaults) timeoutAfter(r *replica, e *epoch, b *types.Block, view types.View) *types.TimeoutMsg {
	body := types.Timeout{Epoch: b.Slot.Epoch, Era: b.Slot.Era, View: view, High: b.Cert.Rank()}
	body.Elected = t.elected[eraOf(body)]
	signed := types.Signed[types.Timeout]{Body: body, Signer: e.indexOf[r.op], Sig: r.signUnguarded(body)}
	return &types.TimeoutMsg{Signed: signed, Cert: b.Cert, Coin: b.Coin}
}

// checkKeptTable reports a lane's root that keeps the stake table, unless the leaders' links were attacked at one of
// the lane's two heights. t may be nil.
func (t *timedFaults) checkKeptTable(root *types.Block) {
	if t != nil && !t.jams(root.Height-1, root.Height) {
		t.w.violate("renewal: the root of epoch %d keeps the stake table, although its leaders could reach a quorum",
			root.Slot.Epoch)
	}
}
