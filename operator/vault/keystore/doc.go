// Package keystore stores an operator's two secret keys in encrypted files: the BN254 key that signs consensus
// messages, and the Ethereum key that registers the operator.
//
// BLS keys are written as EIP-2335 keystores (version 4, with scrypt, AES-128-CTR and a SHA-256 checksum). The pubkey
// field holds the G1 point and then the G2 point, in the byte order of the EVM precompiles. It is checked against the
// decrypted secret. The package also reads the BLS keystores of eigensdk-go and eigenlayer-cli, which are geth version
// 3 keystores with a pubKey field. Ethereum keys are stored as geth version 3 keystores.
//
// The package rejects empty passwords, files that other users can read, KDF parameters that need too much memory, and
// BLS12-381 validator keystores. It never overwrites a file, and its errors never contain a secret.
//
// All functions are safe for concurrent use, and only access the files that they are given.
package keystore
