package availability

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// maxPayloadRequests is the number of operators that are asked for the whole payload. More are only asked once all
	// requests for shares have failed.
	maxPayloadRequests = 3
	// wholeBudget is the most that a proposer should upload if all operators request the whole payload from it. Larger
	// payloads come from the relay, the DA committee or shares. The proposer's upload therefore does not grow with the
	// number of operators (docs/internals/tiramisu.md, claim 2), and each operator serves about one payload.
	wholeBudget = 8 << 20
)

// retrieval fetches one payload by trying these tiers in order:
//   - the relay
//   - whole payloads from the DA committee, or from the proposer if the payload is new, small and has no DA certificate
//   - the missing shards from the operators that follow this one, hedged with requests for the whole payload
//   - whole payloads from all other operators, also outside the committee, because any of them may be an archive node
//   - the proof of a bad encoding from the operators without a share, because a lost share of that cannot be restored
//
// The next tier starts when the previous one fails or exceeds its recent p95 latency, and the first valid result wins.
// One goroutine owns the retrieval. Each request runs in its own goroutine, which also verifies the response.
type retrieval struct {
	l        *Layer
	e        *epoch
	isBlob   bool
	key      key
	claim    savoiardi.Claim
	table    []types.Namespace
	recovery *savoiardi.Recovery

	tier           tier                  // the last kind of source (relay, whole payloads or shares) that was tried
	relay          bool                  // the relay has not been tried yet
	wholeFirst     bool                  // request whole payloads before shares
	wholes, shares []types.OperatorIndex // the operators not yet asked for the whole payload, and for their share
	rest           []types.OperatorIndex // the operators to ask for the whole payload if all else fails
	withoutShare   []types.OperatorIndex // the operators to ask for the proof of a bad encoding after that
	pending        map[source]tier
	sharesInFlight int
	shardsInFlight int
	sharesOpen     bool
	limit          int // maximum concurrent share requests
	surplus        int // extra shards to request beyond the missing ones
	// tableProven is set once a share has verified. The block's namespace table is then known to be correct, so an
	// invalid proof is the sender's fault.
	tableProven bool
	evidence    [][]byte
	responses   chan response
	group       errgroup.Group
}

// response is the verified result of one request, or its error.
type response struct {
	from   source
	tier   tier
	result *retrievalResult
	piece  savoiardi.Piece
	raw    []byte // the encoded share
	err    error
}

// retrievalResult holds the payload and this node's share, or the bad-encoding proof if there is no valid payload.
type retrievalResult struct {
	data  *Data
	share []byte
	proof []byte
}

func (l *Layer) newRetrieval(ctx context.Context, e *epoch, b *types.Block, why purpose) (*retrieval, error) {
	k, claim := keyOf(b), payload.ClaimOf(&b.Header, b.Namespaces)
	r, err := savoiardi.NewRecovery(e.params, claim)
	if err != nil {
		return nil, reject(err)
	}
	h := &retrieval{l: l, e: e, key: k, claim: claim, table: b.Namespaces, recovery: r, limit: l.cfg.Requests,
		pending: map[source]tier{}, isBlob: why == readBlob}
	h.relay = l.cfg.Relay != nil && l.reputations.isTrusted(source{0, RelayIndex})
	n, first := e.params.Operators(), e.turn+1
	if why == readBlob {
		first = firstShare(claim, e.self.Index)
	} else {
		h.chooseWholes(b, n, why)
		h.rest = append(h.rest, l.outsiders(k.Epoch, e, int(k.Commitment[0]))...)
	}
	for j := range n {
		h.shares = h.appendOther(h.shares, (first+j)%n)
	}
	if why == readBlob {
		largeSharesLast(e.params, h.shares)
	}
	l.reputations.sort(k.Epoch, h.shares)
	// The buffer fits all responses, so no request goroutine blocks on it.
	h.responses = make(chan response, 1+len(h.wholes)+len(h.shares)+len(h.rest))
	return h, h.addOwn(ctx)
}

