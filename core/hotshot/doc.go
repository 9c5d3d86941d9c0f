// Package hotshot is the machine: HotStuff-2's two-chain with timeout certificates that justify, fallback eras that
// need no synchrony, and epochs with changing committees (docs/protocol.md). Step takes one verified input and returns,
// in order, what must be done. It decides, and does nothing: no goroutine, clock, disk, socket or key. The same inputs
// give the same effects on every machine. The operator's loop owns it and is its only caller; core/sim runs the same
// code against the worst network there is.
//
// The rules, and where each stands:
//
//	R1  Enter.    A QC or TC for v: current view becomes v+1; relay the TC once; timer tau.
//	              A later era only with its coin.                                          pacemaker.go
//	R2  Propose.  Leader of v, once, recorded before signing: justify with QC(v-1), or with
//	              the high QC and TC(v-1).                                                 propose.go
//	R3  Vote.     To the proposer and to who leads next, iff safe, own shares on disk, header
//	              valid; over long lines to everybody; in a large committee up a tree. The leader
//	              of v broadcasts QC(v) when no proposal of v+1 comes within tau/2, or by 7/8 of its view.
//	                                                           votes.go, safety.go, route.go
//	R4  Timeout.  After tau: never again vote <= v; broadcast, and again every tau, with
//	              certificate, last TC and coin.                                           pacemaker.go
//	R5  Join.     Timeouts of blocking weight: time out too. Of quorum weight for one view:
//	              form the TC and broadcast it.                                            pacemaker.go
//	R6  Commit.   Certificates of b and of its child at consecutive views, one era and epoch:
//	              b and its ancestors are final.                                           safety.go, forks.go
//	R7  Escalate. Four failed views; 20 tau without a commit or a certified transaction left
//	              out for 3n/2 views, where others say the same; or era timeouts of blocking
//	              weight: sign an era timeout, and nothing more in the era.                escalate.go
//	R8  Fall back on an FTC; a recorded lane certificate waits for the coin of its era before
//	              a later era is entered.                                                  escalate.go, coin.go
//	R9  Lanes.    Everybody proposes F(i,1) on its high QC with the FTC, then F(i,2); one vote
//	              a lane and height.                                                       lanes.go
//	R10 Coin.     Lanes of quorum weight are done: release the share; everything is sent again
//	              every tau until the coin.                                                lanes.go, coin.go
//	R11 Exit.     The elected lane's certificate becomes the high QC; commit by R6; give view 0
//	              of the next era up.                                                      coin.go
//	R12 Hand-over. Closing blocks certify the last block of an epoch; whatever pair proves it,
//	              it is one certificate, (e+1, 0, 0, 0). Roots fix tables, a delay function the
//	              leaders' seed.                                              epochs.go, roots.go, agenda.go
//	R13 Root.     A voter reads the root's stake table from Ethereum itself. In a lane, a root may
//	              keep the current table instead, so that the era ends without Ethereum.   roots.go, laneroot.go
//	5   Leaders:  a chain suspends those whose views it skipped, until it shows their vote. leaders.go, reinstate.go
//	7   Lost record: observe, and sign again only where the key cannot have signed.        recovery.go
//	8   Evidence: E1, E2, E3, by messages and by certificates.                             evidence.go
//
// Persist before Sign, Sign before Send: Step puts one Persist in front of the signatures that it protects, and sends a
// message only when its signature has come back as Signed. After a restart the same statements may be signed again; the
// record refuses others (Record.Covers). A hand-over is persisted in the step that completes or receives it, and from
// then on nothing of the epoch before is signed.
//
// Between epochs. When the last block of an epoch is final the machine asks for the next committee (Open) and does
// nothing but catch up until Opened. What a chain fixed about coming epochs travels with every block as its Agenda. A
// beacon output in a header belongs to the oldest epoch that lacks one. One that is not in an epoch's committee
// observes it.
//
//   - At the root, the leader chooses the L1 block first, reads the table there, and proposes when it is read. A voter
//     reads the table itself and holds its vote until then. It never votes for a root with a different table. A root
//     that names table zero keeps the current table, with its expiry. That happens if there is too little stake on L1,
//     and in a fallback era, which must end without Ethereum (Rule R13, laneroot.go).
//   - At the end, whoever finishes L (by L and c1 at consecutive views, or by a later pair of closing blocks when a
//     view failed in between) makes the hand-over, *persists its record in e+1*, and from there on signs nothing of e.
//     Then it makes the committee of e+1 known (table by commitment, seed from the agenda) and begins. Whoever receives
//     a hand-over does the same, first fetching L and its ancestors when it lacks them. A crash in between finds the
//     hand-over in the record, and asks again for what is missing.
//   - Behind. A message of an epoch whose table is not known is either read for the hand-over that it carries, or makes
//     the node ask for the next one, once in tau. Away for k epochs is k times: hand-over, blocks, committee. Whoever
//     still speaks in the epoch before is answered with the hand-over, once in tau.
//   - An operator that learns the coin of its era merges the elected lane's certificate into its high QC *in the write*
//     that enters era s+2, with the timeout for view 0. Its vote for height 2 of that lane binds its timeouts (E3) from
//     the same moment on; votes for other lanes' height 2 never do.
//   - Skipping: with no lane certificate recorded, a later coin is taken at once. With one, the coin of its own era
//     comes first. Both are safe to lose messages in: everything is re-sent every tau until the coin.
//   - Lanes carry everything that leaders' blocks carry, roots and closing blocks included. A pair of closing blocks in
//     the elected lane is a hand-over, which then carries the coin.
//
// The coin is dealt by the epoch's operators in the epoch before, and named by one header of it (roots.go); without
// one, lanes are drawn from a seed that everybody knows, and asynchronous liveness against an adaptive scheduler is not
// claimed (coin.go). Certificates of an era whose coin a signing node lacks are not kept: its own messages, sent again
// every tau, are answered with the coin. Who signs nothing follows them at once.
//
// Idle chains. A leader with nothing to order holds its proposal, but only while no block with transactions waits for
// its certificates: such a block gets two more views at once, and so does the last block of an epoch. A held proposal
// goes out empty shortly before tau/2, when the leader before would broadcast its certificate.
//
// Bounds. Votes: one statement opened by each sender and four signatures under each, 64 views ahead. Proposals: four a
// slot. Orphans: 16,384. L1 blocks: 8,192. Stake tables asked for: 64. A step costs time linear in the committee at
// most, except that a Decide or a long fetch is linear in its blocks, and that a timeout is compared with the
// certificates of 256 views.
//
// Mutants. The predicates of the rules stand in a struct of functions (ruleset) that New fills with the rules; the
// package's tests, and nobody else, can put a broken one in its place (export_test.go) and demand that a story or the
// simulator finds it.
package hotshot
