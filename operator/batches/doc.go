// Package batches implements the storage and networking of the reliable mempool (docs/adr/0005-reliable-mempool.md).
// Its data structures are in core/mempool/batch. It groups accepted transactions into batches, distributes them,
// collects their certificates, and resolves the batch references in proposals.
//
// Every other operator of the epoch writes a batch to disk, syncs it, and responds with its signature. A quorum of
// signatures forms a certificate, which is announced to all operators. The transactions then survive the loss of the
// operator that accepted them. Any leader can order them, and operators stop voting for a leader that omits them for
// too long (R7(c), see Exchange.Waiting). Exchange.Propose never orders a transaction twice.
//
// On fast links, the author sends the whole batch to every operator. On slow links, it sends erasure-coded pieces,
// which the operators forward to each other (docs/adr/0019-two-hop-batches.md, and package operator/internal/twohop).
// In both cases, an operator only signs once it has the whole batch on disk. On slow links, a leader may propose a
// batch before its certificate exists, unless such batches have recently delayed a view.
//
// A batch is only accepted from its author, and must pass the checks of core/mempool/batch. Fetched batches are checked
// against their digests. Each author has a quota, which bounds memory and disk use, and concurrent work is limited too.
//
// A certificate from the batch's author is verified lazily and in batches. That happens before the batch is proposed,
// before its transactions are reported as omitted, and before one of them is rejected as a duplicate. Most batches are
// ordered first and need no pairing. The author of an invalid certificate is disconnected.
//
// Batches share append-only files and fsyncs, because a file per batch would cost 0.6 ms of CPU time. A file is never
// written again after an error or a restart, so a power failure or a full disk only loses batches that this node has
// not signed for.
//
// When an epoch's certificates expire, the transactions that were certified but not ordered return to every holder's
// mempool, and are batched again for the new committee. Several operators may do that at once, but each transaction is
// still ordered once. If an author crashes, its batch may be certified without its knowledge, and leaders still order
// it. After a restart, an author announces the certificates of its pending batches again.
//
// In an epoch with hubs, only they exchange batches, and more than half of them form a quorum (see Holders). Its
// batches expire whenever the hubs change, and so do those of the epoch before it (standin.go). Each draw of hubs
// therefore counts as an epoch in this package (see batch.Term).
//
// An Exchange is safe for concurrent use, and Run owns its goroutines. The caller provides the network, the mempool and
// the chain.
package batches
