// Package evmnode is go-ethereum inside the process, without peers and without a consensus client: a chain on disk, a
// transaction pool, and Ethereum's JSON-RPC over HTTP and WebSocket. Whoever opens it makes the blocks: the devnet's L1
// from the pool, a rollup by deriving them.
//
// It offers nothing that changes the node, and holds no key. Whoever has seen a receipt reads a state and a nonce that
// are at least as new, which go-ethereum alone does not promise.
package evmnode
