package availability

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// This file fetches payloads and shares while the current epoch has hubs. No list in it grows with the committee.

const (
	// sourcesPerEpoch is the number of hubs of one epoch that are asked before a payload is recovered from shares.
	sourcesPerEpoch = committee.HubsPerGroup
	// maxHedgeGrowth limits the factor by which the hedge delay grows while no hub responds.
	maxHedgeGrowth = 4
	// shareRecoveryAge is the age of a block from which a leaf recovers its missed share without hubs. Thousands of
	// leaves can miss the last blocks before all hubs fail, and new hubs serve those shares at much less cost.
	shareRecoveryAge = 2 * time.Minute
)

// RestoreShare fetches and stores this node's share of a certified block, without its payload. It does nothing if the
// node needs no share or has the data. If it has fetched anything, it returns the namespace table that the commitment
// binds, which may differ from the block's. If the error wraps ErrUnavailable, the caller can retry later.
func (l *Layer) RestoreShare(ctx context.Context, b *types.Block) ([]types.Namespace, error) {
	return l.restoreShare(ctx, b, true)
}

// restoreShare implements RestoreShare. If the block is not certified, it only asks hubs.
func (l *Layer) restoreShare(ctx context.Context, b *types.Block, certified bool) ([]types.Namespace, error) {
	k := keyOf(b)
	e, err := l.epoch(k.Epoch)
	if err != nil || !e.self.Member || b.Header.PayloadSize == 0 {
		return nil, err
	}
	if share, err := l.ownShare(ctx, k, e.self.Index); err != nil || share != nil {
		return nil, err
	}
	if d, err := l.peek(k); err != nil || d != nil { // The payload is known to be encoded incorrectly.
		return nil, err
	}
	r := l.newHubRetrieval(e, b)
	got, err := r.firstOf(ctx, r.ask(l.hubSources(b, false), r.fetchOwnShare))
	switch now := l.current(k.Epoch); {
	case !certified || !errors.Is(err, ErrUnavailable):
	case !l.isLeaf(now): // No hub fetches on this node's behalf.
		d, err := l.retrieveFor(ctx, b, reducedPayload)
		if err != nil {
			return nil, err
		}
		return d.Namespaces, nil
	case time.Since(time.UnixMilli(int64(b.Header.TimestampMs))) >= shareRecoveryAge:
		got, err = r.recoverFromGroups(ctx, now)
	}
	if err != nil {
		return nil, fmt.Errorf("fetch own share of %s: %w", k.Commitment.Short(), err)
	}
	if got.proof != nil {
		return got.data.Namespaces, l.storeResult(e, k, got, oldPayload)
	}
	return got.data.Namespaces, l.storeShare(k, got.share)
}

// obtainFromHubs implements Obtain for an epoch with hubs. It never recovers the payload from shares, because a leader
// that withholds its payload would make every hub query every leaf.
func (l *Layer) obtainFromHubs(ctx context.Context, e *epoch, b *types.Block) error {
	if !b.Slot.Era.Steady() {
		_, err := l.ObtainLane(ctx, b, types.Address{})
		return err
	}
	var err error
	if !l.isHubOf(b) {
		_, err = l.restoreShare(ctx, b, false)
	} else if held, _ := l.holdsProposed(b); !held { // A store error is returned below.
		r := l.newHubRetrieval(e, b)
		_, err = r.firstOf(ctx, r.ask(l.hubSources(b, true), r.adoptFrom))
	}
	held, storeErr := l.holdsProposed(b)
	if storeErr != nil || held {
		return storeErr
	}
	if err == nil {
		err = reject(fmt.Errorf("%w: %s", savoiardi.ErrBadEncoding, b.Header.Payload))
	}
	return err
}

// holdsProposed is like Holds, but a hub needs the whole payload.
func (l *Layer) holdsProposed(b *types.Block) (bool, error) {
	if b.Header.PayloadSize == 0 || !l.isHubOf(b) {
		return l.Holds(b)
	}
	d, err := l.stored(keyOf(b))
	return d != nil && d.Sound, err
}

