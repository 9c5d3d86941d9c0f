package operator

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// protoHubData is the protocol for fetching payloads, missed shares and the shares of a group.
var protoHubData = p2p.Protocol{Name: "hubdata", MaxRequest: availability.MaxHubRequest,
	MaxResponse: availability.MaxAnswer, Timeout: 10 * time.Second, Concurrent: 64, PerPeer: 16, Rate: 200}

// hubProtocol returns the protocol for a request to a HubServer. The data of blobs yields the uplink.
func hubProtocol(blobs bool) p2p.Protocol {
	p := protoHubData
	if blobs {
		p.Name, p.Turn = "hubblobs", p2p.TurnBlobReads
	}
	return p
}

// dataTopology implements availability.Topology.
type dataTopology struct{ n *Node }

// Table implements availability.Topology.
func (t dataTopology) Table(e types.Epoch) (*committee.Committee, bool) { return t.n.tables.Table(e) }

// Epoch implements availability.Topology.
func (t dataTopology) Epoch() types.Epoch { return t.n.progress.Epoch() }

// Peers implements availability.Topology.
func (t dataTopology) Peers() []types.Address { return t.n.connectedPeers() }

// DecidedWith implements availability.Topology.
func (t dataTopology) DecidedWith(e types.Epoch, commitment types.Hash) (*types.Block, error) {
	return t.n.disk.DecidedWith(e, commitment)
}

// FetchFromHub implements availability.Topology.
func (t dataTopology) FetchFromHub(ctx context.Context, e types.Epoch, to types.OperatorIndex, request []byte,
	limit int) ([]byte, error) {
	return t.n.links().Request(ctx, e, to, hubProtocol(availability.IsBlobRequest(request)), request, limit)
}

// serveHubData registers the handlers of both results of hubProtocol.
func (n *Node) serveHubData() {
	server := availability.NewHubServer(n.data, max(1, n.cfg.Storage.FetchMBPerSec)<<20, n.retainedBlock)
	for _, blobs := range []bool{false, true} {
		n.network.Handle(hubProtocol(blobs), func(ctx context.Context, from p2p.Caller, b []byte) ([]byte, error) {
			if availability.IsBlobRequest(b) != blobs {
				return nil, p2p.ErrNotFound
			}
			return server.Serve(ctx, from.Operator, b)
		})
	}
}
