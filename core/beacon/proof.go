package beacon

import "math/big"

// The proof is x^q with q = 2^T div l. Since q has T bits, it is too large to store. Its digits b_k in base 2^digit are
// instead computed on the fly by long division:
//
//	b_k = 2^digit · (2^(T - digit·(k+1)) mod l) div l
//
// With the stored powers (marks) C_i = x^(2^(i·stride)), one multiplication handles a whole digit (Wesolowski, section
// 4.1). For k = i·rows + j:
//
//	x^q = Π_j (Π_i C_i^b_(i·rows+j))^(2^(digit·j))
//
// This is evaluated by Horner's rule over the rows j, highest first. Within a row, marks with the same digit value are
// multiplied into one bucket. The total is slightly more than T/digit multiplications, so the proof costs about a fifth
// as much as the squarings.

// buckets holds, for each value of an exponent digit, the product of the stored powers (marks) with that digit. A nil
// entry means one.
type buckets [1 << digit]*big.Int

// prove computes as many proof rows as the budget allows, and at least one.
func (e Evaluation) prove(budget Squarings) Evaluation {
	cost := Squarings(len(e.marks)) + 2*(1<<digit) + digit
	n := min(max(1, uint64(budget/cost)), e.delay.rows()-e.rows)
	p := newProver(e)
	acc := new(big.Int).SetBytes(e.proof[:])
	for range n {
		acc.Exp(acc, p.shift, modulus)
		p.row(acc, Squarings(e.delay.rows()-1-e.rows))
		e.rows++
	}
	e.proof = canonical(acc)
	return e
}

// prover holds the values that are shared by all rows in one call to prove.
type prover struct {
	multiplier
	delay, stride Squarings
	l, step       *big.Int // The challenge prime, and 2^stride mod l, which steps from one stored power to the next.
	shift         *big.Int // 2^digit
	marks         []*big.Int
}

func newProver(e Evaluation) *prover {
	p := &prover{delay: e.delay, stride: e.delay.stride(), l: challenge(hashToElement(e.input), e.delay, e.power),
		shift: new(big.Int).Lsh(bigOne, digit)}
	p.step = p.remainder(p.stride)
	for i := range e.marks {
		p.marks = append(p.marks, new(big.Int).SetBytes(e.marks[i][:]))
	}
	return p
}

// remainder returns 2^n mod l.
func (p *prover) remainder(n Squarings) *big.Int {
	return new(big.Int).Exp(big.NewInt(2), new(big.Int).SetUint64(uint64(n)), p.l)
}

// row computes row j of the proof. It multiplies acc by Π_i C_i^b_(i·rows+j), where C_i is the i-th stored power of x
// (mark) and b_k is the k-th digit of the proof's exponent. It iterates from the last mark whose digit can be nonzero
// down to the first, with one multiplication modulo l per mark. For later marks, the exponent of 2 would be negative.
func (p *prover) row(acc *big.Int, j Squarings) {
	low := digit * (j + 1)
	if low > p.delay || len(p.marks) == 0 {
		return
	}
	var b buckets
	i := (p.delay - low) / p.stride
	w := p.remainder(p.delay - low - i*p.stride)
	for t, q := new(big.Int), new(big.Int); ; i-- {
		t.QuoRem(t.Lsh(w, digit), p.l, q) // t is the digit, and q is only scratch space.
		p.put(&b, t.Uint64(), p.marks[i])
		if i == 0 {
			break
		}
		t.Mul(w, p.step)
		q.QuoRem(t, p.l, w)
	}
	p.fold(acc, &b)
}

func (p *prover) put(b *buckets, value uint64, mark *big.Int) {
	switch {
	case value == 0:
	case b[value] == nil:
		b[value] = new(big.Int).Set(mark)
	default:
		p.mul(b[value], mark)
	}
}

// fold multiplies acc by Π_v bucket_v^v. Instead of exponentiating, it multiplies by running products of the buckets,
// so that bucket v appears in v of them.
func (p *prover) fold(acc *big.Int, b *buckets) {
	run := big.NewInt(1)
	for v := len(b) - 1; v > 0; v-- {
		if b[v] != nil {
			p.mul(run, b[v])
		}
		p.mul(acc, run)
	}
}
