// Package mascarpone implements the data availability (DA) committee, a small group of operators that store complete
// payloads (see docs/internals/tiramisu.md). Its members are drawn by stake from the epoch's seed. A certificate needs
// Availability signatures from members that account for a threshold number of the draws.
//
// The DA committee only improves performance. Its certificate shows that a payload can be retrieved quickly from these
// members. A proposal is valid without one. It never replaces a soundness certificate, which is measured against all
// stake, because a small committee can be bribed or taken offline.
//
// The callers are core/verify, which checks certificates in blocks, and operator/availability, which implements the
// leader and the members. They are responsible for verifying signatures. A Committee is immutable and safe for
// concurrent use.
package mascarpone
