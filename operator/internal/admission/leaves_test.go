package admission

import (
	"fmt"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/proposer"
)

func TestLeafChargeLimitsALeafToItsRate(t *testing.T) {
	l, now := &leaf{}, time.Unix(1000, 0)
	charge := func(bytes int) *leafCharge {
		c := &leafCharge{leaf: l, now: now, lane: mempool.Lane{Rate: 1000}}
		if c.Charge(bytes) != (c.Lane().Rate > 0) {
			t.Fatal("the lane does not match the charge")
		}
		return c
	}
	if charge(1000 * leafBurstSeconds).Refund(); charge(1000*(leafBurstSeconds+1)).Lane().Rate == 0 {
		t.Error("a refunded charge still counts, or a large transaction cannot be reserved")
	}
	if charge(1).Lane().Rate > 0 {
		t.Error("a transaction beyond the burst is reserved")
	}
	if now = now.Add(2 * time.Second); charge(1).Lane().Rate == 0 {
		t.Error("the rate has not paid for the burst")
	}
}

func TestLeavesShareTheBacklogOnlyWhileTheyCompete(t *testing.T) {
	var s leaves
	now, a, b := time.Unix(1000, 0), types.Address{1}, types.Address{2}
	flooder, other := s.get(a, now), s.get(b, now)
	flooder.addPending(types.Hash{1}, 9000)
	if s.noteBusy(a, now, 9000); flooder.checkShare(s.share(now)) != nil {
		t.Error("a single leaf cannot use the whole backlog")
	}
	if s.noteBusy(b, now, 9000); flooder.checkShare(s.share(now)) == nil || other.checkShare(s.share(now)) != nil {
		t.Error("the flooding leaf does not leave space for the other one")
	}
	if flooder.forgetSettled(now, func(types.Hash) bool { return false }); flooder.checkShare(s.share(now)) != nil {
		t.Error("final transactions still count")
	}
	if s.share(now.Add(2*contentionTime)) != 0 {
		t.Error("the limit outlasts the competition")
	}
}

type emptyChain struct{}

func (emptyChain) Decided([]types.Hash) ([]types.Hash, error) { return nil, nil }

func TestGateGivesALeafItsShareOfAFullBacklog(t *testing.T) {
	exchange, err := batches.New(batches.Config{Dir: t.TempDir()}, 1)
	if err != nil {
		t.Fatal(err)
	}
	pool := proposer.NewPool(mempool.DefaultLimits(), emptyChain{})
	g := New(Config{Pool: pool, Batches: exchange, Now: func() time.Time { return time.Unix(1000, 0) }})
	g.link.read = func() link { return link{newNamespaces: 100} }
	var txs []payload.Transaction
	for i := range 40 {
		txs = append(txs, payload.Transaction{Namespace: 1, Data: fmt.Appendf(nil, "%10000d", i)})
	}
	for _, tx := range txs[:20] { // These are from the hub's own clients.
		if err := pool.Add(tx, tx.Hash()); err != nil {
			t.Fatal(err)
		}
	}
	for i := range 3 {
		g.SubmitForLeaf(t.Context(), types.Address{1}, txs[20:], 0)
		if count, _ := pool.Size(); count-20 != minAdmittedBytes/2/10_000 {
			t.Errorf("request %d: the hub has %d of the leaf's transactions, want half of its limit", i, count-20)
		}
	}
	for i := range byte(30) { // Each of these is larger than a share.
		large := []payload.Transaction{{Namespace: 1, Data: fmt.Appendf(nil, "%80000d", i)}}
		if err := g.SubmitForLeaf(t.Context(), types.Address{2, i}, large, 0)[0]; (err == nil) != (i == 0) {
			t.Errorf("leaf %d: got %v, but only the first one starts within the limit for all leaves", i, err)
		}
	}
	small := []payload.Transaction{{Namespace: 1, Data: make([]byte, 1000)}}
	if err := g.SubmitForLeaf(t.Context(), types.Address{2, 1}, small, 0)[0]; err != nil {
		t.Errorf("other leaves keep a small transaction out: %v", err)
	}
}
