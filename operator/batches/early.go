package batches

import (
	"context"
	"maps"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// This file decides which batches a leader proposes early, which means before they have a certificate. That is safe,
// because no operator votes before it has stored its share. But the vote is late if the author has not sent the batch
// to everyone, so each node also watches for that (docs/internals/data-path.md#early-proposals).

const (
	// freshRoundTrips is the age, in round trips, after which a batch is only proposed with its certificate.
	freshRoundTrips = 3
	// suspension is how long an author's batches need certificates after one of them was late or missing.
	suspension = time.Minute
	// After an uncertified batch has delayed a view, all batches need certificates for pauseFactor times the length of
	// that view, up to maxPause. That bounds the total delay, however many authors take turns.
	pauseFactor = 16
	maxPause    = 30 * time.Second
	// maxWatched is the queue size for proposals to watch. If it is full, a proposal is not watched.
	maxWatched = 16
)

// deadlines is a set whose keys expire.
type deadlines[K comparable] map[K]time.Time

func (d deadlines[K]) has(key K) bool { return time.Now().Before(d[key]) }

func (d deadlines[K]) expire() { maps.DeleteFunc(d, func(k K, _ time.Time) bool { return !d.has(k) }) }

// earlyState is the state of early proposals. Exchange.mu guards it.
type earlyState struct {
	fresh       deadlines[types.Hash]    // the batches that have just arrived, by digest
	suspended   deadlines[types.Address] // the authors whose batches need certificates
	declined    deadlines[types.Hash]    // the batches that a leader has declined to send to this node
	supplied    deadlines[types.Hash]    // the batches that this node has sent with a proposal
	supplyUntil time.Time                // until then, this node sends batches with its proposals
	pausedUntil time.Time                // until then, all batches need certificates
	view        *view                    // the current view
	// withheldUntil is in the future if this node has recently waited in vain for the pieces of a certified batch.
	withheldUntil time.Time
}

// view is the part of earlyState that ends with a view.
type view struct {
	ended        chan struct{}
	delayedSince time.Time // when a proposal arrived that an uncertified batch then delayed, or zero
	// costly holds the uncertified batches of this node's proposal, if it cannot upload them to every voter. The values
	// are the time at which the view should have ended.
	costly map[types.Hash]time.Time
}

func newEarlyState() earlyState {
	return earlyState{fresh: deadlines[types.Hash]{}, suspended: deadlines[types.Address]{},
		declined: deadlines[types.Hash]{}, supplied: deadlines[types.Hash]{}, view: &view{ended: make(chan struct{})}}
}

// outlasts waits until the deadline at most, and reports whether neither the view nor ctx has ended by then.
func (v *view) outlasts(ctx context.Context, deadline time.Time) bool {
	timer := time.NewTimer(time.Until(deadline))
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-v.ended:
	case <-ctx.Done():
	}
	select {
	case <-v.ended:
		return false
	default:
		return ctx.Err() == nil
	}
}

// EnterView records that consensus has entered a new view.
func (ex *Exchange) EnterView() {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	e := &ex.early
	if since := e.view.delayedSince; !since.IsZero() {
		pause := min(pauseFactor*time.Since(since), maxPause)
		e.pausedUntil = time.Now().Add(max(pause, time.Until(e.pausedUntil)))
		ex.metrics.delayedViews.Inc()
	}
	close(e.view.ended)
	e.view = &view{ended: make(chan struct{})}
}

func (ex *Exchange) expireEarly() {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	ex.early.fresh.expire()
	ex.early.suspended.expire()
	ex.early.declined.expire()
	ex.early.supplied.expire()
	ex.supplied.expire()
}

// earlyRoundTrip returns the round-trip time, or 0 if batches are not proposed early in an epoch. On short links that
// would save little. In a large committee, even a timely view takes more than two round trips. With hubs, each of
// them needs the whole payload, so an author that sent its batch to the leader alone would make the view fail.
func (ex *Exchange) earlyRoundTrip(e types.Epoch) time.Duration {
	com, ok := ex.cfg.Committees.Committee(e)
	if !ok || isHubs(com) || com.N() > committee.ExchangeUpTo || !ex.usesTwoHops(com) {
		return 0
	}
	if roundTrip := ex.cfg.Peers.RoundTrip(); roundTrip >= capacity.NearRoundTrip {
		return roundTrip
	}
	return 0
}

