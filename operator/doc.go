// Package operator assembles an operator's node. It contains the configuration and the wiring of the components, which
// live in its subpackages. The fields of Node list them in the order in which New creates them. The main imports are:
//
//	operator ─► consensus ─► proposer ─► epochs
//	    └───────────┴────────────┴─────────┴────► progress, store, availability, batches, p2p, …
//
// The node does not vote without its safety record, and only trusts messages that package verify has accepted. It holds
// no Ethereum key and never writes to Ethereum. It only serves blocks that are decided, retrieved and indexed.
//
// One goroutine owns the consensus state machine. All goroutines run in one errgroup, and stop when the context ends.
package operator
