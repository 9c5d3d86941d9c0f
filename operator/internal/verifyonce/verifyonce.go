// Package verifyonce remembers successful signature checks, so that a repeated request costs no pairing.
package verifyonce

import (
	"github.com/ethereum/go-ethereum/common/lru"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

const rememberedChecks = 1024

// Crypto wraps a signature scheme. It identifies a committee by its epoch, so it is only for the stake tables of one
// chain, and not for DA committees. It is safe for concurrent use.
type Crypto struct {
	verify.Crypto
	valid *lru.Cache[types.Hash, struct{}]
}

// New returns a Crypto that passes new checks to scheme.
func New(scheme verify.Crypto) *Crypto {
	return &Crypto{Crypto: scheme, valid: lru.NewCache[types.Hash, struct{}](rememberedChecks)}
}

// Verify implements verify.Crypto. It skips the check if a recent call with the same arguments has succeeded.
func (c *Crypto) Verify(claims ...verify.Claim) error {
	w := types.Writer{}
	for _, claim := range claims {
		w.U64(uint64(claim.Committee.Epoch()))
		w.Var(claim.Signers)
		w.Raw(claim.Digest[:])
		w.Raw(claim.Sig[:])
	}
	id := types.Keccak(w.Bytes())
	if c.valid.Contains(id) {
		return nil
	}
	if err := c.Crypto.Verify(claims...); err != nil {
		return err
	}
	c.valid.Add(id, struct{}{})
	return nil
}
