package api

import (
	"context"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/explorer"
)

// A Node returns these errors for expected failures. Any other error is treated as internal, and is not shown to
// clients.
var (
	// ErrNotFound means that the object does not exist, or does not exist yet.
	ErrNotFound = errors.New("not found")
	// ErrUnavailable means that the object exists but cannot be served now, for example while a payload is being
	// retrieved. The client can retry.
	ErrUnavailable = errors.New("temporarily unavailable")
	// ErrPruned means that the node no longer stores the data.
	ErrPruned = errors.New("pruned")
	// ErrBadEncoding means that the payload was encoded incorrectly, and therefore counts as empty.
	ErrBadEncoding = errors.New("payload was encoded incorrectly")
)

// Node is the data source of the API. All methods must be safe for concurrent use. Returned values are shared and must
// not be modified. A Node only exposes finalized (decided) blocks, starting with the genesis block.
type Node interface {
	// Submit queues a transaction and returns its hash. If the mempool rejects it, the error is a *mempool.Refusal and
	// the hash is still valid.
	Submit(ctx context.Context, tx payload.Transaction) (types.Hash, error)

	// Tip returns the height of the latest finalized block.
	Tip() types.Height
	// Await waits until the block at this height is final, or returns the error of ctx.
	Await(ctx context.Context, height types.Height) error

	// Block returns the finalized block at a height, or ErrNotFound if the height is above the tip.
	Block(ctx context.Context, height types.Height) (*types.Block, error)
	// HeightOf returns the height of the finalized block with this hash.
	HeightOf(ctx context.Context, block types.Hash) (types.Height, error)
	// Checkpoint returns the finality proof for the block at height (rule R6 in docs/internals/protocol.md). Parent is
	// that block, Child is its child in the next view, and Cert certifies Child. It returns ErrNotFound if the child is
	// from a later view, or if the height is above the tip. The tip's child is not final yet, so the tip's proof is the
	// one that consensus reported when it finalized the tip. On a full node, it may be an opening (rule R15).
	Checkpoint(ctx context.Context, height types.Height) (*types.Checkpoint, error)
	// Path returns the Merkle path of the block at height in the tree that the header at anchor commits to. It returns
	// ErrNotFound unless anchor is above height and at most the tip.
	Path(ctx context.Context, height, anchor types.Height) ([]types.Hash, error)

	// Payload returns the complete payload of a finalized block. It is empty if the block is empty or was encoded
	// incorrectly. The error is ErrPruned if the node no longer stores it.
	Payload(ctx context.Context, height types.Height) ([]byte, error)
	// Prove returns the proof for one namespace of a finalized block, or for its absence. The error is ErrBadEncoding
	// if the payload was encoded incorrectly, and ErrPruned if the node no longer stores it.
	Prove(ctx context.Context, height types.Height, namespace types.NamespaceID) (*payload.Proof, error)
	// Soundness returns the certificate that a payload is correctly erasure-coded (docs/internals/tiramisu.md,
	// "Soundness certificate"), or nil if the node does not have it yet.
	Soundness(ctx context.Context, epoch types.Epoch, commitment types.Hash) (*types.AvailabilityCert, error)
	// BadEncoding returns the proof that a payload was encoded incorrectly, or nil if there is none.
	BadEncoding(ctx context.Context, epoch types.Epoch, commitment types.Hash) ([]byte, error)
	// Transaction returns the position of a finalized transaction.
	Transaction(ctx context.Context, tx types.Hash) (*Location, error)

	// Committee returns the stake table of a past, current or already determined epoch.
	Committee(ctx context.Context, epoch types.Epoch) (*committee.Committee, error)
	// Resumption collects the signatures of reachable operators for restarting the light client, after all of its stake
	// tables have expired. It returns ErrNotFound before the first block.
	Resumption(ctx context.Context) (*Resumption, error)
	// Evidence returns the slashing evidence that this node has, oldest first.
	Evidence(ctx context.Context) ([]Evidence, error)
	// NewEvidence waits until there are more than n evidence updates, and returns those after the first n. An offense
	// produces an update when it is detected, and another if better evidence later makes it provable on L1.
	NewEvidence(ctx context.Context, n int) ([]Evidence, error)
	// Status returns the node's current state. It must be cheap and must not block.
	Status() Status

	// Waits reports whether the transaction is pending on this node.
	Waits(tx types.Hash) bool
	// Peers returns cached information about the known operators, including this one.
	Peers() map[types.Address]explorer.Peer
	// News returns the AVS events that this node has read from finalized L1 blocks. Calling it triggers a refresh.
	News() explorer.News
}

