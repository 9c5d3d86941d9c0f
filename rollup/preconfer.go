package rollup

import (
	"context"
	"crypto/ecdsa"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/crypto"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/preconf"
)

const (
	// maxTimestampLead is how far the sequencer's timestamps can be ahead of the real time.
	maxTimestampLead = 12
	// maxDraftAge is the age at which a preconfer assumes that it is cut off from the sequencer.
	maxDraftAge = 5 * time.Second
	// tiePauseFactor limits the time that a preconfer spends on ties that fail, for which no account pays. After such a
	// tie, it accepts no other one for this many times as long as the failed one took, up to maxTiePause.
	tiePauseFactor = 9
	maxTiePause    = time.Second
)

var (
	errNoRound = fmt.Errorf("%w: it has no open round for this rollup", preconf.ErrUnavailable)
	errStale   = fmt.Errorf("%w: it has not received a recent sequencer block", preconf.ErrUnavailable)
	// With hubs, a block may have no soundness certificate. Without it, the preconfer cannot answer a false challenge.
	errHubs = fmt.Errorf("%w: the sequencer has hubs, so it could not prove that it kept a promise",
		preconf.ErrUnavailable)
	// errNotYet marks the reasons that usually end with the next sequencer block.
	errNotYet    = fmt.Errorf("%w at this moment", preconf.ErrUnavailable)
	errLossLimit = fmt.Errorf("%w: another cover would exceed its limit on losses", errNotYet)
	errTiePause  = fmt.Errorf("%w: it has spent too much time on tied transactions that failed", errNotYet)
)

// PreconferSettings configure a Preconfer.
type PreconferSettings struct {
	Key       *ecdsa.PrivateKey // signs announcements and preconfirmations; no other process may use it for that
	URL       string            // where nodes reach Handler
	CoverGwei uint64            // what a broken preconfirmation pays to the transaction's sender
	// MaxLossGwei limits what broken preconfirmations can take from the bond in total, which is twice their covers.
	MaxLossGwei uint64
	Record      string // the path of the file that records the last signed round and the covers at risk
	// Taking returns the account and the URL of the Ethereum proposer that bought a round, or the zero address.
	Taking func(ctx context.Context, right, round uint64) (types.Address, string, error)
	// Pay sends the messages that are not final after PayAfter to a builder, for a fee. It may be nil.
	Pay      func(ctx context.Context, txs []payload.Transaction) error
	PayAfter time.Duration
	Now      func() time.Time
	Log      zerolog.Logger
}

// Preconfer signs the preconfirmations of the rounds for which its account is announced, in the order in which the
// requests arrive. It signs one hash chain per round, for all of its rollups together.
//
// It cannot contradict itself, because it only ever appends to that chain, and after a restart it signs nothing in a
// round that may have begun. It is safe for concurrent use.
type Preconfer struct {
	settings PreconferSettings
	address  types.Address
	market   *market.Marketplace
	lots     []*soldDeriver
	nodes    []*Node
	queued   chan struct{} // signals that outbox is not empty

	mu        sync.Mutex // guards the fields below; take it before the lock of a lot
	record    *preconferRecord
	first     uint64 // the first round in which this process may sign
	rounds    map[uint64]*ownRound
	announced map[[2]uint64]uint64 // the sequencer's second at the last attempt, by right and round
	outbox    [][]byte             // messages that have not been submitted yet
	repeated  [][]byte             // announcements that are late, and have not been submitted again yet
	signed    chan struct{}        // closed and replaced after each signature
	failures  map[string]error     // the last error of each background task
	promised  uint64               // the number of preconfirmations with transactions
	served    uint64               // the number of rounds
	tiesFrom  time.Time            // the end of the pause after a tie that failed
}

// ownRound is a round in which the preconfer signs.
type ownRound struct {
	chain    []*market.Preconfirmation
	next     market.Preconfirmation // the number and parent of the next one, and the second of the last one
	final    int                    // how many are final
	provable int                    // how many of those can no longer cost their cover
	over     bool                   // nothing more can become final
}

