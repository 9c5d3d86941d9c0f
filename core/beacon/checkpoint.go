package beacon

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
)

// checkpointVersion is the first byte of a saved evaluation. It must change if the constant digit or maxMarks changes.
const checkpointVersion = 1

// MaxCheckpoint is the maximum size of a saved evaluation in bytes.
const MaxCheckpoint = 1 + 32 + 8 + 8 + ElementSize + 4 + maxMarks*ElementSize + 8 + ElementSize + 32

// Encode serializes the evaluation for storage, followed by a keccak256 checksum. The data is not secret. The checksum
// detects corruption but not tampering, so do not load another node's evaluation. If it has been tampered with, Result
// returns ErrProof.
func (e Evaluation) Encode() []byte {
	var w types.Writer
	w.U8(checkpointVersion)
	w.Raw(e.input[:])
	w.U64(uint64(e.delay))
	w.U64(uint64(e.done))
	w.Raw(e.power[:])
	w.U32(uint32(len(e.marks)))
	for i := range e.marks {
		w.Raw(e.marks[i][:])
	}
	w.U64(e.rows)
	w.Raw(e.proof[:])
	sum := types.Keccak(w.Bytes())
	w.Raw(sum[:])
	return w.Bytes()
}

// Decode restores an evaluation that Encode saved. If the data is invalid, it returns types.ErrMalformed, and the
// caller should start a new evaluation.
func Decode(b []byte) (Evaluation, error) {
	if len(b) < 32 || len(b) > MaxCheckpoint {
		return Evaluation{}, fmt.Errorf("decode beacon checkpoint: %w: %d bytes", types.ErrMalformed, len(b))
	}
	body, sum := b[:len(b)-32], b[len(b)-32:]
	r := types.NewReader(body)
	if types.Keccak(body) != types.Hash(sum) {
		r.Fail("checksum mismatch")
	}
	if v := r.U8(); v != checkpointVersion {
		r.Fail("unsupported beacon checkpoint version %d", v)
	}
	e := Evaluation{input: r.Hash(), delay: Squarings(r.U64()), done: Squarings(r.U64()), power: readElement(r)}
	e.marks = make([]Element, r.Count(maxMarks, ElementSize))
	for i := range e.marks {
		e.marks[i] = readElement(r)
	}
	e.rows, e.proof = r.U64(), readElement(r)
	if r.Err() == nil {
		if problem := e.inconsistent(); problem != "" {
			r.Fail("%s", problem)
		}
	}
	if err := r.Finish(); err != nil {
		return Evaluation{}, fmt.Errorf("decode beacon checkpoint: %w", err)
	}
	return e, nil
}

// inconsistent describes why e is not a state that an evaluation can reach. It returns "" if the state is consistent.
func (e Evaluation) inconsistent() string {
	if e.delay.check() != nil || e.done > e.delay {
		return fmt.Sprintf("%d of %d squarings", e.done, e.delay)
	}
	want := e.delay.marksAt(e.done)
	last := Squarings(want-1) * e.delay.stride()
	switch {
	case len(e.marks) != want:
		return fmt.Sprintf("%d marks after %d squarings, want %d", len(e.marks), e.done, want)
	case e.marks[0] != hashToElement(e.input):
		return "the first stored power does not match the input"
	case e.done == last && e.marks[want-1] != e.power:
		return "the last stored power does not match the current power"
	case e.rows > e.delay.rows() || e.rows > 0 && e.done < e.delay:
		return fmt.Sprintf("%d rows of the proof after %d of %d squarings", e.rows, e.done, e.delay)
	case e.rows == 0 && e.proof != one:
		return "the proof is set, but no rows have been computed"
	}
	return ""
}
