// Package model is an exhaustive model checker for the rules in docs/internals/protocol.md. On small instances, it
// explores every message order, every choice of every leader, and a Byzantine third that signs anything. It shares no
// code with core/hotshot, and is an independent implementation that is small enough to explore completely. It checks
// the rules, while the simulator (core/sim) checks the production code.
//
// Only tests use this package. TestRules visits every state and expects no violation. TestMutants breaks one rule at a
// time and expects the corresponding invariant to fail. TestLayeredExplorationIsComplete checks the first reduction
// below against an explorer without reductions. See docs/internals/verification.md for how to run the larger instances.
//
// # States
//
// A state consists of the statements that the honest replicas have signed, and the certificates that follow from them.
// Byzantine replicas (one of four, or two of seven) sign anything at any time. With n = 4, a block is therefore
// certified as soon as two of the three honest replicas vote for it, and a timeout certificate can have any high rank
// that its honest signers allow. There are no leaders: in every view, two variants of every justifiable block are
// proposed, which is more than a Byzantine leader can do. There are no messages either: any replica may or may not know
// any existing certificate, which covers all reordering and loss.
//
// An instance starts with the views of era 0. It can continue with fallback era 1 and the views of era 2. The fallback
// era has both heights of two lanes: the elected lane, and one that represents all others. A second fallback era can
// follow, and so can the end of the epoch at a given height, with closing blocks, the handover and the views
// of the next epoch.
//
// These invariants are checked in every state:
//
//   - Of any two final blocks, one extends the other.
//   - Every endorsed certificate that ranks above a final block extends that block.
//   - There is at most one endorsed certificate per rank.
//   - No honest replica commits offense E1 or E3.
//   - The next leader can justify a block with any rank that a timeout in the new epoch reports.
//
// # Slashing
//
// The slashing tests explore coalitions that can fork: two of four replicas, and three or four of seven. They check
// that no honest replica commits an offense, and that more than one third of the replicas contradict one QC in every
// fork (slashing.go). A state records how many honest replicas can be in each block's QC and TC. The model counts
// only the members of the coalition that must be in both of two certificates, however it chooses the signers.
//
// The evidence is what a slasher reads: the lower of two conflicting commits, and the first block of the other branch
// that does not rank below it. Any two commits of the epoch in which the branches diverge must be enough. The larger
// instances stop at the first contradicted QC, so they only show that every fork has one.
//
// The property fails if timeouts name no elected lanes, if they only name the latest one, or if voters do not compare
// them (Rule R14). It also fails if the contract weighs the groups of a TC separately, if a slasher only gets
// checkpoints or no closing blocks, and with three mutants of the safety rules.
//
// # Proofs for readers
//
// A reader accepts all blocks of an epoch on seeing any QC of the next one, even from a lane that lost (Rule R15,
// proofs.go). Every such block must have been committed, and must not conflict with a final block. Readers accept a
// false block if the QC also proves anything of its own epoch, if the QC of a closing block or the commit of any lane
// is enough, or if replicas vote before the handover.
//
// With a coalition that can fork, the handover behind a false proof must convict more than one third of the replicas.
// The proof's own QC does not, so a slasher needs that handover.
//
// # Three exact reductions
//
//   - Order: a statement only depends on lower slots, and every replica signs in ascending order. Every order of events
//     therefore reaches the same sets of statements as slot order, which is the only one explored. An unordered search
//     finds the same 134,671 sets for three views, and the same 31,880 sets for an era timeout with lanes and a coin.
//   - Forgetting: a vote is dropped once its slot is over and its certificate has been recorded. A timeout is dropped
//     once the following view is over. No rule reads them after that.
//   - Symmetry: replicas with the same history are interchangeable, and so are the two blocks with the same slot and
//     parent. States are compared by two independent 64-bit hashes of their canonical form.
//
// # State space
//
//	                                                            states  widest layer  one core
//	n = 4, seven views                                         116,993        58,561       8 s
//	n = 4, nine views                                        3,151,925     1,618,350      44 s
//	n = 4, three views, fallback, two views                  1,056,939       417,703      29 s
//	n = 4, four views, fallback, two views                   8,045,393     3,096,650      92 s
//	n = 4, three views, fallback, four views                21,587,653    11,324,163    10.5 min
//	n = 4, two views, fallback, one view, epoch, three views   102,468        26,759     0.8 s
//	n = 7, six views                                           123,344        79,375      61 s
//
// Thirteen mutants are caught by two conflicting final blocks. UnendorsedLane violates Lock, and causes a fork in an
// instance with two more views. LaneTwoCounts violates Framing. HandOverByPair causes no fork but violates Progress,
// because a replica with a higher QC for a closing block reports a rank that no leader can justify a block with.
//
// # Leader election
//
// The safety rules do not depend on leaders, so the exploration has none. leaders.go separately models leader
// suspension (protocol 2) for every history of four blocks, with up to three skipped views before each block. The tests
// check that a quorum is always eligible, that every skipped view causes a suspension, that no operator is reinstated
// before its term ends, and that the next leader does not depend on a block's header. They also check that each mutant
// violates its invariant, and that core/committee elects the same leaders.
//
// # The fallback over gossip
//
// The exploration already covers the safety of docs/internals/gossip.md. A replica may time out an era at any time,
// which includes every rule about complaints. Any lane may stay empty, which includes every draw of lanes. The coin may
// be revealed at any time, which includes its timeout. Hubs and overdue batches only select leaders and payloads.
//
// Five small models check what the rules add for liveness. Each lists its invariants and its mutants:
//
//   - complaints.go: faulty replicas cannot end an era alone, or keep a stalled one from ending. It has 4 to 10
//     operators, lost messages and restarts. A replica that restarts before its aggregate arrives anywhere can stay
//     timed out alone, until the chain stalls or the epoch ends.
//   - lanes.go: dead lanes cannot block the coin, and every long run of eras has one with the lanes of all operators.
//   - redraw.go: failed hubs are replaced, and failures never use up the candidates.
//   - overdue.go: an omitted batch causes a complaint, and faulty authors cannot cause one. It has no restarts, and it
//     does not limit how often a batch loses to a higher priority. ADR 33 calculates that.
//   - backlog.go: faulty authors cannot make honest leaders miss the deadline of another round.
//
// The tests also compare the lanes and the candidates with those of core/committee.
//
// # What is not modeled
//
// The exploration omits payloads, clocks, timers, liveness, unequal stake, signatures, restarts, a third fallback era,
// committee changes at a handover, and header validity. The coin elects one of two otherwise identical lanes, and can
// be revealed at any time. Replicas have no current view. They may vote or time out in any view above their last one,
// which is more permissive than Rule R1.
package model
