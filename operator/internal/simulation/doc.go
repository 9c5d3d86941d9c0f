// Package simulation tests whole operator nodes on simulated links, in virtual time. It only contains tests.
//
// The sim_ files are the simulation of whole nodes, which generates faults from a seed (docs/internals/simulation.md).
// The wan_ files are the wide-area tests and benchmarks, which play fixed scenarios (docs/internals/performance.md).
package simulation
