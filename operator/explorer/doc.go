// Package explorer computes the data for a node's web page, which is served under /v0/explorer.
//
// An Explorer summarizes the latest blocks. It works only on request, at most once per second, and in one goroutine at
// a time. The first request that finds the snapshot outdated builds a new one, and all other requests get the same
// encoded bytes. The cost therefore does not grow with the number of viewers, and consensus never waits for a viewer.
// Memory is bounded by the number of blocks and by the number of rows in their namespace tables.
//
// A Scanner reads payloads to list transactions, to decode rollup batches and to search for Ethereum hashes. Its work
// is limited per request and across all requests.
//
// The package only reads decided blocks, and stores nothing on disk.
package explorer
