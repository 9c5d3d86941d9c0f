// Package consensus runs the state machine from core/hotshot. One goroutine feeds it inputs and executes its effects in
// order: persist, then sign, then send (loop.go, executor.go). A peer's messages are verified on the goroutine that
// reads from that peer (ingress.go, batchverifier.go). Slow work runs as jobs on worker goroutines (jobs.go).
//
// The package only trusts messages that package verify has accepted. It does not start the state machine until the
// safety record has been checked against the peers.
package consensus
