package aggregator_test

import (
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// The aggregator is killed between steps, a third of its transactions are dropped, its endpoint fails, the base fee
// rises, and operators go offline. It must still catch up with the chain, post every block that fixes a stake table,
// and pay for no failed transaction.
func TestAggregatorCatchesUpUnderFaults(t *testing.T) {
	w := newTestChain(t)
	p := w.newProcess(t)
	r := rand.New(rand.NewPCG(15, 6))
	p.start()
	defer func() { p.kill() }()
	for range 70 {
		w.grow(t, r.IntN(4))
		p.wire.drop = r.IntN(10) < 3
		p.wire.failure = nil
		if r.IntN(8) == 0 {
			p.wire.failure = errors.New("502 bad gateway")
		}
		if r.IntN(5) == 0 {
			p.kill()
			p.start()
		}
		if err := p.aggregator.Step(t.Context()); err != nil {
			t.Fatal(err)
		}
		if r.IntN(5) == 0 {
			p.kill()
			p.start()
		}
		_ = p.poster.Step(t.Context()) // Endpoint errors are retried in the next step.
		if r.IntN(3) > 0 {
			w.Mine(t, 1)
		}
	}
	p.wire.drop, p.wire.failure = false, nil
	top := w.height()
	for top > 0 && w.blocks[top].Slot.Epoch != w.blocks[top+1].Slot.Epoch {
		top-- // The last block of an epoch is only proven by later blocks.
	}
	for range 40 {
		p.steps(1)
	}
	w.wantFinal(t, top)
	for e := types.Epoch(0); params.Root(e) <= top; e++ {
		if w.table(t, e+2) != w.next {
			t.Errorf("the root of epoch %d is missing on L1", e)
		}
	}
	if times := w.checkpointTimes(t); uint64(len(times)) != p.nonce() {
		t.Errorf("%d transactions for %d checkpoints", p.nonce(), len(times))
	}
	if s := p.aggregator.Stats(); s.InFlight != 0 || s.Error != "" {
		t.Errorf("stats %+v", s)
	}
	t.Logf("height %d with %d transactions", top, p.nonce())
}
