package savoiardi

import "testing"

// The test forces the AVX2 code, so that it is also covered on processors with AVX-512.
func TestStepsInNarrowerRegisters(t *testing.T) {
	defer func(was bool) { wide = was }(wide)
	wide = false
	TestStepsAreTheFieldsArithmetic(t)
}
