// Package types defines the data types of the protocol (see docs/internals/protocol.md), such as ranks, slots, blocks,
// votes and certificates, together with their encodings.
//
// The package is the only implementation of two encodings. Digests (digest.go, block.go) are keccak256 hashes over
// abi.encode of static fields, so that a contract can recompute them. The test vectors in
// contracts/testdata/vectors.json keep Go and Solidity in agreement. The wire format (codec.go, wire.go) is a compact
// big-endian encoding with a version byte. It is canonical: decode(encode(x)) = x and encode(decode(b)) = b. Decoders
// check sizes before they allocate memory.
//
// The package does not verify anything. A decoded value is well-formed, but must not be trusted until package verify
// has checked it. The only dependency is the hash function, so any package can import this one. Values must not be
// modified after they have been shared.
package types
