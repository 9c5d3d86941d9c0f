package simulation

import (
	"cmp"

	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/core/types"
)

// simScenario describes one run of the simulation. Times are in virtual seconds.
type simScenario struct {
	Seed        uint64   // Chooses the data, the sizes and the entry nodes of transactions.
	Network     string   // See wanSettings.
	Joiners     int      // The first operators, which are not in the genesis table.
	PrunedL1    bool     `yaml:"pruned_l1"`          // If set, Ethereum only serves recent state.
	SlowHistory bool     `yaml:"slow_history"`       // If set, old blocks take very long to index.
	Window      uint64   `yaml:",omitempty"`         // The slashable window in L1 blocks, or 0 for mainnet's.
	DADraws     uint32   `yaml:"da_draws,omitempty"` // The size of the DA committee, if it is not the default.
	Beacon      int      `yaml:",omitempty"`         // The time for one evaluation of the VDF.
	Checkpoint  int      // The time between two checkpoints.
	Traffic     []string `yaml:",flow"`
	Operators   []simSettings
	Events      []simEvent
}

// simSettings holds the choices of one operator.
type simSettings struct {
	Config   string // A part of operator.yaml.
	Hardware string `yaml:",omitempty"` // Changes the network's settings cpu, cores and sync.
	Signer   bool   `yaml:",omitempty"` // If set, the key is in a remote signer.
	Relay    bool   `yaml:",omitempty"`
}

// simEvent is one entry of the timeline. Do is a key of simActions.
type simEvent struct {
	At         int
	Do         string
	For        int      `yaml:",omitempty"`
	Nodes      []int    `yaml:",omitempty"`
	Rate       int      `yaml:",omitempty"` // Transactions per second.
	Bytes      int      `yaml:",omitempty"`
	Namespaces int      `yaml:",omitempty"`
	Fair       bool     `yaml:",omitempty"` // If set, a flood consists of submissions for fair ordering.
	Direction  string   `yaml:",omitempty"` // A key of simDirections.
	Hardware   string   `yaml:",omitempty"` // Like simSettings.Hardware, during an overload.
	Crashes    []string `yaml:",omitempty"` // Keys of simRestoreStates.
	Offset     int      `yaml:",omitempty"` // The height at which leaders begin to fail, relative to a root.
	Eras       int      `yaml:",omitempty"` // The number of fallback eras.
	Alone      bool     `yaml:",omitempty"` // If set, the event waits for other faults. See runAlone.
}

// String returns YAML with one line for each operator and event.
func (c *simScenario) String() string {
	var root yaml.Node
	_ = root.Encode(c) // All fields can be encoded.
	for _, field := range root.Content {
		for _, item := range field.Content {
			item.Style = yaml.FlowStyle
		}
	}
	text, _ := yaml.Marshal(&root)
	return string(text)
}

// window returns the slashable window in L1 blocks, which is also the default retention period.
func (c *simScenario) window() uint64 { return cmp.Or(c.Window, simL1Window) }

func (c *simScenario) ethereum(w *wan) simL1Settings {
	p := types.DefaultParams()
	p.EpochBlocks, p.BeaconSteps = uint64(w.setup.epochBlocks), 100
	if c.Beacon > 0 {
		p.BeaconSteps = slowBeaconSteps
	}
	p.RootLag, p.DADraws = simL1States+simL1Finality, cmp.Or(c.DADraws, p.DADraws)
	s := simL1Settings{blockTime: simL1Block, poll: simL1Block, finality: simL1Finality, finalityStep: 1,
		window: c.window(), params: p, joiners: c.Joiners}
	if c.PrunedL1 {
		s.states = simL1States
	}
	return s
}
