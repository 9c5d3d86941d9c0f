package batches

import (
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// storeCertificate keeps the certificate of a batch that is here. Nobody needs to have verified it.
func (x *Exchange) storeCertificate(cert *types.AvailabilityCert) error {
	x.mu.Lock()
	fresh := x.pool.AddUnverified(cert)
	x.mu.Unlock()
	if !fresh {
		return nil
	}
	x.notifyWatchers()
	return x.disk.putCert(cert)
}

// storeVerified keeps a certificate that this node has made, and so has verified.
func (x *Exchange) storeVerified(cert *types.AvailabilityCert) error {
	err := x.storeCertificate(cert)
	x.mu.Lock()
	defer x.mu.Unlock()
	x.pool.Certify(cert)
	return err
}

// claim checks a certificate's weight, and gives what is left to verify.
func (x *Exchange) claim(com verify.Committee, cert *types.AvailabilityCert) (verify.Claim, error) {
	weight, err := com.Weight(cert.Signers)
	if err != nil {
		return verify.Claim{}, fmt.Errorf("%w: %w", ErrOffence, err)
	}
	if weight < com.Quorum() {
		return verify.Claim{}, fmt.Errorf("%w: certificate of weight %d, want %d", ErrOffence, weight, com.Quorum())
	}
	return x.certifier.Claim(com, cert), nil
}

// verifyCertificates finds out which of the certificates that were only heard are good, all of them together, and holds
// the others against the authors that announced them. It reports whether all are.
func (x *Exchange) verifyCertificates(heard []*types.AvailabilityCert) (all bool) {
	var claims []verify.Claim
	var claimed []*types.AvailabilityCert
	for _, cert := range heard {
		com, ok := x.cfg.Committees.Committee(cert.Epoch)
		var claim verify.Claim
		if ok {
			var err error
			claim, err = x.claim(com, cert)
			ok = err == nil
		}
		if !ok { // its epoch is over, and so is the batch; the weight was right when it came
			x.setCertificate(cert, false)
			continue
		}
		claims, claimed = append(claims, claim), append(claimed, cert)
	}
	good := make([]bool, len(claims))
	x.verifyClaims(claims, good)
	for i, cert := range claimed {
		if b := x.setCertificate(cert, good[i]); b != nil && !good[i] {
			x.cfg.Blame(b.Author, fmt.Errorf("%w: certificate of batch %s does not verify", ErrOffence,
				cert.Payload.Short()))
		}
	}
	return len(good) == len(heard) && !slices.Contains(good, false)
}

// verifyClaims verifies claims with one product of pairings, and by halves when that fails.
func (x *Exchange) verifyClaims(claims []verify.Claim, good []bool) {
	if len(claims) == 0 {
		return
	}
	if x.cfg.Crypto.Verify(claims...) == nil {
		for i := range good {
			good[i] = true
		}
		return
	}
	if mid := len(claims) / 2; mid > 0 {
		x.verifyClaims(claims[:mid], good[:mid])
		x.verifyClaims(claims[mid:], good[mid:])
	}
}

// setCertificate tells the pool what a certificate is, and gives its batch if that waits. What a good one has needs
// no batch of this node.
func (x *Exchange) setCertificate(cert *types.AvailabilityCert, good bool) *batch.Batch {
	x.mu.Lock()
	b, _ := x.pool.Get(cert.Payload)
	if good {
		good = x.pool.Certify(cert)
	} else {
		x.pool.RejectCertificate(cert)
	}
	x.mu.Unlock()
	if good {
		x.cfg.Pool.MarkBatched(b.Hashes())
	}
	return b
}
