// Package sim is a deterministic simulator for the production state machine (core/hotshot) and message verification
// (core/verify). It runs in virtual time, and derives all behavior of the network, the disks and the adversary from one
// seed. The same seed always gives the same trace.
//
// # Faults
//
//   - Messages are delayed, lost, duplicated and reordered, and payload shares arrive late.
//   - The network is repeatedly split into up to three partitions. In half of the runs, this happens in every view.
//   - Clocks are skewed and jump.
//   - A replica can crash between any two effects, and loses its unsynced writes. Safety records get corrupted, disks
//     fill up, and nodes stay offline for several epochs.
//   - Some operators are twins: two replicas that share one key. They equivocate and withhold information even though
//     each runs the normal code (Bano et al., Twins, 2020). Twins can also run a Byzantine machine.
//   - Epochs of 16 blocks end while the stake on L1 changes.
//   - Leaders are delayed indefinitely or censor transactions, so that only fallback eras make progress.
//   - Twins time their timeouts, complaints and silences around epoch roots and handovers.
//   - Each operator has its own Ethereum provider, which can go offline at any height, lag, and prune state and logs
//     (see Provider). Starting with protocol 3, the chain must continue even while all providers are offline.
//   - With hubs, messages only travel along the epoch's topology, and twins can be drawn as hubs. A network can select
//     hubs, and return to the mesh. Gossip travels hop by hop, and twins can be gateways.
//
// After the global stabilization time (GST), the network is stable and every honest operator must finalize new blocks.
//
// # Invariants
//
//   - Honest replicas agree, and their finalized chains only grow, even across restarts.
//   - Every finalized block has a proof that a reader accepts, at the latest once the next epoch has begun (Rule R15).
//   - With Config.TimedFaults, every root renews the stake table unless its leaders are blocked (Rule R16).
//   - Closing blocks are never part of the chain, and every height is in the right epoch.
//   - The L1 block in a header was finalized. Each epoch root commits to the stake table at that L1 block, except that
//     a root in a lane may keep the current table. All replicas open an epoch with the same table and seed.
//   - An honest key never signs two messages for one slot, never under-reports its high QC (offenses E1, E2 and E3),
//     and never signs in an earlier era after a later one.
//   - The persisted safety record covers every signature. A node with a corrupt record only signs after it has
//     recovered.
//   - Every message from an honest replica verifies, and no honest operator is ever accused.
//   - Every relayed timeout certificate has a quorum of distinct signers.
//   - No payload is ordered after its stake table has expired.
//   - An epoch has hubs exactly if they were selected for its size. An honest replica then only sends to its peers.
//   - The chain makes progress after GST. With hubs, that assumes that groups with a quorum each have a working
//     gateway.
//   - With hubs, only drawn operators propose in lanes, and an era only ends after half of the stake has complained.
//
// A run ends at its first violation, and its seed reproduces it. If twins hold more than one third of the stake, a fork
// is expected. The messages that honest replicas received must then prove offenses by more than one third of the stake,
// and by no honest operator.
//
// Half of the seeds begin with the first protocol and half with the latest. If epochs are enabled, the former upgrade
// to the latest. Every second seed has a dealt coin in epoch 0, unlike production, so that short runs cover both kinds
// of coin. Signatures are either cheap tokens that no simulated party forges, or real BLS signatures.
//
// Tests and `espresso sim` use this package. Each Simulation runs on a single goroutine.
package sim
