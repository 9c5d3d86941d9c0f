package builders

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// Tables provides the stake tables, which determine each slot's leader and each epoch's erasure code. Committee must
// not block on the network.
type Tables interface {
	Committee(types.Epoch) (*committee.Committee, bool)
}

// Account is the builder's Ethereum account. It signs offers, and its escrow pays the fees.
type Account interface {
	Address() types.Address
	Sign(digest types.Hash) (types.AccountSignature, error)
}

// Price is the fee that a builder offers for a payload: a base amount, plus an amount per KiB, rounded up.
type Price struct {
	BaseGwei   uint64 `yaml:"base_gwei"`
	PerKiBGwei uint64 `yaml:"per_kib_gwei"`
}

func (p Price) of(size int) uint64 { return p.BaseGwei + p.PerKiBGwei*uint64((size+1023)/1024) }

// BuilderConfig holds the settings and dependencies of a Builder.
type BuilderConfig struct {
	URL      string // the builder's public URL, which operators include in their signatures
	Domain   types.Domain
	Tables   Tables
	Account  Account
	Price    Price
	MaxBytes int // maximum payload size
	Pool     mempool.Limits
	Bundles  int // maximum number of pending bundles
	Now      func() time.Time
	Payments *Payments // nil if the builder does not use vouchers
}

// These errors mean that the leader's signature is invalid, that the leader requested a payload that was not offered,
// and that the bundle pool is full.
var (
	ErrProof   = errors.New("not authenticated as the slot's leader")
	ErrUnknown = errors.New("no such offer")
	ErrFull    = errors.New("bundle pool is full")
)

// offeredPayload is the payload that was offered to the leader of a view. Its transactions are reserved until the chain
// has passed that view.
type offeredPayload struct {
	slot    types.Slot
	parent  types.Hash
	offer   Offer
	doc     wire.Document
	hashes  []types.Hash // the hashes of the payload's transactions
	bundles []*market.Bundle
	claimed bool
	parents int // number of parents for which a payload was built in this slot
}

// maxParents limits the payloads that are built for one view. A leader may request again if its parent block changes,
// but payloads are built one at a time, so unlimited requests would block other leaders.
const maxParents = 4

// Builder builds payloads from submitted transactions and bundles, and offers them to leaders. It is safe for
// concurrent use.
type Builder struct {
	cfg      BuilderConfig
	buildMu  sync.Mutex // held while building a payload, and guards encoders
	encoders map[types.Epoch]*savoiardi.Encoder

	mu       sync.Mutex // guards the fields below
	pool     *mempool.Pool
	bundles  []*market.Bundle // those not reserved by an offer, oldest first
	head     types.Slot       // slot of the last finalized block
	height   types.Height     // height of the last finalized block, or 0 if unknown
	leaders  committee.Observed
	withHubs bool // whether the last finalized block belongs to an epoch with hubs
	offered  map[types.Slot]*offeredPayload
	unsold   int                  // consecutive payloads that a leader downloaded but that were not finalized
	toReview chan *offeredPayload // unused payloads that ReviewUnsold must check for finalized transactions
	tracker  bundleTracker
	bids     bidState
	space    spaceRecords // for whole payloads
}

// NewBuilder returns a Builder with an empty pool.
func NewBuilder(cfg BuilderConfig) *Builder {
	return &Builder{cfg: cfg, encoders: map[types.Epoch]*savoiardi.Encoder{}, pool: mempool.New(cfg.Pool),
		offered: map[types.Slot]*offeredPayload{}, toReview: make(chan *offeredPayload, maxReviews),
		tracker: newBundleTracker(), bids: newBidState()}
}

