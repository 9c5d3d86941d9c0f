// Package client is an operator's client for Cocoa relays (docs/internals/tiramisu.md, "Cocoa"). It uploads payloads
// and proposals, fetches payloads and namespaces, and subscribes to the shares and proposals that relays push. A
// document is an encoded payload with its namespace table (package wire).
//
// Relays are not trusted. A payload is verified by re-encoding it, and a namespace or share by its proof, either here
// or in the data availability layer. A dishonest relay can therefore only cause delays, and is then used less.
//
// Reads are hedged. If a relay fails or does not respond within the hedge delay, the next one is tried too, and the
// first valid response wins. After a failure, the client backs off from that relay exponentially and then tries it
// again. If all relays are in backoff, calls return ErrNoRelay immediately, so that the caller can use its peers
// instead.
//
// A Client is safe for concurrent use. Its goroutines end with Run, or with the call that started them.
package client
