// Package fair orders the transactions of a namespace by the time at which a quorum of operators received them. It is
// experimental, and adds no consensus rule.
//
// The protocol is Pompē (Zhang et al., "Byzantine Ordered Consensus without Byzantine Oligarchy", 2020), weighted by
// stake. It uses two kinds of sequencer transactions:
//
//   - A List holds users' transactions and a quorum's signatures. Each signature states when its signer received the
//     hash of the transactions. The latest of these times is the list's timestamp, so honest operators with more than
//     one third of the stake had the hash by then.
//   - A CutOff is a quorum's statement that the lists up to a time are final, provided that they reached the signers
//     within WindowMs after that time.
//
// At a cut-off, a Reader delivers the lists up to its time, sorted by timestamp. It ignores lists that are ordered
// after their cut-off. A leader that leaves out a list therefore only delays the cut-off, because every quorum has an
// honest operator that waits for that list.
//
// Fair ordering alone does not prevent front-running. An attacker can obtain timestamps for several transactions, read
// a later one, and then publish only the profitable one. docs/rollups/encryption.md explains how to combine it with
// encryption.
//
// The package does no I/O and reads no clock. The operators' side is in operator/internal/fairorder.
package fair
