package schema

import "github.com/espresso-avs/espresso/core/types"

// Account lists the pending changes and the rewards of a node's operator, as of a finalized L1 block. The node only
// refreshes it while clients request it.
type Account struct {
	L1Block  uint64        `json:"l1_block"`      // the L1 block of this data, or 0 before the first read
	From     uint64        `json:"from_l1_block"` // the first L1 block whose logs were read
	Complete bool          `json:"complete"`      // the logs cover 30 days, or all time since deployment
	Delays   []Delay       `json:"delays"`        // sorted by end, earliest first
	Changes  []TableChange `json:"changes"`
	Rewards  []Reward      `json:"rewards"` // newest first
}

// Delay is a waiting period that EigenLayer or the AVS imposes on the operator.
type Delay struct {
	// Kind is allocation, deallocation, withdrawal, allocation_delay, leaving or ejection.
	Kind    string `json:"kind"`
	L1Block uint64 `json:"ends_l1_block"`
	Ends    uint64 `json:"ends_millis"` // estimated end, in Unix milliseconds
}

// TableChange is a change that was made on Ethereum, but is not in the stake table yet.
type TableChange struct {
	Kind   string `json:"kind"`   // joins, leaves, key or stake
	Epochs uint64 `json:"epochs"` // minimum number of epochs until it takes effect
}

// Reward is a payment that the AVS submitted to EigenLayer for an operator and its delegators.
type Reward struct {
	Token    types.Address `json:"token"`
	Symbol   string        `json:"symbol"` // as reported by the token contract, may be empty
	Decimals uint8         `json:"decimals"`
	Amount   string        `json:"amount"`           // in the token's smallest unit
	Start    uint64        `json:"start"`            // start of the rewarded period, in Unix seconds
	Duration uint64        `json:"duration_seconds"` // length of the rewarded period
	L1Block  uint64        `json:"l1_block"`
}
