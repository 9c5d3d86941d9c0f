package savoiardi

import "github.com/espresso-avs/espresso/core/tiramisu/simdhash"

//go:noescape
func runStepsAVX2(table *[256]factor, steps []step, rows [][]byte, width int)

func runSteps(steps []step, rows [][]byte, width int) {
	if !simdhash.LacksGFNI() || width%align != 0 {
		runStepsGeneric(steps, rows, width)
		return
	}
	runStepsAVX2(&factors, steps, rows, width)
}
