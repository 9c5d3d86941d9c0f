package beacon

import (
	"errors"
	"fmt"
	"math/big"

	"github.com/espresso-avs/espresso/core/types"
)

// Result is the VDF output and its Wesolowski proof. One header per epoch commits to it.
type Result struct {
	Output Element
	Proof  Element
}

// ErrProof means that the output or the proof is incorrect for the input.
var ErrProof = errors.New("beacon proof does not verify")

// Verify checks that output = x^(2^delay), by testing whether π^l · x^(2^delay mod l) equals the output. It takes
// milliseconds regardless of the delay. Unless N is factored, only one result can pass for a given input and delay.
// Errors wrap ErrDelay, ErrElement or ErrProof.
func Verify(input types.Hash, delay Squarings, r Result) error {
	if err := delay.check(); err != nil {
		return err
	}
	if _, err := r.Output.number(); err != nil {
		return fmt.Errorf("read output: %w", err)
	}
	proof, err := r.Proof.number()
	if err != nil {
		return fmt.Errorf("read proof: %w", err)
	}
	x := hashToElement(input)
	l := challenge(x, delay, r.Output)
	rest := new(big.Int).Exp(big.NewInt(2), new(big.Int).SetUint64(uint64(delay)), l)
	base := new(big.Int).SetBytes(x[:])
	var m multiplier
	m.mul(base.Exp(base, rest, modulus), proof.Exp(proof, l, modulus))
	if canonical(base) != r.Output {
		return fmt.Errorf("%w: %d squarings from %s", ErrProof, delay, input.Short())
	}
	return nil
}

// ResultSize is the length of an encoded result.
const ResultSize = 1 + 2*ElementSize

// resultVersion is the first byte of an encoded result.
const resultVersion = 1

// Encode returns version ‖ output ‖ proof.
func (r Result) Encode() []byte {
	var w types.Writer
	w.U8(resultVersion)
	w.Raw(r.Output[:])
	w.Raw(r.Proof[:])
	return w.Bytes()
}

// DecodeResult decodes the output of Result.Encode without verifying the proof. It returns types.ErrMalformed for any
// other input, including elements that are not canonical.
func DecodeResult(b []byte) (Result, error) {
	r := types.NewReader(b)
	if v := r.U8(); v != resultVersion {
		r.Fail("unsupported beacon result version %d", v)
	}
	out := Result{Output: readElement(r), Proof: readElement(r)}
	if err := r.Finish(); err != nil {
		return Result{}, fmt.Errorf("decode beacon result: %w", err)
	}
	return out, nil
}

func readElement(r *types.Reader) (e Element) {
	r.Raw(e[:])
	if _, err := e.number(); err != nil {
		r.Fail("%v", err)
	}
	return e
}
