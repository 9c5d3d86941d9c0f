// Package payload implements the contents of a block: the transactions of many rollups, grouped into namespaces (see
// docs/internals/tiramisu.md).
//
// A payload is the concatenation of its namespaces in ascending order of ID. A namespace is a list of transactions,
// each with a 32-bit big-endian length prefix. The namespace table (id, end, count) is part of the block rather than
// the payload, and the payload commitment covers it. Parsing a namespace stops after the number of transactions in its
// row or at the first invalid prefix, and ignores the remaining bytes. All readers therefore get the same transactions,
// even from a malicious proposer. CheckTable limits the total transaction count, and with it the cost of reading a
// payload.
//
// A namespace proof shows a rollup its complete namespace, or that the namespace is absent, using only the header and
// the table. It is only conclusive together with a soundness certificate (Availability signatures from more than one
// third of the stake), or after re-encoding the payload. See package savoiardi.
//
// All functions are pure and safe for concurrent use.
package payload
