// Package cocoa implements the relay of the Tiramisu data availability layer (docs/internals/tiramisu.md, "Cocoa"). A
// relay is an untrusted, content-addressed HTTP server that anyone can run.
//
// A leader uploads its payload once. The relay encodes it, rejects it if the commitment differs, and pushes each
// subscribed operator its share. The leader's upload therefore does not grow with the committee. The relay also caches
// documents, which are encoded payloads with their namespace tables, and serves them and namespace proofs to anyone. It
// supports range requests, ETags and immutable caching.
//
// Operators log in with their BLS keys to upload or subscribe (admission.go). Readers verify all data against its
// commitment. The relay has no key and signs nothing, and losing it only increases latency.
//
// Every request is limited in size, time and memory, and is rate limited by client address or by operator (limits.go).
package cocoa
