// Package cases is the evidence store. It durably records slashing cases and their state: found, committed, revealed
// (sent to L1), included, final, or refused with a reason.
//
// The store is one append-only file. Each record has a version, a length and a checksum, and is synced to disk before
// Add or Mark returns. A case that has been announced therefore survives a crash. An incomplete record at the end of
// the file is dropped, but corruption before the end is an error that needs manual repair. A case is identified by its
// evidence ID, so reporting it twice has no effect.
//
// To prevent an offender from filling the disk, the store only keeps a few cases for each operator, epoch and kind of
// offense. The contract punishes only one of them anyway. If a case was first stored in a form that the contract cannot
// verify, it is replaced when individual signatures arrive.
//
// The store does not verify evidence, so callers must do that before adding it. Operator nodes use a store to serve
// evidence, and the slasher uses one as its work queue. A file lock limits each file to one process. All methods are
// safe for concurrent use.
package cases
