// Package tcpbench tests the shipped binary over real TCP. It runs every operator as a separate process in its own
// network namespace, and forwards the packets between them itself. It contains only tests. `make bench-tcp` checks the
// simulated wide-area benchmark against it, and `make network-test` causes the faults of home networks.
package tcpbench
