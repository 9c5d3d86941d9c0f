// Package devnet runs a complete network on one machine: a private Ethereum with the EigenLayer contracts, restaked
// operators, an aggregator, a slasher and, optionally, a relay, a builder and rollups. It writes configuration files
// and runs the same services as a real network. Scenarios add events such as operators that join and leave, compromised
// keys, forks, crashes and upgrades. At the end of a run, the devnet verifies what the chain did.
package devnet
