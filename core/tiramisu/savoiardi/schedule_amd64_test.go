package savoiardi

import "testing"

// Processors with AVX-512 also run what those without it do.
func TestStepsInNarrowerRegisters(t *testing.T) {
	defer func(was bool) { wide = was }(wide)
	wide = false
	TestStepsAreTheFieldsArithmetic(t)
}
