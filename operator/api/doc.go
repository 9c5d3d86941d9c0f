// Package api implements a node's HTTP API. It serves the rollup API under /v0, streams, finality proofs, the
// EigenLayer Node API, health checks and metrics. Paths, names and encodings match Espresso's public API wherever the
// meaning is the same. docs/openapi.yaml describes every route, and a test keeps it in sync with the code.
//
// The server only serves finalized blocks, which it reads through the Node interface. It does not trust clients, and
// limits body sizes, page sizes, request rates, connections, streams and durations. Every error response is {error,
// reason, hint}, with a reason from a fixed list. Internal errors are logged, and clients only see the reason
// "internal".
//
// Streams are newline-delimited JSON over HTTP, or WebSockets. They never skip a height, so a client can resume at the
// next height after a disconnect.
//
// A Server is safe for concurrent use. Serve stops it when its context ends.
package api
