// Package wire defines the messages between a Cocoa relay and its clients (docs/internals/tiramisu.md, "Cocoa"):
// documents, namespace proofs, the frames of the push stream, and the login.
//
// A document is an encoded payload with its namespace table. The commitment covers both, so the same bytes are
// uploaded, stored and downloaded. All encodings are canonical, and every length is checked before memory is allocated.
// This package does not verify data against commitments. Its functions are safe for concurrent use.
//
// # Encoding
//
// Numbers are big-endian, and sizes are in bytes.
//
//	document   version (1 byte, 1), rows (4), then for each row id (8), end (4), transactions (4); then the payload
//	stream     version (1), then frames of kind (1), length (4), body
//	           kind 0 heartbeat, 1 proposal,
//	           2 share: epoch (8), commitment (32), payload size (8), table hash (32), share
//
// # Login
//
// GET /v1/challenge returns {"relay", "challenge"}. The operator signs PeerAuth{keccak256("espresso cocoa relay\n" ‖
// url), epoch, expiry, challenge} with its BLS key, and posts {"operator", "epoch", "expiry", "challenge", "signature"}
// to /v1/sessions. It receives {"token", "expires"}, and sends "Authorization: Bearer <token>" for the next ten
// minutes. A signature works once and for one relay, and cannot be used to authenticate to an operator.
package wire
