package batch

import (
	"cmp"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// A batch's certificate shows that a quorum has stored the batch. Certificates are verified lazily, because most
// batches are ordered and removed before this node depends on their certificates. A certificate is stored unverified at
// first. The caller verifies it when the node wants to propose the batch, report its transactions as waiting, or reject
// a resubmitted transaction. It then calls Certify or RejectCertificate.

// AddUnverified stores a batch's certificate, which shows that a quorum has stored the batch, without verifying it. It
// returns false if the batch is not in the pool, belongs to a different epoch or already has a certificate.
func (po *Pool) AddUnverified(c *types.AvailabilityCert) bool {
	e := po.entries[c.Payload]
	if e == nil || e.cert != nil || e.batch.Author.Epoch != c.Epoch {
		return false
	}
	po.setCertificate(e, c)
	e.certifiedOrder = po.nextCertified
	po.nextCertified++
	return true
}

func (po *Pool) setCertificate(e *entry, c *types.AvailabilityCert) {
	if e.cert != nil {
		po.certified -= len(e.batch.data)
	}
	if e.cert = c; c != nil {
		po.certified += len(e.batch.data)
	}
}

// Certify marks a stored certificate as verified. It returns false if the pool no longer holds that certificate.
func (po *Pool) Certify(c *types.AvailabilityCert) bool {
	e := po.entries[c.Payload]
	if e == nil || e.cert != c {
		return false
	}
	e.verified = true
	return true
}

// RejectCertificate removes a stored certificate that failed verification.
func (po *Pool) RejectCertificate(c *types.AvailabilityCert) {
	if e := po.entries[c.Payload]; e != nil && e.cert == c {
		po.setCertificate(e, nil)
	}
}

// Unverified returns the certificates of the referenced batches that have not been verified yet.
func (po *Pool) Unverified(refs []Ref) (heard []*types.AvailabilityCert) {
	for _, r := range refs {
		if e := po.entries[r.Digest]; e != nil && e.cert != nil && !e.verified {
			heard = append(heard, e.cert)
		}
	}
	return heard
}

// Waiting returns up to limit transactions that a quorum has stored but that are not finalized, oldest certificate
// first. Rule R7(c) uses them to detect censorship. The second result lists the unverified certificates that the first
// one depends on. The caller must verify those, and check the transactions against the index of finalized transactions.
func (po *Pool) Waiting(limit int) (txs []types.Hash, heard []*types.AvailabilityCert) {
	var certified []*entry
	for _, e := range po.entries {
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
		for _, h := range po.holders.first.Prefetched(e.batch.hashes) {
			if len(txs) == limit {
				break
			}
			if waits, _ := po.holders.waits(h); waits && !seen[h] {
				seen[h] = true
				txs = append(txs, h)
			}
		}
	}
	return txs, heard
}

// HasCertified reports whether tx is in a pending batch with a verified certificate, in which case it need not be
// submitted again. Otherwise, it returns the unverified certificates of the batches that contain tx.
func (po *Pool) HasCertified(tx types.Hash) (held bool, heard []*types.AvailabilityCert) {
	for e := range po.holders.of(tx) {
		switch {
		case e.verified:
			return true, nil
		case e.cert != nil:
			heard = append(heard, e.cert)
		}
	}
	return false, heard
}
