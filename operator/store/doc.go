// Package store is a node's persistent storage. It holds blocks, the decided chain, stake tables, handovers, shares,
// payloads, soundness certificates and the transaction index. It wraps Pebble in typed methods, and keeps large shares
// and payloads in separate files.
//
// # Durability
//
// Methods that are documented as durable return after an fsync, which concurrent callers share. Blocks and shares must
// be durable before a vote (docs/internals/protocol.md, section 6). All other writes become durable with the next
// durable write. A crash can only lose the most recent writes.
//
// # Formats
//
// Every record has a version byte and a decoder with size limits, and blocks are checked against their hash when they
// are read. A missing record is ErrNotFound. Only one process can open a directory at a time. Open migrates an older
// store to the current schema. It rejects a newer one with ErrSchema and leaves it unchanged
// (docs/running/upgrading.md).
//
// A payload that was assembled from batches is not copied. Its row refers to the batch files, which are hard-linked
// into the store's directory. These rows (version 3) are only written under protocol 2 and later, because older
// releases cannot read them.
//
// An operator that keeps only its shares calls Trim. It deletes old payloads, and moves what must be retained into a
// second series of files, so that the files in which payloads and batches arrived can be removed.
//
// # Damage
//
// Damage is handled in one of three ways (docs/operators/storage.md). A share or payload whose file is damaged counts
// as missing, and NextRepair lists it until the node has fetched it again. A damaged transaction index is rebuilt from
// the database. Damage to the database itself is a DamageError, and the user has to remove the directory. RunVerifier
// reads all data in the background, so that damage is found before the data is needed.
//
// # Concurrency
//
// All methods are safe for concurrent use, except that only one goroutine may call Decide.
package store