// markFresh records that a stored batch should be reaching the other operators now.
func (ex *Exchange) markFresh(e types.Epoch, digest types.Hash) {
	if roundTrip := ex.earlyRoundTrip(e); roundTrip > 0 {
		ex.mu.Lock()
		ex.early.fresh[digest] = time.Now().Add(freshRoundTrips * roundTrip)
		ex.mu.Unlock()
		ex.notifyWatchers()
	}
}

// allowEarly returns the function that admits uncertified batches to one payload. Its caller must hold the mutex.
func (ex *Exchange) allowEarly() func(types.Hash, *batch.Batch) bool {
	e, _ := ex.current()
	com, known := ex.cfg.Committees.Committee(e)
	if !known || ex.cfg.Peers == nil {
		return func(types.Hash, *batch.Batch) bool { return false }
	}
	space := ex.budget(com).EarlyBytes()
	return func(digest types.Hash, b *batch.Batch) bool {
		if b.Author.Epoch != e || !ex.early.fresh.has(digest) || time.Now().Before(ex.early.pausedUntil) ||
			ex.early.suspended.has(com.Operator(b.Author.Operator)) || ex.pool.CertifiedBytes()+b.Size() > space {
			return false
		}
		space -= b.Size()
		return true
	}
}

// suspend makes an author's batches wait for their certificates. The author may be an unverified claim of a leader,
// which could also delay those batches directly.
func (ex *Exchange) suspend(a batch.Author) {
	if com, err := ex.acceptingCommittee(a.Epoch); err == nil && int(a.Operator) < com.N() {
		ex.mu.Lock()
		defer ex.mu.Unlock()
		ex.early.suspended[com.Operator(a.Operator)] = time.Now().Add(suspension)
	}
}

// watchedProposal is a proposal whose view should end, or whose batches should be certified, by a deadline.
type watchedProposal struct {
	refs           []batch.Ref
	view           *view
	seen, deadline time.Time
}

// WatchProposal checks whether the batches of the current view's proposal delay that view. Call it when the proposal
// arrives, which takes about half of the first of the view's two round trips.
func (ex *Exchange) WatchProposal(e types.Epoch, refs []batch.Ref) {
	if roundTrip := ex.earlyRoundTrip(e); roundTrip > 0 {
		ex.watch(refs, 3*roundTrip/2)
	}
}

// watch starts to watch a proposal of the current view.
func (ex *Exchange) watch(refs []batch.Ref, timeout time.Duration) {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	select {
	case ex.watched <- watchedProposal{refs, ex.early.view, time.Now(), time.Now().Add(timeout)}:
	default:
	}
}

// watchProposals finds the batches that delay views, until ctx ends.
func (ex *Exchange) watchProposals(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case p := <-ex.watched:
			if p.view.outlasts(ctx, p.deadline) {
				ex.blameUncertified(p)
			}
		}
	}
}

// blameUncertified attributes a slow view to the batches of its proposal that still have no valid certificate.
func (ex *Exchange) blameUncertified(p watchedProposal) {
	for _, ref := range p.refs {
		if ex.isCertified(ref.Digest) {
			continue
		}
		ex.mu.Lock()
		p.view.delayedSince = p.seen
		ex.mu.Unlock()
		if b, _ := ex.get(ref.Digest); b != nil { // Otherwise, obtain learns the author.
			ex.suspend(b.Author)
		}
	}
}

// isCertified reports whether this node has a valid certificate for a batch that is pending or still arriving.
func (ex *Exchange) isCertified(digest types.Hash) bool {
	held := ex.buffers.HeldCertificates(digest)
	ex.mu.Lock()
	_, cert := ex.pool.Get(digest)
	unverified := ex.pool.Unverified([]batch.Ref{{Digest: digest}})
	ex.mu.Unlock()
	if cert != nil {
		return ex.verifyCertificates(unverified)
	}
	for _, encoded := range held {
		if ex.verifyEncoded(encoded) == nil {
			return true
		}
	}
	return false
}

func (ex *Exchange) verifyEncoded(certificate []byte) error {
	cert, err := batch.DecodeCertificate(certificate)
	if err != nil {
		return err
	}
	com, err := ex.acceptingCommittee(cert.Epoch)
	if err != nil {
		return err
	}
	claim, err := ex.claim(com, cert)
	if err != nil {
		return err
	}
	return ex.cfg.Crypto.Verify(claim)
}
