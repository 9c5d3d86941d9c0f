package savoiardi

import "github.com/espresso-avs/espresso/core/tiramisu/simdhash"

//go:noescape
func runStepsAVX2(table *[256]factor, steps []step, rows [][]byte, width int)

//go:noescape
func runStepsAVX512(table *[256]factor, steps []step, rows [][]byte, width int)

// wide selects AVX-512. It is a variable so that tests can also run the AVX2 code.
var wide = simdhash.HasAVX512()

func runSteps(steps []step, rows [][]byte, width int) {
	switch {
	case !simdhash.LacksGFNI() || width%align != 0:
		runStepsGeneric(steps, rows, width)
	case wide:
		runStepsAVX512(&factors, steps, rows, width)
	default:
		runStepsAVX2(&factors, steps, rows, width)
	}
}
