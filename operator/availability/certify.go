package availability

import (
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Certifier aggregates operators' signatures of a types.Availability statement, which says that a payload matches its
// commitment, into certificates. It is immutable.
type Certifier struct {
	separator types.Hash
	crypto    verify.Crypto
}

// NewCertifier returns a Certifier for a signature domain.
func NewCertifier(domain types.Domain, crypto verify.Crypto) *Certifier {
	return &Certifier{domain.Separator(), crypto}
}

// Claim returns the signature check that verifies cert. It does not check the signers' weight.
func (c *Certifier) Claim(com verify.Committee, cert *types.AvailabilityCert) verify.Claim {
	digest := types.Digest(c.separator, types.Availability{Epoch: cert.Epoch, Payload: cert.Payload})
	return verify.Claim{Committee: com, Signers: cert.Signers, Digest: digest, Sig: cert.Sig}
}

// Sum aggregates signatures of one statement by distinct signers, and verifies the aggregate. If it is invalid, Sum
// returns no certificate and the invalid signatures, which it finds by bisection.
func (c *Certifier) Sum(com verify.Committee,
	shares []types.Signed[types.Availability]) (*types.AvailabilityCert, []types.Signed[types.Availability]) {
	if cert := c.sum(com, shares); cert != nil {
		return cert, nil
	}
	return nil, c.bisect(com, shares)
}

// Add aggregates signatures without verifying them. It returns nil if there are none, or if one is not a curve point.
func (c *Certifier) Add(shares []types.Signed[types.Availability]) *types.AvailabilityCert {
	if len(shares) == 0 {
		return nil
	}
	cert := &types.AvailabilityCert{Epoch: shares[0].Body.Epoch, Payload: shares[0].Body.Payload}
	sigs := make([]types.Signature, len(shares))
	for i := range shares {
		cert.Signers, sigs[i] = cert.Signers.With(shares[i].Signer), shares[i].Sig
	}
	var err error
	if cert.Sig, err = c.crypto.Aggregate(sigs); err != nil {
		return nil
	}
	return cert
}

// sum returns the verified aggregate, or nil if it is invalid.
func (c *Certifier) sum(com verify.Committee, shares []types.Signed[types.Availability]) *types.AvailabilityCert {
	if cert := c.Add(shares); cert != nil && c.crypto.Verify(c.Claim(com, cert)) == nil {
		return cert
	}
	return nil
}

// bisect returns the invalid signatures. It treats a subset with a valid aggregate as valid. Two colluding signers
// could make their errors cancel out, but then both have effectively signed the statement.
func (c *Certifier) bisect(com verify.Committee,
	shares []types.Signed[types.Availability]) []types.Signed[types.Availability] {
	if len(shares) == 0 || c.sum(com, shares) != nil {
		return nil
	}
	if len(shares) == 1 {
		return shares
	}
	mid := len(shares) / 2
	return append(append([]types.Signed[types.Availability](nil), c.bisect(com, shares[:mid])...),
		c.bisect(com, shares[mid:])...)
}