// NewPreconfer returns a preconfer for the rollups of the nodes. Call it before their Run, and Close it after its own.
func NewPreconfer(s PreconferSettings, nodes ...*Node) (*Preconfer, error) {
	var lots []*soldDeriver
	for _, n := range nodes {
		if n.sold == nil {
			return nil, fmt.Errorf("rollup %d does not sell sequencing rights", n.genesis.chainID())
		}
		if first := nodes[0].sold.market; n.sold.market.Domain != first.Domain {
			return nil, fmt.Errorf("rollup %d uses a different marketplace than the first one", n.genesis.chainID())
		}
		lots = append(lots, n.sold)
	}
	p, err := newPreconfer(s, lots)
	if err != nil {
		return nil, err
	}
	for _, n := range nodes {
		p.nodes, n.seller.local = append(p.nodes, n), p
	}
	return p, nil
}

func newPreconfer(s PreconferSettings, lots []*soldDeriver) (*Preconfer, error) {
	if len(lots) == 0 {
		return nil, errors.New("a preconfer needs at least one rollup")
	}
	record, err := openPreconferRecord(s.Record)
	if err != nil {
		return nil, err
	}
	// The clock protects against a lost or outdated record, and the record against a wrong clock.
	m := lots[0].market
	first := max(record.nextRound, m.RoundOf(uint64(s.Now().Unix())+maxTimestampLead)+1)
	return &Preconfer{
		settings:  s,
		address:   types.Address(crypto.PubkeyToAddress(s.Key.PublicKey)),
		market:    m,
		lots:      lots,
		queued:    make(chan struct{}, 1),
		record:    record,
		first:     first,
		rounds:    map[uint64]*ownRound{},
		announced: map[[2]uint64]uint64{},
		signed:    make(chan struct{}),
		failures:  map[string]error{},
	}, nil
}

// Close releases the record.
func (p *Preconfer) Close() error { return p.record.close() }

// lotOf returns the deriver that executes the first transaction.
func (p *Preconfer) lotOf(txs []payload.Transaction) (*soldDeriver, error) {
	if size := len(market.EncodeBody(txs)); len(txs) == 0 || size > market.MaxBody {
		return nil, fmt.Errorf("a preconfirmation holds 1 to %d bytes of transactions, not %d", market.MaxBody, size)
	}
	i := slices.IndexFunc(p.lots, func(lot *soldDeriver) bool { return lot.executes(txs[0].Namespace) })
	if i < 0 {
		return nil, fmt.Errorf("the preconfer does not serve namespace %d", txs[0].Namespace)
	}
	return p.lots[i], nil
}

const (
	// preconfirmWait is how long a request waits for the preconfer's next block to open.
	preconfirmWait = 2 * time.Second
	// preconfirmRetry is the longest time between two attempts for such a request.
	preconfirmRetry = 100 * time.Millisecond
)

// Preconfirm signs a promise for one transaction, or for the transactions of a tie, if they are valid in the open
// block. If the reason for an error is not the transaction, the error wraps preconf.ErrUnavailable.
func (p *Preconfer) Preconfirm(ctx context.Context, txs []payload.Transaction) (*market.Preconfirmation, error) {
	lot, err := p.lotOf(txs)
	if err != nil {
		return nil, err
	}
	payee, err := lot.senderOf(txs[0].Data)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, preconfirmWait)
	defer cancel()
	for {
		updated := lot.updated()
		signed, err := p.try(ctx, lot, txs, payee)
		if !errors.Is(err, errNotYet) {
			return signed, err
		}
		select {
		case <-ctx.Done():
			return nil, err
		case <-updated:
		case <-time.After(preconfirmRetry): // a pause after a failed tie ends without an update
		}
	}
}

