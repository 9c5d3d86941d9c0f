package aggregator_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// Four aggregators run at once and take turns. For a third of the checkpoints, the one whose turn is first is killed
// just before it would post. They may send at most 1.1 transactions per checkpoint, and no checkpoint may take longer
// than two posting intervals.
func TestAggregatorsTakeTurnsWithoutWastingGas(t *testing.T) {
	testsize.Slow(t)
	const (
		rounds   = 24
		interval = 6 * time.Second
	)
	w := newTestChain(t)
	r := rand.New(rand.NewPCG(6, 5))
	all, accounts := w.sideBySide(t, 4, interval)
	w.grow(t, 3)
	kills := 0
	for range rounds {
		before := w.final(t)
		var dead *process
		if r.IntN(3) == 0 {
			dead = w.firstInRound(t, all, accounts)
			dead.kill()
			kills++
		}
		for w.final(t) == before {
			w.grow(t, 1)
			w.Mine(t, 1)
			postAtOnce(all, r.Perm(len(all)), dead)
		}
		if dead != nil {
			dead.start()
		}
	}
	if kills < rounds/6 {
		t.Fatalf("only %d kills", kills)
	}
	var paid uint64
	for _, p := range all {
		paid += p.nonce()
	}
	times := w.checkpointTimes(t)
	if 10*paid > 11*uint64(len(times)) || len(times) < rounds {
		t.Errorf("%d transactions for %d checkpoints", paid, len(times))
	}
	longest := time.Duration(0)
	for i := 1; i < len(times); i++ {
		longest = max(longest, times[i].Sub(times[i-1]))
	}
	if longest > 2*interval {
		t.Errorf("a checkpoint came after %v, the interval is %v", longest, interval)
	}
	t.Logf("%d checkpoints with %d transactions, %d kills, longest gap %v of %v", len(times), paid, kills, longest,
		interval)
}

// sideBySide starts n aggregators that have each other configured as peers.
func (tc *testChain) sideBySide(t *testing.T, n int, interval time.Duration) (all []*process, at []common.Address) {
	t.Helper()
	for range n {
		p := tc.newProcess(t)
		all, at = append(all, p), append(at, p.address())
	}
	for _, p := range all {
		p.set.Peers = at
		p.set.Policy = aggregator.Policy{Blocks: 1000, Time: interval, Turn: time.Second}
		p.start()
		t.Cleanup(p.kill)
	}
	return all, at
}

// postAtOnce makes all aggregators except dead decide before any of them sends, which is the worst case.
func postAtOnce(all []*process, order []int, dead *process) {
	for _, i := range order {
		if all[i] != dead {
			all[i].decide()
		}
	}
	for _, i := range order {
		if all[i] != dead {
			all[i].send()
		}
	}
}

// firstInRound returns the aggregator whose turn it is to post the next checkpoint first.
func (tc *testChain) firstInRound(t *testing.T, all []*process, accounts []common.Address) *process {
	t.Helper()
	seed := tc.blocks[tc.final(t)].Hash()
	for i, p := range all {
		if aggregator.TurnPosition(seed, accounts[i], accounts) == 0 {
			return p
		}
	}
	t.Fatal("nobody is first")
	return nil
}

// checkpointTimes returns the L1 timestamps at which checkpoints were posted.
func (tc *testChain) checkpointTimes(t *testing.T) (out []time.Time) {
	t.Helper()
	lc, err := bindings.NewLightClientFilterer(tc.Deployment.LightClient, tc.L1.Client())
	if err != nil {
		t.Fatal(err)
	}
	events, err := lc.FilterCheckpoint(&bind.FilterOpts{Context: t.Context()}, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := events.Close(); err != nil {
			t.Error(err)
		}
	}()
	seen := map[common.Hash]bool{}
	for events.Next() {
		if seen[events.Event.Raw.TxHash] {
			continue // Several checkpoints in one transaction count once.
		}
		seen[events.Event.Raw.TxHash] = true
		h, err := tc.L1.Client().HeaderByHash(t.Context(), events.Event.Raw.BlockHash)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, time.Unix(int64(h.Time), 0))
	}
	return out
}
