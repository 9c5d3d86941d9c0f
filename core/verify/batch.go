package verify

import (
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// Messages verifies many messages at once, such as the timeouts of a failed view. It checks all signatures in one
// multi-pairing, and checks a certificate only once even if several messages carry it. If that fails, it bisects to
// find the invalid messages. The results equal those of Message: ms[i] is valid if and only if errs[i] is nil.
func (v *Verifier) Messages(ms []types.Message) (held []Verified[types.Message], errs []error) {
	t := batchVerification{crypto: v.cfg.Crypto, checks: make([]check, len(ms)), errs: make([]error, len(ms)),
		good: map[claimID]struct{}{}}
	var shaped []int
	ms = slices.Clone(ms)
	for i := range ms {
		t.checks[i].v, ms[i] = v, trimMessage(ms[i])
		if t.errs[i] = t.checks[i].message(ms[i]); t.errs[i] == nil {
			shaped = append(shaped, i)
		}
	}
	if len(shaped) > 0 {
		t.verifyAll(shaped, false)
	}
	held = make([]Verified[types.Message], len(ms))
	for i, m := range ms {
		if t.errs[i] == nil {
			held[i] = Verified[types.Message]{m}
		}
	}
	return held, t.errs
}

// batchVerification determines which messages of a batch have valid signatures.
type batchVerification struct {
	crypto Crypto
	checks []check
	errs   []error
	good   map[claimID]struct{} // signature checks that have passed
}

// claimID identifies a signature check. The digest includes the epoch, so it also determines the committee.
type claimID struct {
	digest  types.Hash
	signers string
	sig     types.Signature
}

func (c *Claim) id() claimID { return claimID{c.Digest, string(c.Signers), c.Sig} }

// verifyAll verifies the messages with the given indexes together, and bisects if that fails. bad means that one of
// them is already known to be invalid. It reports whether all are valid.
func (b *batchVerification) verifyAll(at []int, bad bool) bool {
	if !bad || len(at) == 1 {
		if err := b.verify(at); err == nil || len(at) == 1 {
			b.setResult(at, err)
			return err == nil
		}
	}
	mid := len(at) / 2
	first := b.verifyAll(at[:mid], false)
	b.verifyAll(at[mid:], first)
	return false
}

// verify performs each signature check of the messages once, skipping those that have already passed.
func (b *batchVerification) verify(at []int) error {
	var claims []Claim
	asked := map[claimID]struct{}{}
	for _, i := range at {
		for _, c := range b.checks[i].claims {
			id := c.id()
			_, good := b.good[id]
			if _, twice := asked[id]; good || twice {
				continue
			}
			asked[id] = struct{}{}
			claims = append(claims, c)
		}
	}
	if len(claims) == 0 {
		return nil
	}
	if err := b.crypto.Verify(claims...); err != nil {
		return &Error{BadSignature, err}
	}
	for id := range asked {
		b.good[id] = struct{}{}
	}
	return nil
}

// setResult stores the result of the signature checks. If they passed, it runs the remaining checks.
func (b *batchVerification) setResult(at []int, err error) {
	for _, i := range at {
		if b.errs[i] = err; err == nil {
			b.errs[i] = b.checks[i].finish()
		}
	}
}
