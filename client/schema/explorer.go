package schema

import "github.com/espresso-avs/espresso/core/types"

// BlockSummary describes a finalized block for display: its proposer, its signers and its size.
type BlockSummary struct {
	Height       uint64              `json:"height"`
	Epoch        types.Epoch         `json:"epoch"`
	Era          types.Era           `json:"era"`
	View         types.View          `json:"view"`
	Timestamp    uint64              `json:"timestamp_millis"`
	Proposer     types.OperatorIndex `json:"proposer"` // index in the epoch's stake table, like Signers
	Signers      []uint32            `json:"signers"`  // signers of its certificate, empty for the latest block
	Transactions uint64              `json:"num_transactions"`
	Size         uint64              `json:"size"` // payload size in bytes
	// Pruned is set if the node lacks the data to verify the number of transactions. Transactions is then 0.
	Pruned bool `json:"pruned,omitempty"`
}

// Live is a snapshot of a node's state and recent blocks. All requests within one second share a snapshot.
type Live struct {
	Moment
	Blocks []BlockSummary `json:"blocks"` // certified blocks above the requested height, oldest first
	// Seconds holds the block and transaction totals for each second, oldest first. It starts with the second of the
	// block at the height that the client requested.
	Seconds []Second `json:"seconds"`
}

// Moment is the node's current status. Unlike the blocks in Live, it is sent in full in every response.
type Moment struct {
	Now      uint64         `json:"now_millis"` // by the node's clock
	Status   Status         `json:"status"`     // omits the operators' versions, which are in OperatorTotals
	Services []EigenService `json:"services"`
	Reasons  []CheckReason  `json:"reasons"` // why a service is unhealthy, and how to fix it
}

// Second sums up the blocks whose timestamps fall in one second.
type Second struct {
	Timestamp    uint64 `json:"timestamp"` // unix seconds
	Blocks       uint64 `json:"blocks"`
	Transactions uint64 `json:"num_transactions"`
	Size         uint64 `json:"size"`
}

// Totals sums up the recent blocks that a node scans for its web page.
type Totals struct {
	From        uint64            `json:"from"` // height of the first block
	Blocks      uint64            `json:"blocks"`
	Operators   []OperatorTotals  `json:"operators"`      // all in the order of the stake table, or one page
	Namespaces  []NamespaceTotals `json:"namespaces"`     // the 100 with the most transactions
	Spaces      uint64            `json:"num_namespaces"` // number of namespaces with transactions
	Checkpoints []L1Checkpoint    `json:"checkpoints"`    // the latest ones on finalized L1, oldest first
	Ejection    *Ejection         `json:"ejection"`       // pending ejection of this node's operator, or nil
	// Names are the display names from the node's configuration.
	Names []NamespaceName `json:"namespace_names,omitempty"`
	// NoL1 is set if the node has no Ethereum endpoint. Checkpoints is then always empty.
	NoL1 bool `json:"no_l1,omitempty"`
}

// Ejection is a pending removal of an operator from the AVS. The operator can cancel it with `espresso operator
// contest`.
type Ejection struct {
	After    uint64 `json:"after_l1_block"` // anyone can complete the ejection after this block
	L1Block  uint64 `json:"l1_block"`       // the latest finalized L1 block
	ForStake bool   `json:"for_stake"`      // the stake is below the minimum, so only adding stake helps
}

// OperatorTotals counts an operator's activity in the blocks of Totals. A certificate is complete at two thirds of the
// stake, so it is normal for a healthy operator to be missing from some.
type OperatorTotals struct {
	Operator   types.Address `json:"operator"`
	Name       string        `json:"name"`    // self-reported display name, empty if unknown
	Version    string        `json:"version"` // software version, empty if unknown
	Connected  bool          `json:"connected"`
	Blocks     uint64        `json:"blocks"` // blocks during which it was in the stake table
	Signed     uint64        `json:"signed"`
	Led        uint64        `json:"led"`
	LastSigned uint64        `json:"last_signed_millis"` // timestamp of the latest block that it signed, or 0
}

// Attendance counts how often an operator signed and proposed blocks in a period of time. For a long period, the node
// samples evenly spaced runs of blocks.
type Attendance struct {
	Operator types.Address   `json:"operator"`
	Epochs   []AttendedEpoch `json:"epochs"` // oldest first
}

