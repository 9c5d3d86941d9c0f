package builders

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// Signer signs requests to builders with the operator's BLS key. Package operator/vault provides one.
type Signer interface {
	Sign(types.Statement) (types.Signature, error)
}

// Escrow reads the builder escrow contract at a finalized L1 block.
type Escrow interface {
	// Available returns the builder's usable escrow balance, in gwei.
	Available(ctx context.Context, builder types.Address) (uint64, error)
	// Settled reports whether a block's fee has been paid from the escrow.
	Settled(ctx context.Context, block types.Hash) (bool, error)
}

// BuyerConfig holds the settings and dependencies of a Buyer.
type BuyerConfig struct {
	Builders []string // URLs
	Domain   types.Domain
	Self     types.Address // this operator, which receives the fees
	Signer   Signer
	Escrow   Escrow
	Patience time.Duration // timeout for collecting offers, and again for fetching the payload
	Now      func() time.Time
	Log      zerolog.Logger

	GweiPerKiB uint64            // the operator's price for data
	Vouchers   *vouchers.Payee   // accepts the payments for space; nil if the operator only buys whole payloads
	HTTP       http.RoundTripper // nil means the default transport
}

// Buyer requests offers from builders on behalf of a leader. It is safe for concurrent use.
type Buyer struct {
	cfg  BuyerConfig
	http *http.Client

	mu           sync.Mutex // guards the maps
	owed         map[feeKey]owedFee
	banned       map[string]time.Time     // when each banned builder may be used again
	timeoutBans  map[string]time.Duration // the last ban of each builder whose last delivery of bundles timed out
	payloadsOnly map[string]time.Time     // when each builder that does not buy space is offered some again
	noPayload    map[string]types.Slot    // the last slot for which each builder is known to have no whole payload
}

// feeKey identifies a fee by fields that both the offer and the block header contain.
type feeKey struct {
	builder types.Address
	payload types.Hash
}

// owedFee is a fee that a builder owes to any operator, and that may not be settled on L1 yet.
type owedFee struct {
	gwei  uint64
	block types.Hash // the finalized block with the fee, or zero if only offered or proposed
	until time.Time  // when to check L1, or to forget a fee without a block
}

// settlementTime is how long it usually takes to settle a fee.
const settlementTime = 30 * time.Minute

// auditEvery is the interval at which Run checks for settled fees.
const auditEvery = time.Minute

// banTime is how long a builder is ignored after it fails to deliver an offered payload. Without a ban, it could outbid
// all other builders forever at no cost.
const banTime = 10 * time.Minute

// NewBuyer returns a Buyer, or an error if a builder URL is invalid. It does not contact the builders.
func NewBuyer(cfg BuyerConfig) (*Buyer, error) {
	for i, raw := range cfg.Builders {
		u, err := wire.Canonical(raw)
		if err != nil {
			return nil, fmt.Errorf("builder: %w", err)
		}
		cfg.Builders[i] = u
	}
	return &Buyer{cfg: cfg, owed: map[feeKey]owedFee{}, banned: map[string]time.Time{},
		payloadsOnly: map[string]time.Time{}, noPayload: map[string]types.Slot{},
		timeoutBans: map[string]time.Duration{},
		http:        httpx.NewClient(httpx.ClientOptions{Transport: cfg.HTTP, CheckRedirect: httpx.NoRedirects})}, nil
}

// Purchase is a payload that a leader downloaded from a builder, with the builder's offer for it. The payload is
// unverified. The caller must erasure-code it and compare the commitment with the offer's.
type Purchase struct {
	wire.Document
	Offer Offer
	from  string
}

// receivedOffer is an offer with the URL of its builder.
type receivedOffer struct {
	Offer
	from       string
	escrowGwei uint64 // the builder's escrow balance
}

// Buy fetches the payload of the highest funded offer for a slot that this operator leads. The payload has at most room
// bytes. The error wraps ErrNoOffer if there is no usable offer, or if its payload cannot be fetched.
func (b *Buyer) Buy(ctx context.Context, slot types.Slot, parent types.Hash, height types.Height,
	room int) (*Purchase, error) {
	ask := Ask{Slot: slotOf(slot), Parent: parent, Height: height, Room: room}
	for _, best := range b.bids(ctx, ask) {
		if err := b.checkEscrow(&best); err != nil {
			b.cfg.Log.Warn().Err(err).Str("builder", httpx.Redact(best.from)).Msg(
				"rejected a block builder's offer to supply the next block's transactions")
			continue
		}
		p, err := b.claim(ctx, ask.Slot, best)
		if err == nil {
			b.addFee(feeKey{best.Account, best.Payload}, owedFee{gwei: best.FeeGwei,
				until: b.cfg.Now().Add(settlementTime)})
			return p, nil
		}
		if ctx.Err() == nil {
			b.ban(best.from, err)
		}
		return nil, fmt.Errorf("%w: %w", ErrNoOffer, err) // trying another builder could time out the view
	}
	return nil, ErrNoOffer
}

