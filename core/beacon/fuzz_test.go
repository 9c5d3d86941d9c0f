package beacon

import (
	"bytes"
	"errors"
	"math/big"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// FuzzDecodeResult checks that any input that decodes is canonical, and that only the correct result verifies.
func FuzzDecodeResult(f *testing.F) {
	input, delay := types.Keccak([]byte("fuzz")), Squarings(20)
	good := evaluate(f, input, delay)
	f.Add(good.Encode())
	f.Add(Result{one, one}.Encode())
	f.Add(Result{canonical(half), canonical(half)}.Encode())
	f.Add(Result{}.Encode())
	f.Add([]byte{resultVersion})
	f.Fuzz(func(t *testing.T, b []byte) {
		r, err := DecodeResult(b)
		if err != nil {
			if !errors.Is(err, types.ErrMalformed) {
				t.Fatal(err)
			}
			return
		}
		if !bytes.Equal(r.Encode(), b) {
			t.Fatal("two encodings of one result")
		}
		if err := Verify(input, delay, r); (err == nil) != (r == good) {
			t.Fatalf("verify: %v", err)
		}
	})
}

// FuzzDecodeCheckpoint checks that any input that decodes is canonical and can be advanced. It recomputes the checksum
// so that the fuzzer reaches the code after that check.
func FuzzDecodeCheckpoint(f *testing.F) {
	e := start(f, types.Keccak([]byte("fuzz")), 40)
	for range 5 {
		b := e.Encode()
		f.Add(b[:len(b)-32])
		e = e.Advance(17)
	}
	f.Add([]byte{checkpointVersion})
	f.Fuzz(func(t *testing.T, body []byte) {
		sum := types.Keccak(body)
		b := append(bytes.Clone(body), sum[:]...)
		e, err := Decode(b)
		if err != nil {
			if !errors.Is(err, types.ErrMalformed) {
				t.Fatal(err)
			}
			return
		}
		if !bytes.Equal(e.Encode(), b) {
			t.Fatal("two encodings of one evaluation")
		}
		if e.delay > 1000 {
			return
		}
		if r, err := run(e, e.delay).Result(); err == nil && r != evaluate(t, e.input, e.delay) {
			t.Fatal("a false result verified")
		}
	})
}

// FuzzEvaluation compares complete evaluations with the slow reference implementation.
func FuzzEvaluation(f *testing.F) {
	f.Add([]byte("input"), uint16(1), uint16(1))
	f.Add([]byte{}, uint16(511), uint16(64))
	f.Fuzz(func(t *testing.T, seed []byte, delay, slice uint16) {
		d := Squarings(delay%4096) + 1
		input := types.Keccak(seed)
		r, err := run(start(t, input, d), Squarings(slice)+1).Result()
		if err != nil {
			t.Fatal(err)
		}
		if want := power(hashToElement(input), new(big.Int).Lsh(bigOne, uint(d))); r.Output != want {
			t.Fatalf("delay %d: output differs", d)
		}
	})
}
