package beacon

import (
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// Squarings counts squarings in the group, the unit of delay and of work.
type Squarings uint64

// MaxDelay is the maximum delay, which takes about a month on one core.
const MaxDelay Squarings = 1 << 40

const (
	maxMarks = 4096 // Maximum number of powers of x that are stored for the proof (1 MiB).
	// digit is the number of exponent bits that the proof handles per multiplication. It divides the distance between
	// the stored powers (marks).
	digit = 8
	chunk = 4096 // Squarings per math/big exponentiation, to amortize its setup cost.
)

// Errors for an invalid delay and for an incomplete evaluation.
var (
	ErrDelay      = errors.New("delay out of range")
	ErrUnfinished = errors.New("the evaluation is not finished")
)

// Evaluation is a VDF computation in progress. It first performs delay squarings, and then computes the proof row by
// row (see proof.go). It is immutable, and Advance returns the next state. It takes at most 1.1 MB.
type Evaluation struct {
	input types.Hash
	delay Squarings
	done  Squarings
	power Element   // x^(2^done)
	marks []Element // Stored powers x^(2^(i·stride)). Shared between evaluations and never modified.
	rows  uint64    // Number of proof rows computed so far.
	proof Element   // The partial proof after those rows.
}

// New starts an evaluation for the beacon input from a header. It returns ErrDelay unless 1 <= delay <= MaxDelay.
func New(input types.Hash, delay Squarings) (Evaluation, error) {
	if err := delay.check(); err != nil {
		return Evaluation{}, err
	}
	x := hashToElement(input)
	return Evaluation{input: input, delay: delay, power: x, marks: []Element{x}, proof: one}, nil
}

func (s Squarings) check() error {
	if s == 0 || s > MaxDelay {
		return fmt.Errorf("%w: %d squarings, want 1 to %d", ErrDelay, s, MaxDelay)
	}
	return nil
}

// Input returns the input of the evaluation.
func (e Evaluation) Input() types.Hash { return e.input }

// Delay returns the total number of squarings to perform.
func (e Evaluation) Delay() Squarings { return e.delay }

// Done returns the number of squarings performed so far.
func (e Evaluation) Done() Squarings { return e.done }

// Finished reports whether the VDF output and the proof are complete.
func (e Evaluation) Finished() bool { return e.done == e.delay && e.rows == e.delay.rows() }

// Advance performs up to budget squarings and returns the new state. Once all squarings are done, it instead computes
// as many proof rows as the budget covers, and at least one. A row costs at most 4,616 multiplications of about 1.4
// squarings each. A finished evaluation is returned unchanged. The final result does not depend on the budgets.
func (e Evaluation) Advance(budget Squarings) Evaluation {
	switch {
	case e.Finished() || budget == 0:
		return e
	case e.done < e.delay:
		return e.square(min(budget, e.delay-e.done))
	default:
		return e.prove(budget)
	}
}

// Result returns the output and its proof. It verifies them first, so that a hardware error is detected before the
// result is sent to peers. Errors wrap ErrUnfinished or ErrProof.
func (e Evaluation) Result() (Result, error) {
	if !e.Finished() {
		return Result{}, fmt.Errorf("%w: %d of %d squarings, %d of %d rows", ErrUnfinished, e.done, e.delay, e.rows,
			e.delay.rows())
	}
	r := Result{Output: e.power, Proof: e.proof}
	if err := Verify(e.input, e.delay, r); err != nil {
		return Result{}, fmt.Errorf("verify the locally computed result: %w", err)
	}
	return r, nil
}

// square performs n more squarings. It only normalizes the sign of the powers that it stores, because (-z)^2 = z^2.
func (e Evaluation) square(n Squarings) Evaluation {
	z := new(big.Int).SetBytes(e.power[:])
	exponent := new(big.Int)
	e.marks = slices.Clip(e.marks) // Makes the first append copy the shared slice.
	for stride := e.delay.stride(); n > 0; {
		k := min(n, chunk, stride-e.done%stride)
		z.Exp(z, exponent.Lsh(bigOne, uint(k)), modulus)
		e.done += k
		n -= k
		if e.done%stride == 0 && e.done < e.delay {
			e.marks = append(e.marks, canonical(z))
		}
	}
	e.power = canonical(z)
	return e
}

var bigOne = big.NewInt(1) // read only

// stride returns the number of squarings between two stored powers (marks): the smallest multiple of digit that needs
// at most maxMarks marks.
func (s Squarings) stride() Squarings { return digit * max(1, ceil(s, digit*maxMarks)) }

// rows returns the number of proof rows, which is the number of exponent digits between two stored powers of x.
func (s Squarings) rows() uint64 { return uint64(s.stride() / digit) }

// marksAt returns the number of stored powers (marks) that an evaluation has after done squarings.
func (s Squarings) marksAt(done Squarings) int {
	return int(min(done/s.stride()+1, ceil(s, s.stride())))
}

func ceil(a, b Squarings) Squarings { return (a + b - 1) / b }
