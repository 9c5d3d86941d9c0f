// Package p2p carries bytes between operators: libp2p over TCP and TLS 1.3 with yamux, and nothing else (no noise,
// QUIC, mDNS or DHT). It knows nothing of consensus: bytes in, bytes out.
//
// Admission is by stake-table key. On every connection both sides prove with a PeerAuth signature over a fresh
// challenge (docs/protocol.md, section 2) that the key of a committee member stands behind this libp2p identity.
// Whoever does not is cut, or with Config.Public served the public requests.
//
// Addresses admit and refuse nobody: a committee may stand behind one (limits.go). Operators that cannot dial each
// other connect through a third one, with TLS and admission between the two as on any connection (circuit.go).
//
// Three ways to talk. Frames: one persistent stream per peer, class and direction, with a bounded queue that drops its
// oldest frame when it is full, so that a caller never blocks and a slow peer slows nobody (network.go, link.go).
// Requests: one at a time on a stream, bounded in size, time, number and rate (request.go, idle.go). Gossip: small
// announcements that everybody relays once; payloads are never gossiped (gossip.go).
//
// Every length is checked before memory is taken, every read and write of a started message has a deadline, every peer
// has a budget, and every cut and drop has a Reason, which is a log field and a metric label. Sockets come from the
// chain (address.go). All exported methods may be called concurrently. Handlers run on the goroutine that reads the
// peer: a slow handler slows that peer alone.
package p2p
