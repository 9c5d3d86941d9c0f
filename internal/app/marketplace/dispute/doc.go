// Package dispute finds broken preconfirmations and proves them to the Marketplace contract, and answers challenges
// against preconfirmations that were kept (docs/markets/market.md).
//
// A Record collects what one preconfer signed for one round, and when each message reached the sequencer. Judging it
// gives a Case if a promise was broken. A Prover reads records from the sequencer and builds the transactions that
// advance a case. A Watcher does all of this continuously, as a part of the slasher.
//
// The sequencer's chain is the only source of evidence. A user that holds a broken promise submits it to the
// marketplace's namespace, even if it is late.
package dispute
