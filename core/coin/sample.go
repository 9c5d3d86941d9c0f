package coin

import (
	"encoding/binary"
	"math/bits"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// sampleDraws is the number of draws that select the dealers of a sampled dealing. One third of the stake gets more
// than half of them with a probability of 0.56%, if it cannot choose the seed.
const sampleDraws = 48

// WithSample returns the same table for sampled dealings. The seed draws their dealers by stake, and must not have been
// known when the stakes were fixed. The shares are still those of all operators.
//
// Bribing the sample reveals the secret, so a sampled dealing must not be used as an encryption key. It has its own
// encoding version, which PublicOf and the original table reject.
func (t *Table) WithSample(seed types.Hash) *Table {
	out := *t
	out.draws = make([]types.OperatorIndex, sampleDraws)
	var total types.Weight
	cumulative := make([]types.Weight, len(t.weights))
	for i, w := range t.weights {
		total += w
		cumulative[i] = total
	}
	for k := range out.draws {
		random := types.Keccak([]byte("espresso/dealers"), seed[:], []byte{byte(k)})
		point, _ := bits.Mul64(binary.BigEndian.Uint64(random[:8]), uint64(total))
		i, _ := slices.BinarySearch(cumulative, types.Weight(point)+1)
		out.draws[k] = types.OperatorIndex(i)
	}
	return &out
}

// Sample returns the drawn dealers without repetitions, in the order of their first draws. It returns nil unless the
// table is from WithSample.
func (t *Table) Sample() (dealers []types.OperatorIndex) {
	for _, i := range t.draws {
		if !slices.Contains(dealers, i) {
			dealers = append(dealers, i)
		}
	}
	return dealers
}

// hasMostDraws reports whether the dealers have more than half of the draws.
func (t *Table) hasMostDraws(dealers types.Bitmap) bool {
	count := 0
	for _, i := range t.draws {
		if dealers.Has(i) {
			count++
		}
	}
	return 2*count > len(t.draws)
}

// IsSampled reports whether an encoded dealing is for a table from WithSample.
func IsSampled(raw []byte) bool { return len(raw) > 0 && raw[0] == versionSampled }

// version returns the encoding version of the table's dealings.
func (t *Table) version() uint8 {
	if t.draws != nil {
		return versionSampled
	}
	return version
}
