// Package newrollup creates EVM rollups on a running network, for `espresso rollup new` and for the devnet.
//
// Measure reads the timing of Ethereum and of the sequencer's checkpoints. NewPlan derives the delays from that timing,
// and rejects values that contradict it or each other. Plan.Simulate and Plan.Deploy create the bridge contracts, and
// Output writes the genesis and configuration files. docs/rollups/rollups.md explains how to choose the parameters.
package newrollup
