// Package registry reads the protocol's inputs from the contracts: the genesis block and first committee, the stake
// tables, the current operators, and the light client's state.
//
// All reads go through package chain at one finalized block hash, so nodes with different providers get identical
// results. The genesis stake table is rebuilt from the snapshot's events, and every key is checked to be in the right
// group. The table's commitment, the seed and the genesis block hash must equal what the light client stored and
// emitted. A difference is reported as ErrMismatch, and a light client that has not started as ErrNotStarted. The
// package never sends transactions.
//
// ReadTable and Reader read a stake table in chunks of 48 operators, through Multicall3 or in JSON-RPC batches. A
// Reader caches tables by block hash, and resumes a read that an outage interrupted. For later tables, it requests one
// digest of each operator's data, and only downloads the operators whose digest has changed. The digests cover
// everything that a full read returns, so the result is the same, and does not depend on logs.
//
// A member of the operator set is left out of the table in these cases:
//
//   - EspressoAVS reports a weight of zero for it, or the weight overflows 64 bits of gwei.
//   - KeyRegistrar has no key for it, or the key is not a valid pair of G1 and G2 points with the same secret.
//   - Its key differs from the one that EspressoAVS recorded when it joined, so it could not be slashed for what it
//     signs.
//   - An earlier entry has the same key, although KeyRegistrar does not allow that.
//
// The light client's snapshot has the same entries in the same order if its chunks are sent in ascending order, as
// deploy.Genesis does. A test compares the two commitments.
//
// Three environment variables set the size of the tests. REGISTRY_REORGS is the number of simulated reorgs of depth 1
// to 64, REGISTRY_REAL_REORGS is the number of reorgs with EigenLayer's bytecode, and REGISTRY_SEEDS is the number of
// seeds for each kind of faulty provider.
package registry
