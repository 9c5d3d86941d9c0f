// Package p2p transports bytes between operators, and knows nothing about consensus. It uses libp2p with TCP, TLS 1.3
// and yamux. It does not use Noise, QUIC, mDNS or a DHT, because peer addresses come from the stake table (address.go).
//
// # Admission
//
// Peers are authenticated by their BLS key in the stake table. On every connection, each side signs a PeerAuth
// statement over its libp2p identity and the other side's fresh challenge (docs/internals/protocol.md, section 2). A
// peer that fails is disconnected or, if Config.Public is set, limited to public requests.
//
// Admitted operators are not limited by IP address, because many may share one (limits.go). Operators that cannot dial
// each other connect through a third one, with end-to-end TLS and admission (circuit.go).
//
// # Connections
//
// The caller decides which admitted operators are kept connected (peers.go). The others are dialed for requests, and
// share a few places (guests.go).
//
// Sockets use BBR if the system allows it (wire.go). A connection that dies silently is replaced within seconds
// (liveness.go), and so are all connections after an outage (outage.go). The node can ask its router to forward its
// port (portmapping.go).
//
// # Messaging
//
// There are four ways to communicate:
//
//   - Frames use one persistent stream per peer, class and direction. A full queue drops its oldest frame, so the
//     sender never blocks and a slow peer does not affect others (network.go, streams.go).
//   - Requests run one at a time on a stream, and are limited in size, duration, concurrency and rate (request.go,
//     idle.go).
//   - Gossip spreads messages by topic with libp2p's gossipsub, over the admitted connections only. It starts with the
//     first topic, and does not guarantee delivery (gossip.go, gossipneighbors.go, gossiplimits.go).
//   - Announcements are small and rare, and also reach peers that connect later. They use gossipsub between nodes that
//     have topics, and are flooded otherwise (announcements.go).
//
// Bulk data is released slightly slower than the uplink carries it, so that votes and proposals do not wait behind it
// (pacer.go). The node estimates the speed of its uplink unless it is configured (uplink.go, estimate.go).
//
// Every length is checked before memory is allocated, every started message has a deadline, and every peer is
// rate-limited. Each disconnect and dropped frame has a Reason, which is used as a log field and a metric label.
//
// All exported methods are safe for concurrent use. Handlers run on the goroutine that reads from the peer, so a slow
// handler only delays that peer.
package p2p
