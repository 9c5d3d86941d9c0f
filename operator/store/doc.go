// Package store keeps what a node must not lose and what it serves: blocks, the decided chain, stake tables and
// hand-overs, its shares, payloads, what is known of their soundness, and the index of transactions. It is Pebble
// behind typed methods, with large shares and payloads in files beside it; nobody else sees a key.
//
// What is durable when: Put methods whose comment says "durable" return after fsync (shares and blocks before a vote,
// docs/protocol.md, section 6); concurrent callers share one fsync. The others are ordered before every later durable
// write and lost with the power at most together with what followed.
//
// Every record has a version byte and a bounded decoder, and blocks are checked against their hash when they are read.
// A record that is absent is ErrNotFound. One process opens a directory at a time. Open migrates an older store to the
// current schema. It rejects a newer one with ErrSchema and leaves it unchanged (docs/upgrading.md).
//
// Damage is handled in one of three ways (docs/storage.md). A share or payload whose file is damaged counts as missing,
// and is listed by Repairs until the node has fetched it again. A damaged transaction index is rebuilt from the
// database. Damage to the database itself is a DamageError, and the user has to remove the directory. RunVerifier reads
// all data in the background, so that damage is found before the data is needed.
//
// A payload that was put together from batches is not copied: its row says where the batches' files have its bytes, and
// these files get a second name here. Such rows (version 3) are for chains of protocol 2 and later, whom no release can
// follow that does not read them.
//
// Files: doc, store (open, close, options), pebble, schema, migrate, keys (the key space), block, decide (the chain),
// epoch (tables, hand-overs), share, data (shares and payloads), bulk (the files of large ones), linked (files of
// others), soundness, unsynced, index and run (transactions; which blocks may have one is txindex's business), prune,
// record (encodings), damage, inspect, blobs, repair, reindex and verify (finding and repairing damage), metrics. All
// methods may be called concurrently; Decide has one caller.
package store
