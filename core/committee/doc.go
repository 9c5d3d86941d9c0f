// Package committee implements an epoch's immutable stake table: its operators, their weights, the voting thresholds
// and leader election.
//
// Thresholds are measured in stake, never in numbers of operators (see docs/internals/protocol.md). The table has a
// Merkle root that the contracts recompute, and a commitment that block headers contain. Leaders are sampled by stake
// from the epoch's seed.
//
// The package does not access L1. Package registry builds tables from finalized L1 state, and tests build their own. A
// Committee is safe for concurrent use. Its only mutable state is a bounded cache of prepared aggregate keys.
package committee
