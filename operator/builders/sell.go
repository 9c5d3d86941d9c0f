package builders

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// errNoRoute means that a builder does not have a route, because it is older than that route or does not use vouchers.
var errNoRoute = errors.New("the builder does not support this request")

// recheckAfter is how long a leader waits before it offers space again to a builder that did not support the request.
const recheckAfter = time.Minute

// Space describes the part of a block that a leader sells.
type Space struct {
	Slot    types.Slot
	Height  types.Height
	Room    int                   // The number of bytes that are for sale.
	Pending []payload.Transaction // The transactions that the block includes free of charge.
	Hashes  []types.Hash          // The hashes of Pending.
	// Excluded reports for each transaction whether the block must not contain it, usually because it is ordered.
	Excluded func([]types.Hash) ([]bool, error)
}

// SoldBundle is a bundle for which a builder has paid.
type SoldBundle struct {
	Transactions []payload.Transaction
	Hashes       []types.Hash
}

// spaceBid holds the bundles of one builder's offer that the leader would accept.
type spaceBid struct {
	from     string
	account  types.Address
	bundles  []OfferedBundle
	size     int
	feeGwei  uint64
	received vouchers.Received
}

// SellSpace requests offers from all builders, and accepts the one with the highest fee. It stores the builder's
// voucher, and then returns the bundles. They have at most s.Room bytes that are not in s.Pending, and no transaction
// is in two of them. It returns nil if no builder pays the price in time. BuyerConfig.Vouchers must be set.
func (b *Buyer) SellSpace(ctx context.Context, s *Space) []SoldBundle {
	if s.Room <= 0 {
		return nil
	}
	best := b.bestSpaceBid(ctx, s)
	if best == nil {
		return nil
	}
	sold, err := b.claimSpace(ctx, s, best)
	switch { // After a failure, trying another builder could time out the view.
	case ctx.Err() != nil:
	case err == nil || errors.Is(err, context.DeadlineExceeded):
		b.noteDelivery(best.from, err)
	default:
		b.ban(best.from, err)
	}
	return sold
}

// noteDelivery records that a builder delivered its bundles, or timed out if err is not nil. The cause of a timeout can
// be this node's own congested uplink, so the builder is only banned for a time that doubles with each one in a row.
func (b *Buyer) noteDelivery(builder string, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err == nil {
		delete(b.timeoutBans, builder)
		return
	}
	d := min(banTime, max(time.Second, 2*b.timeoutBans[builder]))
	b.timeoutBans[builder], b.banned[builder] = d, b.cfg.Now().Add(d)
	b.cfg.Log.Warn().Str("builder", httpx.Redact(builder)).Dur("not_asked_for", d).
		Msg("builder did not deliver its bundles within builders.patience; skipping it temporarily")
}

func (b *Buyer) bestSpaceBid(ctx context.Context, s *Space) (best *spaceBid) {
	ctx, cancel := context.WithTimeout(ctx, b.cfg.Patience)
	defer cancel()
	asked := b.spaceBuyers()
	bids := make(chan *spaceBid, len(asked))
	for _, url := range asked {
		go func() { // It ends with ctx.
			bid, err := b.requestSpaceBid(ctx, url, s)
			if errors.Is(err, vouchers.ErrDeposit) {
				b.cfg.Log.Warn().Err(err).Str("builder", httpx.Redact(url)).
					Msg("rejected a block builder's offer for space")
			} else if err != nil {
				b.cfg.Log.Debug().Err(err).Str("builder", httpx.Redact(url)).
					Msg("a block builder made no offer for space")
			}
			bids <- bid
		}()
	}
	for range asked {
		if bid := <-bids; bid != nil && (best == nil || bid.feeGwei > best.feeGwei) {
			best = bid
		}
	}
	return best
}

