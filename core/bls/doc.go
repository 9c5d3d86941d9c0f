// Package bls implements BLS signatures on BN254: public keys in both groups, signatures in G1 over 32-byte digests,
// aggregation and pairing checks.
//
// Digests are mapped to the curve by try-and-increment, exactly as in EigenLayer's BN254 library, so the same signature
// works in consensus, in the L1 light client and in the slashing contract. Every parsed point must have canonical
// coordinates, lie on the curve and in the subgroup, and not be the identity. Aggregation is only secure for keys with
// a proof of possession, which KeyRegistrar requires at registration (see docs/internals/eigenlayer.md).
//
// The package does not interpret digests, has no state and starts no goroutines. All values except AggregateKey are
// immutable and safe for concurrent use.
package bls