// AttendedEpoch counts an operator's signatures in the certificates of one epoch. A block that it did not sign either
// counts as Silent, or had a complete certificate before the signature arrived, which is normal.
type AttendedEpoch struct {
	Epoch  types.Epoch `json:"epoch"`
	Since  uint64      `json:"since_millis"` // timestamp of the first counted block
	Member bool        `json:"member"`       // the operator was in the epoch's stake table
	Blocks uint64      `json:"blocks"`
	Signed uint64      `json:"signed"`
	Led    uint64      `json:"led"`
	// Silent counts the blocks in sampled runs of consecutive blocks during which the operator neither signed nor
	// proposed any block. It was offline or consistently late.
	Silent uint64 `json:"silent"`
}

// NamespaceTotals sums up one namespace's activity in recent blocks.
type NamespaceTotals struct {
	ID            uint64 `json:"id"`
	Transactions  uint64 `json:"num_transactions"`
	Size          uint64 `json:"size"`
	Blocks        uint64 `json:"blocks"`
	LastHeight    uint64 `json:"last_height"`
	LastTimestamp uint64 `json:"last_timestamp_millis"`
}

// L1Checkpoint is a finality proof that the light client contract on L1 accepted. It proves a sequencer block and all
// of its ancestors.
type L1Checkpoint struct {
	Height    uint64     `json:"height"`
	L1Block   uint64     `json:"l1_block"`
	Tx        types.Hash `json:"tx"`
	Timestamp uint64     `json:"timestamp"` // The L1 block's timestamp, in Unix seconds.
}

// NamespaceActivity holds a namespace's recent totals and its latest transactions, newest first.
type NamespaceActivity struct {
	NamespaceTotals
	Latest []TransactionSummary `json:"transactions"`
}

// BlockContents lists the first 100 namespaces and the first 100 transactions of a block.
type BlockContents struct {
	Namespaces   []NamespacePart      `json:"namespaces"`
	Transactions []TransactionSummary `json:"transactions"`
}

// NamespacePart gives the transaction count and size of one namespace in a block.
type NamespacePart struct {
	ID           uint64 `json:"id"`
	Transactions uint64 `json:"num_transactions"`
	Size         uint64 `json:"size"`
}

// TransactionSummary is a decided transaction in a list.
type TransactionSummary struct {
	Hash      TxHash `json:"hash"`
	Height    uint64 `json:"block_height"`
	Timestamp uint64 `json:"timestamp_millis"` // The timestamp of the transaction's block.
	Namespace uint64 `json:"namespace"`
	Size      uint64 `json:"size"`
	Start     []byte `json:"start"` // the transaction's first bytes, at most 96
}

// TransactionState reports whether a transaction is pending or final.
type TransactionState struct {
	Hash   TxHash  `json:"hash"`
	State  string  `json:"state"`        // one of TransactionStates
	Height *uint64 `json:"block_height"` // height of the block that contains it, or nil
}

// These are the states of a transaction. A transaction that is unknown to one node may be pending on another.
const (
	StateDecided = "decided" // The transaction is in a finalized block.
	StateWaiting = "waiting" // The transaction is in this node's mempool.
	StateUnknown = "unknown" // This node has no record of the transaction.
)

// TransactionStates returns all transaction states.
func TransactionStates() []string { return []string{StateDecided, StateWaiting, StateUnknown} }

// EvidenceSummary describes a slashable offense in a list. GET /v0/evidence returns the proofs.
type EvidenceSummary struct {
	ID        types.Hash    `json:"id"`
	Kind      string        `json:"kind"`
	Operator  types.Address `json:"operator"`
	Slot      Slot          `json:"slot"`
	Timestamp uint64        `json:"timestamp_millis"` // time of the first final block at or after Slot, or 0
	Slash     *Slash        `json:"slash"`            // nil if the node has seen no recent slash on finalized L1
}

// Slash is the penalty that was applied on L1 for an offense.
type Slash struct {
	Part      float64    `json:"part"` // fraction of the allocation to the AVS, from 0 to 1
	L1Block   uint64     `json:"l1_block"`
	Tx        types.Hash `json:"tx"`
	Timestamp uint64     `json:"timestamp"` // The L1 block's timestamp, in Unix seconds.
}
