package soundness

import (
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
)

// tally is the state of a payload that has no certificate yet.
type tally struct {
	sigs    map[types.OperatorIndex]types.Signature // unverified, except for this node's
	weights map[types.OperatorIndex]types.Weight
	// from holds the senders of the signatures that arrived before this node had verified the payload.
	from   map[types.OperatorIndex]types.Address
	bad    types.Bitmap // signers of invalid signatures, now ignored
	weight types.Weight

	wanted     bool // this node has verified the payload
	signed     bool
	queued     bool
	unverified *unverifiedCert // a fetched certificate that awaits verification
	tries      int             // number of fetch attempts
	next       time.Time       // time of the next fetch
}

func newTally() *tally {
	return &tally{sigs: map[types.OperatorIndex]types.Signature{}, weights: map[types.OperatorIndex]types.Weight{},
		from: map[types.OperatorIndex]types.Address{}}
}

func (t *tally) has(i types.OperatorIndex) bool {
	_, ok := t.sigs[i]
	return ok
}

func (t *tally) add(i types.OperatorIndex, sig types.Signature, weight types.Weight) {
	if t.has(i) || t.bad.Has(i) {
		return
	}
	t.sigs[i], t.weights[i] = sig, weight
	t.weight += weight
}

func (t *tally) drop(i types.OperatorIndex) {
	t.weight -= t.weights[i]
	delete(t.sigs, i)
	delete(t.weights, i)
	delete(t.from, i)
}

// sign signs a payload that this node has verified. It signs once, and only when it is this node's turn. The result
// heavy reports whether the signatures have enough weight to be aggregated.
func (c *Collector) sign(a types.Availability) (own *types.AvailabilityMsg, heavy bool) {
	com, ok := c.cfg.Committees.Committee(a.Epoch)
	if !ok {
		return nil, false // the epoch is not known yet, so Collector.pull retries the payload later
	}
	self, member := com.Index(c.cfg.Self)
	c.mu.Lock()
	t := c.open[a]
	due := member && t != nil && t.wanted && !t.signed && (t.tries > c.cfg.Collectors || signsFirst(com, a, self))
	heavy = t != nil && c.shouldAggregate(com, a, t)
	c.mu.Unlock()
	if !due {
		return nil, heavy
	}
	sig, err := c.cfg.Signer.Sign(a)
	if err != nil { // a remote signer may be offline, so Collector.pull retries the payload later
		c.cfg.Log.Debug().Err(err).Stringer("payload", a.Payload).Msg(
			"failed to sign the statement that a payload is correctly encoded; will retry")
		return nil, heavy
	}
	weight, err := com.Weight(types.NewBitmap(self))
	if err != nil {
		return nil, heavy // cannot happen, because self came from com.Index
	}
	c.mu.Lock()
	if t = c.open[a]; t != nil {
		t.signed = true
		t.add(self, sig, weight)
		heavy = c.shouldAggregate(com, a, t)
	}
	c.mu.Unlock()
	return &types.AvailabilityMsg{Signed: types.Signed[types.Availability]{Body: a, Signer: self, Sig: sig}}, heavy
}

// send sends this node's signature to the operators that aggregate the signatures for this payload.
func (c *Collector) send(m *types.AvailabilityMsg) {
	com, ok := c.cfg.Committees.Committee(m.Body.Epoch)
	if !ok {
		return
	}
	for k := range min(c.cfg.Collectors, signersOf(com).count) {
		if to := collector(com, m.Body, k); to != m.Signer {
			c.cfg.Network.Send(to, m)
		}
	}
}

// sum is an aggregate that has not been verified yet.
type sum struct {
	com    verify.Committee
	shares []types.Signed[types.Availability]
	cert   *types.AvailabilityCert // nil if a signature is not a curve point
}

