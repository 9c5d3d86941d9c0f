// Package proposer builds the payloads that this node proposes. A transaction waits in the Pool (pool.go), and is
// either forwarded to the next leader (forwarder.go) or put into a certified batch. When this node leads, the composer
// selects the transactions (composer.go), the builder responds to the state machine (builder.go), and the disperser
// stores and sends the shares (disperser.go). If a transaction's path fails (overdue.go), it is also sent to one leader
// after another (resender.go).
//
// The composer fills a payload from an ordered list of sources, which include operators' duty transactions (duties.go),
// bundles that a builder pays for (space.go) and whole payloads from builders (buyer.go). One table says which source a
// view favors (priority.go).
//
// To avoid ordering a transaction twice, the proposer first determines what the proposal's ancestors contain
// (ancestors.go).
package proposer
