package operator

import (
	"context"
	"encoding/binary"
	"fmt"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/apiview"
)

// BenchmarkOverload sends about twice the chain's capacity to all operators for b.N seconds. It reports the time from
// accepting a transaction to indexing it, and fails if an accepted transaction is never indexed. See
// docs/internals/performance.md.
func BenchmarkOverload(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // Match the production setting in internal/app/daemon.
	for _, n := range []int{4, 16} {
		b.Run(fmt.Sprintf("n=%d", n), func(b *testing.B) {
			const size = 1_000_000
			w := newLoopbackCluster(b, n, func(c *Config) {
				saturated(c)
				c.Payload.MaxBytes = size
			})
			w.start.Params.MaxPayload = size
			w.passEpochs()
			w.quiet = true
			w.runAll()
			c := &userLoad{w: w, waiting: map[types.Hash]time.Time{}}
			over := make(chan error, 1)
			sent := make(chan struct{})
			go func() { over <- c.watch(sent) }()
			const trial = 10 * time.Second
			c.send(trial, 0)
			c.clear()
			c.send(trial, 0)
			carried := c.clear() / int(trial/time.Second)
			first := c.sent.Load()
			b.ResetTimer()
			// Send 2.5 times the measured throughput, because the throughput rises under load.
			c.send(time.Duration(b.N)*time.Second, 5*carried/2)
			b.StopTimer()
			close(sent)
			if err := <-over; err != nil {
				b.Error(err)
			}
			c.report(b, c.sent.Load()-first)
		})
	}
}

// userLoad simulates the users of all operators. Its mutex guards the fields after it.
type userLoad struct {
	w    *cluster
	sent atomic.Uint64

	mu        sync.Mutex
	waiting   map[types.Hash]time.Time // The acceptance times of the pending transactions.
	latencies []time.Duration          // The latencies of the decided transactions.
	last      time.Time                // When the last block arrived.
	gap       time.Duration            // The longest time between two blocks.
	eras      int                      // How often consensus fell back to its leaderless mode.
	era       types.Era
}

// send submits perSecond transactions per second for the given time, or as many as the nodes accept.
func (u *userLoad) send(length time.Duration, perSecond int) {
	const interval = 10 * time.Millisecond
	end := time.Now().Add(length)
	var users sync.WaitGroup
	for _, node := range u.w.nodes {
		to := node.newAPIView()
		users.Go(func() {
			tick := time.NewTicker(interval)
			defer tick.Stop()
			share, due := float64(perSecond)*interval.Seconds()/float64(len(u.w.nodes)), 0.0
			for ; time.Now().Before(end); <-tick.C {
				for due += share; due >= 1 || perSecond == 0; due-- {
					if !u.submit(to) && perSecond == 0 {
						break
					}
				}
			}
		})
	}
	users.Wait()
}

func (u *userLoad) submit(to *apiview.View) bool {
	k := u.sent.Add(1)
	tx := payload.Transaction{Namespace: types.NamespaceID(k % 3), Data: make([]byte, 512)}
	binary.BigEndian.PutUint64(tx.Data, k)
	hash := tx.Hash()
	u.mu.Lock()
	u.waiting[hash] = time.Now() // Record the transaction before it can be decided.
	u.mu.Unlock()
	if _, err := to.Submit(u.w.t.Context(), tx); err == nil {
		return true
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.waiting, hash)
	return false
}

// watch follows the chain until it contains every accepted transaction.
func (u *userLoad) watch(sent chan struct{}) error {
	node := u.w.nodes[0]
	for h := types.Height(1); ; h++ {
		ctx, stop := context.WithTimeout(u.w.t.Context(), time.Minute)
		err := node.progress.AwaitIndexed(ctx, h)
		stop()
		if err != nil {
			return fmt.Errorf("%d transactions were accepted and are not decided: %w", u.left(), err)
		}
		b, err := node.disk.BlockAt(h)
		if err != nil {
			return err
		}
		u.noteBlock(b)
		if b.Header.PayloadSize > 0 {
			data, err := node.data.Retrieve(u.w.t.Context(), b)
			if err != nil {
				return err
			}
			u.decided(data.Transactions())
		}
		select {
		case <-sent:
			if u.left() == 0 {
				return nil
			}
		default:
		}
	}
}

func (u *userLoad) noteBlock(b *types.Block) {
	now := time.Now()
	u.mu.Lock()
	defer u.mu.Unlock()
	if !u.last.IsZero() {
		u.gap = max(u.gap, now.Sub(u.last))
	}
	if b.Slot.Era != u.era {
		u.eras++
	}
	u.last, u.era = now, b.Slot.Era
}

func (u *userLoad) decided(txs []types.Hash) {
	now := time.Now()
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, tx := range txs {
		if began, ok := u.waiting[tx]; ok {
			delete(u.waiting, tx)
			u.latencies = append(u.latencies, now.Sub(began))
		}
	}
}

func (u *userLoad) left() int {
	u.mu.Lock()
	defer u.mu.Unlock()
	return len(u.waiting)
}

// clear resets the measurements, and returns the number of decided transactions.
func (u *userLoad) clear() int {
	u.mu.Lock()
	defer u.mu.Unlock()
	n := len(u.latencies)
	u.latencies, u.gap, u.eras = nil, 0, 0
	return n
}

func (u *userLoad) report(b *testing.B, offered uint64) {
	b.Helper()
	slices.Sort(u.latencies)
	n := len(u.latencies)
	if n == 0 {
		b.Fatal("nothing was decided")
	}
	b.ReportMetric(u.latencies[n/2].Seconds(), "p50-s")
	b.ReportMetric(u.latencies[n*99/100].Seconds(), "p99-s")
	b.ReportMetric(u.latencies[n-1].Seconds(), "max-s")
	b.ReportMetric(u.gap.Seconds(), "longest-gap-s")
	b.ReportMetric(float64(u.eras), "eras")
	b.ReportMetric(float64(u.w.nodes[0].progress.Epoch()), "epochs")
	b.ReportMetric(float64(n)/b.Elapsed().Seconds(), "tx/s")
	b.ReportMetric(float64(offered)/float64(n), "offered/taken")
	b.ReportMetric(0, "ns/op")
}