// try is one attempt of Preconfirm.
func (p *Preconfer) try(ctx context.Context, lot *soldDeriver, txs []payload.Transaction,
	payee types.Address) (*market.Preconfirmation, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	lot.mu.Lock()
	defer lot.mu.Unlock()
	if err := p.syncLocked(ctx, lot); err != nil {
		return nil, fmt.Errorf("%w: %w", preconf.ErrUnavailable, err)
	}
	own, err := p.openRound(lot)
	if err == nil {
		err = p.check(lot, txs)
	}
	if err != nil {
		return nil, err
	}
	next := own.next
	next.Payee, next.CoverGwei, next.Data = payee, p.settings.CoverGwei, market.EncodeBody(txs)
	// The sender chooses the payee and the body, and must not be able to make the signed message invalid.
	next.Body = types.Keccak(next.Data)
	if _, err := market.DecodePreconfirmation(next.Encode()); err != nil {
		return nil, fmt.Errorf("cannot preconfirm the transaction: %w", err)
	}
	signed, err := p.sign(own, next)
	if err == nil {
		p.promised++
		lot.signers.Add(signedDigest{own.next.Parent, signed.Signature}, p.address)
		err = lot.receiveLocked(ctx, signed)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", preconf.ErrUnavailable, err)
	}
	return signed, nil
}

// check returns the reason why transactions cannot be appended to lot's draft. Only a tie can be rejected after it has
// been executed. That holds the locks, so without a pause, free requests could delay signed promises until they break.
func (p *Preconfer) check(lot *soldDeriver, txs []payload.Transaction) error {
	if _, err := decodeUntied(txs[0].Data); err == nil { // Check rejects this without execution if others follow
		return lot.draft.Check(txs)
	}
	start := p.settings.Now()
	if start.Before(p.tiesFrom) {
		return errTiePause
	}
	err := lot.draft.Check(txs)
	if err != nil {
		end := p.settings.Now()
		p.tiesFrom = end.Add(min(tiePauseFactor*end.Sub(start), maxTiePause))
	}
	return err
}

// openRound returns the round to which a promise can be appended now, such that it executes at the end of lot's draft.
func (p *Preconfer) openRound(lot *soldDeriver) (*ownRound, error) {
	if lot.d.blocks.withHubs.Load() {
		return nil, errHubs
	}
	if lot.stream == nil || p.settings.Now().Sub(time.Unix(int64(lot.stream.Now()), 0)) > maxDraftAge {
		return nil, errStale
	}
	now := lot.stream.Now()
	round := p.market.RoundOf(now)
	own := p.ownRoundIn(lot, round)
	switch {
	case own == nil && p.ownRoundIn(lot, p.market.RoundOf(now+1)) != nil:
		return nil, fmt.Errorf("%w: its round begins with the next second", errNotYet)
	case own == nil || own.provable < own.final:
		return nil, errNoRound
	case lot.draft == nil || lot.draft.Header(0).Time != now || !lot.stream.Sealed(now-1) ||
		p.market.Start(round)+uint64(own.next.Second) != now || lot.round(round).Next().Number != own.next.Number:
		return nil, fmt.Errorf("%w: the previous block is not complete", errNotYet)
	case hasTooManyPending(lot.round(round)):
		return nil, fmt.Errorf("%w: too many of its preconfirmations are not final yet", errNotYet)
	case !p.canCover(p.record.coverGwei):
		return nil, errLossLimit
	}
	return own, nil
}

// canCover reports whether another cover is within the limit, given those that are at risk or lost.
func (p *Preconfer) canCover(atRiskGwei uint64) bool {
	limit := p.settings.MaxLossGwei / 2
	return atRiskGwei <= limit && p.settings.CoverGwei <= limit-atRiskGwei
}

// ownRoundIn returns nil unless the preconfer can still sign for lot's rollups in the round.
func (p *Preconfer) ownRoundIn(lot *soldDeriver, round uint64) *ownRound {
	r, own := lot.round(round), p.rounds[round]
	if r == nil || r.Preconfer != p.address || own == nil || own.over || round <= lot.brokenRound {
		return nil
	}
	return own
}

// sync brings the preconfer and one of its rollups up to date with each other.
func (p *Preconfer) sync(ctx context.Context, lot *soldDeriver) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	lot.mu.Lock()
	defer lot.mu.Unlock()
	return p.syncLocked(ctx, lot)
}

