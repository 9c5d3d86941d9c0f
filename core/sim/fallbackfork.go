package sim

import (
	"github.com/espresso-avs/espresso/core/types"
)

// FallbackFork returns a configuration for four operators of equal stake, in which operators 0 and 1 revert a block
// that a fallback era has committed. Their only offense is to vote for the second block of the elected lane, and to
// hide its justify in later timeouts.
//
// One replica of each offender commits the block together with operator 2. Their other replicas and operator 3 then
// receive only the coins, and build a different chain. Operator 2 receives their messages, but cannot respond.
func FallbackFork(operators *Operators) Config {
	return Config{
		Operators: operators,
		Twins:     []types.OperatorIndex{0, 1},
		Protocol:  types.ProtocolElected,
		Blocks:    3,
		DelayMs:   5,
		GapTau:    400,
		Script:    func(c *Control) { c.w.forkFallbackBlock() },
	}
}

func (si *Simulation) forkFallbackBlock() {
	all := si.replicas // Each twin has two consecutive entries.
	first, second, witness := []*replica{all[0], all[2]}, []*replica{all[1], all[3], all[5]}, all[4]
	isolate := func(list []*replica) {
		for _, r := range list {
			r.part = 1 + r.id
		}
	}
	isolate(second)
	si.cfg.Drop = func(l Delivery) bool {
		if si.oracle.highest() == 0 {
			return steadyProposal(l)
		}
		return l.From == witness.op
	}
	var awaitCommit func()
	awaitCommit = func() {
		if si.oracle.highest() == 0 {
			si.after(si.cfg.TauMs/4, awaitCommit)
			return
		}
		isolate(first)
		for _, r := range second {
			r.part = 0
			r.receiveCoinsOf(witness)
		}
	}
	awaitCommit()
}

// receiveCoinsOf passes a peer's coins to the replica, without the certificates of the elected lanes.
func (r *replica) receiveCoinsOf(peer *replica) {
	for _, k := range peer.disk.record.Coins {
		if l := r.w.decode(peer, &types.CoinMsg{Coin: k}); l != nil {
			r.w.deliver(peer, r, l)
		}
	}
}
