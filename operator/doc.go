// Package operator assembles an operator's node. It contains the configuration, the wiring of the components, and the
// view that the API serves. The fields in node.go list the components in the order in which parts.go creates them, and
// each component only uses earlier ones:
//
//	operator ─► consensus ─► proposer ─► epochs
//	    └───────────┴────────────┴─────────┴────► progress, store, availability, batches, p2p, …
//
// The node does not vote without its safety record, and only trusts messages that package verify has accepted. It holds
// no Ethereum key and never writes to Ethereum. It only serves blocks that are decided, retrieved and indexed.
//
// One goroutine owns the consensus state machine. All goroutines run in one errgroup, and stop when the context ends.
package operator