func (p *Preconfer) syncLocked(ctx context.Context, lot *soldDeriver) error {
	if lot.stream == nil {
		return nil
	}
	p.forget(p.market.RoundOf(lot.stream.Now()))
	for _, r := range slices.Concat(lot.past, lot.stream.Rounds()) {
		if r.Preconfer != p.address || r.Round < p.first {
			continue
		}
		own := p.rounds[r.Round]
		if own == nil {
			own = &ownRound{next: market.Preconfirmation{Round: r.Round}}
			p.rounds[r.Round] = own
			p.served++
		}
		own.over = own.over || lot.stream.Over(r)
		if err := errors.Join(p.release(own, r), p.sealSeconds(own, lot.stream.Now())); err != nil {
			return err
		}
		for _, signed := range own.chain[min(int(r.Next().Number), len(own.chain)):] {
			if lot.receiveLocked(ctx, signed) != nil {
				break // the rollup gets the remaining ones from the sequencer, if they count
			}
		}
	}
	return nil
}

// release stops counting the covers of the preconfirmations that have become final as at risk. The covers of those that
// never become final stay in the record, because they can be lost.
func (p *Preconfer) release(own *ownRound, r *market.Round) error {
	if len(r.Final()) > len(own.chain) {
		return fmt.Errorf("round %d has a preconfirmation that this process did not sign; another process uses the "+
			"same key, which can cost half of the bond", r.Round)
	}
	own.final = max(own.final, len(r.Final()))
	var released uint64
	for ; own.provable < r.Provable(); own.provable++ {
		released += own.chain[own.provable].CoverGwei
	}
	if released == 0 {
		return nil
	}
	return p.record.save(p.record.nextRound, p.record.coverGwei-released)
}

// sealSeconds signs an empty preconfirmation for each second that has begun, which completes the previous block.
func (p *Preconfer) sealSeconds(own *ownRound, now uint64) error {
	for !own.over && own.next.Second < p.market.Round && p.market.Start(own.next.Round)+uint64(own.next.Second) < now {
		next := own.next
		next.Second++
		if _, err := p.sign(own, next); err != nil {
			return err
		}
	}
	return nil
}

// forget drops old rounds, and makes sure that they are not started again.
func (p *Preconfer) forget(now uint64) {
	const kept = 4 * keptRounds
	p.first = max(p.first, now-min(now, kept))
	maps.DeleteFunc(p.rounds, func(round uint64, _ *ownRound) bool { return round < p.first })
	maps.DeleteFunc(p.announced, func(key [2]uint64, _ uint64) bool { return key[1] < now })
}

// sign appends a preconfirmation to a round's chain. It writes the record first, and queues the result for submission.
func (p *Preconfer) sign(own *ownRound, next market.Preconfirmation) (*market.Preconfirmation, error) {
	if err := p.record.save(max(p.record.nextRound, next.Round+1), p.record.coverGwei+next.CoverGwei); err != nil {
		return nil, err
	}
	next.Body = types.Keccak(next.Data)
	digest := next.Digest(p.market.Domain)
	var err error
	if next.Signature, err = signAccount(digest, p.settings.Key); err != nil {
		return nil, err
	}
	own.chain = append(own.chain, &next)
	own.next = market.Preconfirmation{Round: next.Round, Second: next.Second, Number: next.Number + 1, Parent: digest}
	p.enqueue(next.Encode())
	close(p.signed)
	p.signed = make(chan struct{})
	return &next, nil
}

func (p *Preconfer) enqueue(message []byte) {
	p.outbox = append(p.outbox, message)
	select {
	case p.queued <- struct{}{}:
	default: // a signal is already pending
	}
}

func signAccount(digest types.Hash, key *ecdsa.PrivateKey) (out types.AccountSignature, err error) {
	raw, err := crypto.Sign(digest[:], key)
	if err != nil {
		return out, fmt.Errorf("sign a message for the marketplace: %w", err)
	}
	copy(out[:], raw)
	out[64] += 27 // contracts expect a recovery id of 27 or 28
	return out, nil
}
