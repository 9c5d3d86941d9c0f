package main

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
)

// blockTime is the block interval of the test chains. They produce blocks by themselves, because commands wait for
// finality. Evidence is valid for 1000 blocks, which is longer than any command may take.
const blockTime = 200 * time.Millisecond

// deployDev deploys EigenLayer and the AVS from account 0. Like the sample deployment, it uses the strict light client,
// whose chain starts with the newest protocol.
func deployDev(t *testing.T, l1 *devl1.L1, cfg deploy.DevConfig) *deploy.Deployment {
	t.Helper()
	cfg.StrictCheckpoints = true
	d, err := deploy.DevWith(t.Context(), l1.Client(), signerOf(t, l1, 0), cfg)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// timedDevChain returns a copy of a chain on which deployDev has run and more blocks have been mined. The chain mines
// each transaction immediately, and also a block after each blockTime.
func timedDevChain(t *testing.T, cfg deploy.DevConfig, more int) (*devl1.L1, *deploy.Deployment) {
	t.Helper()
	l1, d := chaintest.Cached(t, fmt.Sprintf("%#v %d", cfg, more), func() (*devl1.L1, deploy.Deployment) {
		l1 := devl1test.Start(t, devl1.Config{BlockTime: -1, Fast: true, Seed: "cli"})
		d := deployDev(t, l1, cfg)
		if err := l1.Mine(more); err != nil {
			t.Fatal(err)
		}
		return l1, *d
	})
	var mining sync.WaitGroup
	t.Cleanup(mining.Wait)
	mining.Go(func() { // The original has no timed blocks, because it must not change while it is copied.
		for l1.Mine(1) == nil {
			select {
			case <-t.Context().Done():
				return
			case <-time.After(blockTime):
			}
		}
	})
	return l1, &d
}
