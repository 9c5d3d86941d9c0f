package fullcert

import (
	"encoding/binary"
	"maps"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

const (
	// collectors is the number of operators that collect the votes for one height. If a third of the stake is
	// dishonest, all of them are dishonest for about 1% of the heights.
	collectors = 4
	// maxResults is the number of certificates that a collector may send for one height, as more votes arrive.
	maxResults = 3
	// purpose separates the draw of the collectors from other draws.
	purpose = "full certificate"
)

// round is the collection for one height.
type round struct {
	table      *committee.Committee
	height     types.Height
	base       *types.QC // the certificate that consensus built
	collectors []types.Address
	hubs       *hubRound // nil in an epoch without hubs

	// The following fields are only used if this node is a collector. A hub also uses heard.
	collecting bool
	heard      types.Bitmap // operators that have sent a vote, valid or not
	votes      []types.Part // unverified votes that this node's last result lacks
	due        time.Time    // when the next result may be sent

	results map[types.Address]*types.QC // each collector's latest verified certificate
	counts  map[types.Address]int       // number of certificates from each collector
	changed bool                        // results has changed since it was stored
}

func newRound(table *committee.Committee, h types.Height, base *types.QC, due time.Time) *round {
	return &round{table: table, height: h, base: base, collectors: collectorsOf(table, h), due: due,
		results: map[types.Address]*types.QC{}, counts: map[types.Address]int{}}
}

// collectorsOf draws the collectors for a height by stake, or among the hubs. The draw does not depend on the block, so
// a leader cannot choose them. If a few operators hold nearly all the stake, there may be fewer than usual.
func collectorsOf(table *committee.Committee, h types.Height) (out []types.Address) {
	if hubs := table.Hubs(); hubs != nil {
		for _, i := range hubs.Collectors(purpose, uint64(h), collectors) {
			out = append(out, table.Operator(i))
		}
		return out
	}
	seed, input := table.Seed(), binary.BigEndian.AppendUint64([]byte(purpose), uint64(h))
	for draw := byte(0); draw < 16*collectors && len(out) < collectors; draw++ {
		if a := table.Operator(table.Sample(types.Keccak(seed[:], input, []byte{draw}))); !slices.Contains(out, a) {
			out = append(out, a)
		}
	}
	return out
}

// addVote retains an operator's first vote. An operator can only send its own, so it cannot displace another one.
func (r *round) addVote(from types.Address, m *types.VoteMsg) {
	if i, ok := r.table.Index(from); !r.collecting || !ok || i != m.Signer || r.heard.Has(i) {
		return
	}
	r.heard = r.heard.With(m.Signer)
	if !r.base.Signers.Has(m.Signer) {
		r.votes = append(r.votes, types.Part{Signers: types.NewBitmap(m.Signer), Sig: m.Sig})
	}
}

// publishIfDue adds the late votes to the certificate and sends it to all operators, if this node is a collector. It
// does so once after the wait, and again if more votes arrive.
func (c *Collector) publishIfDue(r *round) {
	self, now := c.cfg.Self, c.cfg.Now()
	sent := r.counts[self]
	if !r.collecting || now.Before(r.due) || sent == maxResults || sent > 0 && len(r.votes) == 0 {
		return
	}
	last := r.base
	if sent > 0 {
		last = r.results[self]
	}
	q := c.extend(r, last)
	r.results[self], r.counts[self], r.changed = q, sent+1, true
	r.votes, r.due = nil, now.Add(c.cfg.Wait<<r.counts[self])
	var others []types.Address
	for i := range types.OperatorIndex(r.table.N()) {
		if a := r.table.Operator(i); a != self {
			others = append(others, a)
		}
	}
	c.cfg.Send(others, encodeFrame(&types.QCMsg{QC: *q}))
}

// extend returns a certificate with the signers of q and all valid late votes. It reports the senders of invalid ones.
func (c *Collector) extend(r *round, q *types.QC) *types.QC {
	for votes := r.votes; len(votes) > 0; {
		parts := append([]types.Part{{Signers: q.Signers, Sig: q.Sig}}, votes...)
		sum, bad, err := c.cfg.Verifier.Certify(q.Vote(), parts)
		if err == nil && sum != nil {
			return sum.Value()
		}
		var forged types.Bitmap
		for _, p := range bad {
			forged = forged.Or(p.Signers)
		}
		before := len(votes)
		votes = slices.DeleteFunc(votes, func(p types.Part) bool {
			if p.Signers.Within(forged) {
				c.cfg.Forged(r.table.Operator(p.Signers.Max() - 1))
			}
			return p.Signers.Within(forged)
		})
		if len(votes) == before {
			break // The verifier no longer knows the epoch.
		}
	}
	return q
}

// addCertificate handles a certificate in an epoch without hubs.
func (c *Collector) addCertificate(r *round, from types.Address, q *types.QC) {
	if slices.Contains(r.collectors, from) && r.counts[from] < maxResults {
		c.retainCertificate(r, from, q)
	}
}

// retainCertificate retains a collector's certificate if it is valid, and no single retained one has all of its
// signers. The collectors usually send the same certificate, which is then verified only once.
func (c *Collector) retainCertificate(r *round, from types.Address, q *types.QC) {
	r.counts[from]++
	for _, held := range r.results {
		if q.Signers.Within(held.Signers) {
			// Retain the verified one for this collector too, because its own sender could replace it later.
			r.results[from] = held
			return
		}
	}
	if c.isValid(from, q) {
		r.results[from], r.changed = q, true
	}
}

// isValid verifies a certificate, and reports the sender of an invalid one.
func (c *Collector) isValid(from types.Address, q *types.QC) bool {
	_, err := c.cfg.Verifier.QC(q)
	if err != nil && verify.ReasonOf(err) != verify.UnknownEpoch {
		c.cfg.Forged(from)
	}
	return err == nil
}

// best returns the retained certificates, most signers first, without those whose signers another one has too.
func (r *round) best() (out []*types.QC) {
	all := slices.Collect(maps.Values(r.results))
	if r.hubs != nil {
		all = append(all, r.hubs.allFromHubs()...)
	}
	slices.SortFunc(all, func(a, b *types.QC) int { return b.Signers.Count() - a.Signers.Count() })
	for _, q := range all {
		if !isCovered(q, out) {
			out = append(out, q)
		}
	}
	return out
}

// isCovered reports whether one of the certificates in a list has all signers of q.
func isCovered(q *types.QC, list []*types.QC) bool {
	return slices.ContainsFunc(list, func(o *types.QC) bool { return q.Signers.Within(o.Signers) })
}
