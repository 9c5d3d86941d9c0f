package main

import "testing"

func TestIsReportDueKeepsLongWaitsShort(t *testing.T) {
	for blocks, want := range map[uint64]int{1: 1, 270: 9, 100_800: 26} {
		lines, reported := 0, uint64(0)
		for remaining := blocks; remaining > 0; remaining-- {
			if isReportDue(reported, remaining) {
				lines, reported = lines+1, remaining
			}
		}
		if lines != want {
			t.Errorf("a wait of %d blocks prints %d lines, want %d", blocks, lines, want)
		}
	}
}
