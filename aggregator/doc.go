// Package aggregator posts checkpoints to the light client contract on Ethereum. A checkpoint is a proof that a
// sequencer block is final. The aggregator fetches the latest one from any operator and verifies it. It posts one after
// a configured number of blocks or amount of time, and tracks each transaction until it is confirmed.
//
// An aggregator has no privileges. Anyone can run one, because the contract only accepts checkpoints that a quorum of
// the stake has signed. If all aggregators stop, the sequencer continues and Ethereum only sees its blocks later. The
// aggregator does not trust operators either, and verifies everything against the stake table.
//
// The pure function Decide determines when to post. A newer checkpoint replaces a pending one, so that only one of them
// is paid for (see package poster).
//
// One goroutine owns the state. Stats is safe to call from any goroutine.
package aggregator
