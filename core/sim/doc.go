// Package sim is a deterministic world for the real machine (core/hotshot) and the real verification (core/verify):
// virtual time, and everything that a network, a disk and an adversary may do, drawn from one seed. The same seed gives
// the same trace.
//
// What happens in a schedule: messages are delayed, lost, doubled and reordered; the replicas are split into up to
// three parts, again and again, in half of the schedules with every view; clocks are wrong and jump; a replica crashes
// between any two effects and comes back with what was persisted, its unsynced writes lost; shares come late; some
// operators are twins, two replicas with one key, which makes them equivocate, hide and lie while each follows the code
// (Bano et al., Twins, 2020); a Byzantine machine may run in the twins instead. Epochs of sixteen blocks end while an
// L1 changes the stake tables; records are torn, disks are full, nodes are away for epochs; leaders are delayed for
// ever or bribed, so that fallback eras must do. After a time the network stabilises (GST) and everybody must decide
// new blocks.
//
// Each operator has its own Ethereum provider, which can go offline at any height, lag, and prune state and logs (see
// Provider). Starting with protocol 3, the chain must continue even while all providers are offline.
//
// What is checked, always: agreement; decided chains only grow, across restarts too; every decision carries a
// certificate that convinces an outsider (Rule R6); no closing block is decided, and each height stands in its epoch;
// the L1 block that a header names was final, and each epoch root fixes the table that the L1 has there (a root in a
// lane may keep the current table); all open an epoch with the same table and seed; an honest key never signs two
// things for one slot, never lies about its high rank (E1, E2, E3), and signs nothing of an earlier era after a later
// one; the durable record covers what is signed; what an honest replica sends verifies; an accusation never names an
// honest operator; a node with a torn record signs only when section 7 lets it; a quorum, each signer counted once,
// stands behind every timeout certificate that is relayed; no payload is ordered after its table expired; liveness
// after GST. Half of the seeds begin with the first protocol and half with the latest. With epochs, the former upgrade
// to the latest. Every other schedule has a dealt coin in epoch 0, where the product has a drawn one, so that short
// schedules meet both. A schedule ends with its first violation, and its seed replays it.
//
// When more than f operators are twins a fork is expected, and the merged transcripts of the honest replicas must
// convict blocking weight and nobody honest.
//
// Signatures are tokens that nobody in the model forges, or real BLS. Tests and `espresso sim` use the package; it is
// safe for one goroutine per World.
package sim
