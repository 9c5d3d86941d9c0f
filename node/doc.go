// Package node implements a full node. It syncs the chain from the public API of operators or other full nodes,
// verifies it against the genesis stake table, stores the configured payloads, and serves the same API. It needs no
// stake, key or permission.
//
//	operators ─► source (tracks heights) ─► follower (fetches and verifies) ─► archive ─► view ─► API
//
// Sources are not trusted. If one is offline or sends invalid data, the node backs off from it exponentially and uses
// the others. The API only serves blocks that are stored, and a restart resumes after the last stored block.
//
// Run starts one goroutine for each source, one for the server, and one for the follower, which is the only writer of
// the archive's blocks. One more verifies an archive on disk, or polls one in a database. With keep.blobs, others
// fetch the blobs of the stored blocks.
package node
