// Package enroll manages an operator's lifecycle on EigenLayer. It registers the operator, deposits and allocates
// stake, registers the BLS key with a proof of possession, joins the operator set with a socket, and leaves it again
// (see docs/internals/eigenlayer.md).
//
// Each operation reads the chain, computes the missing steps with the pure function plan, performs the first one, and
// repeats. Operations are therefore idempotent. An interrupted run continues where it stopped, and a run with nothing
// to do sends nothing. Waiting for a delay is also a step, which counts blocks.
//
// The package does not send a registration that is certain to fail, for example because of insufficient stake, a full
// operator set or a key that was used before. It only signs a proof of possession over a digest that it has computed
// itself. It waits for the account's pending transactions before it sends anything.
//
// cmd/espresso and the devnet use this package. An Operator is not safe for concurrent use, but several Operators can
// share one client.
//
// A deposit or an allocation increases stake, and an allocation takes effect after the operator's allocation delay.
// Deallocated stake still counts and stays slashable until the deallocation delay has passed. EigenLayer allows one
// pending change per strategy. The sequencer sees a registration once Ethereum has finalized it, which takes about 15
// minutes.
package enroll
