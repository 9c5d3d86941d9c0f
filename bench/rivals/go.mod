// The rivals of docs/internals/performance.md: a module of its own, so that the product's go.mod stays clean.
module github.com/espresso-avs/espresso/bench/rivals

go 1.26.8

replace github.com/espresso-avs/espresso => ../..

require (
	github.com/celestiaorg/rsmt2d v0.14.0
	github.com/crate-crypto/go-eth-kzg v1.5.0
	github.com/espresso-avs/espresso v0.0.0
)

require (
	github.com/bits-and-blooms/bitset v1.25.0 // indirect
	github.com/celestiaorg/merkletree v0.0.0-20210714075610-a84dc3ddbbe4 // indirect
	github.com/consensys/gnark-crypto v0.22.0 // indirect
	github.com/klauspost/cpuid/v2 v2.4.0 // indirect
	github.com/klauspost/reedsolomon v1.14.2 // indirect
	golang.org/x/crypto v0.57.0 // indirect
	golang.org/x/sync v0.24.0 // indirect
	golang.org/x/sys v0.48.0 // indirect
)
