package espressoapi

import (
	"encoding/hex"
	"testing"

	"github.com/consensys/gnark-crypto/ecc/bn254"

	"github.com/espresso-avs/espresso/core/bls"
)

// The arkworks encoding of the generator is known. Its negation differs only in the bit for y.
func TestCompressMatchesArkworks(t *testing.T) {
	const generator = "edf692d95cbdde46ddda5ef7d422436779445c5e66006a42761e1f12efde0018" +
		"c212f3aeb785e49712e7a9353349aaf1255dfb31b7bf60723a480d9293938e"
	_, _, g1, g2 := bn254.Generators()
	for _, last := range []string{"19", "99"} {
		key, err := bls.ParsePublicKey(bls.EncodeG1(&g1), bls.EncodeG2(&g2))
		if err != nil {
			t.Fatal(err)
		}
		if got := hex.EncodeToString(compress(key)); got != generator+last {
			t.Errorf("%s, want %s", got, generator+last)
		}
		g1.Neg(&g1)
		g2.Neg(&g2)
	}
}
