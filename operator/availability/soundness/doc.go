// Package soundness makes soundness certificates: Availability signatures of blocking weight of an epoch's whole stake
// table for one payload commitment (docs/tiramisu.md, "Soundness certificate"). Without one a namespace proof is "not
// yet known", since voters see their own shares only.
//
// Operators of quorum weight who have encoded a payload again and found it right sign, and send the signature to the
// few collectors of that payload; the others only when no certificate comes of it. The first collector adds blocking
// weight up and verifies the sum once, the others when they are asked for it. A bad signature is found by bisection,
// and held against its sender, whose own link it came over.
//
// Everybody else pulls: certificates from the collectors, which are verified many at a time or when somebody needs one,
// and where those are silent, signatures from one operator after the other. So a payload costs a few messages per
// operator, no collector is trusted, and whoever was away catches up in the same way.
//
// What is wanted stands on disk before the caller goes on, so a restart loses nothing. Memory is bounded: so many open
// payloads, so many signatures per operator for payloads that this node has not found sound itself. The package does
// not encode anything and does not decide who may vote.
//
// A Collector is safe for concurrent use; its mutex guards the open tallies. Run signs, adds up and pulls.
package soundness
