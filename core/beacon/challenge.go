package beacon

import (
	"math/big"

	"github.com/espresso-avs/espresso/core/types"
)

// challengeBits is twice the security level. 128 bits would suffice for an interactive proof, but with Fiat-Shamir the
// prover can search for an output that gives a convenient challenge.
const challengeBits = 256

// rounds is the number of Miller-Rabin rounds in addition to the Baillie-PSW test. An attacker would have to find a
// hash that is composite and passes both, and no composite that passes Baillie-PSW is known.
const rounds = 20

// challenge returns the Fiat-Shamir prime for the statement y = x^(2^delay). It is the first prime among
// keccak256(statement, 0), keccak256(statement, 1), and so on, each with its highest and lowest bit set. The search
// takes about 90 candidates.
func challenge(x Element, delay Squarings, y Element) *big.Int {
	statement := types.Keccak(tagChallenge[:], word(uint64(delay)), x[:], y[:])
	l := new(big.Int)
	for i := uint64(0); ; i++ {
		d := types.Keccak(statement[:], word(i))
		d[0] |= 0x80
		d[len(d)-1] |= 1
		if l.SetBytes(d[:]).ProbablyPrime(rounds) {
			return l
		}
	}
}
