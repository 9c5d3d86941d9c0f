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
)

// BenchmarkOverload (docs/performance.md, "Full blocks"): for as many seconds as there are rounds users send about
// twice what the chain orders, to all operators alike. It reports how long it took from the acceptance of a transaction
// until an operator had it in its index, and fails if one is never there.
func BenchmarkOverload(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // like a node's program (internal/app/daemon)
	for _, n := range []int{4, 16} {
		b.Run(fmt.Sprintf("n=%d", n), func(b *testing.B) {
			const size = 1_000_000
			w := newCluster(b, n, func(c *Config) {
				saturated(c)
				c.Payload.MaxBytes = size
			})
			w.start.Params.MaxPayload = size
			w.followLatest()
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
			c.send(time.Duration(b.N)*time.Second, 5*carried/2) // under load it carries more than before
			b.StopTimer()
			close(sent)
			if err := <-over; err != nil {
				b.Error(err)
			}
			c.report(b, c.sent.Load()-first)
		})
	}
}

// userLoad is the users of all operators. mu guards what follows it.
type userLoad struct {
	w    *cluster
	sent atomic.Uint64

	mu        sync.Mutex
	waiting   map[types.Hash]time.Time // accepted, by when
	latencies []time.Duration          // of what was decided
	last      time.Time                // when a block came
	gap       time.Duration            // the longest time without one
	eras      int                      // fallback eras that began
	era       types.Era
}

// send offers so many transactions a second for a while, or as many as are taken.
func (c *userLoad) send(length time.Duration, perSecond int) {
	const pause = 10 * time.Millisecond
	end := time.Now().Add(length)
	var users sync.WaitGroup
	for _, node := range c.w.nodes {
		to := node.newAPIView()
		users.Go(func() {
			tick := time.NewTicker(pause)
			defer tick.Stop()
			share, due := float64(perSecond)*pause.Seconds()/float64(len(c.w.nodes)), 0.0
			for ; time.Now().Before(end); <-tick.C {
				for due += share; due >= 1 || perSecond == 0; due-- {
					if !c.submit(to) && perSecond == 0 {
						break
					}
				}
			}
		})
	}
	users.Wait()
}

func (c *userLoad) submit(to *apiView) bool {
	k := c.sent.Add(1)
	tx := payload.Transaction{Namespace: types.NamespaceID(k % 3), Data: make([]byte, 512)}
	binary.BigEndian.PutUint64(tx.Data, k)
	hash := tx.Hash()
	c.mu.Lock()
	c.waiting[hash] = time.Now() // before it can be decided
	c.mu.Unlock()
	if _, err := to.Submit(c.w.t.Context(), tx); err == nil {
		return true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.waiting, hash)
	return false
}

// watch reads the chain until everything that was sent is there.
func (c *userLoad) watch(sent chan struct{}) error {
	node := c.w.nodes[0]
	for h := types.Height(1); ; h++ {
		ctx, stop := context.WithTimeout(c.w.t.Context(), time.Minute)
		err := node.progress.AwaitIndexed(ctx, h)
		stop()
		if err != nil {
			return fmt.Errorf("%d transactions were accepted and are not decided: %w", c.left(), err)
		}
		b, err := node.disk.BlockAt(h)
		if err != nil {
			return err
		}
		c.noteBlock(b)
		if b.Header.PayloadSize > 0 {
			data, err := node.data.Retrieve(c.w.t.Context(), b)
			if err != nil {
				return err
			}
			c.decided(data.Transactions())
		}
		select {
		case <-sent:
			if c.left() == 0 {
				return nil
			}
		default:
		}
	}
}

func (c *userLoad) noteBlock(b *types.Block) {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.last.IsZero() {
		c.gap = max(c.gap, now.Sub(c.last))
	}
	if b.Slot.Era != c.era {
		c.eras++
	}
	c.last, c.era = now, b.Slot.Era
}

func (c *userLoad) decided(txs []types.Hash) {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, tx := range txs {
		if began, ok := c.waiting[tx]; ok {
			delete(c.waiting, tx)
			c.latencies = append(c.latencies, now.Sub(began))
		}
	}
}

func (c *userLoad) left() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.waiting)
}

// clear forgets what was measured, and gives how many transactions were decided.
func (c *userLoad) clear() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := len(c.latencies)
	c.latencies, c.gap, c.eras = nil, 0, 0
	return n
}

func (c *userLoad) report(b *testing.B, offered uint64) {
	b.Helper()
	slices.Sort(c.latencies)
	n := len(c.latencies)
	if n == 0 {
		b.Fatal("nothing was decided")
	}
	b.ReportMetric(c.latencies[n/2].Seconds(), "p50-s")
	b.ReportMetric(c.latencies[n*99/100].Seconds(), "p99-s")
	b.ReportMetric(c.latencies[n-1].Seconds(), "max-s")
	b.ReportMetric(c.gap.Seconds(), "longest-gap-s")
	b.ReportMetric(float64(c.eras), "eras")
	b.ReportMetric(float64(c.w.nodes[0].progress.Epoch()), "epochs")
	b.ReportMetric(float64(n)/b.Elapsed().Seconds(), "tx/s")
	b.ReportMetric(float64(offered)/float64(n), "offered/taken")
	b.ReportMetric(0, "ns/op")
}
