package epochs

import (
	"context"
	"encoding/hex"
	"time"

	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/dealer"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/store"
)

// These protocols carry dealings, the secret sharings from which an epoch's common coin is made. They allow many
// concurrent requests, so that a few slow peers cannot block the others. Without dealings, an epoch gets no such coin,
// or cannot be opened.
var (
	// protoDealing is the protocol for sending a contribution to an epoch's common coin, or a complete coin.
	protoDealing = p2p.Protocol{Name: "dealing", MaxRequest: maxDealing, MaxResponse: 0, Timeout: 10 * time.Second,
		Concurrent: 64, PerPeer: 1, Rate: 2}
	// protoFetchDealing is the protocol for fetching the data of a complete common coin by its hash.
	protoFetchDealing = p2p.Protocol{Name: "coin", MaxRequest: 32, MaxResponse: maxDealing, Timeout: 10 * time.Second,
		Concurrent: 64, PerPeer: 1, Rate: 2}
)

// maxDealing is the maximum encoded size of a common coin's data (a dealing), including its epoch.
const maxDealing = 8 + coin.MaxBytes

// newDealer returns the component that sets up the common coins of future epochs together with the other operators.
func (e *Epochs) newDealer(cfg *Config) *dealer.Dealer {
	return dealer.New(dealer.Config{
		Self: cfg.Tables.self, Separator: cfg.Separator, Sign: cfg.Sign, Store: dealingStore{cfg.Disk},
		Network: dealingNetwork{cfg.Network, cfg.Peers}, Hubs: hubDealings{e},
		Table: func(ctx context.Context, commitment types.Hash) ([]committee.Member, error) {
			r, err := e.findTable(ctx, commitment)
			if err != nil {
				return nil, err
			}
			return r.members, nil
		},
		Every: cfg.Retry, Log: cfg.Log,
	})
}

// dealingStore keeps the data of common coins (dealings) in the node's store.
type dealingStore struct{ disk *store.Store }

func dealingKey(hash types.Hash) string { return "coin/" + hex.EncodeToString(hash[:]) }

// Put implements dealer.Store.
func (s dealingStore) Put(hash types.Hash, dealing []byte) error {
	return s.disk.PutMeta(dealingKey(hash), dealing)
}

// Get implements dealer.Store.
func (s dealingStore) Get(hash types.Hash) ([]byte, error) {
	return orEmpty(s.disk.Meta(dealingKey(hash)))
}

// dealingNetwork exchanges the data of common coins (dealings) between operators.
type dealingNetwork struct {
	network   Network
	connected func() []types.Address
}

// SendDealing implements dealer.Network.
func (d dealingNetwork) SendDealing(ctx context.Context, to types.Address, dealing []byte) error {
	_, err := d.network.Request(ctx, to, protoDealing, dealing)
	return err
}

// FetchDealing implements dealer.Network.
func (d dealingNetwork) FetchDealing(ctx context.Context, from types.Address, hash types.Hash) ([]byte, error) {
	raw, err := d.network.Request(ctx, from, protoFetchDealing, hash[:])
	if len(raw) == 0 {
		return nil, err
	}
	return raw, err
}

// Peers implements dealer.Network.
func (d dealingNetwork) Peers() []types.Address { return d.connected() }

// Cut implements dealer.Network.
func (d dealingNetwork) Cut(peer types.Address, cause error) {
	d.network.Cut(peer, p2p.Reason(verify.BadCoin), cause.Error())
}

// serveDealings registers the handlers that receive and serve the data of common coins (dealings).
func serveDealings(d *dealer.Dealer, network p2p.Registrar) {
	network.Handle(protoDealing, func(ctx context.Context, from p2p.Caller, b []byte) ([]byte, error) {
		return nil, d.Receive(ctx, from.Operator, b)
	})
	network.Handle(protoFetchDealing, serveByHash(d.Serve))
	network.Handle(protoDownloadDealing, serveByHash(d.ServeDownload))
}

func serveByHash(serve func(types.Hash) ([]byte, error)) p2p.Serve {
	return func(_ context.Context, _ p2p.Caller, b []byte) ([]byte, error) {
		r := types.NewReader(b)
		hash := r.Hash()
		if err := r.Finish(); err != nil {
			return nil, err
		}
		return serve(hash)
	}
}