// Add adds a transaction to the pool and returns its hash. If the pool rejects it, the error is a *mempool.Refusal.
// It wraps market.ErrBundle if only operators may produce such a transaction.
func (b *Builder) Add(tx payload.Transaction) (types.Hash, error) {
	if err := errors.Join(rejectDuties(tx), b.rejectWithHubs()); err != nil {
		return tx.Hash(), err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.pool.Add(tx)
}

// oversizedBundle marks the error for a bundle that does not fit into a payload.
type oversizedBundle struct{ error }

// Unwrap returns the marked error.
func (o oversizedBundle) Unwrap() error { return o.error }

// checkBundle returns an error that wraps market.ErrBundle if no payload may contain the bundle.
func (b *Builder) checkBundle(bundle *market.Bundle) error {
	err := errors.Join(bundle.Check(b.cfg.MaxBytes), rejectDuties(bundle.Transactions...), b.rejectWithHubs())
	if err != nil && bundle.Size() > b.cfg.MaxBytes {
		return oversizedBundle{err}
	}
	return err
}

// AddBundle adds a bundle to the pool and returns its ID. The error wraps market.ErrBundle if the bundle is invalid,
// is too large, has expired or contains a finalized transaction. It wraps ErrFull if the pool is full.
func (b *Builder) AddBundle(bundle *market.Bundle) (types.Hash, error) {
	id := bundle.ID()
	if err := b.checkBundle(bundle); err != nil {
		return id, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.expired(bundle) {
		return id, fmt.Errorf("%w: it has expired: until is %d, but block %d is already final", market.ErrBundle,
			bundle.Until, b.height)
	}
	if slices.ContainsFunc(b.bundles, func(o *market.Bundle) bool { return o.ID() == id }) {
		return id, nil
	}
	if b.decided(bundle) {
		return id, fmt.Errorf("%w: one of its transactions is already final", market.ErrBundle)
	}
	size := bundle.Size()
	if err := b.space.check(size, b.cfg.Now()); err != nil {
		return id, err
	}
	for _, o := range b.bundles {
		size += o.Size()
	}
	if len(b.bundles) >= b.cfg.Bundles || size > b.cfg.Pool.Bytes {
		return id, fmt.Errorf("%w: %d bundles are pending", ErrFull, len(b.bundles))
	}
	b.bundles = append(b.bundles, bundle)
	b.tracker.add(id, bundle)
	return id, nil
}

// expired reports whether the last block that may include the bundle is already final. The caller must hold mu.
func (b *Builder) expired(bundle *market.Bundle) bool {
	return bundle.Until != 0 && bundle.Until <= b.height
}

// decided reports whether a finalized block contains one of the bundle's transactions, so that the bundle can no longer
// be included. The caller must hold mu.
func (b *Builder) decided(bundle *market.Bundle) bool {
	return slices.ContainsFunc(bundle.Hashes(), b.pool.Decided)
}

// maxViewsAhead is how many views after the last finalized block a leader may request a payload for.
const maxViewsAhead = 32

// isUpcoming reports whether the view s is about to start. Every operator leads some view in the far future. Without
// this check, it could use that view to see all pending transactions and keep them reserved.
func (b *Builder) isUpcoming(s types.Slot) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch h := b.head; {
	case s.Epoch == h.Epoch && s.Era == h.Era:
		return s.View > h.View && s.View-h.View <= maxViewsAhead
	case s.Epoch == h.Epoch:
		return s.Era > h.Era && s.Era-h.Era <= 2 && s.View <= maxViewsAhead
	default:
		return s.Epoch == h.Epoch+1 && s.Era <= 2 && s.View <= maxViewsAhead
	}
}

// leaderIndex returns the leader of a slot according to the finalized headers. If an operator was suspended or
// reinstated more recently, the real leader can differ, and then proposes that slot without this builder.
func (b *Builder) leaderIndex(com *committee.Committee, slot types.Slot) types.OperatorIndex {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.leaders.Leader(com, slot)
}

// authenticate checks that p is an unexpired signature by the leader of an upcoming view in the normal, leader-based
// mode of consensus. It returns the committee and the leader's address.
func (b *Builder) authenticate(slot types.Slot, p Proof, challenge types.Hash) (*committee.Committee,
	types.Address, error) {
	now := uint64(b.cfg.Now().Unix())
	com, ok := b.cfg.Tables.Committee(slot.Epoch)
	if !ok || !slot.Era.Steady() || slot.Lane != 0 {
		return nil, types.Address{}, fmt.Errorf("%w: no leader is known for slot %s", ErrProof, slot)
	}
	if !b.isUpcoming(slot) {
		return nil, types.Address{}, fmt.Errorf("%w: slot %s is in the past or too far in the future", ErrProof, slot)
	}
	if p.Expiry+uint64(maxClockSkew.Seconds()) < now || p.Expiry > now+uint64((proofLifetime+maxClockSkew).Seconds()) {
		return nil, types.Address{}, fmt.Errorf(
			"%w: the signature has expired, or its expiry is too far in the future", ErrProof)
	}
	m := com.Member(b.leaderIndex(com, slot))
	if err := bls.Verify(m.Key, b.cfg.Domain.Digest(auth(b.cfg.URL, slot.Epoch, p.Expiry, challenge)),
		p.Signature); err != nil {
		return nil, types.Address{}, fmt.Errorf("%w: %w", ErrProof, err)
	}
	return com, m.Operator, nil
}

// Offer builds a payload for the leader of a slot, and returns the signed offer. Repeating a request returns the same
// offer. The error is ErrNoOffer if nothing is pending, and wraps ErrProof if the caller is not the leader.
func (b *Builder) Offer(a *Ask) (Offer, error) {
	com, proposer, err := b.authenticate(a.Slot.slot(), a.Proof, a.challenge())
	if err != nil {
		return Offer{}, err
	}
	b.mu.Lock()
	b.space.note(proposer, a.Room, b.cfg.Now())
	b.mu.Unlock()
	b.buildMu.Lock()
	defer b.buildMu.Unlock()
	slot := a.Slot.slot()
	before := b.find(slot)
	switch {
	case before == nil:
		before = &offeredPayload{}
	case before.parent == a.Parent:
		return before.offer, nil
	case before.parents == maxParents:
		return Offer{}, ErrNoOffer
	}
	txs, bundles := b.choose(a)
	if len(txs) == 0 {
		return Offer{}, ErrNoOffer
	}
	p, err := b.makePayload(com, a, txs)
	if err == nil {
		offer := types.Offer{Slot: slot, Parent: a.Parent, Payload: p.offer.Payload, FeeGwei: p.offer.FeeGwei,
			Proposer: proposer}
		p.offer.Signature, err = b.cfg.Account.Sign(offer.Digest(b.cfg.Domain))
	}
	if err != nil {
		b.returnToPool(slot, txs, bundles)
		return Offer{}, fmt.Errorf("build an offer for %s: %w", slot, err)
	}
	p.bundles, p.parents = bundles, before.parents+1
	b.mu.Lock()
	defer b.mu.Unlock()
	b.offered[slot] = p
	return p.offer, nil
}

func (b *Builder) find(s types.Slot) *offeredPayload {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.offered[s]
}

// choose selects the contents of a payload: all-or-nothing bundles first, and then single transactions. It first
// releases the transactions of the previous offer for this view, and of earlier offers that no leader downloaded.
func (b *Builder) choose(a *Ask) ([]payload.Transaction, []*market.Bundle) {
	b.mu.Lock()
	defer b.mu.Unlock()
	slot := a.Slot.slot()
	for s, p := range b.offered {
		if s == slot || !p.claimed && s.Rank().Less(slot.Rank()) {
			b.release(p)
		}
	}
	taken, left := market.Pack(b.bundles, a.Height, min(a.Room, b.cfg.MaxBytes))
	b.bundles = slices.DeleteFunc(b.bundles, func(o *market.Bundle) bool { return slices.Contains(taken, o) })
	var txs []payload.Transaction
	for _, o := range taken {
		txs = append(txs, o.Transactions...)
		// reserve the bundled transactions, which may also be in the pool individually
		b.pool.MarkProposed(slot, o.Hashes())
	}
	return b.fill(slot, txs, left), taken
}

// fill appends single transactions, up to left bytes and the maximum number of namespaces. The caller must hold mu.
func (b *Builder) fill(slot types.Slot, txs []payload.Transaction, left int) []payload.Transaction {
	rows := map[types.NamespaceID]bool{}
	for i := range txs {
		rows[txs[i].Namespace] = true
	}
	var over []types.Hash
	more, hashes := b.pool.TakeHashed(slot, left)
	for i, tx := range more {
		if !rows[tx.Namespace] && len(rows) == types.MaxNamespaces {
			over = append(over, hashes[i])
			continue
		}
		rows[tx.Namespace] = true
		txs = append(txs, tx)
	}
	b.pool.Release(slot, over)
	return txs
}

// makePayload builds a payload and computes its commitment.
func (b *Builder) makePayload(com *committee.Committee, a *Ask, txs []payload.Transaction) (*offeredPayload, error) {
	data, table, err := payload.Build(txs, min(a.Room, b.cfg.MaxBytes))
	if err != nil {
		return nil, err
	}
	enc := b.encoders[com.Epoch()]
	if enc == nil {
		params, err := savoiardi.NewParams(com.Weights())
		if err != nil {
			return nil, err
		}
		if enc, err = savoiardi.NewEncoder(params); err != nil {
			return nil, err
		}
		clear(b.encoders) // earlier epochs are no longer needed
		b.encoders[com.Epoch()] = enc
	}
	claim, err := enc.Encode(data, payload.HashTable(table), enc.Params().KeepNone())
	if err != nil {
		return nil, err
	}
	p := &offeredPayload{slot: a.Slot.slot(), parent: a.Parent, doc: wire.Document{Namespaces: table, Payload: data},
		offer: Offer{Payload: claim.Commitment, Size: uint64(len(data)), FeeGwei: max(1, b.cfg.Price.of(len(data))),
			Account: b.cfg.Account.Address()}}
	p.hashes = payload.Hashes(txs)
	return p, nil
}

func (b *Builder) returnToPool(slot types.Slot, txs []payload.Transaction, bundles []*market.Bundle) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.pool.Release(slot, payload.Hashes(txs))
	b.bundles = append(bundles, b.bundles...)
}

