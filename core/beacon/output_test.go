package beacon

import (
	"bytes"
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

func TestOutputVerifiesOnItsOwn(t *testing.T) {
	input := types.Keccak([]byte("output"))
	o := Output{input, evaluate(t, input, 64)}
	got, err := DecodeOutput(o.Encode())
	if err != nil || got != o {
		t.Fatalf("%v, %v", got.Input, err)
	}
	if err := Verify(got.Input, 64, got.Result); err != nil {
		t.Fatal(err)
	}
	got.Input[0] ^= 1
	if err := Verify(got.Input, 64, got.Result); !errors.Is(err, ErrProof) {
		t.Fatalf("another input: %v", err)
	}
	for cut := range OutputSize {
		if _, err := DecodeOutput(o.Encode()[:cut]); !errors.Is(err, types.ErrMalformed) {
			t.Fatalf("cut at %d: %v", cut, err)
		}
	}
}

func FuzzDecodeOutput(f *testing.F) {
	input := types.Keccak([]byte("fuzz"))
	f.Add(Output{input, evaluate(f, input, 8)}.Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if o, err := DecodeOutput(b); err == nil && !bytes.Equal(o.Encode(), b) {
			t.Fatal("two encodings of one output")
		}
	})
}
