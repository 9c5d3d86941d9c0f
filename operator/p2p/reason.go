package p2p

// Reason identifies why a peer was disconnected or a message was dropped. It is used as a log field and a metric label.
type Reason string

// These are the reasons for disconnects and drops.
const (
	ReasonOversize   Reason = "p2p_oversize"    // A message exceeds its size limit.
	ReasonEmpty      Reason = "p2p_empty"       // A frame has no body.
	ReasonStalled    Reason = "p2p_stalled"     // A started message did not arrive in time.
	ReasonSlowReader Reason = "p2p_slow_reader" // The peer did not read this node's data in time.
	ReasonFlood      Reason = "p2p_flood"       // The peer exceeded its rate limit for too long.
	ReasonHello      Reason = "p2p_hello"       // The admission handshake was malformed.
	ReasonNoHello    Reason = "p2p_no_hello"    // The peer did not authenticate in time.
	ReasonNotMember  Reason = "p2p_not_member"  // The key is not in any committee, or the proof is invalid.
	ReasonExpired    Reason = "p2p_expired"     // The proof's expiry is out of range, because the clocks differ.
	ReasonBanned     Reason = "p2p_banned"      // The peer is temporarily banned.
	ReasonReplaced   Reason = "p2p_replaced"    // The operator connected under a newer identity.
	ReasonLeft       Reason = "p2p_left"        // The operator is no longer in the peer set.
	ReasonHandler    Reason = "p2p_handler"     // The message handler rejected a frame.
	ReasonQueueFull  Reason = "p2p_queue_full"  // The send queue was full, so its oldest frame was dropped.
	ReasonNoPeer     Reason = "p2p_no_peer"     // The operator is not connected.
	ReasonOldPeer    Reason = "p2p_old_peer"    // The peer's version does not serve this class of frames.
	ReasonBusy       Reason = "p2p_busy"        // There are too many concurrent requests.
	ReasonRate       Reason = "p2p_rate"        // There are too many requests per second.
	ReasonNotPublic  Reason = "p2p_not_public"  // A non-member sent a request that is for members only.
	ReasonGossip     Reason = "p2p_gossip"      // A gossip message failed validation.
	ReasonOtherKey   Reason = "p2p_other_key"   // A different operator was found at this operator's socket.

	reasonSilent Reason = "p2p_silent" // The connection stopped responding, and was replaced.
)