// release returns an offer's transactions and bundles to the pool. The caller must hold mu.
func (b *Builder) release(p *offeredPayload) {
	delete(b.offered, p.slot)
	b.pool.Release(p.slot, p.hashes)
	b.bundles = append(p.bundles, b.bundles...)
}

// Claim returns the offered payload to the slot's leader. The error wraps ErrProof if the caller is not the leader, and
// ErrUnknown if there is no such offer.
func (b *Builder) Claim(c *Claim) (*wire.Document, error) {
	slot := c.Slot.slot()
	if _, _, err := b.authenticate(slot, c.Proof, c.challenge()); err != nil {
		return nil, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	p := b.offered[slot]
	if p == nil || p.offer.Payload != c.Payload {
		return nil, fmt.Errorf("%w: %s for %s", ErrUnknown, c.Payload, slot)
	}
	p.claimed = true
	return &p.doc, nil
}

// DropOrdered removes the transactions of a finalized block from the pool, no matter who built its payload. Users can
// submit a transaction in several places, and leaders reject a payload that repeats a finalized one.
func (b *Builder) DropOrdered(txs []types.Hash) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.pool.Drop(txs)
	b.bundles = slices.DeleteFunc(b.bundles, b.decided)
}

// NoteDecided processes the header of a finalized block. Call it in chain order. If the block contains the offered
// payload, its transactions are removed. Other offers up to the block's slot return to the pool, and expired bundles
// are dropped.
func (b *Builder) NoteDecided(w *types.Words) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.head, b.height, b.withHubs = w.Slot, w.Height, w.WithHubs()
	if com, ok := b.cfg.Tables.Committee(w.Slot.Epoch); ok && !b.withHubs {
		b.leaders.Saw(com, w)
		b.noteTable(com)
	}
	var passed []*offeredPayload
	for _, p := range b.offered {
		if p.slot.Rank().Compare(w.Slot.Rank()) <= 0 {
			passed = append(passed, p)
		}
	}
	// Release the newest offer first, so that the oldest bundles end up at the front.
	slices.SortFunc(passed, func(x, y *offeredPayload) int { return y.slot.Rank().Compare(x.slot.Rank()) })
	for _, p := range passed {
		if p.slot == w.Slot && p.offer.Payload == w.Header.Payload {
			b.pool.Drop(p.hashes)
			delete(b.offered, p.slot)
			b.unsold = 0
			continue
		}
		if p.claimed {
			b.unsold++
		}
		if !p.claimed || b.unsold < 2 || !b.queueReview(p) {
			b.release(p)
		}
	}
	b.pool.ReturnUndecided(w.Slot.Rank())
	b.bundles = slices.DeleteFunc(b.bundles, func(o *market.Bundle) bool { return b.expired(o) || b.decided(o) })
}

// Waiting returns the numbers of pending transactions and bundles that are not reserved by an offer.
func (b *Builder) Waiting() (transactions, bundles int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.pool.Ready(), len(b.bundles)
}
