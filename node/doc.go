// Package node is a node without stake: it follows the chain from the public API of any operators, or of other such
// nodes, verifies everything against the genesis stake table, keeps what it was asked to keep, and serves the same API.
// It needs no key, and nobody's permission.
//
//	operators ─► source: who is how far ─► follower: blocks, payloads, verified ─► archive ─► view ─► API
//
// No source is believed. One that is late, away or wrong rests, each time longer, while the others serve. Nothing is
// shown before it is kept, and a restart goes on behind the last block that was.
//
// Run starts one goroutine for each source, one for the server, and one for the follower, which is the only writer of
// the archive. One more verifies an archive on disk, or polls one in a database.
package node