// retrieveFromHubs fetches a whole payload from a few hubs, or else recovers it from shares. A hub finally asks all
// other hubs, because any of them may be an archive node.
func (l *Layer) retrieveFromHubs(ctx context.Context, e *epoch, b *types.Block, why purpose) (*retrievalResult, error) {
	if why == readBlob { // No hub has a whole blob.
		return l.retrieveBlob(ctx, e, b)
	}
	r, now := l.newHubRetrieval(e, b), l.current(b.Slot.Epoch)
	attempts, isHub := r.ask(l.hubSources(b, why == newPayload), r.fetchWhole), l.isHub(now)
	recovery := attempt{run: func(ctx context.Context) (*retrievalResult, error) {
		if isHub && (why == newPayload || why == oldPayload) { // The other hubs index this block too.
			if got := r.awaitRecoverers(ctx, now); got != nil {
				return got, nil
			}
		}
		return r.recoverFromGroups(ctx, now)
	}}
	at := len(attempts)
	if l.hasRecovery(r) {
		at = 0
	}
	got, err := r.firstOf(ctx, slices.Insert(attempts, at, recovery))
	if !isHub || !errors.Is(err, ErrUnavailable) {
		return got, err
	}
	all := l.holders(now)
	return r.firstOf(ctx, r.ask(l.pickSources(now, all, e.turn, len(all)), r.fetchWhole))
}

// hubSources returns the operators to ask for a block's data, starting with the current hubs. If the payload is new, a
// hub also asks the proposer. It does so first only if the proposer could serve all hubs.
func (l *Layer) hubSources(b *types.Block, isNew bool) []source {
	of, now := b.Slot.Epoch, l.current(b.Slot.Epoch)
	e, err := l.epoch(now)
	if err != nil {
		return nil
	}
	// The leaves of a group start with the same hub, which then encodes the payload for all of them.
	near, turn := l.holders(now), int(b.Header.Payload[0])
	spread := turn + e.turn
	var list []source
	if l.isLeaf(now) {
		list = l.pickSources(now, l.ownHubs(now, e), turn, sourcesPerEpoch)
	} else if l.isHub(now) {
		list = l.pickSources(now, near, spread, sourcesPerEpoch)
	}
	if isNew && l.isHubOf(b) {
		proposer, at := l.pickSources(of, []types.OperatorIndex{b.Header.Proposer}, 0, 1), len(list)/2
		if uint64(len(near))*b.Header.PayloadSize <= l.uploadBudget(wholeBudget) {
			at = 0
		}
		list = slices.Insert(list, at, proposer...)
	}
	list = append(list, l.pickSources(of, l.holdersOf(b), spread+sourcesPerEpoch, sourcesPerEpoch)...)
	seen := map[source]bool{}
	return slices.DeleteFunc(list, func(s source) (twice bool) {
		twice, seen[s] = seen[s], true
		return twice
	})
}

// ownHubs returns the hubs that this leaf is connected to.
func (l *Layer) ownHubs(now types.Epoch, e *epoch) (list []types.OperatorIndex) {
	com, ok := l.cfg.Topology.Table(now)
	if !ok {
		return nil
	}
	if e.self.Member {
		return com.Hubs().Of(com.Hubs().GroupOf(e.self.Index))
	}
	for _, peer := range l.cfg.Topology.Peers() {
		if i, member := com.Index(peer); member && com.Hubs().Has(i) {
			list = append(list, i)
		}
	}
	return list
}

// pickSources returns up to count of the given operators, rotated by turn. It leaves out this node, and prefers
// operators without a penalty.
func (l *Layer) pickSources(number types.Epoch, from []types.OperatorIndex, turn, count int) (list []source) {
	e, err := l.epoch(number)
	if err != nil || len(from) == 0 {
		return nil
	}
	rotated := rotate(from, turn)
	l.reputations.sort(number, rotated)
	for _, i := range rotated {
		if len(list) < count && (!e.self.Member || i != e.self.Index) {
			list = append(list, source{number, i})
		}
	}
	return list
}

// hubRetrieval fetches one payload, or this node's share of it, from hubs. It only uses the verification and decoding
// of the embedded retrieval.
type hubRetrieval struct {
	*retrieval
	block *types.Block
}

func (l *Layer) newHubRetrieval(e *epoch, b *types.Block) hubRetrieval {
	return hubRetrieval{&retrieval{l: l, e: e, key: keyOf(b), claim: payload.ClaimOf(&b.Header, b.Namespaces),
		table: b.Namespaces, tier: fromWhole}, b}
}

// attempt is one way to complete a retrieval. Its source is nil if it uses several operators.
type attempt struct {
	from *source
	run  func(context.Context) (*retrievalResult, error)
}

func (hubRetrieval) ask(hubs []source, fetch func(context.Context, source) (*retrievalResult, error)) []attempt {
	list := make([]attempt, len(hubs))
	for i, hub := range hubs {
		list[i] = attempt{&hub, func(ctx context.Context) (*retrievalResult, error) { return fetch(ctx, hub) }}
	}
	return list
}

