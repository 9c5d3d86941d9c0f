// Package capacity divides an operator's uplink between its kinds of traffic (docs/internals/data-path.md#capacity).
//
// Package p2p measures the link, and enforces the shares of the classes. Every other package asks a [Budget] how much
// it may send or accept, and never reads the speed itself. The package has no state, no clock and no I/O.
package capacity
