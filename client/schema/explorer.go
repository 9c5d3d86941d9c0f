package schema

import "github.com/espresso-avs/espresso/core/types"

// BlockSummary is a decided block as people look at it: who led it, who signed it, how much is in it.
type BlockSummary struct {
	Height       uint64              `json:"height"`
	Epoch        types.Epoch         `json:"epoch"`
	Era          types.Era           `json:"era"`
	View         types.View          `json:"view"`
	Timestamp    uint64              `json:"timestamp_millis"`
	Proposer     types.OperatorIndex `json:"proposer"` // in the epoch's stake table, like the signers
	Signers      []uint32            `json:"signers"`  // of its certificate; none for the latest: its child has it
	Transactions uint64              `json:"num_transactions"`
	Size         uint64              `json:"size"` // of the payload
	// Pruned is set if the node lacks the data to verify the number of transactions. Transactions is then 0.
	Pruned bool `json:"pruned,omitempty"`
}

// Live is a node at a moment, the same for everybody who asks within a second.
type Live struct {
	Moment
	Blocks  []BlockSummary `json:"blocks"`  // above the height that was asked for, oldest first; all certified
	Seconds []Second       `json:"seconds"` // from that block's on, oldest first
}

// Moment is what a Live repeats each time.
type Moment struct {
	Now      uint64         `json:"now_millis"` // by the node's clock
	Status   Status         `json:"status"`     // without the operators' programs, which OperatorTotals name
	Services []EigenService `json:"services"`
	Reasons  []CheckReason  `json:"reasons"` // why a service is not up, and what to do
}

// Second is what was decided in a second, by the timestamps of the blocks.
type Second struct {
	Timestamp    uint64 `json:"timestamp"` // unix seconds
	Blocks       uint64 `json:"blocks"`
	Transactions uint64 `json:"num_transactions"`
	Size         uint64 `json:"size"`
}

// Totals are sums over the latest blocks that a node looks through for its page.
type Totals struct {
	From        uint64            `json:"from"` // the first of these blocks
	Blocks      uint64            `json:"blocks"`
	Operators   []OperatorTotals  `json:"operators"`      // of the current stake table, in its order
	Namespaces  []NamespaceTotals `json:"namespaces"`     // with the most transactions, at most 100
	Spaces      uint64            `json:"num_namespaces"` // that have any
	Checkpoints []L1Checkpoint    `json:"checkpoints"`    // on finalized L1, the latest ones, oldest first
	Ejection    *Ejection         `json:"ejection"`       // of this node's operator; null: nobody wants it out
	// Names are the display names from the node's configuration.
	Names []NamespaceName `json:"namespace_names,omitempty"`
	// NoL1 is set if the node has no Ethereum endpoint. Checkpoints is then always empty.
	NoL1 bool `json:"no_l1,omitempty"`
}

// Ejection is on its way until the operator contests it (`espresso operator contest`).
type Ejection struct {
	After    uint64 `json:"after_l1_block"` // anybody may complete it then
	L1Block  uint64 `json:"l1_block"`       // finalized
	ForStake bool   `json:"for_stake"`      // the stake is below the minimum: only more stake helps
}

// OperatorTotals are what an operator did in these blocks. A certificate closes at two thirds of the stake: standing in
// fewer than all is no fault.
type OperatorTotals struct {
	Operator   types.Address `json:"operator"`
	Name       string        `json:"name"`    // its own word, for people; empty: unknown here
	Version    string        `json:"version"` // of its program; empty: unknown here
	Connected  bool          `json:"connected"`
	Blocks     uint64        `json:"blocks"` // while it was in the stake table
	Signed     uint64        `json:"signed"`
	Led        uint64        `json:"led"`
	LastSigned uint64        `json:"last_signed_millis"` // timestamp of the latest block that it signed; 0: none
}

// Attendance is how often an operator signed and led in a span of time, by this node's blocks. Of a long span the node
// reads stretches of blocks that are evenly spread.
type Attendance struct {
	Operator types.Address   `json:"operator"`
	Epochs   []AttendedEpoch `json:"epochs"` // oldest first
}

