// Package chain reads Ethereum without trusting any single RPC provider.
//
// Each request is sent to several endpoints, and a quorum of them must return the same response. This applies to the
// finalized block (whose header is hashed locally), to contract calls at a block hash (EIP-1898), and to logs. An
// endpoint that returns false or truncated data, lags, hangs or serves a different chain is dropped. It is used again
// automatically once it responds correctly.
//
// Every finalized block must descend from the one that was reported before it. Otherwise, reads fail with ErrConflict.
// The package never sends transactions. It never prints an endpoint's path, query or password, because providers put
// API keys there.
//
// The operator, the aggregator, the slasher, package registry and the commands use it. A Chain is safe for concurrent
// use.
package chain