// aggregateRequested forms the certificates for those requested payloads that have enough signatures. Each is formed
// only once, regardless of the number of requests.
func (c *Collector) aggregateRequested(list ...types.Availability) error {
	var heavy []types.Availability
	c.mu.Lock()
	for _, a := range list {
		t := c.open[a]
		if t == nil || slices.Contains(heavy, a) {
			continue
		}
		if com, ok := c.cfg.Committees.Committee(a.Epoch); ok && t.weight >= com.Blocking() {
			heavy = append(heavy, a)
		}
	}
	c.mu.Unlock()
	if len(heavy) == 0 {
		return nil
	}
	return c.aggregate(heavy)
}

// aggregate forms and stores the certificates of payloads that have enough signatures. It verifies all aggregates in
// one batch, and individually only if that fails. It returns only errors of the store.
func (c *Collector) aggregate(heavy []types.Availability) error {
	c.adding.Lock()
	defer c.adding.Unlock()
	var sums []sum
	var claims []verify.Claim
	good := true
	for _, a := range heavy {
		com, ok := c.cfg.Committees.Committee(a.Epoch)
		if !ok {
			continue
		}
		shares := c.shares(com, a)
		if len(shares) == 0 {
			continue
		}
		s := sum{com, shares, c.certifier.Add(shares)}
		if good = good && s.cert != nil; s.cert != nil {
			claims = append(claims, c.certifier.Claim(com, s.cert))
		}
		sums = append(sums, s)
	}
	good = good && (len(claims) == 0 || c.cfg.Crypto.Verify(claims...) == nil)
	for _, s := range sums {
		cert, bad := s.cert, []types.Signed[types.Availability](nil)
		if !good {
			cert, bad = c.certifier.Sum(s.com, s.shares)
		}
		a := s.shares[0].Body
		if cert == nil {
			c.drop(s.com, a, bad)
			continue
		}
		if err := c.keep(a, cert); err != nil {
			return fmt.Errorf("soundness of %s: %w", a.Payload.Short(), err)
		}
	}
	return nil
}

// shares returns just enough signatures to reach the threshold, or nil if there are too few. It takes them in index
// order, starting at the first collector, so that most certificates have one of a few signer sets. Those share a
// pairing in batch verification, and their aggregate key is cached.
func (c *Collector) shares(com verify.Committee, a types.Availability) (out []types.Signed[types.Availability]) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.open[a]
	if t == nil {
		return nil
	}
	n, weight := types.OperatorIndex(com.N()), types.Weight(0)
	for k, first := types.OperatorIndex(0), collector(com, a, 0); k < n && weight < com.Blocking(); k++ {
		i := (first + k) % n
		if sig, ok := t.sigs[i]; ok {
			out, weight = append(out, types.Signed[types.Availability]{Body: a, Signer: i, Sig: sig}),
				weight+t.weights[i]
		}
	}
	if weight < com.Blocking() { // some signatures were evicted in the meantime
		return nil
	}
	return out
}

// drop removes and reports invalid signatures. It queues the payload for aggregation again if the remaining ones still
// have enough weight.
func (c *Collector) drop(com verify.Committee, a types.Availability, bad []types.Signed[types.Availability]) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.open[a]
	if t == nil {
		return
	}
	for _, s := range bad {
		t.drop(s.Signer)
		t.bad = t.bad.With(s.Signer)
		c.cfg.Report(a.Epoch, s.Signer, &availability.Refusal{Reason: availability.BadSignature, Err: errSignature})
	}
	if len(bad) > 0 && t.weight >= com.Blocking() {
		c.queue(a, t)
	}
}

// keep stores a payload's certificate, and stops collecting signatures for it.
func (c *Collector) keep(a types.Availability, cert *types.AvailabilityCert) error {
	if err := c.cfg.Store.PutSoundness(cert); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if t := c.open[a]; t != nil {
		if t.wanted {
			c.wanted--
		}
		delete(c.open, a)
	}
	if c.closed[a] {
		return nil
	}
	c.closed[a] = true
	if c.order = append(c.order, a); len(c.order) > maxClosed {
		delete(c.closed, c.order[0])
		c.order = c.order[1:]
	}
	return nil
}
