package schema

import (
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// Error is every answer that is not 2xx. Reason is one of a closed list (docs/openapi.yaml); Hint says what to do.
type Error struct {
	Error  string `json:"error"`
	Reason string `json:"reason"`
	Hint   string `json:"hint"`
}

// Reasons of the API itself. Refusals of the mempool have theirs (core/mempool).
const (
	ReasonBadRequest  = "bad_request"              // the path, a parameter or the body is not what the API takes
	ReasonNotFound    = "not_found"                // no such thing, or not decided yet
	ReasonMethod      = "method_not_allowed"       // another HTTP method
	ReasonContentType = "unsupported_content_type" // send application/json
	ReasonBodyLarge   = "body_too_large"           // above the limit of a body
	ReasonRange       = "range_too_large"          // above the limit of a range; ask in pages
	ReasonRate        = "rate_exceeded"            // too many requests of one client; wait as Retry-After says
	ReasonStreams     = "too_many_streams"         // too many open streams
	ReasonUnavailable = "unavailable"              // there, but not at hand now, while it is being retrieved; ask again
	ReasonPruned      = "pruned"                   // older than what this node keeps; ask an archive node
	ReasonNoIndex     = "no_index"                 // this node does not keep what the search needs; ask another kind
	ReasonInternal    = "internal"                 // a fault of the node, told to its operator in the log
)

// Reasons lists the API's own reasons.
func Reasons() []string {
	return []string{ReasonBadRequest, ReasonNotFound, ReasonMethod, ReasonContentType, ReasonBodyLarge, ReasonRange,
		ReasonRate, ReasonStreams,
		ReasonUnavailable, ReasonPruned, ReasonNoIndex, ReasonInternal}
}

// Transaction is a rollup's transaction; Payload is base64 in JSON.
type Transaction struct {
	Namespace uint64 `json:"namespace"`
	Payload   []byte `json:"payload"`
}

// NewTransaction is the JSON form.
func NewTransaction(t payload.Transaction) Transaction {
	b := t.Data
	if b == nil {
		b = []byte{}
	}
	return Transaction{uint64(t.Namespace), b}
}

// Core is the transaction as core knows it.
func (t Transaction) Core() payload.Transaction {
	return payload.Transaction{Namespace: types.NamespaceID(t.Namespace), Data: t.Payload}
}

// Block is a block with its payload.
type Block struct {
	Header          Header    `json:"header"`
	Hash            BlockHash `json:"hash"`
	Size            uint64    `json:"size"`
	NumTransactions uint64    `json:"num_transactions"`
	Payload         Payload   `json:"payload"`
}

// Payload is the bytes of all namespaces, one after the other, and the table that cuts them.
type Payload struct {
	Raw        []byte      `json:"raw_payload"`
	Namespaces []Namespace `json:"ns_table"`
}

// Namespace is a row of the namespace table.
type Namespace struct {
	ID    uint64 `json:"id"`
	End   uint32 `json:"end"` // exclusive byte offset in the payload
	Count uint32 `json:"num_transactions"`
}

// Table is the namespace table of rows.
func Table(rows []Namespace) []types.Namespace {
	var out []types.Namespace
	for _, n := range rows {
		out = append(out, types.Namespace{ID: types.NamespaceID(n.ID), End: n.End, Count: n.Count})
	}
	return out
}

// NewNamespaces is the JSON form of a namespace table.
func NewNamespaces(table []types.Namespace) []Namespace {
	out := []Namespace{}
	for _, n := range table {
		out = append(out, Namespace{uint64(n.ID), n.End, n.Count})
	}
	return out
}

// PayloadData is a payload by itself.
type PayloadData struct {
	Height    uint64      `json:"height"`
	BlockHash BlockHash   `json:"block_hash"`
	Hash      PayloadHash `json:"hash"`
	Size      uint64      `json:"size"`
	Data      Payload     `json:"data"`
}

// Leaf is a block as consensus has it: Bytes is types.EncodeBlock, with all its certificates; QC certifies it when its
// child was decided. Soundness shows that the payload commitment is a codeword, once operators said so.
type Leaf struct {
	Header    Header       `json:"header"`
	Hash      BlockHash    `json:"hash"`
	Bytes     Hex          `json:"bytes"`
	QC        *Certificate `json:"qc,omitempty"`
	Soundness *Soundness   `json:"soundness,omitempty"`
}

// MaxParts is how many namespaces BlockParts may be asked for.
const MaxParts = 256

// BlockParts are namespaces of a block for who has verified its header: that they are all of it, and nothing else.
type BlockParts struct {
	Height uint64 `json:"height"`
	// Table is the block's namespace table, which the payload commitment binds.
	Table []Namespace `json:"ns_table"`
	// Proofs are canonical forms of payload.Proof, one for each namespace that was asked for, in order. There is none
	// when the block is empty, when its payload commitment is no codeword, and when Pruned says so.
	Proofs [][]byte `json:"namespace_proofs"`
	// Pruned: this node does not keep what was asked for.
	Pruned bool `json:"pruned,omitempty"`
}

// Ancestry proves a block by a later one: Path leads from its hash to the anchor's block_merkle_tree_root (RFC 9162,
// bottom up).
type Ancestry struct {
	Height uint64       `json:"height"`
	Hash   BlockHash    `json:"hash"`
	Anchor Header       `json:"anchor"`
	Path   []types.Hash `json:"path"`
}

// NamespaceData is a rollup's part of a block with its proof.
type NamespaceData struct {
	Proof        *NamespaceProof `json:"proof"`
	Transactions []Transaction   `json:"transactions"`
	Hashes       []TxHash        `json:"hashes"` // of the transactions, in their order; absent from old nodes
}

// TransactionData is a decided transaction and where it stands.
type TransactionData struct {
	Transaction Transaction     `json:"transaction"`
	Hash        TxHash          `json:"hash"`
	Index       uint64          `json:"index"` // among its namespace's transactions in the block
	BlockHash   BlockHash       `json:"block_hash"`
	BlockHeight uint64          `json:"block_height"`
	Proof       *NamespaceProof `json:"proof,omitempty"` // of the whole namespace
}

// Limits are what a server allows, in Espresso's words where it has them.
type Limits struct {
	Headers     int     `json:"small_object_range_limit"` // in one range
	Blocks      int     `json:"large_object_range_limit"`
	RangeBytes  int64   `json:"range_bytes_limit"` // held in memory for one range; larger ones are streamed
	SubmitBytes int64   `json:"submit_body_bytes"`
	TxBytes     int     `json:"max_transaction_bytes"`
	Streams     int     `json:"streams_per_client"`
	Rate        float64 `json:"requests_per_second"`
	Burst       int     `json:"requests_burst"`
	BeaconSteps uint64  `json:"beacon_steps,omitempty"` // the chain's: squarings between the beacon's input and output
}

// Evidence is one case of equivocation; Bytes is the canonical form of slashing/evidence.
type Evidence struct {
	ID       types.Hash    `json:"id"`
	Kind     string        `json:"kind"`
	Operator types.Address `json:"operator"`
	Slot     Slot          `json:"slot"`
	Bytes    Hex           `json:"bytes"`
}

// Status is a node's view of itself.
type Status struct {
	Name            string              `json:"name"`
	Version         string              `json:"version"`
	ChainID         uint64              `json:"chain_id"`
	AVS             types.Address       `json:"avs"`
	Operator        types.Address       `json:"operator"`
	Index           types.OperatorIndex `json:"index"`
	Member          bool                `json:"member"`
	Epoch           types.Epoch         `json:"epoch"`
	Era             types.Era           `json:"era"`
	View            types.View          `json:"view"`
	Height          uint64              `json:"height"`
	Transactions    uint64              `json:"transactions"`
	Bytes           uint64              `json:"bytes"`
	Pending         int                 `json:"pending_transactions"`
	PendingBytes    int                 `json:"pending_bytes"`
	SinceLastDecide float64             `json:"seconds_since_last_decide"`
	LatencyP50      float64             `json:"commit_latency_p50_ms"`
	LatencyP99      float64             `json:"commit_latency_p99_ms"`
	Peers           int                 `json:"peers"`
	ClockOffset     float64             `json:"clock_offset_seconds"` // ahead of the other operators', negative: behind
	Health          string              `json:"health"`
	Faults          []Fault             `json:"faults"`
	Upgrade         Upgrade             `json:"upgrade"`
}

// Upgrade is what a node knows of its network's programs and protocols.
type Upgrade struct {
	Protocol types.Protocol `json:"protocol"` // of the current epoch
	Speaks   types.Protocol `json:"speaks"`   // the newest that this node's program knows
	// that the chain has fixed, from the epoch on; the same as protocol: no change
	Next     types.Protocol `json:"next"`
	From     types.Epoch    `json:"from_epoch"`
	Outdated bool           `json:"outdated"` // the program cannot follow what the network changes to, or has announced
	Release  *Release       `json:"release"`  // the newest that the AVS announced on L1
	Programs []Program      `json:"programs"` // of the operators that said so
}

// Release is an announced release of the software.
type Release struct {
	Version  string         `json:"version"`
	Digest   types.Hash     `json:"digest"`   // SHA-256 of its file
	Deadline string         `json:"deadline"` // RFC 3339
	URI      string         `json:"uri"`
	Protocol types.Protocol `json:"protocol"` // that it lets the network change to after the deadline; 0: none
}

// Program is what an operator runs.
type Program struct {
	Operator types.Address  `json:"operator"`
	Version  string         `json:"version"`
	Speaks   types.Protocol `json:"speaks"`
}

// Fault is something that went wrong lately.
type Fault struct {
	At     string `json:"at"` // RFC 3339
	Reason string `json:"reason"`
	Detail string `json:"detail"`
}

// Health is the answer of healthcheck, in Espresso's words.
type Health struct {
	Status string `json:"status"`
}

// Checks is the answer of healthz and readyz.
type Checks struct {
	Status  string        `json:"status"`  // "ok" or "unavailable"
	Reasons []CheckReason `json:"reasons"` // none when ok
}

// CheckReason is a service that is not up.
type CheckReason struct {
	Reason string `json:"reason"` // the service's id
	Detail string `json:"detail"`
}

// StreamedNamespace is a line of a namespace stream.
type StreamedNamespace struct {
	Height uint64 `json:"height"`
	NamespaceData
}

// EigenNode is who answers, in the words of the Eigen node API.
type EigenNode struct {
	Name        string `json:"node_name"`
	SpecVersion string `json:"spec_version"`
	Version     string `json:"node_version"`
}

// EigenService is one service in the words of the Eigen node API.
type EigenService struct {
	ID          string `json:"id"`
	Name        string `json:"name"`
	Description string `json:"description"`
	Status      string `json:"status"`
}
