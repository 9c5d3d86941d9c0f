package schema

import "github.com/espresso-avs/espresso/core/types"

// Account is what a node's operator waits for and was paid, by finalized L1. The node reads it while somebody asks.
type Account struct {
	L1Block  uint64        `json:"l1_block"`      // that it was read at; 0: not yet
	From     uint64        `json:"from_l1_block"` // logs were read from here on
	Complete bool          `json:"complete"`      // that is 30 days back, or since the deployment
	Delays   []Delay       `json:"delays"`        // the nearest end first
	Changes  []TableChange `json:"changes"`
	Rewards  []Reward      `json:"rewards"` // newest first
}

// Delay is one of EigenLayer or of the AVS.
type Delay struct {
	// allocation, deallocation, withdrawal, allocation_delay, leaving or ejection
	Kind    string `json:"kind"`
	L1Block uint64 `json:"ends_l1_block"`
	Ends    uint64 `json:"ends_millis"` // estimated
}

// TableChange is on Ethereum, and not yet in the stake table.
type TableChange struct {
	Kind   string `json:"kind"`   // joins, leaves, key or stake
	Epochs uint64 `json:"epochs"` // until it is, at least
}

// Reward is what the AVS handed to EigenLayer for an operator and those who delegate to it.
type Reward struct {
	Token    types.Address `json:"token"`
	Symbol   string        `json:"symbol"` // the token's own word; may be empty
	Decimals uint8         `json:"decimals"`
	Amount   string        `json:"amount"`           // in its smallest unit
	Start    uint64        `json:"start"`            // of the time that is paid, unix seconds
	Duration uint64        `json:"duration_seconds"` // of that time
	L1Block  uint64        `json:"l1_block"`
}
