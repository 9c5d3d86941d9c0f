// Package txindex tells which blocks may have a transaction, among all that a node keeps. It holds eight bytes of each
// hash with the height, the newest in memory and the others in sorted segments: files that are written once and later
// merged. A database's row a transaction costs ten times the processor and the disk.
//
// What it says is a hint. Operator/store, its only caller, looks into the blocks' runs, which have whole hashes, and
// adds what no segment covers again after a start. So a segment that is lost or damaged costs time and nothing else:
// damage that a merge finds is an error of Add, and the next start mends it.
//
// Bounds: recentLimit transactions in memory, and twelve bits of filter for each other one. A question costs one look
// at each segment's filter; of those there are seven of each size, and as many of the largest as it takes.
//
// An Index is safe for concurrent use. Questions go on while a segment is written.
package txindex
