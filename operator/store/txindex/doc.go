// Package txindex finds the blocks that may contain a transaction. It stores the first 8 bytes of each transaction hash
// with the height. The newest entries are in memory, and the rest are in sorted segment files, which are written once
// and later merged. One database row per transaction would cost ten times as much CPU time and disk I/O.
//
// Its results are hints. The only caller, operator/store, confirms them with the rows of the database, from which the
// whole index can be rebuilt. A damaged segment is reported as ErrDamaged. The caller detects a lost segment by
// comparing Ranges with the blocks that it has.
//
// Memory holds up to recentLimit entries, plus 12 bits of Bloom filter for every other transaction. A lookup checks the
// filter of each segment. There are at most seven segments of each size, except for the largest size, whose number is
// unlimited.
//
// An Index is safe for concurrent use. Lookups continue while a segment is being written.
package txindex
