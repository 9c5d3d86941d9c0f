// Package statesync copies an EVM chain from other nodes without trusting them. The only trusted input is the state
// root of one block, N. Everything else is verified by a chain of hashes that starts there:
//
//  1. The state of block N contains the hash of block N-1, in the history contract of EIP-2935. Only the protocol can
//     write to that contract. A Merkle proof therefore authenticates the whole header of block N-1, although nothing
//     authenticates the header of block N itself.
//  2. Each header contains the hash of its parent, down to the local genesis block.
//  3. Each header contains the roots of its transactions, withdrawals and receipts, and of its state.
//  4. Each trie node and each contract's code is requested by its hash.
//
// The copy has all blocks and receipts, but only the state of its newest block. Nothing is stored before it is
// verified, and a trie node is only stored after its children. An interrupted download can therefore reuse everything
// that it has stored, even if it continues with a newer root.
package statesync
