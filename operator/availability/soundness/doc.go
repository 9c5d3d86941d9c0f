// Package soundness creates soundness certificates (docs/internals/tiramisu.md, "Soundness certificate"). In such a
// certificate, operators with more than one third of an epoch's stake confirm that a payload was encoded correctly. A
// namespace proof is inconclusive without one, because voters only check their own shares.
//
// A quorum of operators signs right after re-encoding the payload, and sends the signatures to that payload's few
// collectors. The other operators only sign if no certificate appears. The first collector aggregates the signatures
// and verifies the result once. The other collectors do so on request. An invalid signature is found by bisection, and
// its sender is reported.
//
// All other nodes fetch the certificate from the collectors, and verify it in a batch or when it is needed. If the
// collectors do not respond, they fetch signatures from one operator after another. A payload therefore costs a few
// messages per operator, no collector is trusted, and a node that was offline catches up in the same way. If a
// reader is waiting for a certificate, the node requests it from the collectors at once.
//
// The list of payloads that need a certificate is stored on disk, so it survives a restart. Memory is bounded by limits
// on open payloads, and on each operator's signatures for payloads that this node has not verified.
//
// A Collector is safe for concurrent use.
package soundness