// firstOf returns the result of the first attempt that succeeds. It starts the next attempt whenever one fails, or when
// the hedge delay has passed.
func (r hubRetrieval) firstOf(ctx context.Context, attempts []attempt) (*retrievalResult, error) {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	results, delay, growth := make(chan *retrievalResult, len(attempts)), max(r.hedge(), r.l.cfg.Hedge), 1
	for next, pending := 0, 0; next < len(attempts) || pending > 0; {
		var slow <-chan time.Time
		if next < len(attempts) {
			a := attempts[next]
			running.Go(func() { results <- r.try(ctx, a) })
			next, pending, slow = next+1, pending+1, time.After(delay*time.Duration(growth))
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-slow:
			if from := attempts[next-1].from; from != nil {
				r.l.reputations.penalize(*from, slowPenalty)
			}
			growth = min(2*growth, maxHedgeGrowth)
		case got := <-results:
			if pending--; got != nil {
				return got, nil
			}
		}
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return nil, fmt.Errorf("%w: no peer provided it", ErrUnavailable)
}

// try runs an attempt and updates the reputation of its source. It returns nil if the attempt fails.
func (r hubRetrieval) try(ctx context.Context, a attempt) *retrievalResult {
	got, err := a.run(ctx)
	_, invalid := errors.AsType[*Refusal](err)
	switch {
	case a.from == nil:
	case err == nil:
		r.l.reputations.clearPenalty(*a.from)
	case invalid:
		r.l.reputations.penalize(*a.from, badPenalty)
		r.l.reportRefusal(*a.from, err)
	case ctx.Err() == nil && !errors.Is(err, ErrUnavailable):
		r.l.reputations.penalize(*a.from, slowPenalty)
	}
	if err != nil {
		return nil
	}
	return got
}

// download requests a namespace table with size bytes of data. If the hub proves a bad encoding instead, the result has
// that verified proof. Otherwise its data is not verified.
func (r hubRetrieval) download(ctx context.Context, hub source, q request, size uint64) (*retrievalResult, error) {
	full := hubRequest{request: q}
	if now := r.l.current(q.Epoch); hub.epoch == now && r.l.isLeaf(now) {
		full.Height = r.block.Height
	}
	limit := max(payloadResponseLimit(size), blob.Receipt{Size: uint32(r.claim.Size)}.MaxOpening(r.e.params))
	document, proof, err := r.l.askHub(ctx, hub, full, limit)
	if err != nil {
		return nil, err
	}
	if proof != nil {
		return r.checkProof(ctx, proof)
	}
	d, err := decodePayload(document)
	if err == nil && uint64(len(d.Payload)) != size {
		err = fmt.Errorf("%w: %d bytes, want %d", savoiardi.ErrLength, len(d.Payload), size)
	}
	if err == nil {
		err = payload.CheckTable(d.Namespaces, r.claim.Size)
	}
	return &retrievalResult{data: d}, reject(err)
}

// fetchWhole fetches and verifies the payload.
func (r hubRetrieval) fetchWhole(ctx context.Context, hub source) (*retrievalResult, error) {
	got, err := r.download(ctx, hub, request{Kind: kindPayload, key: r.key}, r.claim.Size)
	if err != nil || got.proof != nil {
		return got, err
	}
	return r.l.verifyPayload(ctx, r.e, got.data, r.key.Commitment)
}

// adoptFrom fetches, verifies and stores a proposed payload that this hub must serve to its leaves.
func (r hubRetrieval) adoptFrom(ctx context.Context, hub source) (*retrievalResult, error) {
	got, err := r.download(ctx, hub, request{Kind: kindPayload, key: r.key}, r.claim.Size)
	if err != nil || got.proof != nil {
		return got, err
	}
	return got, r.l.adopt(ctx, r.l.checking, withTable(r.block, got.data.Namespaces), got.data, nil)
}

// fetchOwnShare fetches and verifies this node's share. The result's data only has the namespace table.
func (r hubRetrieval) fetchOwnShare(ctx context.Context, hub source) (*retrievalResult, error) {
	self := r.e.self.Index
	got, err := r.download(ctx, hub, request{kindShare, r.key, self}, uint64(r.e.params.ShareLen(self, r.claim.Size)))
	if err != nil || got.proof != nil {
		return got, err
	}
	got.share, got.data.Payload = got.data.Payload, nil
	return got, r.l.CheckShare(ctx, withTable(r.block, got.data.Namespaces), got.share)
}
