//go:build !amd64

package savoiardi

func runSteps(steps []step, rows [][]byte, width int) { runStepsGeneric(steps, rows, width) }
