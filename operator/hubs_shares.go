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
	return t.n.links().Request(ctx, e, to, protoHubData, request, limit)
}

// serveHubData registers the handler of protoHubData.
func (n *Node) serveHubData() {
	server := availability.NewHubServer(n.data, max(1, n.cfg.Storage.FetchMBPerSec)<<20, n.retainedBlock)
	n.network.Handle(protoHubData, func(ctx context.Context, from p2p.Caller, b []byte) ([]byte, error) {
		return server.Serve(ctx, from.Operator, b)
	})
}
