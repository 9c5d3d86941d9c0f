// Package beaconchain reads Ethereum's beacon chain, and generates the proofs that EigenPods verify.
//
// Node is a client for the standard beacon node API. State is a whole beacon state (280 MB on mainnet), hashed field by
// field. It provides the two proofs that EigenLayer's contracts accept: a validator's withdrawal credentials
// (ProveValidators) and its balance (ProveBalances). Deposit is an entry in a deposit tool's file, which is checked
// before any ETH is sent.
//
// Every state is verified against the beacon block root in the execution layer (EIP-4788), so a beacon node can
// withhold a state but cannot forge one. The package parses Electra, Fulu and Gloas states. A Gloas state can prove a
// proposer (ProveProposer), but provides no proofs for EigenPods, which cannot verify its Merkle trees.
//
// The package implements SSZ hashing itself, because the proofs only need a few Merkle branches. General libraries
// first decode two million validators into objects, which takes gigabytes of memory.
//
// avs/pod uses this package, and so does the simulated beacon chain in avs/devl1. Values are immutable once they are
// created, and can be shared.
package beaconchain
