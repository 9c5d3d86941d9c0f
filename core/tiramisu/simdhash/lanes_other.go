//go:build !amd64

package simdhash

const wide, halfWide, extended, galois = false, false, false, false

// sixteen is never called without wide.
func sixteen(*lanes, int) {}

// pair is never called without extended.
func pair(*[2][8]uint32, *byte, *byte, int) {}

// absorb and absorb4 neither.
func absorb(*[25][streams]uint64, *[streams]*byte, int) {}

func absorb4(*uint64, *[streams / 2]*byte, int) {}
