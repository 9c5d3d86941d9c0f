package beacon

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
)

// Output is the randomness beacon data that a block carries alongside the two hashes in its header. It includes the
// input, so that it can be verified on its own.
type Output struct {
	Input  types.Hash // Input is the VDF input, from Header.BeaconInput.
	Result Result
}

// OutputSize is the length of an encoded output.
const OutputSize = 32 + ResultSize

// Encode returns input ‖ encoded result, which is the value of Block.Beacon.
func (o Output) Encode() []byte { return append(o.Input[:], o.Result.Encode()...) }

// DecodeOutput decodes the result of Output.Encode, and returns types.ErrMalformed for any other input. It does not
// verify the proof.
func DecodeOutput(b []byte) (Output, error) {
	if len(b) != OutputSize {
		return Output{}, fmt.Errorf("%w: beacon output of %d bytes, want %d", types.ErrMalformed, len(b), OutputSize)
	}
	r, err := DecodeResult(b[32:])
	if err != nil {
		return Output{}, err
	}
	return Output{types.Hash(b[:32]), r}, nil
}
