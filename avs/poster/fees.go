package poster

import "math/big"

// fees holds the EIP-1559 priority fee (tip) and fee cap, in wei per gas.
type fees struct{ tip, cap *big.Int }

// quote returns the fees for a new transaction. The fee cap is the tip plus twice the base fee, so that the transaction
// stays includable through about six consecutive full blocks.
func quote(base, tip *big.Int) fees {
	c := new(big.Int).Lsh(base, 1)
	return fees{tip: new(big.Int).Set(tip), cap: c.Add(c, tip)}
}

// replace returns the fees for a replacement transaction. Each is at least the value in want, and at least 10% above
// the value in sent, because pools reject a smaller increase.
func replace(sent, want fees) fees {
	return fees{tip: larger(raise(sent.tip), want.tip), cap: larger(raise(sent.cap), want.cap)}
}

// raise returns v * 1.1 rounded up, plus one.
func raise(v *big.Int) *big.Int {
	r := new(big.Int).Mul(v, big.NewInt(11))
	r.Add(r, big.NewInt(9)).Div(r, big.NewInt(10))
	return r.Add(r, big.NewInt(1))
}

// within caps the fees of a first attempt at limit, in wei per gas. It returns false if limit is below the base fee.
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