// chooseWholes selects the operators from which to request the whole payload. These are the signers of the DA
// certificate, rotated so that each operator starts with a different one. Without a certificate, they are the DA
// committee for an old payload. For a new one, they are the proposer and the operators that follow it.
// An observer starts with any operator instead, because the proposer's budget only covers the committee.
func (r *retrieval) chooseWholes(b *types.Block, n int, why purpose) {
	r.wholeFirst = uint64(n-1)*r.claim.Size <= r.l.uploadBudget(wholeBudget)
	if b.DA != nil && !b.HasHubNote() && !b.WithHubs() {
		for i := range b.DA.Signers.All() {
			if int(i) < n {
				r.wholes = r.appendOther(r.wholes, int(i))
			}
		}
	} else if why != newPayload || b.WithHubs() {
		for _, i := range r.l.holdersOf(b) {
			r.wholes = r.appendOther(r.wholes, int(i))
		}
	}
	if members := len(r.wholes); members > 0 {
		r.wholeFirst = true
		at := r.e.turn % members
		if why != newPayload { // one node may fetch many old payloads, so spread them too
			at = (at + int(r.key.Commitment[0])) % members
		}
		r.wholes = append(append([]types.OperatorIndex(nil), r.wholes[at:]...), r.wholes[:at]...)
		r.l.reputations.sort(r.key.Epoch, r.wholes)
	}
	var all []types.OperatorIndex
	first := int(b.Header.Proposer) % n
	if !r.e.self.Member {
		first = r.e.turn
	}
	for j := range n {
		all = r.appendOther(all, (first+j)%n)
	}
	r.l.reputations.sort(r.key.Epoch, all)
	if len(r.wholes) == 0 {
		r.wholes = all
	}
	r.wholes = r.wholes[:min(len(r.wholes), maxPayloadRequests)]
	r.rest = slices.DeleteFunc(slices.Clone(all), func(i types.OperatorIndex) bool {
		return slices.Contains(r.wholes, i)
	})
}

func (r *retrieval) appendOther(list []types.OperatorIndex, i int) []types.OperatorIndex {
	if op := types.OperatorIndex(i); !r.e.self.Member || op != r.e.self.Index {
		return append(list, op)
	}
	return list
}

// addOwn adds this node's stored share to the shards from which the payload will be decoded.
func (r *retrieval) addOwn(ctx context.Context) error {
	raw, err := r.l.store.Share(r.key.Epoch, r.key.Commitment)
	if err != nil || raw == nil || !r.e.self.Member {
		return err
	}
	piece, err := r.l.verifyShare(ctx, r.e, r.claim, r.e.self.Index, raw)
	if err != nil {
		return ctx.Err() // the table is wrong or the share is damaged, so continue without it
	}
	r.tableProven = true
	r.evidence = append(r.evidence, raw)
	return r.recovery.Add(piece)
}

// run sends requests until there is a result or all sources have been tried.
func (r *retrieval) run(ctx context.Context) (*retrievalResult, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer func() {
		cancel()
		_ = r.group.Wait() // requests report their errors on the channel
	}()
	if r.recovery.Ready() {
		return r.decode(ctx)
	}
	if got := r.storedProof(ctx); got != nil {
		return got, nil
	}
	r.openTier(ctx)
	timer := time.NewTimer(r.hedge())
	defer timer.Stop()
	for {
		r.requestShares(ctx)
		r.requestRest(ctx)
		r.requestProofs(ctx)
		if len(r.pending) == 0 {
			return nil, fmt.Errorf("%w: all peers were tried", ErrUnavailable)
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-timer.C:
			r.penalizeSlow()
			r.openTier(ctx)
			timer.Reset(r.hedge())
		case a := <-r.responses:
			before := r.tier
			if got, err := r.handleResponse(ctx, a); got != nil || err != nil {
				return got, err
			}
			for len(r.pending) == 0 && r.openTier(ctx) {
				r.requestShares(ctx)
			}
			if r.tier != before { // The rest of the failed tier's delay does not allow for the new transfer.
				timer.Reset(r.hedge())
			}
		}
	}
}

// storedProof returns this node's proof of a bad encoding, or nil if that is missing, unreadable or damaged.
func (r *retrieval) storedProof(ctx context.Context) (got *retrievalResult) {
	if proof, _ := r.l.store.BadEncoding(r.key.Epoch, r.key.Commitment); proof != nil {
		got, _ = r.checkProof(ctx, proof)
	}
	return got
}

// openTier starts requests to the next kind of source, in the order relay, whole payloads, shares. After the last kind,
// it increases the number of concurrent requests. It reports whether any source is left to try.
func (r *retrieval) openTier(ctx context.Context) bool {
	switch {
	case r.relay:
		r.relay, r.tier = false, fromRelay
		r.request(source{0, RelayIndex}, fromRelay, func() (*retrievalResult, error) { return r.fetchFromRelay(ctx) })
		return true
	case r.wholeFirst && r.tier < fromWhole || r.wholeFirst && !r.sharesOpen && len(r.pending) == 0 &&
		len(r.wholes) > 0:
		r.tier = fromWhole
		r.requestWhole(ctx)
		return true
	case !r.sharesOpen:
		r.sharesOpen = true
		if r.tier == fromWhole {
			r.requestWhole(ctx)
		}
		r.tier = fromShares
	default:
		// The limit is capped, because a slow retrieval can double it hundreds of times.
		r.limit = min(2*r.limit, r.e.params.N)
		r.surplus = min(r.surplus+r.e.params.K, r.e.params.N)
		r.requestWhole(ctx)
	}
	return len(r.shares) > 0 || len(r.wholes) > 0
}

