package schema

import (
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// Error is the body of every response whose status is not 2xx. Reason is one of a fixed set of codes
// (docs/openapi.yaml), and Hint suggests a remedy.
type Error struct {
	Error  string `json:"error"`
	Reason string `json:"reason"`
	Hint   string `json:"hint"`
}

// These are the API's own error reasons. Package core/mempool defines the reasons for rejected transactions.
const (
	ReasonBadRequest  = "bad_request"              // The path, a parameter or the body is invalid.
	ReasonNotFound    = "not_found"                // The object does not exist, or is not final yet.
	ReasonMethod      = "method_not_allowed"       // The route requires a different HTTP method.
	ReasonContentType = "unsupported_content_type" // The body must be application/json.
	ReasonBodyLarge   = "body_too_large"           // The body exceeds the size limit.
	ReasonRange       = "range_too_large"          // The range exceeds the limit. Request smaller ranges.
	ReasonRate        = "rate_exceeded"            // The client is rate limited. Wait as given by Retry-After.
	ReasonStreams     = "too_many_streams"         // Too many streams are open.
	ReasonUnavailable = "unavailable"              // The data is still being retrieved, or the disk fails. Retry.
	ReasonPruned      = "pruned"                   // The node no longer stores the data. Use an archive node.
	ReasonBlobsOff    = "blobs_disabled"           // The network is too old, or the node accepts no blobs.
	ReasonBlobQuota   = "blob_quota"               // The entry node has used up its storage quota for blobs.
	ReasonNoIndex     = "no_index"                 // The node lacks the index that this search needs.
	ReasonInternal    = "internal"                 // The node had an internal error, and has logged it.

	ReasonReservationInvalid  = "reservation_invalid"  // The header or the purchase is malformed or wrongly signed.
	ReasonReservationExpired  = "reservation_expired"  // The signature is too old, or its time is wrong. Sign again.
	ReasonReservationReplayed = "reservation_replayed" // The header was already used. Sign a new one.
	ReasonReservationUnknown  = "reservation_unknown"  // The account has no reservation at this node.
	ReasonReservationSoldOut  = "reservation_sold_out" // The operator cannot deliver the requested rate.
	ReasonReservationUnpaid   = "reservation_unpaid"   // The voucher is missing, invalid or too small.
	ReasonReservationDeposit  = "reservation_deposit"  // The account's deposit does not cover the voucher.
)

// Reasons lists the API's own reasons.
func Reasons() []string {
	return []string{ReasonBadRequest, ReasonNotFound, ReasonMethod, ReasonContentType, ReasonBodyLarge, ReasonRange,
		ReasonRate, ReasonStreams, ReasonBlobsOff, ReasonBlobQuota,
		ReasonUnavailable, ReasonPruned, ReasonNoIndex, ReasonInternal,
		ReasonReservationInvalid, ReasonReservationExpired, ReasonReservationReplayed, ReasonReservationUnknown,
		ReasonReservationSoldOut, ReasonReservationUnpaid, ReasonReservationDeposit}
}

// Transaction is a rollup transaction. In JSON, Payload is encoded as base64.
type Transaction struct {
	Namespace uint64 `json:"namespace"`
	Payload   []byte `json:"payload"`
}

// NewTransaction returns the JSON form of t.
func NewTransaction(t payload.Transaction) Transaction {
	b := t.Data
	if b == nil {
		b = []byte{}
	}
	return Transaction{uint64(t.Namespace), b}
}

// Core converts t to a payload.Transaction.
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

// Payload is a block's transaction data: the concatenated bytes of all namespaces, and the table of their boundaries.
type Payload struct {
	Raw        []byte      `json:"raw_payload"`
	Namespaces []Namespace `json:"ns_table"`
}

// Namespace is a row of the namespace table, which locates each rollup's data in a block's payload.
type Namespace struct {
	ID    uint64 `json:"id"`
	End   uint32 `json:"end"` // exclusive byte offset in the payload
	Count uint32 `json:"num_transactions"`
}

// Table converts a namespace table from its JSON form.
func Table(rows []Namespace) []types.Namespace {
	var out []types.Namespace
	for _, n := range rows {
		out = append(out, types.Namespace{ID: types.NamespaceID(n.ID), End: n.End, Count: n.Count})
	}
	return out
}

// NewNamespaces returns the JSON form of a namespace table.
func NewNamespaces(table []types.Namespace) []Namespace {
	out := []Namespace{}
	for _, n := range table {
		out = append(out, Namespace{uint64(n.ID), n.End, n.Count})
	}
	return out
}

// PayloadData is a block's payload without the header.
type PayloadData struct {
	Height    uint64      `json:"height"`
	BlockHash BlockHash   `json:"block_hash"`
	Hash      PayloadHash `json:"hash"`
	Size      uint64      `json:"size"`
	Data      Payload     `json:"data"`
}

// Leaf is a consensus block. Bytes is the output of types.EncodeBlock, which includes the block's certificates. QC
// certifies the block, and is present once its child is final. Soundness is present once operators have certified that
// the payload was encoded correctly.
type Leaf struct {
	Header    Header       `json:"header"`
	Hash      BlockHash    `json:"hash"`
	Bytes     Hex          `json:"bytes"`
	QC        *Certificate `json:"qc,omitempty"`
	Soundness *Soundness   `json:"soundness,omitempty"`
}

// MaxParts is the maximum number of namespaces in one request for BlockParts.
const MaxParts = 256

// BlockParts holds selected namespaces of a block, with proofs that each is complete. It is for clients that have
// already verified the block's header.
type BlockParts struct {
	Height uint64 `json:"height"`
	// Table locates each namespace in the block's payload. The header's payload commitment covers it.
	Table []Namespace `json:"ns_table"`
	// Proofs holds an encoded payload.Proof for each requested namespace, in order. It is empty if the block is empty,
	// if the payload was encoded incorrectly, or if Pruned is true.
	Proofs [][]byte `json:"namespace_proofs"`
	// Pruned is true if the node does not store the requested data.
	Pruned bool `json:"pruned,omitempty"`
}

// Ancestry proves that a block is an ancestor of a later block, the anchor. Path is the Merkle path from the block's
// hash to the anchor's block_merkle_tree_root (RFC 9162, leaf first).
type Ancestry struct {
	Height uint64       `json:"height"`
	Hash   BlockHash    `json:"hash"`
	Anchor Header       `json:"anchor"`
	Path   []types.Hash `json:"path"`
}

// NamespaceData holds one namespace's transactions in a block, and their proof.
type NamespaceData struct {
	Proof        *NamespaceProof `json:"proof"`
	Transactions []Transaction   `json:"transactions"`
	Hashes       []TxHash        `json:"hashes"` // one per transaction, omitted by older nodes
}

// TransactionData is a finalized transaction and its position in the chain.
type TransactionData struct {
	Transaction Transaction `json:"transaction"`
	Hash        TxHash      `json:"hash"`
	// Index is the transaction's position among those of its namespace in the block.
	Index       uint64          `json:"index"`
	BlockHash   BlockHash       `json:"block_hash"`
	BlockHeight uint64          `json:"block_height"`
	Proof       *NamespaceProof `json:"proof,omitempty"` // covers the whole namespace
}

// Limits describes a server's limits. Fields that Espresso's API also has use its JSON names.
type Limits struct {
	Headers int `json:"small_object_range_limit"` // maximum headers per range request
	Blocks  int `json:"large_object_range_limit"`
	// RangeBytes is the largest response to a range request that the server holds in memory. Larger ones are streamed.
	RangeBytes  int64   `json:"range_bytes_limit"`
	SubmitBytes int64   `json:"submit_body_bytes"`
	TxBytes     int     `json:"max_transaction_bytes"`
	Streams     int     `json:"streams_per_client"`
	Rate        float64 `json:"requests_per_second"`
	Burst       int     `json:"requests_burst"`
	BeaconSteps uint64  `json:"beacon_steps,omitempty"` // VDF squarings of the chain's randomness beacon
}

// Evidence is the proof of one slashable offense. Bytes is its encoding by package slashing/evidence.
type Evidence struct {
	ID       types.Hash    `json:"id"`
	Kind     string        `json:"kind"`
	Operator types.Address `json:"operator"`
	Slot     Slot          `json:"slot"`
	Bytes    Hex           `json:"bytes"`
}

// Status is a node's report of its own state.
type Status struct {
	Name            string              `json:"name"`
	Version         string              `json:"version"`
	ChainID         uint64              `json:"chain_id"`
	AVS             types.Address       `json:"avs"`
	Operator        types.Address       `json:"operator"`
	Index           types.OperatorIndex `json:"index"`
	Member          bool                `json:"member"`
	Role            string              `json:"role,omitempty"` // mesh, hub or leaf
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
	ClockOffset     float64             `json:"clock_offset_seconds"` // positive if ahead of the other operators
	Health          string              `json:"health"`
	Faults          []Fault             `json:"faults"`
	Upgrade         Upgrade             `json:"upgrade"`
	Archive         *Archive            `json:"archive,omitempty"` // nil if the node prunes, or does not report it
}

// Upgrade describes the software and protocol versions of the network, as seen by one node.
type Upgrade struct {
	Protocol types.Protocol `json:"protocol"` // the protocol version of the current epoch
	Speaks   types.Protocol `json:"speaks"`   // the newest version that this node supports
	// Next is the protocol version that activates at epoch From. It equals Protocol if no change is scheduled.
	Next     types.Protocol `json:"next"`
	From     types.Epoch    `json:"from_epoch"`
	Outdated bool           `json:"outdated"` // this node does not support a scheduled or announced version
	Release  *Release       `json:"release"`  // the newest release that the AVS announced on L1
	Programs []Program      `json:"programs"` // the versions that operators have reported
	// Ready is the number of operators that are known to have signed for the change that is due. It is omitted if no
	// change is due. A leaf only counts itself.
	Ready int `json:"ready,omitempty"`
	// Hubs is omitted unless a selection of hubs is announced or has been made.
	Hubs *HubSelection `json:"hubs,omitempty"`
}

// HubSelection describes whether the network uses hubs. Each size is the committee size at which hubs start. It is 0 if
// there is no selection, and 65535 if hubs are turned off.
type HubSelection struct {
	Announced uint16      `json:"announced_size"` // in the announcement that is in force
	Size      uint16      `json:"size"`           // applies to the current epoch
	Next      uint16      `json:"next_size"`      // applies from epoch From; equals Size if no change is scheduled
	From      types.Epoch `json:"from_epoch"`
	Active    bool        `json:"active"` // the current epoch has hubs
}

// Release is an announced release of the software.
type Release struct {
	Version  string         `json:"version"`
	Digest   types.Hash     `json:"digest"`   // SHA-256 of the release file
	Deadline string         `json:"deadline"` // RFC 3339
	URI      string         `json:"uri"`
	Protocol types.Protocol `json:"protocol"` // may activate after the deadline, or 0 for no change
}

// Program is the software version that an operator runs, and the newest protocol version that it supports.
type Program struct {
	Operator types.Address  `json:"operator"`
	Version  string         `json:"version"`
	Speaks   types.Protocol `json:"speaks"`
}

// Fault is a recent error on the node.
type Fault struct {
	At     string `json:"at"` // RFC 3339
	Reason string `json:"reason"`
	Detail string `json:"detail"`
}

// Health is the response of the healthcheck route, in Espresso's format.
type Health struct {
	Status string `json:"status"`
}

// Checks is the response of the healthz and readyz routes.
type Checks struct {
	Status  string        `json:"status"`  // "ok" or "unavailable"
	Reasons []CheckReason `json:"reasons"` // empty if Status is "ok"
}

// CheckReason explains why a service is not healthy.
type CheckReason struct {
	Reason string `json:"reason"` // the ID of the unhealthy service
	Detail string `json:"detail"`
}

// StreamedNamespace is a line of a namespace stream.
type StreamedNamespace struct {
	Height uint64 `json:"height"`
	NamespaceData
}

// EigenNode identifies the node software, as specified by the EigenLayer Node API.
type EigenNode struct {
	Name        string `json:"node_name"`
	SpecVersion string `json:"spec_version"`
	Version     string `json:"node_version"`
}

// EigenService describes one of the node's services, as specified by the EigenLayer Node API.
type EigenService struct {
	ID          string `json:"id"`
	Name        string `json:"name"`
	Description string `json:"description"`
	Status      string `json:"status"`
}
