// Package batch is the reliable mempool as values (docs/adr/0005-reliable-mempool.md): transactions that an operator
// accepted are spread in batches before any leader proposes them, certified by operators of quorum weight that have
// them on disk, and ordered by reference.
//
// A batch is an ordered list of transactions of one author. Its certificate is an aggregate of Availability signatures
// over its digest. A reference names a batch and the transactions of it to leave out; a list of references resolves
// into the bytes of one payload and its namespace table, so commitment and namespace proofs mean what they always mean,
// and whoever holds the batches needs no upload. The Pool knows which batches wait, what a leader may propose without
// ordering a transaction twice, and which certified transactions have waited the longest (Rule R7(c)).
//
// It refuses batches that do not parse to their last byte, hold a transaction twice, or exceed their author's share of
// the room. It verifies no signature, knows no clock, disk or peer: operator/batches is its shell. Everything but the
// Pool is a pure function; one goroutine owns a Pool.
//
// # Bounds, and what counts
//
//   - A batch is laid out as a payload, at most 1 MiB and 8,192 transactions, with epoch, author and an ascending
//     number. Its digest is SHA-256 under a prefix that no commitment has: over its encoding, in which from protocol 2
//     on the transactions are replaced by SHA-256(0x04 ‖ run) of each run of 32 of their hashes, filled up with zeros.
//   - A certificate counts in its epoch and the next one. With any third of the stake lost or lying an honest operator
//     is left that serves the batch.
//   - References travel beside a proposal, unhashed, as the namespace table does: a voter resolves them, encodes, and
//     compares the commitment. What a leader invents there costs it its proposal.
//   - A leader leaves out what is decided, what stands in a block between the last one it has read and its parent, and
//     what an earlier reference has. It must know those blocks' transactions: it proposed, resolved or retrieved them,
//     or their leader said beside the proposal what it orders (eight bytes of each hash). On top of a block that it
//     does not know it proposes no transactions.
//   - A leader takes author after author, each author's batches in their order, and of a batch that does not fit the
//     part that does. Nobody signs for a transaction that no payload has room for: it would wait for ever, and Rule
//     R7(c) would give up era after era.
//   - Each author has its share of the room (512 MiB over n, at least 4 MiB; 256 batches).
package batch
