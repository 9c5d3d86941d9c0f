// Package schema defines the JSON forms of the REST API's blocks, proofs, stake tables, transactions and errors. Both
// the server (operator/api) and the client use it.
//
// Paths, names and encodings match Espresso's public API wherever the meaning is the same. Hashes are TaggedBase64
// (BLOCK~, TX~, HASH~), bytes are base64, a header is {version, fields}, and a transaction is {namespace, payload}.
// Binary values in the other types (certificates and stake tables) are 0x-prefixed hex.
//
// Responses contain everything that is needed to verify them. A header has every field that the block hash covers, and
// a checkpoint includes its canonical encoding. This package only checks that values are well formed. Package client
// verifies proofs.
package schema
