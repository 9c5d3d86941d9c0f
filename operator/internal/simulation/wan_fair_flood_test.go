package simulation

import (
	"encoding/binary"
	"os"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// fairFlood is the load that competes with a rollup with fair ordering, on four operators with 10 Mbit/s.
type fairFlood struct {
	kB, txBytes, namespaces int
	plain                   bool   // The flood does not use fair ordering.
	established             bool   // The rollup has submitted before the flood begins.
	rate                    uint64 // The rollup's reservation in kB/s. With one, it shares a namespace with the flood.
}

func TestWideAreaFairOrderServesARollupDuringAFlood(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	for name, f := range map[string]fairFlood{
		"Tiny":     {kB: 2, txBytes: 8, namespaces: 4096},
		"Reserved": {kB: 1600, txBytes: 16_000, namespaces: 4, rate: 84},
	} {
		t.Run(name, func(t *testing.T) { f.run(t, 2*time.Second, 20, 5) })
	}
}

// TestWideAreaFairFloodBenchmark produces the table in docs/internals/encryption-scheme.md.
func TestWideAreaFairFloodBenchmark(t *testing.T) {
	if os.Getenv("WAN_RESERVATIONS") == "" {
		t.Skip("set WAN_RESERVATIONS=1")
	}
	for name, f := range map[string]fairFlood{
		"Tiny":          {kB: 2, txBytes: 8, namespaces: 4096},
		"Repeated":      {kB: 2, txBytes: 8, namespaces: 64, established: true},
		"Large":         {kB: 1600, txBytes: 16_000, namespaces: 64, established: true},
		"ReservedFair":  {kB: 1600, txBytes: 16_000, namespaces: 64, rate: 84},
		"ReservedPlain": {kB: 1600, txBytes: 4000, namespaces: 4096, plain: true, rate: 84},
	} {
		t.Run(name, func(t *testing.T) { f.run(t, 10*time.Second, 100, 4) })
	}
}

// run requires that the rollup's transactions are delivered within the given seconds. Without a reservation, 5% of them
// may be rejected.
func (f fairFlood) run(t *testing.T, warmUp time.Duration, count int, seconds float64) {
	runWANWith(t, "n=4,mbit=10,p2p.uplink_mbit=10,"+wanSelling, acceptVouchers, func(t *testing.T, w *wan) {
		rollup, want := w.openAPIs().newTenant(0, f.rate, 1), count*95/100
		switch {
		case f.rate > 0:
			rollup.ns, want = firstFloodNamespace, count
		case f.established:
			w.must(rollup.nodes.SubmitFair(t.Context(), rollup.ns, []byte("first")))
			w.must(rollup.nodes.SubmitFair(t.Context(), rollup.ns, []byte("second")))
		}
		var r tenantResults
		go w.measureFairDeliveries(rollup, &r)
		w.floodNodes(f.kB, f.txBytes, f.namespaces, !f.plain)
		time.Sleep(warmUp)
		before, began := w.status(1).Bytes, time.Now()
		for ; r.offered < count; time.Sleep(rollup.interval) {
			data := make([]byte, rollup.size)
			binary.BigEndian.PutUint64(data, uint64(time.Now().UnixNano()))
			if r.offered++; rollup.nodes.SubmitFair(t.Context(), rollup.ns, data) == nil {
				r.accepted++
			}
		}
		w.until("the accepted transactions", func() bool {
			r.mu.Lock()
			defer r.mu.Unlock()
			return len(r.waits) == r.accepted
		})
		kB := float64(w.status(1).Bytes-before) / 1000 / time.Since(began).Seconds()
		if t.Logf("chain: %.0f kB/s; rollup: %v", kB, &r); r.accepted < want || r.percentile(99) > seconds {
			t.Errorf("want %d transactions, and 99%% of them within %v s", want, seconds)
		}
		if f.kB == 2 && kB > 150 {
			t.Error("tiny submissions cause too many lists")
		}
	})
}

// measureFairDeliveries records the latency of each transaction of the rollup, which starts with its time.
func (w *wan) measureFairDeliveries(rollup *wanTenant, r *tenantResults) {
	reader := fair.NewReader(fair.Verifier{Separator: w.start.Domain.Separator(), Namespace: rollup.ns,
		Crypto: withoutPairings{}})
	for h := types.Height(1); w.views[0].Await(w.t.Context(), h) == nil; h++ {
		var own [][]byte
		_, txs := w.transactionsAt(h)
		for _, tx := range txs {
			if tx.Namespace == rollup.ns {
				own = append(own, tx.Data)
			}
		}
		for _, data := range reader.NextIn(true, h, w.start.Tables[0], nil, own).Transactions {
			if len(data) == rollup.size {
				r.addWait(time.Since(time.Unix(0, int64(binary.BigEndian.Uint64(data)))).Seconds())
			}
		}
	}
}

// No virtual time passes between the submissions, so the operator accepts the namespaces of one second.
func TestWideAreaTinyTransactionsOpenALimitedNumberOfNamespaces(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4,p2p.uplink_mbit=10", func(t *testing.T, w *wan) {
		accepts := func(ns types.NamespaceID, data byte) bool {
			_, err := w.views[0].Submit(t.Context(), payload.Transaction{Namespace: ns, Data: []byte{data}})
			return err == nil
		}
		opened := types.NamespaceID(0)
		for accepts(opened, 0) {
			opened++
		}
		if opened < 1000 || opened > 1250 || !accepts(opened, 0) || !accepts(opened, 1) {
			t.Errorf("the operator accepted %d new namespaces at once, or rejected a retry", opened)
		}
	})
}
