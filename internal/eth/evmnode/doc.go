// Package evmnode runs go-ethereum inside the process, without peers or a consensus client. It provides a chain on
// disk, a transaction pool, and Ethereum's JSON-RPC over HTTP and WebSocket. The caller creates the blocks: the
// devnet's L1 builds them from the pool, and a rollup node derives them.
//
// The server has no method that administers the node or accesses its files, and it holds no key. An Endpoint restricts
// it further, so that it can be published. After a client has seen a receipt, it reads a state and a nonce that are at
// least as new, which go-ethereum alone does not guarantee.
package evmnode
