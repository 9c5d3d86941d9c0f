package operator

import (
	"context"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/optional"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/cocoa/client"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// protoData is the protocol for fetching shares and payloads by commitment (see package availability).
var protoData = p2p.Protocol{Name: "data", MaxRequest: availability.MaxRequest, MaxResponse: availability.MaxAnswer,
	Timeout: 10 * time.Second, Concurrent: 32, PerPeer: 16, Rate: 2000}

// protoRanges is the protocol for fetching the payloads of many blocks with one request. Versions up to 0.2.0 do not
// serve it.
var protoRanges = p2p.Protocol{Name: "payloads", MaxRequest: availability.MaxRangeRequest,
	MaxResponse: availability.MaxAnswer, Timeout: 10 * time.Second, Concurrent: 16, PerPeer: 8, Rate: 100}

// links returns a requester that addresses operators by their stake table index.
func (n *Node) links() epochs.Links { return epochs.Links{Network: n.network, Tables: n.tables} }

// dataFetcher requests payloads, and erasure-coded shares of them, from operators.
type dataFetcher struct {
	epochs.Links
	peers func() []types.Address // Returns the connected operators.
	self  types.Address
}

var _ availability.OutsiderFetcher = dataFetcher{}

// Outsiders implements availability.OutsiderFetcher.
func (f dataFetcher) Outsiders(e types.Epoch) int { return len(f.outsiders(e)) }

var _ optional.OutsiderRanker = dataFetcher{}

// OutsidersBefore implements optional.OutsiderRanker.
func (f dataFetcher) OutsidersBefore(e types.Epoch) int {
	count, _ := slices.BinarySearchFunc(f.outsiders(e), f.self, func(a, b types.Address) int {
		return slices.Compare(a[:], b[:])
	})
	return count
}

// outsiders returns the connected operators that are not in an epoch's committee, in order of address.
func (f dataFetcher) outsiders(e types.Epoch) []types.Address {
	com, ok := f.Tables.Table(e)
	if !ok {
		return nil
	}
	return slices.DeleteFunc(f.peers(), func(a types.Address) bool { _, member := com.Index(a); return member })
}

// request is like Links.Request, but an index after the committee's last one selects an outsider.
func (f dataFetcher) request(ctx context.Context, e types.Epoch, to types.OperatorIndex, p p2p.Protocol, body []byte,
	limit int) ([]byte, error) {
	if com, ok := f.Tables.Table(e); ok && !com.Has(to) {
		if list, k := f.outsiders(e), int(to)-com.N(); k < len(list) {
			p.MaxResponse = min(limit, p.MaxResponse)
			return f.Network.Request(ctx, list[k], p, body)
		}
	}
	return f.Request(ctx, e, to, p, body, limit)
}

// Fetch implements availability.Fetcher.
func (f dataFetcher) Fetch(ctx context.Context, e types.Epoch, to types.OperatorIndex, request []byte,
	limit int) ([]byte, error) {
	return f.request(ctx, e, to, protoData, request, limit)
}

var _ availability.RangeFetcher = dataFetcher{}

// FetchRange implements availability.RangeFetcher.
func (f dataFetcher) FetchRange(ctx context.Context, e types.Epoch, to types.OperatorIndex, request []byte,
	limit int) ([]byte, error) {
	return f.request(ctx, e, to, protoRanges, request, limit)
}

// newRelayClient returns a client for the configured relays, which speed up payload distribution, or nil if there are
// none.
func (n *Node) newRelayClient(t *epochs.Tables) (*client.Client, error) {
	if len(n.cfg.Relays) == 0 {
		return nil, nil
	}
	return client.New(client.Config{Relays: n.cfg.Relays, Domain: n.deps.Start.Domain, Signer: n.signer,
		MaxPayload: n.deps.Start.Params.MaxPayload, Now: n.deps.Now,
		Log: n.deps.Log, Self: func() (types.Epoch, types.Address, bool) {
			for _, c := range t.All() {
				if _, ok := c.Index(n.self); ok && c.Epoch() <= n.progress.Epoch()+1 {
					return c.Epoch(), n.self, true
				}
			}
			return 0, n.self, false
		}})
}
