package sim

import (
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// Scenario is a named family of schedules.
type Scenario struct {
	Name   string
	Doc    string
	weight []types.Weight
	config Config
}

// Scenarios are those that a person can ask for by name, in the order of a tour.
func Scenarios() []Scenario {
	four, seven := []types.Weight{1, 1, 1, 1}, []types.Weight{1, 1, 1, 1, 1, 1, 1}
	unequal, open := []types.Weight{5, 1, 9, 3, 4, 7, 2}, []types.Weight{3, 2, 2, 2, 2, 2, 0, 0}
	chaos := Config{ChaosMs: 12_000, Blocks: 3}
	with := func(c Config, change func(*Config)) Config { change(&c); return c }
	return []Scenario{
		{"calm", "four operators, nothing goes wrong", four, Config{Blocks: 10}},
		{"dead", "one of four is dead, one message in twenty is lost for ever", four, Config{Blocks: 50, Loss: 0.05,
			GapTau: 300, Down: []types.OperatorIndex{2}}},
		{"twins", "one of four is a twin; partitions, losses, crashes, then calm", four, with(chaos, func(c *Config) {
			c.Twins = []types.OperatorIndex{1}
		})},
		{"twins7", "two of seven are twins", seven, with(chaos, func(c *Config) {
			c.Twins = []types.OperatorIndex{0, 4}
		})},
		{"unequal", "two twins with a third of the stake less one, seven operators of unequal stake", unequal,
			with(chaos, func(c *Config) { c.Twins = []types.OperatorIndex{0, 4} })},
		{"tree", "ten operators whose votes are added up on the way, three of them twins that sign anything",
			slices.Repeat([]types.Weight{1}, 10),
			with(chaos, func(c *Config) { c.TreeFrom, c.Twins, c.SignAll = 1, []types.OperatorIndex{0, 4, 7}, true })},
		{"epochs", "epochs of sixteen blocks; operators join, leave, gain and lose stake", open,
			Config{Blocks: 100, EpochBlocks: 16, Churn: true}},
		{"away", "the same, and one is away for three epochs", open, Config{Blocks: 110, EpochBlocks: 16, Churn: true,
			Away: true}},
		{"churn", "epochs with a twin, partitions, losses, crashes, torn records and full disks, then calm", open,
			Config{ChaosMs: 20_000, Blocks: 40, EpochBlocks: 16, Churn: true, Twins: []types.OperatorIndex{1},
				Faults: Faults{Torn: 0.1, FullDisk: 0.2}}},
		{"providers", "Ethereum providers go offline, lag and prune, while operators change and one is a twin", open,
			Config{Blocks: 40, EpochBlocks: 16, Churn: true, Twins: []types.OperatorIndex{1}, DrawProviders: true,
				Protocol: types.ProtocolLatest}},
		{"eras", "forty seconds of partitions: views fail in a row, fallback eras come and go, a twin signs anything",
			four,
			Config{ChaosMs: 40_000, Blocks: 3, Twins: []types.OperatorIndex{1}, SignAll: true}},
		{"async", "every steady leader is delayed for ever and one of four is dead: only fallback eras commit", four,
			Config{Blocks: 10, GapTau: 400, Loss: 0.02, Down: []types.OperatorIndex{1}, Drop: steadyProposal}},
		{"bribed", "every steady leader orders nothing while a transaction waits", four,
			Config{Blocks: 60, Censoring: true, Busy: true}},
		{"fork", "must break: two of four are twins, more than the third that the protocol bears", four,
			Config{ChaosMs: 30_000, Blocks: 3, Twins: []types.OperatorIndex{0, 1}}},
	}
}

// steadyProposal is what an adversary drops that delays every steady leader.
func steadyProposal(l Delivery) bool {
	p, ok := l.Message.(*types.ProposalMsg)
	return ok && p.Block.Slot.Era.Steady()
}

// Named finds a scenario; ok is false when there is none of the name.
func Named(name string) (Scenario, bool) {
	all := Scenarios()
	i := slices.IndexFunc(all, func(s Scenario) bool { return s.Name == name })
	if i < 0 {
		return Scenario{}, false
	}
	return all[i], true
}

// Config makes the scenario's cast and its configuration.
func (s *Scenario) Config() (Config, error) {
	cast, err := NewOperators(s.weight...)
	if err != nil {
		return Config{}, fmt.Errorf("cast scenario %s: %w", s.Name, err)
	}
	c := s.config
	c.Operators = cast
	return c, nil
}
