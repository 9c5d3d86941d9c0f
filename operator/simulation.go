package operator

import (
	"context"
	"net/http"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/decryption"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/proposer"
)

// simulation holds the parts that the wide-area benchmark replaces, so that it can run many nodes in one process. It
// is zero in a real node, and cannot be set outside this package.
type simulation struct {
	network  p2p.Simulation
	crypto   verify.Crypto
	members  func(p2p.Members) p2p.Members     // Wraps the check of the peers' keys.
	peers    func(batches.Peers) batches.Peers // Wraps the transport of the pieces of batches.
	buyer    proposer.Buyer                    // Replaces the client for block builders.
	builders http.RoundTripper                 // Carries the requests to block builders.

	promisedPeriod uint64 // If it is not 0, it shortens the retention period, as a devnet does.

	decryption func(*Node, *decryption.Config) // Changes the dependencies of the decryption service.

	beforeIndex func(context.Context, *types.Block) // Delays the indexing of a block, at the tip or in a gap.
	beforeClose func()                              // Runs when the node has stopped, while its store is still open.
}

// crypto returns the signature scheme.
func (d *Dependencies) crypto() verify.Crypto {
	if d.simulation.crypto == nil {
		return verify.BLS{}
	}
	return d.simulation.crypto
}

// peerCheck returns the component that decides which operators may connect.
func (d *Dependencies) peerCheck(admitted p2p.Members) p2p.Members {
	if d.simulation.members == nil {
		return admitted
	}
	return d.simulation.members(admitted)
}

// batchPeers returns the component that sends the pieces of batches and measures the links.
func (d *Dependencies) batchPeers(network *p2p.Network) batches.Peers {
	if d.simulation.peers == nil {
		return network
	}
	return d.simulation.peers(network)
}
