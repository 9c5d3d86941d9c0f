package beacon

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/big"

	"github.com/espresso-avs/espresso/core/types"
)

// rsa2048 is the modulus RSA-2048 from the RSA Factoring Challenge (RSA Laboratories, 2001). It has 617 decimal digits
// with a digit sum of 2738, and has never been publicly factored.
const rsa2048 = "" +
	"2519590847565789349402718324004839857142928212620403202777713783604366202070" +
	"7595556264018525880784406918290641249515082189298559149176184502808489120072" +
	"8449926873928072877767359714183472702618963750149718246911650776133798590957" +
	"0009733045974880842840179742910064245869181719511874612151517265463228221686" +
	"9987549182422433637259085141865462043576798423387184774447920739934236584823" +
	"8242811981638150106748104516603773060562016196762561338441436038339044149526" +
	"3443219011465754445417842402092461651572335077870774981712577246796292638635" +
	"6373289912154831438167899885040445364023527381951378636564391212010397122822" +
	"120720357"

// ElementSize is the length of a group element in bytes.
const ElementSize = 256

// These values must not be modified.
var (
	modulus, _ = new(big.Int).SetString(rsa2048, 10)
	half       = new(big.Int).Rsh(modulus, 1) // (N-1)/2
)

// Element is an element x of the group Z_N*/{±1}, encoded as the big-endian number min(x, N-x), from 1 to (N-1)/2. The
// sign is factored out because -1 has a known order in Z_N*. Otherwise, both y and -y would have a proof, and a leader
// could choose between them. Numbers that share a factor with N are also accepted, because finding one amounts to
// factoring N.
type Element [ElementSize]byte

// ErrElement means that the bytes are not the canonical encoding of a group element.
var ErrElement = errors.New("not a canonical group element")

// number converts e to an integer. It rejects 0 and values above (N-1)/2.
func (e Element) number() (*big.Int, error) {
	z := new(big.Int).SetBytes(e[:])
	if z.Sign() == 0 || z.Cmp(half) > 0 {
		return nil, fmt.Errorf("%w: want 1 to (N-1)/2", ErrElement)
	}
	return z, nil
}

// canonical returns the canonical element for z, where 0 < z < N.
func canonical(z *big.Int) (e Element) {
	if z.Cmp(half) > 0 {
		z = new(big.Int).Sub(modulus, z)
	}
	z.FillBytes(e[:])
	return e
}

// one is the group's identity.
var one = canonical(big.NewInt(1))

// wide is the number of keccak hashes that are concatenated and reduced to a group element. They have 256 bits more
// than N, so the bias is below 2^-255.
const wide = 9

// hashToElement maps the input to an element with no known roots or powers. It concatenates nine hashes of (tag, input,
// counter), reduces them modulo N and normalizes the sign.
func hashToElement(input types.Hash) Element {
	var b [wide * 32]byte
	for i := range wide {
		d := types.Keccak(tagElement[:], input[:], word(uint64(i)))
		copy(b[32*i:], d[:])
	}
	z := new(big.Int).SetBytes(b[:])
	return canonical(z.Mod(z, modulus))
}

// multiplier holds scratch space for modular multiplication.
type multiplier struct{ product, quotient big.Int }

// mul sets z to z·x modulo N.
func (m *multiplier) mul(z, x *big.Int) {
	m.product.Mul(z, x)
	m.quotient.QuoRem(&m.product, modulus, z)
}

// word encodes v as a 32-byte ABI word.
func word(v uint64) []byte {
	return binary.BigEndian.AppendUint64(make([]byte, 24, 32), v)
}
