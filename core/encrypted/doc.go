// Package encrypted implements transactions that the sequencer orders without reading them, and that are decrypted once
// their position is final. It is experimental: no cryptographer has reviewed it. docs/rollups/encryption.md describes
// what it protects against.
//
// The scheme is the threshold encryption of Boneh, Boyen and Halevi (Chosen Ciphertext Secure Public Key Threshold
// Encryption Without Random Oracles, 2006). That is Boneh-Boyen identity-based encryption with a shared master key, in
// which each ciphertext has its own identity, the hash of a one-time signing key V. The master key is a group element,
// which is what package coin shares among the operators. With the epoch's polynomial p, fixed points u and h in G2, and
// F = identity·u + h:
//
//	public key   Y = p(0)·g1
//	ciphertext   A = t·g1, B = t·F, and a body that is encrypted under e(Y, g2)^t, all signed by V
//	key share    p(x)·g2 + r·F, r·g1     for each secret share x that an operator holds
//	key          K, M                    the Lagrange interpolation of enough key shares
//
// A key is valid if e(g1, K) = e(Y, g2)·e(M, F), and then e(A, K)/e(M, B) = e(Y, g2)^t. Each key decrypts only one
// ciphertext, so a ciphertext that was never ordered stays secret.
//
// A sender calls Encrypt. Once a block is final, each operator calls Due and sends the result of Secret.KeyShares to a
// Collector, which submits the keys as a transaction of the same namespace. A Reader turns the namespace's final blocks
// into plaintexts.
//
// The package does no I/O and does not know which blocks are final. A Collector or a Reader belongs to one goroutine.
// All other values are safe for concurrent use.
package encrypted
