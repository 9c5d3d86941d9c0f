// Package client lets a rollup submit transactions to the sequencer, read blocks and follow a namespace. It can verify
// the results against a trusted stake table, so the nodes that serve them do not need to be trusted.
//
// A Client sends requests to one or more nodes. It fails over to the next node if one is offline, lagging or returns
// invalid data. A typical rollup calls New and l1.Dial at startup, Client.Submit to send transactions, and
// Client.Follow to read its transactions in their final order. Methods that take a Verifier verify their results. The
// others return what the node sent.
//
// A Verifier checks this chain of commitments:
//
//	header fields ─► block hash ─► quorum certificate (R6) ─► payload commitment ─► namespace proof
//	                                                           └─► availability certificate, or
//	                                                               re-encoding the whole payload
//
// The last step is necessary because a namespace proof only shows that some bytes are under the commitment. A dishonest
// proposer can commit to data that is not a valid erasure codeword. The protocol treats such a payload as empty, and a
// bad-encoding proof is then the valid result. If the verifier has no certificate, no complete payload and no
// bad-encoding proof, it returns ErrNotYetKnown. See "Soundness certificate" in docs/internals/tiramisu.md.
//
// A Verifier starts from the latest checkpoint on Ethereum (package client/l1), or from a stake table in a file
// (TrustFile). This package does not connect to Ethereum. Clients and Verifiers are safe for concurrent use.
package client
