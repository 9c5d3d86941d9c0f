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

// Errors that a Node answers with. Anything else is taken for a fault of the node and shown to nobody.
var (
	// ErrNotFound says that there is no such thing, or not yet.
	ErrNotFound = errors.New("not found")
	// ErrUnavailable says that the thing exists but is not at hand now, for instance while a payload is being
	// recovered. Ask again.
	ErrUnavailable = errors.New("not available now")
	// ErrPruned says that the data is older than what this node keeps.
	ErrPruned = errors.New("pruned")
	// ErrBadEncoding says that a payload commitment is no codeword.
	ErrBadEncoding = errors.New("payload commitment is no codeword")
)

// Node is what the API asks of the operator's node. Every method may be called from many goroutines; what it returns is
// shared and not changed by anybody. Heights are those of decided blocks only: nothing undecided ever leaves through
// here. Genesis is decided.
type Node interface {
	// Submit queues a transaction and returns its hash. A refusal is a *mempool.Refusal; the hash is right then, too.
	Submit(ctx context.Context, tx payload.Transaction) (types.Hash, error)

	// Tip is the height of the latest decided block.
	Tip() types.Height
	// Await returns when the block at this height is decided, or with ctx's error.
	Await(ctx context.Context, height types.Height) error

	// Block is the decided block at a height; ErrNotFound above the tip.
	Block(ctx context.Context, height types.Height) (*types.Block, error)
	// HeightOf is the height of the decided block with this hash.
	HeightOf(ctx context.Context, block types.Hash) (types.Height, error)
	// Checkpoint is the proof by one certificate that the block at height is final (R6, the outsider's rule): Parent is
	// that block, Child its child one view later, Cert certifies Child. ErrNotFound when the child came later than one
	// view, or the height is above the tip. For the tip the child is not decided yet: it is kept from the Decide
	// effect.
	Checkpoint(ctx context.Context, height types.Height) (*types.Checkpoint, error)
	// Path proves the block at height in the tree that the header at anchor commits to. ErrNotFound when anchor is not
	// above it, or above the tip.
	Path(ctx context.Context, height, anchor types.Height) ([]types.Hash, error)

	// Payload is the whole payload of a decided block; empty for an empty block and for a commitment that is no
	// codeword. ErrPruned, like for Prove, when the block is too old.
	Payload(ctx context.Context, height types.Height) ([]byte, error)
	// Prove proves one rollup's part of a decided block, or its absence, against the block's payload commitment.
	// ErrBadEncoding when the commitment is no codeword and the payload therefore empty by rule.
	Prove(ctx context.Context, height types.Height, namespace types.NamespaceID) (*payload.Proof, error)
	// Soundness is the Availability certificate of blocking weight for a payload of an epoch's block (docs/tiramisu.md,
	// "Soundness certificate"); nil while it is not known.
	Soundness(ctx context.Context, epoch types.Epoch, commitment types.Hash) (*types.AvailabilityCert, error)
	// BadEncoding is the proof that the payload commitment of an epoch's block is no codeword
	// (savoiardi.VerifyBadEncoding); nil when there is none.
	BadEncoding(ctx context.Context, epoch types.Epoch, commitment types.Hash) ([]byte, error)
	// Transaction is where a decided transaction stands.
	Transaction(ctx context.Context, tx types.Hash) (*Location, error)

	// Committee is the stake table of an epoch that has begun or is known.
	Committee(ctx context.Context, epoch types.Epoch) (*committee.Committee, error)
	// Resumption is what the operators in reach sign to take the light client up again, after every table on L1 has
	// expired; ErrNotFound before the first block.
	Resumption(ctx context.Context) (*Resumption, error)
	// Evidence lists the cases this node knows, oldest first.
	Evidence(ctx context.Context) ([]Evidence, error)
	// NewEvidence waits until there is more than the first n pieces of news, and gives what is behind them: a case is
	// news when it becomes known, and once more when better evidence makes it provable on L1.
	NewEvidence(ctx context.Context, n int) ([]Evidence, error)
	// Status is the node's view of itself, cheap and without waiting.
	Status() Status

	// Waits says that a transaction is here and in no decided block yet.
	Waits(tx types.Hash) bool
	// Peers are the operators that this node knows something of, itself among them, from memory.
	Peers() map[types.Address]explorer.Peer
	// News is what this node has read of the AVS on finalized L1. Asking makes it read on.
	News() explorer.News
}

// Location is where a transaction was decided.
type Location struct {
	Height    types.Height
	Namespace types.NamespaceID
	Index     int // among the transactions of its namespace in the block
}

// Resumption is a statement with the signatures that came together for it, unverified.
type Resumption struct {
	Statement  types.Resume
	Signatures map[types.Address]types.Signature
}

// Evidence is one case of the evidence store.
type Evidence struct {
	ID       types.Hash // (kind, operator, slot), docs/protocol.md, section 8
	Kind     string     // "E1", "E2", "E3"
	Operator types.Address
	Slot     types.Slot
	Bytes    []byte // canonical form of slashing/evidence
}

// Status is a snapshot of a node.
type Status struct {
	Name         string // of the node, for people
	Version      string
	Operator     types.Address
	Index        types.OperatorIndex
	Member       bool // of the current committee: Index and Weight mean something
	Weight       types.Weight
	Domain       types.Domain
	Params       types.Params // of the chain
	Rank         types.Rank   // where the machine stands
	Height       types.Height
	Transactions uint64 // decided since genesis
	Bytes        uint64 // of their payloads
	Pending      int    // transactions waiting in the mempool
	PendingBytes int
	LastDecide   time.Time     // zero: never
	LatencyP50   time.Duration // from proposal to decision, recent blocks
	LatencyP99   time.Duration
	Views        uint64 // entered since the node started
	Blocks       uint64 // decided since the node started, for the success rate
	Peers        int
	L1Block      uint64        // latest finalized one that was read
	L1Lag        time.Duration // since then
	DiskFree     uint64        // bytes, where the node keeps its data
	ClockOffset  time.Duration // how far this node's clock is ahead of the other operators'
	Faults       []Fault       // the last things that went wrong, newest first
	Health       Health
	Services     []Service
	Upgrade      schema.Upgrade
}

// Fault is something that went wrong, by reason code (docs/reasons.md).
type Fault struct {
	At     time.Time
	Reason string
	Detail string
}

// Health is the Eigen node API's word for how a node does.
type Health string

// The three states of the Eigen node API: HTTP 200, 206 and 503.
const (
	Healthy          Health = "healthy"
	PartiallyHealthy Health = "partially"
	Unhealthy        Health = "unhealthy"
)

// ServiceStatus is the Eigen node API's word for one service.
type ServiceStatus string

// States of a service in the Eigen node API.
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
	Reason      string // why it is not up, and what to do; empty when it is
	// Advisory is set if the service is down because of a problem that lies in the future, such as an announced
	// protocol version. It then fails /healthz, which is for alerts, but not /readyz.
	Advisory bool
}
