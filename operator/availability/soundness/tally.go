package soundness

import (
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
)

// tally is what is known of one payload without a certificate.
type tally struct {
	sigs    map[types.OperatorIndex]types.Signature // unverified, but for this node's own
	weights map[types.OperatorIndex]types.Weight
	from    map[types.OperatorIndex]types.Address // of signatures that came before this node wanted the payload
	bad     types.Bitmap                          // whose signature was found bad: not taken again
	weight  types.Weight

	wanted     bool // this node found the payload sound
	signed     bool
	queued     bool
	unverified *unverifiedCert // a certificate that was pulled
	tries      int             // pulls
	next       time.Time       // of the next pull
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

// sign signs a wanted payload once, when it is this node's turn. heavy: its signatures are to be added up.
func (c *Collector) sign(a types.Availability) (own *types.AvailabilityMsg, heavy bool) {
	com, ok := c.cfg.Committees.Committee(a.Epoch)
	if !ok {
		return nil, false // pull comes back to it
	}
	self, member := com.Index(c.cfg.Self)
	c.mu.Lock()
	t := c.open[a]
	due := member && t != nil && t.wanted && !t.signed && (t.tries > c.cfg.Collectors || signsFirst(com, a, self))
	heavy = t != nil && c.addsUp(com, a, t)
	c.mu.Unlock()
	if !due {
		return nil, heavy
	}
	sig, err := c.cfg.Signer.Sign(a)
	if err != nil { // a remote signer may be away: pull comes back to it
		c.cfg.Log.Debug().Err(err).Stringer("payload", a.Payload).Msg("availability not signed yet")
		return nil, heavy
	}
	weight, err := com.Weight(types.NewBitmap(self))
	if err != nil {
		return nil, heavy // com.Index gave it
	}
	c.mu.Lock()
	if t = c.open[a]; t != nil {
		t.signed = true
		t.add(self, sig, weight)
		heavy = c.addsUp(com, a, t)
	}
	c.mu.Unlock()
	return &types.AvailabilityMsg{Signed: types.Signed[types.Availability]{Body: a, Signer: self, Sig: sig}}, heavy
}

// send hands this node's signature to the payload's collectors.
func (c *Collector) send(m *types.AvailabilityMsg) {
	com, ok := c.cfg.Committees.Committee(m.Body.Epoch)
	if !ok {
		return
	}
	for k := range min(c.cfg.Collectors, com.N()) {
		if to := collector(com, m.Body, k); to != m.Signer {
			c.cfg.Network.Send(to, m)
		}
	}
}

// sum is a payload whose signatures were added up and not verified yet.
type sum struct {
	com    verify.Committee
	shares []types.Signed[types.Availability]
	cert   *types.AvailabilityCert // nil: a signature is no point
}

// closeAskedFor makes those certificates of which this node keeps the signatures in case somebody asks. That happens
// once for a payload, however many do.
func (c *Collector) closeAskedFor(list ...types.Availability) error {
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
	return c.closeHeavy(heavy)
}

// closeHeavy adds up payloads with blocking weight, verifies all sums together, one by one only when that fails, and
// keeps the good ones. Errors are the disk's.
func (c *Collector) closeHeavy(heavy []types.Availability) error {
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

// shares are signatures under an open payload that have blocking weight together: those of the operators that come
// first after its first collector, so that most certificates have one of a few sets of signers. What is verified
// together shares a pairing then, and everybody knows the sum of the keys.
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
	if weight < com.Blocking() { // some were forgotten since
		return nil
	}
	return out
}

// drop takes bad signatures out; what is left may still have blocking weight.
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

// keep stores a certificate and closes its tally.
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
