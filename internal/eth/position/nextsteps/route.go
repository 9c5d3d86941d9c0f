package nextsteps

import (
	"cmp"
	"math/big"
	"slices"

	"github.com/espresso-avs/espresso/internal/eth/position"
)

// bothSets is the scope of a command without --set.
var bothSets = []uint32{0, 1}

// route is one way to reach the minimum weight.
type route struct {
	restake bool               // Whether the queued withdrawals first return to the stake.
	before  *position.Position // The position after that, and before the deposit.

	into    *position.Strategy // The strategy that needs more stake, or nil.
	target  *big.Int           // The own stake that it needs.
	lacking *big.Int           // The tokens for that which the account does not have, or nil.

	fraction uint64 // The --magnitude of the registration, or 0 to keep the existing allocations.
	joining  position.Joining
	start    uint64 // The first block in which the registration does not have to wait.
	ready    uint64 // The estimated block from which the operator has the weight.
}

// bestRoute returns the fastest route with the operator's own means, or else one for which it must obtain more stake.
// Of equally fast routes, it prefers one that keeps the existing allocations. Before all that, it prefers a route that
// can prevent a pending ejection.
func bestRoute(p *position.Position) (route, bool) {
	var routes []route
	for _, start := range startingPoints(p) {
		for _, start.fraction = range []uint64{p.PreviousFraction(position.Scope{Sets: bothSets}), position.Full} {
			if r, ok := start.finish(start.before); ok {
				routes = append(routes, r)
				continue
			}
			for _, slot := range start.before.ForDeposit(position.Scope{Sets: bothSets}, new(big.Int)) {
				if r, ok := start.deposit(slot.Strategy); ok {
					routes = append(routes, r)
				}
			}
		}
	}
	if len(routes) == 0 {
		return route{}, false
	}
	// A validator is the first kind of stake to suggest to a newcomer. It takes days, so it is the last one otherwise.
	newcomer := !slices.ContainsFunc(p.Slots(0, 1), func(s position.Slot) bool {
		return !s.Retired() && (s.HasStake() || s.Strategy.Wallet.Sign() > 0)
	})
	effort := func(r route) int {
		switch {
		case r.lacking == nil:
			return 0
		case r.into.Native() && p.Pod.Idle().Cmp(r.lacking) >= 0:
			return 1
		case r.into.Native() == newcomer:
			return 2
		}
		return 3
	}
	lateness := func(r route) int {
		if r.misses(p.EjectionAfter) {
			return 1
		}
		return 0
	}
	return slices.MinFunc(routes, func(a, b route) int {
		return cmp.Or(lateness(a)-lateness(b), cmp.Compare(effort(a), effort(b)), cmp.Compare(a.ready, b.ready))
	}), true
}

// misses reports whether the route ends after a deadline, which may be 0 for none. A new validator takes days.
func (r route) misses(deadline uint64) bool {
	return deadline > 0 && (r.ready > deadline || r.into != nil && r.into.Native())
}

// startingPoints returns a route that starts with the present stake, and one that restakes the queued withdrawals.
func startingPoints(p *position.Position) []route {
	points, restaked := []route{{before: p}}, p
	for _, s := range p.Strategies {
		queued := p.Queued(s)
		if queued.Sign() > 0 && s.MaxMagnitude == 0 {
			return points // EigenLayer adds no shares to a strategy that has been slashed in full.
		}
		restaked = restaked.WithStake(s.Address, queued)
	}
	if len(p.Withdrawals) > 0 {
		points = append(points, route{restake: true, before: restaked})
	}
	return points
}

func lastReady(p *position.Position) uint64 { return p.Withdrawals[len(p.Withdrawals)-1].ReadyFrom }

// finish completes the route with a registration in the given position, and reports whether that reaches the minimum.
func (r route) finish(p *position.Position) (route, bool) {
	r.joining = p.Join(position.Request{Scope: position.Scope{Sets: bothSets}, Fraction: r.fraction})
	r.start = max(p.Block, p.ReleaseBlock(0))
	if r.restake {
		r.start = max(r.start, lastReady(p))
	}
	if r.joining.InSetOne {
		r.start = max(r.start, p.ReleaseBlock(1))
	}
	delay := uint64(0)
	for _, c := range r.joining.Changes {
		if c.Raises() {
			r.start, delay = max(r.start, c.EffectBlock), uint64(p.Delay.Blocks)
			if !p.Delay.Set {
				r.start, delay = max(r.start, p.Delay.NextFrom), uint64(p.Delay.Next)
			}
		}
	}
	if r.ready = r.start; delay > 0 {
		r.ready += sendBlocks + delay
	}
	for _, slot := range p.Slots(0, 1) {
		if slot.Pending > 0 && slot.HasStake() && slot.Weighs() {
			r.ready = max(r.ready, slot.EffectBlock)
		}
	}
	return r, r.joining.Weight() >= p.Required()
}

// registers reports whether the route needs the command `register`.
func (r route) registers() bool {
	sets := r.before.Sets
	return !sets[0].Member || r.joining.InSetOne && !sets[1].Member ||
		slices.ContainsFunc(r.joining.Changes, position.Change.Raises)
}

// validatorBalance is the ETH that a new validator needs, in wei.
var validatorBalance = new(big.Int).Mul(big.NewInt(32), big.NewInt(1e18))

// maxSteps limits the search for a deposit to about 10^12 tokens.
const maxSteps = 1 << 46

// deposit completes the route with the least deposit into a strategy that reaches the minimum. It uses whole validators
// or hundredths of a token.
func (r route) deposit(s *position.Strategy) (route, bool) {
	if !s.Accepted() || s.MaxMagnitude == 0 || s.Native() && r.before.Gloas {
		return r, false
	}
	step := s.Unit.Step(2)
	base := new(big.Int).Sub(s.Own.Int, new(big.Int).Mod(s.Own.Int, step))
	if s.Native() {
		step, base = validatorBalance, s.Own.Int
	}
	at := func(steps int64) *big.Int {
		amount := new(big.Int).Mul(step, big.NewInt(steps))
		return amount.Add(amount, base)
	}
	with := func(target *big.Int) (route, bool) {
		r.into, r.target = s, target
		return r.finish(r.before.WithStake(s.Address, s.Missing(target)))
	}
	enough := func(steps int64) bool {
		_, ok := with(withoutMargin(s, at(steps)))
		return ok
	}
	low, high := int64(0), int64(maxSteps)
	if !enough(high) {
		return r, false
	}
	for low+1 < high {
		if middle := low + (high-low)/2; enough(middle) {
			high = middle
		} else {
			low = middle
		}
	}
	lacking := new(big.Int).Sub(s.Missing(at(high)), s.Wallet.Int)
	if lacking.Sign() <= 0 {
		return with(at(high))
	}
	if all, ok := with(new(big.Int).Add(s.Own.Int, s.Wallet.Int)); ok {
		return all, true
	}
	r.lacking = lacking
	return with(at(high))
}

// withoutMargin reduces a deposit by 0.2% if the strategy earns a yield. A suggested deposit then stays large enough
// while the share price rises for a few weeks.
func withoutMargin(s *position.Strategy, target *big.Int) *big.Int {
	if s.Price.Cmp(position.PriceShares) == 0 {
		return target
	}
	return new(big.Int).Sub(target, new(big.Int).Div(s.Missing(target), big.NewInt(500)))
}
