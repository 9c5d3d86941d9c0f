//go:build !amd64

package simdhash

const wide, halfWide, extended, galois = false, false, false, false

// sixteen is a stub that is never called, because this platform has no AVX-512.
func sixteen(*lanes, int) {}

// pair is a stub that is never called, because this platform has no x86 SHA extensions.
func pair(*[2][8]uint32, *byte, *byte, int) {}

// absorb and absorb4 are stubs that are never called, because this platform has neither AVX-512 nor AVX2.
func absorb(*[25][streams]uint64, *[streams]*byte, int) {}

func absorb4(*uint64, *[streams / 2]*byte, int) {}
