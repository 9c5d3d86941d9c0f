// Package availability distributes payloads among operators. It adds storage and networking to core/tiramisu
// (docs/internals/tiramisu.md and docs/internals/protocol.md, section 6).
//
// A payload passes through three steps:
//   - Dispersal: the leader encodes and stores the payload, and sends each operator its share with the proposal.
//   - Acceptance: an operator verifies its share and writes it to disk before it votes.
//   - Retrieval: after the block is final, each operator fetches the whole payload from a peer, or decodes it from any
//     k shards. It re-encodes the payload, compares the commitment, and stores it together with its own share, which
//     repairs a missing share.
//
// Peers are not trusted. A payload is accepted only if re-encoding it gives the commitment, and a share only if its
// proof verifies. Invalid data results in a *Refusal with a reason. Layer signs nothing and has no consensus logic.
//
// A Layer is safe for concurrent use. It limits the number of concurrent encodings, cores, and requests per payload,
// and callers wait for capacity until their context ends. No goroutine outlives the call that started it.
//
// If a block has a DA certificate, Retrieve requests the payload from its signers, and each operator starts with a
// different one. Otherwise it gets a small payload from the proposer, and a large one from shares, so that no operator
// uploads much more than one payload. By default, at most 8 requests to one operator are in flight.
//
// A node that is catching up calls RetrieveRange, which requests the payloads of many blocks at once. A node that keeps
// only its shares calls Reduce before it deletes a payload, and reads deleted payloads through a Reader.
//
// In an epoch with hubs, only the hubs have whole payloads, and requests follow the topology (see hubs.go, hubfetch.go
// and hubrecover.go). The payloads of lanes and overdue batches pass from neighbor to neighbor (see neighbors.go).
//
// While the committee is slow, the operators outside it download from each other (see upstream.go).
//
// A peer that sent invalid data is tried last for 1 second, and one that was too slow for 250 ms. The penalty doubles
// on each failure, and a valid response ends it. No peer is ever excluded, because all others may be needed if f of the
// stake is offline.
package availability
