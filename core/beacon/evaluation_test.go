package beacon

import (
	"bytes"
	"errors"
	"math/big"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func same(a, b Evaluation) bool { return bytes.Equal(a.Encode(), b.Encode()) }

// reload simulates a restart by encoding and decoding the evaluation.
func reload(t *testing.T, e Evaluation) Evaluation {
	t.Helper()
	b := e.Encode()
	if len(b) > MaxCheckpoint {
		t.Fatalf("checkpoint of %d bytes", len(b))
	}
	back, err := Decode(b)
	if err != nil {
		t.Fatalf("after %d squarings and %d rows: %v", e.done, e.rows, err)
	}
	if !bytes.Equal(back.Encode(), b) || back.done != e.done || back.rows != e.rows {
		t.Fatalf("after %d squarings and %d rows the checkpoint is another evaluation", e.done, e.rows)
	}
	return back
}

// The test saves and restores the evaluation after each number of squarings, and expects the same result every time.
func TestEvaluationResumesAtEverySquaring(t *testing.T) {
	testsize.Slow(t)
	input, delay := types.Keccak([]byte("resume")), Squarings(17*digit) // A power is stored at the last squaring.
	want := evaluate(t, input, delay)
	for stop := Squarings(0); stop <= delay; stop++ {
		e := start(t, input, delay).Advance(stop)
		if e.Done() != stop {
			t.Fatalf("%d squarings, want %d", e.Done(), stop)
		}
		got, err := run(reload(t, e), delay).Result()
		if err != nil || got != want {
			t.Fatalf("stopped after %d squarings: another result (%v)", stop, err)
		}
	}
}

// The test interrupts a longer evaluation, with several proof rows, at random points and restores it each time.
func TestEvaluationResumesAtRandomPoints(t *testing.T) {
	input, delay := types.Keccak([]byte("slices")), Squarings(digit*maxMarks+77)
	if delay.rows() != 2 {
		t.Fatalf("%d rows", delay.rows())
	}
	want := evaluate(t, input, delay)
	for seed := range uint64(2) {
		draw := rand.New(rand.NewPCG(seed, 0))
		e, inSquarings, inRows := start(t, input, delay), 0, 0
		for !e.Finished() {
			e = reload(t, e.Advance(1+Squarings(draw.Uint64N(6000))))
			if e.done < e.delay {
				inSquarings++
			} else if e.rows > 0 && !e.Finished() {
				inRows++
			}
		}
		if got, err := reload(t, e).Result(); err != nil || got != want {
			t.Errorf("seed %d: another result (%v)", seed, err)
		}
		if inSquarings < 3 || inRows < 1 {
			t.Errorf("seed %d stopped %d times in squarings, %d times in the proof", seed, inSquarings, inRows)
		}
	}
}

// Advance must not modify its receiver, and two evaluations that continue from the same state must be independent.
func TestEvaluationIsImmutable(t *testing.T) {
	base := start(t, types.Hash{3}, 200).Advance(20)
	before := base.Encode()
	left, right := base, base
	for range 10 {
		left, right = left.Advance(7), right.Advance(13)
	}
	if !bytes.Equal(before, base.Encode()) {
		t.Error("advancing changed the receiver")
	}
	if a, b := run(left, 5), run(right, 99); !same(a, b) {
		t.Error("two branches come to different ends")
	}
	if !same(base.Advance(0), base) {
		t.Error("no budget is work all the same")
	}
}

// Advance never exceeds its budget of squarings and does not start the proof in the same call. It computes at least one
// proof row per call, and leaves a finished evaluation unchanged.
func TestAdvanceRespectsBudget(t *testing.T) {
	e := start(t, types.Hash{4}, digit*maxMarks+1)
	if got := e.Advance(1000); got.Done() != 1000 {
		t.Errorf("%d squarings on a budget of 1000", got.Done())
	}
	e = e.Advance(MaxDelay)
	if e.Done() != e.Delay() || e.rows != 0 {
		t.Errorf("%d squarings and %d rows", e.Done(), e.rows)
	}
	if _, err := e.Result(); !errors.Is(err, ErrUnfinished) {
		t.Errorf("result without proof: %v", err)
	}
	if e = e.Advance(1); e.rows != 1 || e.Finished() {
		t.Errorf("%d rows on the smallest budget", e.rows)
	}
	if e = e.Advance(MaxDelay); !e.Finished() || !same(e, e.Advance(1)) {
		t.Error("not finished, or goes on afterwards")
	}
}

func TestDelayIsBounded(t *testing.T) {
	for _, d := range []Squarings{0, MaxDelay + 1, ^Squarings(0)} {
		if _, err := New(types.Hash{1}, d); !errors.Is(err, ErrDelay) {
			t.Errorf("delay %d: %v", d, err)
		}
	}
	if _, err := New(types.Hash{1}, MaxDelay); err != nil {
		t.Error(err)
	}
}

func TestResultFailsForZeroEvaluation(t *testing.T) {
	var e Evaluation
	if _, err := e.Result(); err == nil {
		t.Error("a result from nothing")
	}
	if _, err := e.Advance(100).Result(); err == nil {
		t.Error("a result from nothing, advanced")
	}
}

// If one bit of the current power or of a power that is stored for the proof is flipped, the evaluation must not return
// a result.
func TestResultDetectsBitFlips(t *testing.T) {
	e := start(t, types.Hash{5}, 2000).Advance(1001)
	wrongPower, wrongMark := e, e
	wrongPower.power[200] ^= 4
	wrongMark.marks = append([]Element(nil), e.marks...)
	wrongMark.marks[3][200] ^= 4
	for name, e := range map[string]Evaluation{"power": wrongPower, "mark": wrongMark} {
		if _, err := run(e, 4096).Result(); !errors.Is(err, ErrProof) {
			t.Errorf("wrong %s: %v", name, err)
		}
	}
	if _, err := run(e, 4096).Result(); err != nil {
		t.Errorf("nothing wrong: %v", err)
	}
}

// Every flipped bit and every missing byte must be detected.
func TestDecodeRejectsCorruptCheckpoint(t *testing.T) {
	b := start(t, types.Hash{6}, 100).Advance(50).Encode()
	for i := range b {
		bad := bytes.Clone(b)
		bad[i] ^= 1 << (i % 8)
		if _, err := Decode(bad); !errors.Is(err, types.ErrMalformed) {
			t.Fatalf("byte %d damaged: %v", i, err)
		}
		if _, err := Decode(b[:i]); !errors.Is(err, types.ErrMalformed) {
			t.Fatalf("%d bytes: %v", i, err)
		}
	}
}

// A state that no evaluation can reach must be rejected even if its checksum is correct.
func TestDecodeRejectsInconsistentCheckpoint(t *testing.T) {
	squaring := start(t, types.Hash{7}, 100).Advance(52)
	proving := squaring.Advance(48)
	finished := run(proving, 1)
	for name, c := range map[string]struct {
		from   Evaluation
		change func(*Evaluation)
	}{
		"another input":     {squaring, func(e *Evaluation) { e.input[0]++ }},
		"no delay":          {squaring, func(e *Evaluation) { e.delay = 0 }},
		"endless delay":     {squaring, func(e *Evaluation) { e.delay = MaxDelay + 1 }},
		"done beyond delay": {finished, func(e *Evaluation) { e.done++ }},
		"mark missing":      {squaring, func(e *Evaluation) { e.marks = e.marks[:len(e.marks)-1] }},
		"mark too many": {squaring, func(e *Evaluation) {
			e.marks = append(e.marks[:len(e.marks):len(e.marks)],
				one)
		}},
		"no marks":          {squaring, func(e *Evaluation) { e.marks = nil }},
		"power is not last": {squaring.Advance(4), func(e *Evaluation) { e.power = one }},
		"power zero":        {squaring, func(e *Evaluation) { e.power = Element{} }},
		"power above half": {squaring, func(e *Evaluation) {
			e.power = Element(bytes.Repeat([]byte{255}, ElementSize))
		}},
		"mark zero": {squaring, func(e *Evaluation) {
			e.marks = append(append([]Element(nil), e.marks[:2]...), make([]Element, len(e.marks)-2)...)
		}},
		"proof before its row": {proving, func(e *Evaluation) { e.proof = e.power }},
		"row before its time":  {squaring, func(e *Evaluation) { e.rows = 1 }},
		"too many rows":        {finished, func(e *Evaluation) { e.rows++ }},
		"proof zero":           {finished, func(e *Evaluation) { e.proof = Element{} }},
	} {
		e := c.from
		if _, err := Decode(e.Encode()); err != nil {
			t.Fatalf("%s: the original: %v", name, err)
		}
		c.change(&e)
		if _, err := Decode(e.Encode()); !errors.Is(err, types.ErrMalformed) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestResultCodecIsStrict(t *testing.T) {
	r := evaluate(t, types.Hash{8}, 64)
	b := r.Encode()
	if back, err := DecodeResult(b); err != nil || back != r || len(b) != ResultSize {
		t.Fatalf("%d bytes, %v", len(b), err)
	}
	negated := bytes.Clone(b)
	new(big.Int).Add(half, bigOne).FillBytes(negated[1 : 1+ElementSize])
	for name, bad := range map[string][]byte{
		"empty": nil, "short": b[:len(b)-1], "long": append(bytes.Clone(b), 0), "version": append([]byte{2}, b[1:]...),
		"above half": negated,
		"zeros":      append([]byte{resultVersion}, make([]byte, 2*ElementSize)...),
	} {
		if _, err := DecodeResult(bad); !errors.Is(err, types.ErrMalformed) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
