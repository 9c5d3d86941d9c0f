package beacon

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"math/big"
	"math/rand/v2"
	"os"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// hexBytes is lower-case hex without a prefix.
type hexBytes []byte

func (h *hexBytes) UnmarshalText(b []byte) (err error) {
	*h, err = hex.DecodeString(string(b))
	return err
}

// modulusDigest is sha256 of the RSA-2048 modulus, encoded as 256 big-endian bytes.
const modulusDigest = "6ae9d033c1d76c4f535b5ad5c0073933a0b375b4120a75fbb66be814eab1a9ce"

type vector struct {
	Input, Element, Challenge, Output, Proof hexBytes
	Delay                                    Squarings
	OutputHash                               hexBytes `json:"output_hash"`
	ProofHash                                hexBytes `json:"proof_hash"`
	Seed                                     hexBytes `json:"seed_of_epoch_2"`
	Fallback                                 hexBytes `json:"fallback_seed_of_epoch_3"`
}

func vectors(t testing.TB) (n hexBytes, out []vector) {
	t.Helper()
	b, err := os.ReadFile("testdata/vectors.json")
	if err != nil {
		t.Fatal(err)
	}
	var file struct {
		Modulus hexBytes
		Vectors []vector
	}
	if err := json.Unmarshal(b, &file); err != nil {
		t.Fatal(err)
	}
	if len(file.Vectors) < 5 {
		t.Fatalf("%d vectors", len(file.Vectors))
	}
	return file.Modulus, file.Vectors
}

// run advances an evaluation in steps of slice squarings until it is finished.
func run(e Evaluation, slice Squarings) Evaluation {
	for !e.Finished() {
		e = e.Advance(slice)
	}
	return e
}

