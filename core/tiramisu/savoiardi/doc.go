// Package savoiardi implements verifiable information dispersal (see docs/internals/tiramisu.md). It erasure-codes a
// payload into N shards, any k of which recover it, and commits to them with a Merkle tree. Each operator receives a
// share of consecutive shards in proportion to its stake, so any set with more than one third of the stake holds at
// least k shards.
//
// A share proves that the commitment covers its bytes, but not that the commitment is a valid encoding (a codeword).
// Recovery therefore re-encodes the payload and compares the commitments. If they differ, all nodes treat the payload
// as empty (ErrBadEncoding).
//
// Shards are hashed in 1 KiB chunks with SHA-256, so that L1 can verify a namespace with a precompile. The prefixes are
// 0x00 for leaves, 0x01 for nodes, 0x02 for the commitment and 0x03 for the namespace table. As in RFC 9162, an odd
// last node moves up a level unchanged. A proof for a range of leaves has at most two hashes per level.
//
// The callers are operator/availability, which adds parallelism, storage and networking, and core/tiramisu/payload,
// which builds namespace proofs. All work runs on the caller's goroutine. Expensive work is split into stripes of
// columns and ranges of shards, which the caller can run in parallel. A Params value is immutable and safe for
// concurrent use.
package savoiardi
