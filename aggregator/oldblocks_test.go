package aggregator_test

import (
	"context"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
)

// postNextAsRival posts the block after the light client's, and reports whether the contract has allowed that.
func (tc *testChain) postNextAsRival(t *testing.T) bool {
	t.Helper()
	next := tc.final(t) + 1
	_, err := tc.L1.Client().EstimateGas(t.Context(),
		ethereum.CallMsg{To: &tc.Deployment.LightClient, Data: tc.extendCall(t, next)})
	if revert.Is(err, "OldBlockTooSoon") {
		return false
	}
	must(t, err)
	tc.postAsRival(t, next)
	return true
}

// A rival outbids each of the aggregator's transactions with the oldest block, whenever the contract allows it.
func TestAggregatorWinsARaceAgainstOldBlocks(t *testing.T) {
	for _, chain := range []string{"Running", "Halted"} {
		t.Run(chain, func(t *testing.T) {
			w := newTestChain(t)
			w.growTo(t, 7)
			must(t, w.L1.Skip(10*time.Minute))
			if chain == "Running" {
				w.growTo(t, 9)
			}
			p := w.newProcess(t)
			p.start()
			defer p.kill()
			for range 2 {
				if p.step(); !w.postNextAsRival(t) {
					w.Mine(t, 1)
				}
			}
			w.wantFinal(t, w.height())
			if p.steps(3); p.nonce() != 2 || p.aggregator.Stats().Error != "" {
				t.Errorf("%d transactions, stats %+v", p.nonce(), p.aggregator.Stats())
			}
		})
	}
}

// countingPoster counts the jobs that are submitted.
type countingPoster struct {
	aggregator.Poster
	jobs *int
}

func (c countingPoster) Submit(ctx context.Context, job poster.Job) error {
	*c.jobs++
	return c.Poster.Submit(ctx, job)
}

func TestAggregatorWaitsWhileOldBlocksAreRejected(t *testing.T) {
	for name, test := range map[string]struct {
		fund bool
		end  func(*testing.T, *testChain) // Ends the wait.
	}{
		"UntilTheDelayEnds":   {end: func(t *testing.T, w *testChain) { must(t, w.L1.Skip(5*time.Minute)) }},
		"UntilABlockIsRecent": {fund: true, end: func(t *testing.T, w *testChain) { w.grow(t, 2) }},
		"UntilARootIsFinal": {end: func(t *testing.T, w *testChain) {
			for w.height() < params.Root(1) {
				w.blocks = append(w.blocks, w.child(1))
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			w, jobs := newTestChain(t), 0
			p := w.newProcess(t)
			p.posts = func(inner aggregator.Poster) aggregator.Poster { return countingPoster{inner, &jobs} }
			if test.fund {
				p.set.Fund = aggregator.Fund{Address: w.deployFund(t, 1e18), PostUnpaid: true}
			}
			w.growTo(t, 6)
			must(t, w.L1.Skip(10*time.Minute))
			w.postAsRival(t, 5)
			p.start()
			defer p.kill()
			for range 4 {
				p.passInterval()
				p.steps(2)
			}
			if s := p.aggregator.Stats(); jobs != 1 || p.nonce() != 0 || s.Failed != 0 || p.aggregator.Health() != nil {
				t.Fatalf("%d jobs, %d transactions, stats %+v", jobs, p.nonce(), s)
			}
			test.end(t, w)
			p.steps(2)
			w.wantFinal(t, w.height())
		})
	}
}

// Each of the rival's checkpoints restarts the posting interval, and no block is much newer than the rival's.
func TestAggregatorPostsTheLastBlockOfAHaltedChainDespiteARival(t *testing.T) {
	w := newTestChain(t)
	w.growTo(t, 10)
	p := w.newProcess(t)
	p.set.Policy.Time = 6 * time.Minute
	p.start()
	defer p.kill()
	for i := 0; i < 5 && w.final(t) < 10; i++ {
		must(t, w.L1.Skip(5*time.Minute))
		w.postNextAsRival(t)
		p.steps(2)
	}
	w.wantFinal(t, 10)
}