// spaceBuyers returns the builders that are not banned, and that may support the sale of space.
func (b *Buyer) spaceBuyers() []string {
	urls := b.available()
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.DeleteFunc(urls, func(url string) bool { return b.cfg.Now().Before(b.payloadsOnly[url]) })
}

// payloadSellers returns the builders that may have a whole payload to offer for a slot.
func (b *Buyer) payloadSellers(slot types.Slot) []string {
	urls := b.available()
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.DeleteFunc(urls, func(url string) bool {
		last, ok := b.noPayload[url]
		return ok && last == slot
	})
}

// requestSpaceBid requests one builder's offer. It returns nil if the offer has no acceptable bundle.
func (b *Buyer) requestSpaceBid(ctx context.Context, url string, s *Space) (*spaceBid, error) {
	offer, err := b.requestSpaceOffer(ctx, url, s)
	b.mu.Lock()
	if errors.Is(err, errNoRoute) {
		b.payloadsOnly[url] = b.cfg.Now().Add(recheckAfter)
	} else if err == nil && !offer.Payload || ctx.Err() != nil {
		b.noPayload[url] = s.Slot // A second request would only delay the block.
	}
	b.mu.Unlock()
	if err != nil {
		return nil, err
	}
	bid := &spaceBid{from: url, account: offer.Account}
	if err := bid.choose(offer.Bundles, s, b.cfg.GweiPerKiB); err != nil || len(bid.bundles) == 0 {
		return nil, err
	}
	record, err := b.cfg.Vouchers.Record(ctx, bid.account)
	if err != nil {
		return nil, err
	}
	bid.received = record.Received
	if err := b.cfg.Vouchers.Covers(ctx, bid.account, record.TotalGwei+bid.feeGwei); err != nil {
		return nil, err
	}
	return bid, nil
}

// requestSpaceOffer lists the pending transactions for a builder, and sends it the data that it fetches.
func (b *Buyer) requestSpaceOffer(ctx context.Context, url string, s *Space) (offer SpaceOffer, err error) {
	r := SpaceRequest{Slot: slotOf(s.Slot), Height: s.Height, Room: s.Room, GweiPerKiB: b.cfg.GweiPerKiB,
		Contract: b.cfg.Vouchers.Contract(), Pending: make([]Listed, min(len(s.Pending), maxListed))}
	for i := range r.Pending {
		r.Pending[i] = Listed{Hash: s.Hashes[i], Namespace: s.Pending[i].Namespace, Size: len(s.Pending[i].Data)}
	}
	if r.Proof, err = b.prove(url, s.Slot.Epoch, r.challenge()); err != nil {
		return offer, err
	}
	if err := b.exchange(ctx, url, PathSpaceOffers, r, &offer, maxSpaceOffer); err != nil || len(offer.Fetch) == 0 {
		return offer, err
	}
	size := 0
	for _, i := range offer.Fetch {
		if i < 0 || i >= len(r.Pending) {
			return offer, fmt.Errorf("%w: it fetches position %d of a list of %d", ErrNoOffer, i, len(r.Pending))
		}
		if size += r.Pending[i].Size; size <= maxFetched {
			r.Pending[i].Payload = s.Pending[i].Data
		}
	}
	r.Fetched, offer = true, SpaceOffer{}
	err = b.exchange(ctx, url, PathSpaceOffers, r, &offer, maxSpaceOffer)
	return offer, err
}

