package operator

import (
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// This file connects a node to package inspect, through which the simulations replace and observe its parts.

func init() {
	inspect.HooksOf = func(deps any) *inspect.Hooks { return &deps.(*Dependencies).simulation }
	inspect.PartsOf = func(node any) *inspect.Node { return node.(*Node).parts() }
}

// parts returns the components that New has created so far.
func (n *Node) parts() *inspect.Node {
	return &inspect.Node{
		Self: n.self, Signer: n.signer, Retain: n.retain, MaxPayload: n.cfg.Payload.MaxBytes, Disk: n.disk,
		Evidence: n.evidence, Tables: n.tables, Registry: n.registry, Progress: n.progress, Network: n.network,
		Pool: n.pool, Batches: n.batches, Data: n.data, Epochs: n.epochs, Doppelganger: n.doppelganger,
		Vouchers: n.vouchers, Proposer: n.proposer, Upgrade: n.upgrade, Consensus: n.consensus,
		Reservations: n.reservations, Server: n.server, Blobs: n.blobs, Indexer: n.indexer, ViaHubs: n.viaHubs,

		NewView: n.inspectView, Close: n.close, TxLimit: n.txLimit, ReopenEpoch: n.reopenEpoch,
		DACommittee: n.daCommittee, Membership: n.membership, Archive: n.archive, BlobScan: n.blobScan,
	}
}

func (n *Node) inspectView() *inspect.View {
	v := n.newAPIView()
	return &inspect.View{Node: v, Archiver: v, Blobs: blobAPI{n}}
}

// crypto returns the signature scheme.
func (d *Dependencies) crypto() verify.Crypto {
	if d.simulation.Crypto == nil {
		return verify.BLS{}
	}
	return d.simulation.Crypto
}

// consensusTables returns the stake tables for the verifier and the state machine.
func (n *Node) consensusTables() verify.Committees {
	if wrap := n.deps.simulation.Committees; wrap != nil {
		return wrap(n.tables)
	}
	return n.tables
}

// peerCheck returns the component that decides which operators may connect.
func (d *Dependencies) peerCheck(admitted p2p.Members) p2p.Members {
	if d.simulation.Members == nil {
		return admitted
	}
	return d.simulation.Members(admitted)
}

// batchPeers returns the component that sends the pieces of batches and measures the links.
func (d *Dependencies) batchPeers(network *p2p.Network) batches.Peers {
	if d.simulation.Peers == nil {
		return network
	}
	return d.simulation.Peers(network)
}