// Location is a finalized transaction's position in the chain.
type Location struct {
	Height    types.Height
	Namespace types.NamespaceID
	Index     int // among the transactions of its namespace in the block
}

// Resumption is the statement that restarts the light client on Ethereum after its stake tables have expired, with the
// operators' signatures that were collected for it. The signatures are unverified.
type Resumption struct {
	Statement  types.Resume
	Signatures map[types.Address]types.Signature
}

// Evidence is the proof of one slashable offense.
type Evidence struct {
	ID       types.Hash // derived from the kind, operator and position (docs/internals/protocol.md, section 8)
	Kind     string     // "E1" (double vote), "E2" (double proposal) or "E3" (timeout that hides a newer certificate)
	Operator types.Address
	Slot     types.Slot
	Bytes    []byte // encoded by package slashing/evidence
}

// Status is a node's state at one point in time.
type Status struct {
	Name         string // display name
	Version      string
	Operator     types.Address
	Index        types.OperatorIndex
	Member       bool   // in the current committee, so that Index and Weight are valid
	Role         string // mesh, hub or leaf, in the current epoch
	Weight       types.Weight
	Domain       types.Domain
	Params       types.Params // the chain's parameters
	Rank         types.Rank   // the current position of consensus: epoch, era (a period in one mode) and view
	Height       types.Height
	Transactions uint64 // finalized since genesis
	Bytes        uint64 // total size of the finalized payloads
	Pending      int    // transactions waiting in the mempool
	PendingBytes int
	LastDecide   time.Time     // zero if no block has been finalized
	LatencyP50   time.Duration // from proposal to finality, over recent blocks
	LatencyP99   time.Duration
	Views        uint64 // views entered since the node started
	Blocks       uint64 // blocks finalized since the node started, for the success rate
	Peers        int
	L1Block      uint64        // the latest finalized L1 block that was read
	L1Lag        time.Duration // time elapsed since L1Block
	DiskFree     uint64        // free bytes on the data directory's disk
	ClockOffset  time.Duration // how far this node's clock is ahead of the other operators'
	Faults       []Fault       // the most recent errors, newest first
	Health       Health
	Services     []Service
	Upgrade      schema.Upgrade
}

// Fault is a recent error on the node, with its reason code (docs/reference/reasons.md).
type Fault struct {
	At     time.Time
	Reason string
	Detail string
}

// Health is a node's overall health in the EigenLayer Node API.
type Health string

// These health states correspond to the HTTP statuses 200, 206 and 503.
const (
	Healthy          Health = "healthy"
	PartiallyHealthy Health = "partially"
	Unhealthy        Health = "unhealthy"
)

// ServiceStatus is the status of one service in the EigenLayer Node API.
type ServiceStatus string

// These are the states of a service.
const (
	Up           ServiceStatus = "Up"
	Down         ServiceStatus = "Down"
	Initializing ServiceStatus = "Initializing"
)

// Service is one part of the node that can be up or down.
type Service struct {
	ID          string
	Name        string
	Description string
	Status      ServiceStatus
	Reason      string // why it is not up and how to fix that, or empty
	// Advisory is set if the service is down because of a problem that lies in the future, such as an announced
	// protocol version. It then fails /healthz, which is for alerts, but not /readyz.
	Advisory bool
}
