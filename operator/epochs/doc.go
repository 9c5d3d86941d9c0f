// Package epochs provides the committee of each epoch to the consensus state machine (docs/internals/protocol.md,
// section 5). It reads stake tables from L1 for epoch roots (roots.go), and stores them by commitment
// (storedtables.go). It evaluates randomness beacons and has coins dealt. It opens an epoch once all of its parameters
// are fixed (epochs.go), and connects to its members (peers.go).
//
// Data from peers is never trusted. A stake table must match the commitment in a certified root, and a handover must
// carry valid certificates.
package epochs
