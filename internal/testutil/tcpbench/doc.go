// Package tcpbench checks the simulated wide-area benchmark against real TCP. It runs every operator as a separate
// process in its own network namespace, with an uplink that the Linux kernel limits. It contains only tests. Run them
// with `make bench-tcp`.
package tcpbench
