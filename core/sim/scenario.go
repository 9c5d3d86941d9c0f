package sim

import (
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// Scenario is a named simulation configuration.
type Scenario struct {
	Name   string
	Doc    string
	weight []types.Weight
	config Config
}

// Scenarios returns the scenarios that users can run by name, starting with the simplest.
func Scenarios() []Scenario {
	four, seven := []types.Weight{1, 1, 1, 1}, []types.Weight{1, 1, 1, 1, 1, 1, 1}
	unequal, open := []types.Weight{5, 1, 9, 3, 4, 7, 2}, []types.Weight{3, 2, 2, 2, 2, 2, 0, 0}
	chaos := Config{ChaosMs: 12_000, Blocks: 3}
	with := func(c Config, change func(*Config)) Config { change(&c); return c }
	return []Scenario{
		{"calm", "four operators with no faults", four, Config{Blocks: 10}},
		{"dead", "one of four operators is offline, and 5% of all messages are lost", four, Config{Blocks: 50,
			Loss:   0.05,
			GapTau: 300, Down: []types.OperatorIndex{2}}},
		{"twins", "one of four operators is a twin (runs its key twice), with partitions, message loss and crashes",
			four, with(chaos, func(c *Config) {
				c.Twins = []types.OperatorIndex{1}
			})},
		{"twins7", "two of seven operators are twins", seven, with(chaos, func(c *Config) {
			c.Twins = []types.OperatorIndex{0, 4}
		})},
		{"unequal", "seven operators with unequal stake, including two twins with just under one third", unequal,
			with(chaos, func(c *Config) { c.Twins = []types.OperatorIndex{0, 4} })},
		{"tree", "ten operators aggregate votes in a tree, and three of them are twins that sign anything",
			slices.Repeat([]types.Weight{1}, 10),
			with(chaos, func(c *Config) { c.TreeFrom, c.Twins, c.SignAll = 1, []types.OperatorIndex{0, 4, 7}, true })},
		{"epochs", "epochs of 16 blocks, while operators join, leave and change their stake", open,
			Config{Blocks: 100, EpochBlocks: 16, Churn: true}},
		{"away", "like epochs, but one operator is offline for three epochs", open, Config{Blocks: 110,
			EpochBlocks: 16, Churn: true,
			Away: true}},
		{"churn", "epochs with a twin, partitions, message loss, crashes, corrupt safety records and full disks", open,
			Config{ChaosMs: 20_000, Blocks: 40, EpochBlocks: 16, Churn: true, Twins: []types.OperatorIndex{1},
				Faults: Faults{Torn: 0.1, FullDisk: 0.2}}},
		{"providers", "Ethereum providers go offline, lag and prune, while operators change and one is a twin", open,
			Config{Blocks: 40, EpochBlocks: 16, Churn: true, Twins: []types.OperatorIndex{1}, DrawProviders: true,
				Protocol: types.ProtocolLatest}},
		{"timing", "two of seven operators time their messages around the roots and the ends of epochs", seven,
			Config{Blocks: 200, EpochBlocks: 48, Quiet: true, Twins: []types.OperatorIndex{0, 4}, TimedFaults: true,
				GapTau: 200}},
		{"eras", "40 seconds of partitions cause several fallback eras, and a twin signs anything",
			four,
			Config{ChaosMs: 40_000, Blocks: 3, Twins: []types.OperatorIndex{1}, SignAll: true}},
		{"async", "leaders' proposals never arrive and one of four operators is offline, so only fallback eras commit",
			four,
			Config{Blocks: 10, GapTau: 400, Loss: 0.02, Down: []types.OperatorIndex{1}, Drop: steadyProposal}},
		{"bribed", "every leader censors a pending transaction", four,
			Config{Blocks: 60, Censoring: true, Busy: true}},
		{"fork", "expected to fork: two of four operators are twins, more than the protocol tolerates", four,
			Config{ChaosMs: 30_000, Blocks: 3, Twins: []types.OperatorIndex{0, 1}}},
	}
}

// steadyProposal reports whether a message is a leader's proposal, as opposed to one of the leaderless fallback.
// Dropping these blocks every leader.
func steadyProposal(l Delivery) bool {
	p, ok := l.Message.(*types.ProposalMsg)
	return ok && p.Block.Slot.Era.Steady()
}

// Named returns the scenario with the given name, and reports whether it exists.
func Named(name string) (Scenario, bool) {
	all := Scenarios()
	i := slices.IndexFunc(all, func(s Scenario) bool { return s.Name == name })
	if i < 0 {
		return Scenario{}, false
	}
	return all[i], true
}

// Config creates the scenario's operators and returns its configuration.
func (s *Scenario) Config() (Config, error) {
	cast, err := NewOperators(s.weight...)
	if err != nil {
		return Config{}, fmt.Errorf("create the operators of scenario %s: %w", s.Name, err)
	}
	c := s.config
	c.Operators = cast
	return c, nil
}
