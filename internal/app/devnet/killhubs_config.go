package devnet

import (
	"math/big"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
)

const (
	// killHubs is the value of --kill that selects the scenario.
	killHubs = "hubs"
	// killHubsOperators is the default number of operators. It gives 16 hubs, 8 further operators with a socket, and 8
	// without one.
	killHubsOperators = 32
	// killHubsEpoch is the default number of blocks in an epoch.
	killHubsEpoch = 64
)

func (c *Config) killsHubs() bool { return c.Kill == killHubs }

// PrepareKillHubs changes the defaults to those of --kill hubs. The network is slow, so that two cores can run it.
func (c *Config) PrepareKillHubs() {
	c.Operators, c.Load = max(c.Operators, killHubsOperators), max(c.Load, 4)
	c.Timeout, c.Interval = max(c.Timeout, 4*time.Second), max(c.Interval, time.Second)
	c.BlockTime, c.EveryT = max(c.BlockTime, 8*time.Second), max(c.EveryT, 16*time.Second)
}

func (c *Config) validateKillHubs(check func(bool, string)) {
	check(c.Hubs && c.Load > 0, "kill: the target hubs requires --hubs and a load")
	check(c.Operators >= c.hubSeats()+4, "kill: the target hubs requires 12 to 16, or at least 20 operators, so "+
		"that some with a socket and some without one survive")
	check(!c.SampleSets, "kill: the target hubs cannot be combined with --sample-sets")
}

func (c *Config) hubSeats() int { return committee.HubsPerGroup * committee.GroupCount(c.Operators) }

// dialable returns the number of operators with a socket in a new devnet with hubs. If the hubs are to be killed, half
// of the other operators have one too, because the survivors could not connect otherwise.
func (c *Config) dialable() int {
	if c.killsHubs() {
		return (c.Operators + c.hubSeats() + 1) / 2
	}
	return (c.Operators + 1) / 2
}

// firstStake returns the stake with which operator i registers. If the hubs are to be killed, the operators with a
// socket share less than one third of the stake, so that any draw leaves a quorum.
func (c *Config) firstStake(i int) *big.Int {
	if !c.killsHubs() || !c.hasSocket(i) {
		return stakeOf(i)
	}
	others := new(big.Int).Mul(stakeOf(c.dialable()), big.NewInt(int64(c.Operators-c.dialable())))
	return others.Div(others, big.NewInt(int64(2*c.dialable())))
}
