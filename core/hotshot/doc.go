// Package hotshot implements the consensus protocol as a pure state machine. The protocol is HotStuff-2's two-chain
// commit with timeout certificates, plus an asynchronous fallback and epochs with changing committees.
// docs/internals/protocol.md is the specification, and comments cite its rules by number.
//
// [Machine.Step] takes one verified input and returns an ordered list of effects for the caller to perform. The machine
// uses no goroutine, clock, disk, socket or key, so the same inputs always give the same effects. The operator runs it
// against the real world, and core/sim runs it against a hostile simulated network.
//
// safety.go explains why two honest nodes never commit conflicting blocks. Read it first.
//
// # Where each rule is implemented
//
//	R1   enter a view            pacemaker.go
//	R2   propose                 propose.go, relay.go
//	R3   vote                    safety.go, header.go, votes.go, route.go
//	R4   time out                pacemaker.go, safety.go, relay_timeouts.go
//	R5   join a timeout          pacemaker.go, timeoutsum.go
//	R6   commit                  safety.go, forks.go
//	R7   time out an era         escalate.go, complaints.go, follow.go
//	R8   enter a fallback era    escalate.go, coin.go
//	R9   propose in lanes        lanes.go
//	R10  common coin             lanes.go, coin.go, roots.go
//	R11  leave a fallback era    coin.go
//	R12  epoch handover          epochs.go, roots.go, agenda.go
//	R13  epoch roots             roots.go, laneroot.go
//	R14  name the elected lanes  elected.go
//	R16  renew the stake table   renewal.go
//	     leader suspension       leaders.go, reinstate.go
//	     hubs and leaves         hubs.go, hubs_votes.go, hubs_timeouts.go, hubs_header.go
//	     fallback without hubs   gossip.go, gossip_sums.go, gossip_eras.go, gossip_coin.go, overdue.go
//	     dealings with hubs      offers.go
//	     lost safety record      recovery.go
//	     slashing evidence       evidence.go
//
// # Persist, then sign, then send
//
// Step places one [Persist] effect before the [Sign] effects that it protects. The machine sends a message only after
// the signature has come back as a [Signed] event. A crash at any point therefore leaves a safety record that covers
// every signature that may have left the process. After a restart, the machine may sign the same statements again, but
// never conflicting ones (see [Record.Covers]).
//
// # Epochs
//
// The parameters that the chain has fixed for coming epochs are stored with every block, as its [Agenda]. A node that
// is not in an epoch's committee observes that epoch.
//
//   - At the epoch root, the leader chooses an L1 block, reads the stake table at that block, and then proposes. Each
//     voter reads the table itself, and never votes for a root with a different table. A root that names table zero
//     keeps the current table and its expiry. That happens if there is too little stake on L1, or in a fallback era,
//     which must be able to end without Ethereum.
//   - The node that commits the last block of an epoch builds the handover. It persists a safety record for the next
//     epoch in the same step, and signs nothing of the old epoch afterward. It then requests the new committee with
//     [OpenEpoch], and only catches up until [EpochOpened] arrives. A node that receives a handover does the same,
//     after fetching any missing blocks. If it crashes in between, it finds the handover in its record.
//   - A message from an unknown epoch either carries a handover, or makes the node request the next handover. A node
//     that is k epochs behind repeats this k times. A peer that is still in the previous epoch is sent the handover.
//     Both happen at most once per view timeout.
//
// # Fallback eras
//
//   - When a node learns its era's coin, it merges the elected lane's certificate into its high QC. It does so in the
//     same write that enters the next era and records the timeout for view 0. From then on, its vote for the second
//     block of that lane binds its timeouts. Votes for the second blocks of other lanes never do.
//   - A node that has recorded a lane certificate needs the coin of its own era before it accepts a later coin. Other
//     nodes accept a later coin as soon as they know the lanes that their timeouts must name. Lost messages do no harm,
//     because every node resends its messages after each view timeout until it has the coin.
//   - A signing node drops certificates of an era whose coin it lacks. Its peers respond to its resent messages with
//     that coin. An observer follows such certificates immediately.
//   - Blocks in lanes can carry everything that other blocks can, including epoch roots and closing blocks. Two closing
//     blocks in the elected lane form a handover, which then includes the coin.
//   - The operators of an epoch deal its coin during the previous epoch, and one header names it. Without a dealt coin,
//     the lane is predictable, and there is no liveness guarantee against an adversary that schedules messages.
//
// # Idle chains
//
// A leader without transactions delays its proposal, and proposes an empty block shortly before half of the view
// timeout. It does not delay if an earlier block with transactions, or the last block of an epoch, still needs
// certificates to become final.
//
// # Memory and time limits
//
// Each sender can open one tally per slot and add four signatures to each tally, at most 64 views ahead. The machine
// retains 4 proposals per slot, 16,384 orphan blocks, 8,192 L1 blocks and 64 stake table requests. A step takes time
// linear in the committee size, with two exceptions: deciding or fetching is linear in the number of blocks, and a
// timeout is compared with the certificates of 256 views.
//
// # Mutation tests
//
// The safety predicates are fields of a ruleset. The tests of this package replace one at a time with a broken version
// (export_test.go), and require a scripted test or the simulator to detect it.
package hotshot