// request starts one request for the whole payload.
func (r *retrieval) request(from source, at tier, request func() (*retrievalResult, error)) {
	r.pending[from] = at
	r.group.Go(func() error {
		got, err := request()
		r.responses <- response{from: from, tier: at, result: got, err: err}
		return nil
	})
}

// requestWhole requests the payload from the next operator. If none is left, it enables share requests.
func (r *retrieval) requestWhole(ctx context.Context) {
	for len(r.wholes) > 0 {
		from := r.wholes[0]
		r.wholes = r.wholes[1:]
		at := source{r.key.Epoch, from}
		if _, busy := r.pending[at]; busy {
			r.rest = append(r.rest, from) // a request for its share is in flight
			continue
		}
		r.request(at, fromWhole, func() (*retrievalResult, error) { return r.fetchPayload(ctx, from) })
		return
	}
	r.sharesOpen = true
}

// requestRest requests the whole payload from the remaining operators, a few at a time, once no other request is in
// flight.
func (r *retrieval) requestRest(ctx context.Context) {
	if len(r.pending) > 0 {
		return
	}
	r.wholes, r.rest = append(r.wholes, r.rest...), nil
	for range maxPayloadRequests {
		r.requestWhole(ctx)
	}
}

// requestProofs requests the proof of a bad encoding from a few operators, once no other request is in flight.
func (r *retrieval) requestProofs(ctx context.Context) {
	if len(r.pending) > 0 {
		return
	}
	count := min(len(r.withoutShare), maxPayloadRequests)
	for _, from := range r.withoutShare[:count] {
		r.request(source{r.key.Epoch, from}, fromWhole, func() (*retrievalResult, error) {
			return r.fetchProof(ctx, from)
		})
	}
	r.withoutShare = r.withoutShare[count:]
}

// requestShares starts share requests until they cover the missing shards plus the surplus, or reach the concurrency
// limit.
func (r *retrieval) requestShares(ctx context.Context) {
	for i := 0; r.sharesOpen && i < len(r.shares) && r.sharesInFlight < r.limit &&
		r.shardsInFlight < r.recovery.Missing()+r.surplus; {
		from := r.shares[i]
		at := source{r.key.Epoch, from}
		if _, busy := r.pending[at]; busy {
			i++ // a request for its payload is in flight, so try its share later
			continue
		}
		r.shares = append(r.shares[:i:i], r.shares[i+1:]...)
		_, count := r.e.params.Range(from)
		r.sharesInFlight++
		r.shardsInFlight += count
		r.pending[at] = fromShares
		r.group.Go(func() error {
			a := response{from: at, tier: fromShares}
			a.result, a.piece, a.raw, a.err = r.fetchShards(ctx, from)
			r.responses <- a
			return nil
		})
	}
}

// handleResponse processes one response. It returns a result once the payload is complete.
func (r *retrieval) handleResponse(ctx context.Context, a response) (*retrievalResult, error) {
	delete(r.pending, a.from)
	if a.tier == fromShares {
		_, count := r.e.params.Range(a.from.index)
		r.sharesInFlight--
		r.shardsInFlight -= count
		if errors.Is(a.err, ErrUnavailable) {
			r.withoutShare = append(r.withoutShare, a.from.index)
		}
	}
	switch {
	case a.err != nil:
		r.penalize(ctx, a)
		if a.tier == fromWhole {
			r.requestWhole(ctx)
		}
		return nil, nil
	case a.result != nil:
		r.l.reputations.clearPenalty(a.from)
		return a.result, nil
	}
	r.l.reputations.clearPenalty(a.from)
	r.tableProven = true
	r.evidence = append(r.evidence, a.raw)
	if err := r.recovery.Add(a.piece); err != nil || !r.recovery.Ready() {
		return nil, err
	}
	return r.decode(ctx)
}

// penalize lowers the priority of a source whose request failed, and reports invalid data. A share with an invalid
// proof is not held against its sender before the namespace table is proven, because the block hash does not cover the
// table. Missing data and canceled requests are not penalized either.
func (r *retrieval) penalize(ctx context.Context, a response) {
	var refusal *Refusal
	switch {
	case errors.As(a.err, &refusal):
		if r.tableProven || refusal.Reason != BadProof {
			r.l.reputations.penalize(a.from, badPenalty)
			r.l.cfg.Report(r.key.Epoch, a.from.index, refusal)
		}
	case ctx.Err() == nil && !errors.Is(a.err, ErrUnavailable):
		r.l.reputations.penalize(a.from, slowPenalty)
	}
}

// penalizeSlow lowers the priority of the sources that were asked most recently and had not responded when it was time
// to try the next kind of source.
func (r *retrieval) penalizeSlow() {
	for from, at := range r.pending {
		if at == r.tier {
			r.l.reputations.penalize(from, slowPenalty)
		}
	}
}
