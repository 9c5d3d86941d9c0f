// Package doppelganger extends slashing protection to the cases that the vault cannot detect, because it only knows its
// own signatures: another machine with the same key, and a safety record that is outdated or lost.
//
// A Check runs at every start, before the node signs. It asks peers what they have seen from this key. If they have
// seen more than the record contains, the record is an old copy and must not be used.
//
// A Detector watches for signatures that another instance makes with this node's key, for example a second machine or
// an attacker. It listens for a while before the node starts signing, and continues afterward. Detection is best
// effort, because an instance that has not signed yet is invisible.
//
// A Recovery determines how far a key with a lost record may have signed, so that it can resume beyond that point
// (docs/internals/protocol.md, section 7). It cannot rely on what peers have seen from the key, because the key's last
// messages may only have reached nodes that are now offline. It relies on how far the peers have signed themselves.
// Entering an era requires a certificate from a quorum in the previous era, and entering an epoch requires a handover
// from a quorum in the previous epoch. The answers of a quorum therefore bound the key's last era (see Tally.Max).
// Peers that have lost their own record do not count.
//
// The vault then rejects everything up to that bound. The key resumes signing in era 2 or later of the next epoch, or
// in the epoch after that.
//
// In a network with hubs, a node cannot reach a quorum. It first follows the chain to find its current hubs, and the
// Check relies on their proofs. A block that was certified after the loss of a record replaces the answers
// (docs/internals/hubs.md).
//
// The package only receives verified messages, and takes no action itself. The node either stops, or passes the result
// to the vault and the state machine. Listener and Tally are not safe for concurrent use. Detector and SeenRanks are.
package doppelganger
