// Package slasher submits evidence of slashable offenses to Ethereum. It collects evidence from operators, verifies and
// stores it, simulates and sends the transaction, and tracks it until it is finalized. It then reports how much stake
// AllocationManager slashed.
//
// Anyone with an Ethereum account can run a slasher, because the contract only relies on the signatures in the
// evidence. The slasher verifies all evidence, and writes each case to the evidence store before it announces or sends
// anything. It does not send a transaction that would revert, and sends nothing at all unless broadcast is enabled. It
// only abandons a case after a permanent error. For example, it waits while EigenLayer is paused.
//
// The slasher subscribes to each operator's evidence stream, and also polls the operators for anything that it missed.
// One goroutine processes the evidence store. Offer is safe to call from any goroutine.
package slasher
