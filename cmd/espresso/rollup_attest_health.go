package main

import (
	"errors"
	"time"
)

// finalityTimeout is how long an attester may wait for a new finalized rollup block before it is unhealthy. A rollup
// makes blocks even if it is idle, and every sequencer checkpoint on Ethereum finalizes some of them.
const finalityTimeout = time.Hour

var errRollupStalled = errors.New("the rollup node has finalized no new block for an hour, so there is nothing to " +
	"attest; check that node's /healthz, and that checkpoints are posted to Ethereum")

// reportStalledRollup reports errRollupStalled unless done is called within finalityTimeout. If done is called later,
// it reports nil.
func reportStalledRollup(report func(error)) (done func()) {
	reported := make(chan struct{})
	timer := time.AfterFunc(finalityTimeout, func() {
		report(errRollupStalled)
		close(reported)
	})
	return func() {
		if !timer.Stop() {
			<-reported
			report(nil)
		}
	}
}
