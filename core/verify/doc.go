// Package verify checks messages from the network before consensus uses them.
//
// A [Verifier] performs every check that does not need the state of consensus: signatures, stake thresholds, leaders,
// the structure of certificates, and namespace tables (docs/internals/protocol.md, sections 2 and 5). It returns a
// [Verified] value, which no other package can create. Package hotshot accepts only such values, so the compiler
// ensures that no code path skips verification.
//
// Votes are the exception. Checking each signature separately would cost one pairing per vote, so a vote is returned as
// [Claimed], and the signatures are checked together when the certificate is built. A forged vote therefore cannot
// enter a certificate, and it cannot get its alleged signer accused, because evidence is verified again.
//
// Every rejection is an [*Error] with a [Reason], which also appears in logs, metrics and docs/reference/reasons.md.
// Whether a valid message is still relevant is for package hotshot to decide. A Verifier is safe for concurrent use.
package verify
