package batches

import (
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// storeCertificate stores the certificate of a batch that this node has. The certificate may be unverified.
func (ex *Exchange) storeCertificate(cert *types.AvailabilityCert) error {
	ex.mu.Lock()
	fresh := ex.pool.AddUnverified(cert)
	ex.mu.Unlock()
	if !fresh {
		return nil
	}
	ex.notifyWatchers()
	return ex.disk.putCert(cert)
}

// storeVerified stores a certificate that this node has formed, and has therefore verified.
func (ex *Exchange) storeVerified(cert *types.AvailabilityCert) error {
	err := ex.storeCertificate(cert)
	ex.mu.Lock()
	defer ex.mu.Unlock()
	ex.pool.Certify(cert)
	ex.awaitingSince = time.Time{}
	return err
}

// UncertifiedFor returns how long this node has been trying to certify batches without any success.
func (ex *Exchange) UncertifiedFor() time.Duration {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	if ex.awaitingSince.IsZero() {
		return 0
	}
	return time.Since(ex.awaitingSince)
}

// claim checks a certificate's weight, and returns the signature check that remains to be done.
func (ex *Exchange) claim(com verify.Committee, cert *types.AvailabilityCert) (verify.Claim, error) {
	weight, err := com.Weight(cert.Signers)
	if err != nil {
		return verify.Claim{}, fmt.Errorf("%w: %w", ErrOffence, err)
	}
	if weight < com.Quorum() {
		return verify.Claim{}, fmt.Errorf("%w: certificate of weight %d, want %d", ErrOffence, weight, com.Quorum())
	}
	return ex.certifier.Claim(com, cert), nil
}

// verifyCertificates verifies announced certificates in one batch, and reports the authors of invalid ones. It returns
// true if all are valid.
func (ex *Exchange) verifyCertificates(unverified []*types.AvailabilityCert) (all bool) {
	var claims []verify.Claim
	var claimed []*types.AvailabilityCert
	for _, cert := range unverified {
		com, ok := ex.cfg.Committees.Committee(cert.Epoch)
		var claim verify.Claim
		if ok {
			var err error
			claim, err = ex.claim(com, cert)
			ok = err == nil
		}
		if !ok { // the weight was checked on arrival, so its epoch must have ended
			ex.setCertificate(cert, false)
			continue
		}
		claims, claimed = append(claims, claim), append(claimed, cert)
	}
	good := make([]bool, len(claims))
	ex.verifyClaims(claims, good)
	for i, cert := range claimed {
		if b := ex.setCertificate(cert, good[i]); b != nil && !good[i] {
			ex.cfg.Blame(b.Author, fmt.Errorf("%w: invalid certificate for batch %s", ErrOffence,
				cert.Payload.Short()))
		}
	}
	return len(good) == len(unverified) && !slices.Contains(good, false)
}

// verifyClaims sets good[i] for each valid claim. It uses one multi-pairing, and bisects if that fails.
func (ex *Exchange) verifyClaims(claims []verify.Claim, good []bool) {
	if len(claims) == 0 {
		return
	}
	if ex.cfg.Crypto.Verify(claims...) == nil {
		for i := range good {
			good[i] = true
		}
		return
	}
	if mid := len(claims) / 2; mid > 0 {
		ex.verifyClaims(claims[:mid], good[:mid])
		ex.verifyClaims(claims[mid:], good[mid:])
	}
}

// setCertificate records whether a batch's certificate is valid, and returns the batch if it is pending. If the
// certificate is valid, the mempool is told, so that this node does not put the same transactions into another batch.
func (ex *Exchange) setCertificate(cert *types.AvailabilityCert, good bool) *batch.Batch {
	ex.mu.Lock()
	b, _ := ex.pool.Get(cert.Payload)
	if good {
		good = ex.pool.Certify(cert)
	} else {
		ex.pool.RejectCertificate(cert)
	}
	ex.mu.Unlock()
	if good {
		ex.cfg.Pool.MarkBatched(b.Hashes())
	}
	return b
}
