package market

import (
	"errors"
	"fmt"
	"math/big"

	"github.com/consensys/gnark-crypto/ecc/secp256k1/ecdsa"
	"github.com/consensys/gnark-crypto/ecc/secp256k1/fr"

	"github.com/espresso-avs/espresso/core/types"
)

// ErrSignature means that no Ethereum account can be recovered from the signature.
var ErrSignature = errors.New("invalid Ethereum account signature")

// halfOrder is the maximum value of s. Larger values are malleated copies of other signatures (EIP-2).
var halfOrder = new(big.Int).Rsh(fr.Modulus(), 1)

// Recover returns the account that signed digest. It accepts the same signatures as OpenZeppelin's ECDSA library.
func Recover(digest types.Hash, sig types.AccountSignature) (a types.Address, err error) {
	r, s := new(big.Int).SetBytes(sig[:32]), new(big.Int).SetBytes(sig[32:64])
	if v := sig[64]; v != 27 && v != 28 || s.Cmp(halfOrder) > 0 {
		return a, fmt.Errorf("%w: v is not 27 or 28 (got %d), or s is too high", ErrSignature, v)
	}
	var key ecdsa.PublicKey
	if err := key.RecoverFrom(digest[:], uint(sig[64]-27), r, s); err != nil {
		return a, fmt.Errorf("%w: %w", ErrSignature, err)
	}
	if key.A.IsInfinity() {
		return a, fmt.Errorf("%w: the recovered key is the point at infinity", ErrSignature)
	}
	x, y := key.A.X.Bytes(), key.A.Y.Bytes()
	hash := types.Keccak(x[:], y[:])
	copy(a[:], hash[12:])
	return a, nil
}