func start(t testing.TB, input types.Hash, delay Squarings) Evaluation {
	t.Helper()
	e, err := New(input, delay)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func evaluate(t testing.TB, input types.Hash, delay Squarings) Result {
	t.Helper()
	r, err := run(start(t, input, delay), 1<<20).Result()
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// power is a slow reference implementation that exponentiates with the full exponent.
func power(x Element, exponent *big.Int) Element {
	z := new(big.Int).SetBytes(x[:])
	return canonical(z.Exp(z, exponent, modulus))
}

// The modulus is checked against the digit count, digit sum and bit length that RSA Laboratories published, and against
// a hash of the value that other implementations use.
func TestModulusIsRSA2048(t *testing.T) {
	sum := 0
	for _, c := range modulus.String() {
		sum += int(c - '0')
	}
	if digits := len(modulus.String()); digits != 617 || sum != 2738 || modulus.BitLen() != 2048 {
		t.Errorf("%d digits with sum %d, %d bits", digits, sum, modulus.BitLen())
	}
	if n, _ := vectors(t); !bytes.Equal(n, modulus.Bytes()) {
		t.Error("the vectors have another modulus")
	}
	if got := hex.EncodeToString(digest(modulus.Bytes())); got != modulusDigest {
		t.Errorf("sha256 of the modulus is %s", got)
	}
	if modulus.ProbablyPrime(20) {
		t.Error("the modulus is prime: everybody knows the order")
	}
}

func digest(b []byte) []byte { d := sha256.Sum256(b); return d[:] }

// TestVectors compares every step with the output of an independent implementation, testdata/vectors.py.
func TestVectors(t *testing.T) {
	_, all := vectors(t)
	for _, v := range all {
		input := types.Hash(v.Input)
		x := hashToElement(input)
		r := evaluate(t, input, v.Delay)
		output, proof, seed, fallback := r.OutputHash(), r.ProofHash(), Seed(2, r.OutputHash()), FallbackSeed(3, input)
		for name, pair := range map[string][2][]byte{
			"element": {x[:], v.Element}, "challenge": {challenge(x, v.Delay, r.Output).Bytes(), v.Challenge},
			"output": {r.Output[:], v.Output},
			"proof":  {r.Proof[:], v.Proof}, "output hash": {output[:], v.OutputHash},
			"proof hash": {proof[:], v.ProofHash},
			"seed":       {seed[:], v.Seed}, "fallback seed": {fallback[:], v.Fallback},
		} {
			if !bytes.Equal(pair[0], pair[1]) {
				t.Errorf("delay %d: %s is %x, want %x", v.Delay, name, pair[0], pair[1])
			}
		}
	}
}

// The tested delays lie around every boundary in the proof: the size of an exponent digit, the size of the challenge,
// the distance between stored powers of x (marks), and their maximum number.
func TestEvaluationMatchesDirectExponentiation(t *testing.T) {
	input := types.Keccak([]byte("oracle"))
	x := hashToElement(input)
	for _, delay := range []Squarings{1, 7, 8, 9, 255, 256, 257, 263, 264, 265, 1024, 32768, 32769} {
		r := evaluate(t, input, delay)
		e := new(big.Int).Lsh(big.NewInt(1), uint(delay))
		if want := power(x, e); r.Output != want {
			t.Errorf("delay %d: output differs", delay)
		}
		if want := power(x, e.Quo(e, challenge(x, delay, r.Output))); r.Proof != want {
			t.Errorf("delay %d: proof differs", delay)
		}
	}
}

// An evaluation's memory must not grow with its delay, and its stored powers (marks) must cover all squarings.
func TestMarksAreBounded(t *testing.T) {
	for _, d := range []Squarings{1, 8, 9, digit * maxMarks, digit*maxMarks + 1, 1 << 30, MaxDelay - 1, MaxDelay} {
		n, stride := d.marksAt(d), d.stride()
		if n > maxMarks || stride%digit != 0 || Squarings(n-1)*stride >= d || Squarings(n)*stride < d {
			t.Errorf("delay %d: %d marks, %d apart", d, n, stride)
		}
	}
}

// transplant forges a result by choosing an output that fits the challenge of a different output. It only fails to
// verify because the challenge depends on the output.
func transplant(x Element, delay Squarings, other Element) Result {
	l := challenge(x, delay, other)
	rest := new(big.Int).Exp(big.NewInt(2), big.NewInt(int64(delay)), l)
	proof := canonical(big.NewInt(7))
	z := new(big.Int).Exp(new(big.Int).SetBytes(proof[:]), l, modulus)
	z.Mul(z, new(big.Int).Exp(new(big.Int).SetBytes(x[:]), rest, modulus))
	return Result{Output: canonical(z.Mod(z, modulus)), Proof: proof}
}

func negated(e Element) (out Element) {
	z := new(big.Int).SetBytes(e[:])
	z.Sub(modulus, z).FillBytes(out[:])
	return out
}

func element(z *big.Int) (out Element) {
	z.FillBytes(out[:])
	return out
}

// Only the correct VDF result for this input and delay may pass.
func TestVerifyRejectsForgeries(t *testing.T) {
	input, delay := types.Keccak([]byte("input")), Squarings(5000)
	good := evaluate(t, input, delay)
	x := hashToElement(input)
	squared := func(e Element) Element { return power(e, big.NewInt(2)) }
	flipped := func(e Element) Element { e[ElementSize-1] ^= 1; return e }
	n, above := element(modulus), element(new(big.Int).Add(half, big.NewInt(1)))
	for name, c := range map[string]struct {
		input types.Hash
		delay Squarings
		r     Result
		want  error
	}{
		"the result":          {input, delay, good, nil},
		"another input":       {types.Keccak([]byte("inputs")), delay, good, ErrProof},
		"shorter delay":       {input, delay - 1, good, ErrProof},
		"longer delay":        {input, delay + 1, good, ErrProof},
		"result of a shorter": {input, delay, evaluate(t, input, delay-1), ErrProof},
		"no delay":            {input, 0, good, ErrDelay},
		"endless delay":       {input, MaxDelay + 1, good, ErrDelay},
		"output squared":      {input, delay, Result{squared(good.Output), good.Proof}, ErrProof},
		"both squared":        {input, delay, Result{squared(good.Output), squared(good.Proof)}, ErrProof},
		"output flipped":      {input, delay, Result{flipped(good.Output), good.Proof}, ErrProof},
		"proof flipped":       {input, delay, Result{good.Output, flipped(good.Proof)}, ErrProof},
		"swapped":             {input, delay, Result{good.Proof, good.Output}, ErrProof},
		"identities":          {input, delay, Result{one, one}, ErrProof},
		"input for output":    {input, delay, Result{x, one}, ErrProof},
		"fits another output": {input, delay, transplant(x, delay, good.Output), ErrProof},
		"output negated":      {input, delay, Result{negated(good.Output), good.Proof}, ErrElement},
		"proof negated":       {input, delay, Result{good.Output, negated(good.Proof)}, ErrElement},
		"both negated":        {input, delay, Result{negated(good.Output), negated(good.Proof)}, ErrElement},
		"output zero":         {input, delay, Result{Element{}, good.Proof}, ErrElement},
		"proof zero":          {input, delay, Result{good.Output, Element{}}, ErrElement},
		"both zero":           {input, delay, Result{}, ErrElement},
		"output N":            {input, delay, Result{n, good.Proof}, ErrElement},
		"output above half":   {input, delay, Result{above, good.Proof}, ErrElement},
		"largest element":     {input, delay, Result{canonical(half), good.Proof}, ErrProof},
		"proof above half":    {input, delay, Result{good.Output, above}, ErrElement},
		"proof all ones": {input, delay, Result{good.Output, Element(bytes.Repeat([]byte{255}, ElementSize))},
			ErrElement},
		"result of a neighbor": {input, delay, evaluate(t, types.Keccak(input[:]), delay), ErrProof},
	} {
		if err := Verify(c.input, c.delay, c.r); !errors.Is(err, c.want) || (c.want == nil) != (err == nil) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

// Because the challenge prime is odd, negating a proof in Z_N* gives a valid proof for the negated output, and thus a
// second result for the same input. Elements therefore ignore the sign, so that both results have the same encoding.
func TestElementIgnoresSign(t *testing.T) {
	x := hashToElement(types.Hash{1})
	z := new(big.Int).SetBytes(x[:])
	minus := new(big.Int).Sub(modulus, z)
	if canonical(z) != canonical(minus) {
		t.Error("x and -x are two elements")
	}
	l := challenge(x, 9, x)
	lhs := new(big.Int).Exp(minus, l, modulus)
	if rhs := new(big.Int).Exp(z, l, modulus); lhs.Add(lhs, rhs).Cmp(modulus) != 0 {
		t.Error("(-x)^l is not -(x^l): the attack that the quotient stops would not exist")
	}
}

// Changing x, the delay or y must change the challenge, which is a 256-bit prime.
func TestChallengeBindsTheStatement(t *testing.T) {
	x, y := hashToElement(types.Hash{1}), hashToElement(types.Hash{2})
	seen := map[string]bool{}
	for _, l := range []*big.Int{challenge(x, 10, y), challenge(x, 11, y), challenge(y, 10, x), challenge(x, 10, x),
		challenge(y, 10, y)} {
		if l.BitLen() != challengeBits || !l.ProbablyPrime(40) || seen[l.String()] {
			t.Errorf("challenge %x", l)
		}
		seen[l.String()] = true
	}
}

// The top bits of hashed elements must be distributed like those of a uniform number below N/2, which is 0.78·2^2047.
func TestHashToElementIsUniform(t *testing.T) {
	const draws, bins = 4096, 16
	var counts [bins]int
	for i := range draws {
		var input types.Hash
		binary.BigEndian.PutUint64(input[:], uint64(i))
		x := hashToElement(input)
		z, err := x.number()
		if err != nil {
			t.Fatal(err)
		}
		counts[new(big.Int).Quo(z.Mul(z, big.NewInt(bins)), new(big.Int).Add(half, bigOne)).Int64()]++
	}
	chi, want := 0.0, float64(draws)/bins
	for _, c := range counts {
		chi += (float64(c) - want) * (float64(c) - want) / want
	}
	if chi > 37.7 { // Critical value for 15 degrees of freedom at the 0.1% level. The inputs are fixed.
		t.Errorf("chi-square %.1f over %v", chi, counts)
	}
}

// Seeds must differ by epoch and by output, and Seed must never equal FallbackSeed.
func TestSeedsDiffer(t *testing.T) {
	a, b := types.Keccak([]byte("a")), types.Keccak([]byte("b"))
	seen := map[types.Hash]bool{a: true, b: true}
	for _, s := range []types.Hash{Seed(2, a), Seed(3, a), Seed(2, b), FallbackSeed(2, a), FallbackSeed(3, a),
		FallbackSeed(2, b)} {
		if seen[s] {
			t.Errorf("seed %s twice", s)
		}
		seen[s] = true
	}
	r := Result{Output: one, Proof: one}
	if r.OutputHash() == r.ProofHash() {
		t.Error("an element has one hash as output and as proof")
	}
}

// Certificates for the same block with different signers must give different inputs.
func TestInputDependsOnWholeCertificate(t *testing.T) {
	f := rand.New(rand.NewPCG(1, 2))
	qc := &types.QC{Slot: types.Slot{Epoch: 1, View: 7}, Block: types.Hash{9},
		Sig: types.Signature{byte(f.Uint32() | 1)}}
	other := *qc
	other.Sig[1] = 1
	same := *qc
	if Input(qc) == Input(&other) || Input(qc) != Input(&same) {
		t.Error("the input does not follow the certificate")
	}
}
