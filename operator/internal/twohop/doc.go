// Package twohop has the data structures for sending a batch of transactions to a committee in two hops
// (docs/adr/0019-two-hop-batches.md). The author erasure-codes the batch into pieces, and sends each piece to one
// operator. That operator forwards it to all others. Every operator then uploads about 1.5 bytes per byte of the batch,
// whatever the size of the committee.
//
// The author sends a Header with the Merkle root of all pieces over its authenticated connection, and each piece has a
// Merkle path. A forwarder can therefore withhold a piece, but cannot change it.
//
// Plan assigns pieces to operators, Encode creates them, and Buffers collects them with a limit for each author. Window
// limits how fast an author sends, and QueueShares how much a forwarder sends for it. The package does not use the
// network, the disk or a clock. Package operator/batches does that.
package twohop
