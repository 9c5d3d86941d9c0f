package batch

import (
	"cmp"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// Most batches are ordered and forgotten before this node needs to know anything about their certificates. So a
// certificate is only heard at first, and is verified when this node wants to propose the batch, to call its
// transactions waiting, or to refuse one that is submitted again: then the caller says Certify or Doubt.

// AddUnverified keeps a certificate that nobody has verified. False: the batch does not wait here, or has one.
func (l *Pool) AddUnverified(c *types.AvailabilityCert) bool {
	e := l.entries[c.Payload]
	if e == nil || e.cert != nil || e.batch.Author.Epoch != c.Epoch {
		return false
	}
	l.setCertificate(e, c)
	e.certifiedOrder = l.nextCertified
	l.nextCertified++
	return true
}

func (l *Pool) setCertificate(e *entry, c *types.AvailabilityCert) {
	if e.cert != nil {
		l.certified -= len(e.batch.data)
	}
	if e.cert = c; c != nil {
		l.certified += len(e.batch.data)
	}
}

// Certify says that a certificate that was heard is good. False: it is not needed any more.
func (l *Pool) Certify(c *types.AvailabilityCert) bool {
	e := l.entries[c.Payload]
	if e == nil || e.cert != c {
		return false
	}
	e.verified = true
	return true
}

// RejectCertificate forgets a certificate that was heard and is none.
func (l *Pool) RejectCertificate(c *types.AvailabilityCert) {
	if e := l.entries[c.Payload]; e != nil && e.cert == c {
		l.setCertificate(e, nil)
	}
}

// Unverified are the certificates behind references that nobody has verified.
func (l *Pool) Unverified(refs []Ref) (heard []*types.AvailabilityCert) {
	for _, r := range refs {
		if e := l.entries[r.Digest]; e != nil && e.cert != nil && !e.verified {
			heard = append(heard, e.cert)
		}
	}
	return heard
}

// Waiting are the certified transactions that no decided block has, the longest certified first, at most so many: what
// Rule R7(c) counts views for. It is right when nothing of it was only heard, and the index has none of it.
func (l *Pool) Waiting(limit int) (txs []types.Hash, heard []*types.AvailabilityCert) {
	var certified []*entry
	for _, e := range l.entries {
		if e.cert != nil {
			certified = append(certified, e)
		}
	}
	slices.SortFunc(certified, func(a, b *entry) int { return cmp.Compare(a.certifiedOrder, b.certifiedOrder) })
	seen := map[types.Hash]bool{}
	for _, e := range certified {
		if len(txs) == limit {
			break
		}
		if !e.verified {
			heard = append(heard, e.cert)
		}
		for _, h := range l.holders.first.Prefetched(e.batch.hashes) {
			if len(txs) == limit {
				break
			}
			if waits, _ := l.holders.waits(h); waits && !seen[h] {
				seen[h] = true
				txs = append(txs, h)
			}
		}
	}
	return txs, heard
}

// HasCertified reports whether a certified batch that waits has the transaction: it needs nobody to submit it again.
// Where such certificates were only heard, it gives them.
func (l *Pool) HasCertified(tx types.Hash) (held bool, heard []*types.AvailabilityCert) {
	for e := range l.holders.of(tx) {
		switch {
		case e.verified:
			return true, nil
		case e.cert != nil:
			heard = append(heard, e.cert)
		}
	}
	return false, heard
}
