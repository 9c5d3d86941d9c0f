package epochs

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/dealer"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// protoDownloadDealing fetches a dealing in an epoch with hubs, as background data. It allows a request from every
// peer of a hub, because a request that displaced another would discard a partial download.
var protoDownloadDealing = p2p.Protocol{Name: "coin-download", MaxRequest: 32, MaxResponse: maxDealing,
	Timeout: time.Minute, Concurrent: 1024, PerPeer: 1, Rate: 8, Turn: p2p.TurnBlobReads}

// maxDealingLag is the age of its newest block up to which a node works on the next coin. A node that is catching up
// therefore neither creates nor verifies dealings for the epochs that it passes through.
const maxDealingLag = time.Minute

// hubDealings implements dealer.Hubs.
type hubDealings struct{ e *Epochs }

// Progress implements dealer.Hubs.
func (h hubDealings) Progress(epoch types.Epoch) (p dealer.Progress) {
	e, tip := h.e, h.e.disk.Tip()
	a, err := hotshot.DecodeAgenda(tip.Agenda)
	current, open := e.tables.Table(epoch - 1)
	if err != nil || !open || a.Next.Epoch != epoch || !a.IsDealingTime(&e.params, tip.Height) ||
		!e.isRecent(tip.Height) {
		return p
	}
	seed := e.dealerSeed(&a)
	if seed.IsZero() {
		return p
	}
	p = dealer.Progress{Seed: seed, Offer: a.Offer.ID, Hubs: e.tables.OwnHubs(epoch - 1),
		IsHub: RoleIn(current, e.tables.self) == RoleHub}
	if i, ok := a.Gatherer(&e.params, current.Hubs(), tip.Height+1); ok {
		p.Gatherer = current.Operator(i)
	}
	return p
}

// dealerSeed returns the seed that draws the dealers of the next epoch's coin, or zero if there is none yet. It must
// have been unknown when their stake table was fixed. That holds for the beacon's output, unless its input has stayed
// open since an earlier epoch. The hash of this epoch's first block is then used, which only one leader can influence.
func (e *Epochs) dealerSeed(a *hotshot.Agenda) types.Hash {
	if a.Now.AwaitsBeacon() && a.Now.BeaconInput == a.Next.BeaconInput {
		if first, err := e.disk.BlockAt(e.params.First(a.Now.Epoch)); err == nil {
			return first.Hash()
		}
	} else if !a.Next.BeaconOutput.IsZero() {
		return a.NextSeed()
	}
	return types.Hash{}
}

// isRecent reports whether the decided block at a height is at most maxDealingLag old.
func (e *Epochs) isRecent(h types.Height) bool {
	b, err := e.disk.BlockAt(h)
	return err == nil && e.now().Sub(time.UnixMilli(int64(b.Header.TimestampMs))) <= maxDealingLag
}

// Download implements dealer.Hubs.
func (h hubDealings) Download(ctx context.Context, from types.Address, id types.Hash) ([]byte, error) {
	return h.e.requester.Request(ctx, from, protoDownloadDealing, id[:])
}

// obtainDealing fetches the dealing of an epoch without hubs, if it has one. An epoch with hubs opens without it.
func (e *Epochs) obtainDealing(ctx context.Context, r *epochRecord) error {
	if r.coin.IsZero() || r.dialable != "" {
		return nil
	}
	return e.coins.Obtain(ctx, r.coin)
}
