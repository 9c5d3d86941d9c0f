// Package txindex tells which blocks may have a transaction, among all that a node keeps. It holds eight bytes of each
// hash with the height, the newest in memory and the others in sorted segments: files that are written once and later
// merged. A database's row a transaction costs ten times the processor and the disk.
//
// Its results are hints. The only caller, operator/store, confirms them with the rows of the database, from which the
// whole index can be rebuilt. A damaged segment is reported as ErrDamaged. The caller detects a lost segment by
// comparing Ranges with the blocks that it has.
//
// Bounds: recentLimit transactions in memory, and twelve bits of filter for each other one. A question costs one look
// at each segment's filter; of those there are seven of each size, and as many of the largest as it takes.
//
// An Index is safe for concurrent use. Questions go on while a segment is written.
package txindex