// ReportMismatch bans the builder of a purchase whose payload does not match the offered commitment.
func (b *Buyer) ReportMismatch(p *Purchase) { b.ban(p.from, ErrMismatch) }

func (b *Buyer) ban(builder string, err error) {
	b.cfg.Log.Warn().Err(err).Str("builder", httpx.Redact(builder)).Dur("not_asked_for", banTime).Msg(
		"builder did not deliver its payload; banning it temporarily")
	b.mu.Lock()
	defer b.mu.Unlock()
	b.banned[builder] = b.cfg.Now().Add(banTime)
}

// available returns the builders that are not banned.
func (b *Buyer) available() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := b.cfg.Now()
	return slices.DeleteFunc(slices.Clone(b.cfg.Builders), func(url string) bool { return now.Before(b.banned[url]) })
}

// bids requests offers from all builders in parallel, and returns the valid ones, highest fee first.
func (b *Buyer) bids(ctx context.Context, ask Ask) []receivedOffer {
	ctx, cancel := context.WithTimeout(ctx, b.cfg.Patience)
	defer cancel()
	asked := b.payloadSellers(ask.Slot.slot())
	answers := make(chan *receivedOffer, len(asked))
	for _, url := range asked {
		go func() { // ends with ctx
			found, err := b.requestOffer(ctx, url, ask)
			if err != nil {
				b.cfg.Log.Debug().Err(err).Str("builder", httpx.Redact(url)).Msg(
					"a block builder did not offer any transactions for the next block")
			}
			answers <- found
		}()
	}
	var out []receivedOffer
	for range asked {
		if found := <-answers; found != nil {
			out = append(out, *found)
		}
	}
	slices.SortStableFunc(out, func(x, y receivedOffer) int { return cmp.Compare(y.FeeGwei, x.FeeGwei) })
	return out
}

// requestOffer requests one builder's offer and verifies its signature. It returns nil if the builder has no offer.
func (b *Buyer) requestOffer(ctx context.Context, url string, ask Ask) (*receivedOffer, error) {
	var err error
	if ask.Proof, err = b.prove(url, ask.Slot.Epoch, ask.challenge()); err != nil {
		return nil, err
	}
	body, err := b.post(ctx, url, PathOffers, ask, wire.MaxJSON)
	if err != nil || body == nil {
		return nil, err
	}
	found := &receivedOffer{from: url}
	if err := wire.ReadJSON(bytes.NewReader(body), &found.Offer); err != nil {
		return nil, err
	}
	if found.FeeGwei == 0 || found.Size == 0 || found.Size > uint64(ask.Room) {
		return nil, fmt.Errorf("%w: invalid offer of %d bytes for %d gwei, the size limit is %d", ErrNoOffer,
			found.Size, found.FeeGwei, ask.Room)
	}
	if least := bundles.Cost(b.cfg.GweiPerKiB, int(found.Size)); found.FeeGwei < least {
		return nil, fmt.Errorf("%w: it pays %d gwei, but the price of %d bytes is %d gwei", ErrNoOffer, found.FeeGwei,
			found.Size, least)
	}
	offer := types.Offer{Slot: ask.Slot.slot(), Parent: ask.Parent, Payload: found.Payload, FeeGwei: found.FeeGwei,
		Proposer: b.cfg.Self}
	if signer, err := market.Recover(offer.Digest(b.cfg.Domain), found.Signature); err != nil ||
		signer != found.Account {
		return nil, fmt.Errorf("%w: signed by %s, %w", ErrNoOffer, signer, err)
	}
	// Read the escrow here, in parallel with the requests to the other builders.
	if found.escrowGwei, err = b.cfg.Escrow.Available(ctx, found.Account); err != nil {
		return nil, fmt.Errorf("read the escrow of %s: %w", found.Account, err)
	}
	return found, nil
}

func (b *Buyer) prove(url string, e types.Epoch, challenge types.Hash) (Proof, error) {
	expiry := uint64(b.cfg.Now().Add(proofLifetime).Unix())
	sig, err := b.cfg.Signer.Sign(auth(url, e, expiry, challenge))
	if err != nil {
		return Proof{}, fmt.Errorf("sign for builder %s: %w", httpx.Redact(url), err)
	}
	return Proof{expiry, sig}, nil
}

// checkEscrow rejects an offer if the builder's escrow cannot pay for it in addition to its unsettled fees.
func (b *Buyer) checkEscrow(o *receivedOffer) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	left := o.escrowGwei
	for p, d := range b.owed {
		if p.builder == o.Account && !d.isExpired(b.cfg.Now()) {
			left -= min(left, d.gwei)
		}
	}
	if o.FeeGwei > left {
		return fmt.Errorf("%w: insufficient escrow: %d gwei for %s, %d after unsettled fees, but the offer is %d",
			ErrNoOffer,
			o.escrowGwei, o.Account, left, o.FeeGwei)
	}
	return nil
}

