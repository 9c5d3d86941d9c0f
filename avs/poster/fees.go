package poster

import "math/big"

// fees are the two EIP-1559 fields, in wei per gas.
type fees struct{ tip, cap *big.Int }

// quote is what a fresh transaction offers: twice the base fee, so that six full blocks in a row do not price it out,
// and the tip.
func quote(base, tip *big.Int) fees {
	c := new(big.Int).Lsh(base, 1)
	return fees{tip: new(big.Int).Set(tip), cap: c.Add(c, tip)}
}

// replace raises both fields to the quote, and by at least a tenth over what was sent: nodes drop a smaller rise.
func replace(sent, want fees) fees {
	return fees{tip: larger(raise(sent.tip), want.tip), cap: larger(raise(sent.cap), want.cap)}
}

// raise is v * 1.1 rounded up, plus one.
func raise(v *big.Int) *big.Int {
	r := new(big.Int).Mul(v, big.NewInt(11))
	r.Add(r, big.NewInt(9)).Div(r, big.NewInt(10))
	return r.Add(r, big.NewInt(1))
}

// within lowers a first offer to the budget per gas; false when even that does not carry the base fee.
func (f fees) within(limit, base *big.Int) (fees, bool) {
	if f.cap.Cmp(limit) <= 0 {
		return f, true
	}
	if limit.Cmp(base) < 0 {
		return fees{}, false
	}
	return fees{tip: smaller(f.tip, limit), cap: limit}, true
}

// farFrom reports whether either field is more than twice or less than half of the other's.
func (f fees) farFrom(other fees) bool {
	far := func(a, b *big.Int) bool { return larger(a, b).Cmp(new(big.Int).Lsh(smaller(a, b), 1)) > 0 }
	return far(f.tip, other.tip) || far(f.cap, other.cap)
}

func larger(a, b *big.Int) *big.Int {
	if a.Cmp(b) >= 0 {
		return a
	}
	return b
}

func smaller(a, b *big.Int) *big.Int {
	if a.Cmp(b) <= 0 {
		return a
	}
	return b
}