// choose selects the offered bundles that pay the price, fit into the block and repeat no transaction.
func (bid *spaceBid) choose(offered []OfferedBundle, s *Space, gweiPerKiB uint64) error {
	var hashes []types.Hash
	for _, o := range offered {
		hashes = append(hashes, o.Transactions...)
	}
	if len(hashes) > MaxSold {
		return fmt.Errorf("%w: it has %d transactions, and the limit is %d", ErrNoOffer, len(hashes), MaxSold)
	}
	excluded, err := s.Excluded(hashes)
	if err != nil {
		return err
	}
	used := map[types.Hash]bool{}
	for i, h := range hashes {
		used[h] = used[h] || excluded[i]
	}
	for _, o := range offered {
		if len(o.Transactions) == 0 || o.Size < 0 || o.Size > s.Room-bid.size ||
			o.FeeGwei < bundles.Cost(gweiPerKiB, o.Size) || o.FeeGwei > vouchers.MaxGwei-bid.feeGwei ||
			slices.ContainsFunc(o.Transactions, func(h types.Hash) bool { return used[h] }) {
			continue
		}
		for _, h := range o.Transactions {
			used[h] = true
		}
		bid.bundles, bid.size, bid.feeGwei = append(bid.bundles, o), bid.size+o.Size, bid.feeGwei+o.FeeGwei
	}
	return nil
}

// claimSpace downloads the bundles of a bid, and stores the voucher that pays for them.
func (b *Buyer) claimSpace(ctx context.Context, s *Space, bid *spaceBid) (sold []SoldBundle, err error) {
	short, cancel := context.WithTimeout(ctx, b.cfg.Patience)
	defer cancel()
	c := SpaceClaim{Slot: slotOf(s.Slot), Received: bid.received}
	for _, o := range bid.bundles {
		c.Bundles = append(c.Bundles, o.ID)
	}
	if c.Proof, err = b.prove(bid.from, s.Slot.Epoch, c.challenge()); err != nil {
		return nil, err
	}
	var d SpaceDelivery
	if err := b.exchange(short, bid.from, PathSpaceClaims, c, &d, int64(bid.size)*4/3+maxSpaceOffer); err != nil {
		return nil, err
	}
	if sold, err = bid.resolve(s, d.Transactions); err != nil {
		return nil, err
	}
	if want := bid.received.TotalGwei + bid.feeGwei; d.Voucher == nil || d.Voucher.TotalGwei < want {
		return nil, fmt.Errorf("%w: it lacks a voucher with a total of %d gwei", ErrMismatch, want)
	}
	check, cancel := context.WithTimeout(ctx, b.cfg.Patience) // The deposit is usually cached.
	defer cancel()
	if err := b.cfg.Vouchers.Collect(check, bid.account, d.Voucher, bid.feeGwei, nil); err != nil {
		return nil, err
	}
	return sold, nil
}

// resolve returns the bundles of a bid with their data. It fails if a transaction is missing or larger than offered.
func (bid *spaceBid) resolve(s *Space, delivered []Transaction) (sold []SoldBundle, err error) {
	listed, paid := map[types.Hash]payload.Transaction{}, map[types.Hash]payload.Transaction{}
	for i, tx := range s.Pending[:min(len(s.Pending), maxListed)] {
		listed[s.Hashes[i]] = tx
	}
	for _, d := range delivered[:min(len(delivered), MaxSold)] {
		tx := payload.Transaction{Namespace: d.Namespace, Data: d.Payload}
		paid[tx.Hash()] = tx
	}
	for _, o := range bid.bundles {
		b, size := SoldBundle{Hashes: o.Transactions}, 0
		for _, h := range o.Transactions {
			tx, ok := listed[h]
			if !ok {
				if tx, ok = paid[h]; !ok {
					return nil, fmt.Errorf("%w: the transaction %s is missing", ErrMismatch, h)
				}
				size += tx.Size()
			}
			b.Transactions = append(b.Transactions, tx)
		}
		if size > o.Size {
			return nil, fmt.Errorf("%w: a bundle has %d bytes instead of %d", ErrMismatch, size, o.Size)
		}
		sold = append(sold, b)
	}
	return sold, nil
}

// exchange sends a request and decodes the response. It ignores unknown fields, which a later release may add.
func (b *Buyer) exchange(ctx context.Context, url, path string, request, response any, limit int64) error {
	body, err := b.post(ctx, url, path, request, limit)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(body, response); err != nil {
		return fmt.Errorf("decode the builder's response: %w", err)
	}
	return nil
}
