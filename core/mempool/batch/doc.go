// Package batch implements the data structures of the reliable mempool (see docs/adr/0005-reliable-mempool.md). An
// operator broadcasts the transactions that it accepts in batches, before any leader proposes them. A quorum of
// operators stores and certifies each batch, and leaders then order batches by reference.
//
// A batch is an ordered list of transactions from one author. Its certificate aggregates Availability signatures on its
// digest. A reference names a batch and the transactions to skip in it. A list of references resolves to an ordinary
// payload and namespace table, so commitments and namespace proofs work unchanged, and an operator that has the batches
// does not need to download the payload. The Pool tracks the pending batches, selects transactions that a leader can
// propose without ordering any twice, and reports the certified transactions that have waited longest (Rule R7(c)).
//
// The package rejects batches that do not parse completely, contain a duplicate transaction or exceed their author's
// quota. It does not verify signatures or use clocks, disks or peers. Package operator/batches does that. A Pool is not
// safe for concurrent use, and everything else is a pure function.
//
// # Limits and rules
//
//   - A batch has the layout of a payload, and holds at most 1 MiB and 8,192 transactions. It also has an epoch, an
//     author and a sequence number. Its digest is the SHA-256 hash of its encoding, with a prefix that no payload
//     commitment uses. Starting with protocol 2, the digest replaces the transactions with SHA-256(0x04 ‖ run) for each
//     run of 32 transaction hashes, padded with zeros.
//   - A certificate is valid in its own epoch and the next one. If any third of the stake is offline or Byzantine, an
//     honest operator can still serve the batch.
//   - References are sent alongside a proposal and are not hashed, like the namespace table. A voter resolves them,
//     encodes the payload and compares the commitment. If the references are wrong, the proposal gets no votes.
//   - A leader skips transactions that are finalized, that are in an ancestor block that it has not processed as
//     finalized yet, or that an earlier reference includes. It knows an ancestor's transactions if it proposed,
//     resolved or retrieved that block, or if that block's leader sent the first eight bytes of each transaction hash.
//     If it does not know an ancestor's transactions, it proposes none.
//   - A leader divides a payload's bytes between the authors, and takes each author's batches in sequence. If a batch
//     does not fit, it takes the part that does. Operators do not sign a batch with a transaction that is too large for
//     any payload, because that transaction would wait forever and Rule R7(c) would end every era.
//   - Each author has a quota of 256 batches and 512 MiB divided by the committee size, but at least 4 MiB.
package batch
