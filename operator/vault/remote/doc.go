// Package remote runs the vault in a separate process or on a separate machine. `espresso signer run` holds the BLS key
// and the slashing protection database, and the operator's node holds neither.
//
// The server receives the full statement, never just a digest. It computes the digest itself, and applies its own
// slashing protection. If it signed digests, it could not tell which slot they belong to, and a compromised node could
// request two conflicting votes.
//
// Each frame is a length followed by canonically encoded bytes. The transport is TLS 1.3, with both certificates
// pinned. A request can safely be repeated after a broken connection, because the same statement yields the same
// signature.
//
// Only one node at a time holds the lease, which lasts as long as its connection. A second node is rejected with
// ErrBusy. A node that reconnects after another node has written the safety record is rejected with ErrFenced. Its
// state is outdated, and it would otherwise overwrite the newer record with an older one.
//
// The signer does not check that a block is valid. Anyone who has the client's TLS key can obtain any signature that
// slashing protection allows, and can stop the operator from voting.
//
// Client is safe for concurrent use, and sends one request at a time. Server.Serve owns its goroutines, and returns
// when its context ends.
package remote
