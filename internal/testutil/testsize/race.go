//go:build race

package testsize

// Raced reports whether the race detector is enabled.
const Raced = true