// AttendedEpoch counts blocks by their certificates. The blocks that an operator did not sign are Silent ones, or their
// certificates were complete before its signature came, which is no fault.
type AttendedEpoch struct {
	Epoch  types.Epoch `json:"epoch"`
	Since  uint64      `json:"since_millis"` // the first of these blocks
	Member bool        `json:"member"`       // of the epoch's stake table
	Blocks uint64      `json:"blocks"`
	Signed uint64      `json:"signed"`
	Led    uint64      `json:"led"`
	// Silent are those in stretches of which it neither signed nor led any: it was away, or always late.
	Silent uint64 `json:"silent"`
}

// NamespaceTotals are what a rollup has in these blocks.
type NamespaceTotals struct {
	ID            uint64 `json:"id"`
	Transactions  uint64 `json:"num_transactions"`
	Size          uint64 `json:"size"`
	Blocks        uint64 `json:"blocks"`
	LastHeight    uint64 `json:"last_height"`
	LastTimestamp uint64 `json:"last_timestamp_millis"`
}

// L1Checkpoint is a checkpoint that the light client on L1 accepted: it proves the block and all before it.
type L1Checkpoint struct {
	Height    uint64     `json:"height"`
	L1Block   uint64     `json:"l1_block"`
	Tx        types.Hash `json:"tx"`
	Timestamp uint64     `json:"timestamp"` // of the L1 block, unix seconds
}

// NamespaceActivity is what a rollup did in the latest blocks, with its newest transactions first.
type NamespaceActivity struct {
	NamespaceTotals
	Latest []TransactionSummary `json:"transactions"`
}

// BlockContents is what a block has for each rollup: the first 100 namespaces and transactions.
type BlockContents struct {
	Namespaces   []NamespacePart      `json:"namespaces"`
	Transactions []TransactionSummary `json:"transactions"`
}

// NamespacePart is what a rollup has in a block.
type NamespacePart struct {
	ID           uint64 `json:"id"`
	Transactions uint64 `json:"num_transactions"`
	Size         uint64 `json:"size"`
}

// TransactionSummary is a decided transaction in a list.
type TransactionSummary struct {
	Hash      TxHash `json:"hash"`
	Height    uint64 `json:"block_height"`
	Timestamp uint64 `json:"timestamp_millis"` // of the block
	Namespace uint64 `json:"namespace"`
	Size      uint64 `json:"size"`
	Start     []byte `json:"start"` // its first bytes, at most 96
}

// TransactionState says how far a transaction came.
type TransactionState struct {
	Hash   TxHash  `json:"hash"`
	State  string  `json:"state"`        // one of TransactionStates
	Height *uint64 `json:"block_height"` // of the block that has it; null: none
}

// The states of a transaction. A transaction may wait at another node than the one that is asked.
const (
	StateDecided = "decided" // it is in a block, which is final
	StateWaiting = "waiting" // this node has it and no block does yet
	StateUnknown = "unknown" // this node never heard of it, or forgot it
)

// TransactionStates lists them.
func TransactionStates() []string { return []string{StateDecided, StateWaiting, StateUnknown} }

// EvidenceSummary is a case of equivocation in a list. GET /v0/evidence has the proof.
type EvidenceSummary struct {
	ID        types.Hash    `json:"id"`
	Kind      string        `json:"kind"`
	Operator  types.Address `json:"operator"`
	Slot      Slot          `json:"slot"`
	Timestamp uint64        `json:"timestamp_millis"` // of the first block decided there or after it; 0: none yet
	Slash     *Slash        `json:"slash"`            // null: none on finalized L1 lately, as far as this node has read
}

// Slash is what a case cost on L1.
type Slash struct {
	Part      float64    `json:"part"` // of the allocation to the AVS, from 0 to 1
	L1Block   uint64     `json:"l1_block"`
	Tx        types.Hash `json:"tx"`
	Timestamp uint64     `json:"timestamp"` // of the L1 block, unix seconds
}
