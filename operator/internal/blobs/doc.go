// Package blobs is an operator's part in ordering blobs (docs/internals/blobs.md).
//
// As an author, the Service disperses a blob, collects a quorum's receipts, and waits until the reference is final
// (submit.go and collect.go). For every author, it stores shares within a quota and then signs receipts (receive.go).
// It deletes a share after it has read all blocks that could refer to it and found no reference, or at the end of the
// retention period (settle.go). It finds the shares that it lacks (scan.go and check.go), and computes them from those
// of other operators (repair.go). In an epoch with hubs, shares and receipts pass through those (hubs.go).
//
// The Store keeps each share in its own file, outside the node's database. A full disk is therefore only an error for
// one blob, and removing a damaged database loses no share.
package blobs
