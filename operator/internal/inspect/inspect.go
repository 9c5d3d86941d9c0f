// Package inspect lets the simulations replace and observe parts of a node that package operator does not export.
package inspect

import (
	"context"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/consensus"
	"github.com/espresso-avs/espresso/operator/decryption"
	"github.com/espresso-avs/espresso/operator/doppelganger"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/blobs"
	"github.com/espresso-avs/espresso/operator/internal/history"
	"github.com/espresso-avs/espresso/operator/internal/indexer"
	"github.com/espresso-avs/espresso/operator/internal/membership"
	"github.com/espresso-avs/espresso/operator/internal/reservations"
	"github.com/espresso-avs/espresso/operator/internal/viahubs"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/upgrade"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/slashing/cases"
)

// Package operator sets these variables when it is initialized. This package cannot name its types, because it is
// imported there.
var (
	// HooksOf returns the hooks of an *operator.Dependencies, which the caller may change.
	HooksOf func(deps any) *Hooks
	// PartsOf returns the parts of an *operator.Node.
	PartsOf func(node any) *Node
)

// Hooks holds the parts that a simulation replaces, so that it can run many nodes in one process. It is zero in a real
// node.
type Hooks struct {
	Network  p2p.Simulation
	Crypto   verify.Crypto
	Members  func(p2p.Members) p2p.Members     // Wraps the check of the peers' keys.
	Peers    func(batches.Peers) batches.Peers // Wraps the transport of the pieces of batches.
	Buyer    proposer.Buyer                    // Replaces the client for block builders.
	Builders http.RoundTripper                 // Carries the requests to block builders.

	// VerifierCrypto replaces Crypto for consensus messages. Its callers hold no sync.Mutex, so it may sleep.
	VerifierCrypto verify.Crypto
	Committees     func(verify.Committees) verify.Committees // Wraps the stake tables that consensus uses.

	PromisedPeriod uint64        // If it is not 0, it shortens the retention period, as a devnet does.
	SquaringDelay  time.Duration // See epochs.Config.

	// Decryption changes the dependencies of the decryption service. The node only has the parts that precede it.
	Decryption func(*Node, *decryption.Config)

	BeforeIndex func(context.Context, *types.Block) // Delays the indexing of a block, at the tip or in a gap.
	Syncing     func(bool)                          // Reports the start and the end of a sync from a checkpoint.
	BeforeClose func()                              // Runs when the node has stopped, while its store is still open.
}

// Node holds the parts of a node. Those whose types are private to package operator are reached through functions.
type Node struct {
	Self         types.Address
	Signer       interface{ Protection() vault.Protection }
	Retain       store.Retention
	MaxPayload   int // The setting payload.max_bytes.
	Disk         *store.Store
	Evidence     *cases.Store
	Tables       *epochs.Tables
	Registry     *prometheus.Registry
	Progress     *progress.Progress
	Network      *p2p.Network
	Pool         *proposer.Pool
	Batches      *batches.Exchange
	Data         *availability.Layer
	Epochs       *epochs.Epochs
	Doppelganger *doppelganger.Detector
	Vouchers     *vouchers.Payee
	Proposer     *proposer.Proposer
	Indexer      *indexer.Indexer
	Upgrade      *upgrade.Coordinator
	Membership   *membership.Tracker
	Archive      *history.Archive
	Consensus    *consensus.Consensus
	Reservations *reservations.Book
	Server       *api.Server
	Blobs        *blobs.Service
	BlobScan     *blobs.Scan
	ViaHubs      *viahubs.Service

	NewView     func() *View
	Close       func() error // Closes a node that has not run.
	TxLimit     func() int
	ReopenEpoch func(types.Epoch) bool
	DACommittee func(types.Epoch) []types.OperatorIndex
}

// View is the backend of a node's API, without HTTP.
type View struct {
	api.Node
	api.Archiver
	api.Blobs
}
