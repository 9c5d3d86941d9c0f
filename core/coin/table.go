package coin

import (
	"errors"

	"github.com/consensys/gnark-crypto/ecc/bn254"
	"github.com/consensys/gnark-crypto/ecc/bn254/fr"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
)

// ErrDealing is wrapped by every error for an invalid sharing of the coin's secret, and ErrToss by every error for
// invalid shares of a coin value.
var (
	ErrDealing = errors.New("invalid dealing")
	ErrToss    = errors.New("invalid coin toss")
)

// Table assigns the shares of an epoch's coin to its operators.
type Table struct {
	separator types.Hash // EIP-712 domain separator.
	epoch     types.Epoch
	keys      []*bls.PublicKey
	weights   []types.Weight
	split     Split
	owner     []types.OperatorIndex // owner[x-1] is the owner of share x.
	blocking  types.Weight
	draws     []types.OperatorIndex // See WithSample. It is nil if every operator may deal.
}

// NewTable returns the share assignment for an epoch. keys and weights must be in stake table order, and separator is
// the EIP-712 domain separator.
func NewTable(separator types.Hash, epoch types.Epoch, keys []*bls.PublicKey, weights []types.Weight) *Table {
	t := &Table{separator: separator, epoch: epoch, keys: keys, weights: weights, split: NewSplit(weights)}
	var total types.Weight
	for i, n := range t.split.Shares {
		total += weights[i]
		for range n {
			t.owner = append(t.owner, types.OperatorIndex(i))
		}
	}
	t.blocking = total/3 + 1
	return t
}

// Epoch returns the epoch in which the coin is used.
func (t *Table) Epoch() types.Epoch { return t.epoch }

// Enough reports whether the dealers, who contributed to the coin's secret, have more than a third of the stake, so
// that one of them is honest. In a table from WithSample, they need more than half of the draws instead.
func (t *Table) Enough(dealers types.Bitmap) bool {
	if t.draws != nil {
		return t.hasMostDraws(dealers)
	}
	var w types.Weight
	for i := range dealers.All() {
		if int(i) < len(t.weights) {
			w += t.weights[i]
		}
	}
	return w >= t.blocking
}

// Lagrange returns the Lagrange coefficients at 0 for the points xs, which must be distinct and nonzero.
func Lagrange(xs []uint64) []fr.Element {
	out := make([]fr.Element, len(xs))
	above, below := fr.One(), make([]fr.Element, len(xs))
	points := make([]fr.Element, len(xs))
	for i, x := range xs {
		points[i].SetUint64(x)
		above.Mul(&above, &points[i])
	}
	for i := range points { // Π_{j≠i} x_j/(x_j-x_i) = (Π x_j) / (x_i · Π_{j≠i} (x_j-x_i))
		below[i] = points[i]
		for j := range points {
			if j != i {
				var d fr.Element
				below[i].Mul(&below[i], d.Sub(&points[j], &points[i]))
			}
		}
	}
	for i, b := range fr.BatchInvert(below) {
		out[i].Mul(&above, &b)
	}
	return out
}

// eval evaluates a polynomial at x. The lowest coefficient comes first.
func eval(poly []fr.Element, x uint64) (y fr.Element) {
	var at fr.Element
	at.SetUint64(x)
	for i := len(poly) - 1; i >= 0; i-- {
		y.Mul(&y, &at).Add(&y, &poly[i])
	}
	return y
}

// scalars derives n scalars from seed. If seed is a hash of some data, the author of that data cannot choose them.
func scalars(seed types.Hash, n int) []fr.Element {
	out := make([]fr.Element, n)
	for i := range out {
		var wide [64]byte
		for half := range 2 {
			h := types.Keccak(seed[:], []byte{byte(half), byte(i >> 24), byte(i >> 16), byte(i >> 8), byte(i)})
			copy(wide[32*half:], h[:])
		}
		out[i].SetBytes(wide[:])
	}
	return out
}

var _, _, g1, g2 = bn254.Generators()