// isExpired reports whether the fee can be forgotten, because no finalized block included it in time.
func (o *owedFee) isExpired(now time.Time) bool { return o.block == types.Hash{} && now.After(o.until) }

func (b *Buyer) addFee(p feeKey, d owedFee) {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := b.cfg.Now()
	maps.DeleteFunc(b.owed, func(_ feeKey, d owedFee) bool { return d.isExpired(now) })
	b.owed[p] = d
}

// NoteProposed records the fee in any leader's proposal, because a builder's single escrow backs its offers to all
// operators.
func (b *Buyer) NoteProposed(h *types.Header) {
	b.addFee(feeKey{h.FeeAccount, h.Payload}, owedFee{gwei: h.FeeGwei, until: b.cfg.Now().Add(settlementTime)})
}

// NoteDecided records the fee in a finalized block. It counts against the escrow until it is settled on L1.
func (b *Buyer) NoteDecided(w *types.Words) {
	h := &w.Header
	b.addFee(feeKey{h.FeeAccount, h.Payload}, owedFee{gwei: h.FeeGwei, block: w.Hash(),
		until: time.UnixMilli(int64(h.TimestampMs)).Add(settlementTime)})
}

// Run calls Audit periodically until ctx ends.
func (b *Buyer) Run(ctx context.Context) error {
	tick := time.NewTicker(auditEvery)
	defer tick.Stop()
	for {
		if err := b.Audit(ctx); err != nil && ctx.Err() == nil {
			b.cfg.Log.Warn().Err(err).Msg("failed to check which builder fees have been paid on Ethereum")
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
	}
}

// Audit checks on L1 every fee that should have been settled by now, and forgets the settled ones.
func (b *Buyer) Audit(ctx context.Context) error {
	b.mu.Lock()
	due := maps.Clone(b.owed)
	b.mu.Unlock()
	now := b.cfg.Now()
	maps.DeleteFunc(due, func(_ feeKey, d owedFee) bool { return d.block == types.Hash{} || now.Before(d.until) })
	for p, d := range due {
		settled, err := b.cfg.Escrow.Settled(ctx, d.block)
		if err != nil {
			return err
		}
		b.mu.Lock()
		if d.until = now.Add(settlementTime); settled {
			delete(b.owed, p)
		} else {
			b.owed[p] = d
		}
		b.mu.Unlock()
	}
	return nil
}

// claim signs a request for the offered payload, and downloads the payload.
func (b *Buyer) claim(ctx context.Context, slot Slot, from receivedOffer) (*Purchase, error) {
	ctx, cancel := context.WithTimeout(ctx, b.cfg.Patience)
	defer cancel()
	c := Claim{Slot: slot, Payload: from.Payload}
	var err error
	if c.Proof, err = b.prove(from.from, slot.Epoch, c.challenge()); err != nil {
		return nil, err
	}
	body, err := b.post(ctx, from.from, PathClaims, c, wire.MaxDocument(from.Size))
	if err != nil {
		return nil, err
	}
	doc, err := wire.DecodeDocument(body, from.Size)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMismatch, err)
	}
	if uint64(len(doc.Payload)) != from.Size {
		return nil, fmt.Errorf("%w: %d bytes instead of %d", ErrMismatch, len(doc.Payload), from.Size)
	}
	return &Purchase{*doc, from.Offer, from.from}, nil
}

// post sends a JSON request and returns the response body, which may have at most limit bytes. It returns nil for
// status 204.
func (b *Buyer) post(ctx context.Context, url, path string, request any, limit int64) ([]byte, error) {
	body, err := json.Marshal(request)
	if err != nil {
		return nil, fmt.Errorf("encode request: %w", err)
	}
	r := httpx.Request{Method: http.MethodPost, URL: url, Path: path, JSON: body}
	response, err := b.fetch(ctx, r, limit)
	switch {
	case errors.Is(err, httpx.ErrTooLarge):
		return nil, fmt.Errorf("%w: more than %d bytes", ErrMismatch, limit)
	case err != nil:
		return nil, fmt.Errorf("request to builder: %w", err)
	case response.StatusCode == http.StatusNoContent:
		return nil, nil
	case response.StatusCode == http.StatusNotImplemented,
		response.StatusCode == http.StatusNotFound && !json.Valid(response.Body):
		return nil, errNoRoute
	case response.StatusCode != http.StatusOK:
		return nil, errors.New("builder rejected the request: " + describeError(response.Body, response.Status))
	}
	return response.Body, nil
}

func describeError(body []byte, status string) string {
	var r Refusal
	if err := json.Unmarshal(body, &r); err != nil || r.Reason == "" {
		return status
	}
	return r.Reason + ": " + r.Detail
}
