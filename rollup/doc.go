// Package rollup is the node of an EVM rollup on the sequencer. It downloads and verifies the rollup's namespace,
// derives blocks with the rules of package derive, executes them with unmodified go-ethereum, and serves Ethereum's
// JSON-RPC. It forwards the transactions that it receives to the sequencer, in batches that preserve their order.
//
// Nodes need no key and no permission. They agree because they read the same two chains.
//
//	latest, safe   derived from final sequencer blocks; a sequencer outage can still roll them back
//	finalized      covered by a checkpoint that Ethereum has finalized; never rolled back
//
// Node.Run starts one goroutine that owns the chain, and others that download sequencer blocks, read Ethereum and
// submit transactions.
package rollup
