package operator

import (
	"net"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/proposer"
)

// Dependencies holds what a node needs in addition to its configuration: the chain's initial state from L1, access to
// finalized L1, and a signer.
type Dependencies struct {
	Start   Start
	L1      finalizedChain
	Members []committee.Member // The operators currently registered on L1, which include new ones.
	Keeper  Signer
	Escrow  builders.Escrow // The contract with the block builders' deposits, or nil if none is deployed.
	// Vouchers reads the contract through which builders pay for space in blocks. It is nil if none is deployed.
	Vouchers vouchers.Deposits
	Version  string
	Now      func() time.Time
	Log      zerolog.Logger
	Metrics  []prometheus.Collector // Extra collectors, which the node exports along with its own.
	Routes   []api.Route            // Extra routes, which the node serves along with its own.
	// Listen, if set, returns the listener of the API, which replaces api.listen. Open may call it more than once.
	Listen func() net.Listener
	// Fatal is called to exit the program if the store can no longer write (see store.Options). If it is nil, the store
	// panics.
	Fatal func(error)
	// Composer, if set, wraps the component that chooses this node's payloads. Tests and the devnet use it to simulate
	// bribed leaders.
	Composer func(proposer.Composer) proposer.Composer
	// Empty, if set, selects the views in which this node proposes an empty block despite pending transactions. It is
	// ignored if Composer is set.
	Empty func(types.Slot) bool
	// LeavesOut, if set, selects submitted transactions that this node acknowledges but silently drops. Only the devnet
	// sets it, to simulate censorship.
	LeavesOut func(payload.Transaction) bool
	// Unasked skips the startup check that asks peers whether the saved voting state is outdated, and ignores evidence
	// against the node's own key. This is unsafe. Only the devnet sets it, to simulate a compromised key.
	Unasked bool
	// TreeFrom is the smallest committee size at which votes are aggregated in a tree (Rule R3). It must be the same
	// for all operators. Zero means committee.TreeFrom, and tests lower it.
	TreeFrom int

	simulation inspect.Hooks
}
