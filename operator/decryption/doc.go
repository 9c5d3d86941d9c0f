// Package decryption is the operator's part of encrypted transactions (package core/encrypted,
// docs/rollups/encryption.md).
//
// The service reads every final block once its payload is known to be encoded correctly (scan.go). It groups each
// namespace's ciphertexts into runs, and sends its key shares for a run to a collector, an operator that is drawn by
// stake. It tries further collectors until the run's keys are final, or until encrypted.ShareWindow blocks have passed
// (send.go). A collector combines key shares, and submits the keys as a transaction (collect.go).
//
// The service stores nothing. After a restart, it reads the blocks of the window again.
//
// Reading a block takes time in proportion to its size. All other work goes through one queue, which serves namespaces
// in turn on a limited number of cores (queue.go). Neither consensus nor the API ever waits for this service.
package decryption
