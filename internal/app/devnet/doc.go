// Package devnet is the whole network on one machine: a private Ethereum with EigenLayer's contracts, restaked
// operators, an aggregator, a slasher and, if asked for, a relay and a builder. It runs the same programs as everybody,
// from configuration files that it writes, plays scenarios with them (operators that join and leave, stolen keys,
// forks, killed programs, an upgrade), and proves at the end what the chain did.
package devnet
