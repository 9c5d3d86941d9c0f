package devnet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// offlineScenario measures the chain while some operators are offline.
var offlineScenario = scenario{
	enabled: func(c *Config) bool { return c.offlineCount() > 0 },
	validate: func(c *Config, check func(bool, string)) {
		check(c.Load > 0, "kill: a number of operators requires --load")
	},
	run:    (*session).runOffline,
	finite: true,
}

// Timing of the offline scenario, which measures the cost of crashed operators. It measures the block rate and the
// latency, kills the last operators, measures again, and then restarts them.
const (
	measureWindow   = 15 * time.Second // length of each measurement
	settleTime      = 15 * time.Second // delay between a change and the next measurement
	orderingTime    = 3 * time.Second  // time for a window's transactions to be ordered before the next change
	recoveryTimeout = time.Minute      // time within which a restarted operator must lead a view
)

// offlineCount returns the number of operators that --kill names, or 0 if its value is not a number.
func (c *Config) offlineCount() int {
	n, err := strconv.Atoi(c.Kill)
	if err != nil {
		return 0
	}
	return n
}

// finalBlock is a block together with the time at which a client saw it become final.
type finalBlock struct {
	words types.Words
	seen  time.Time
}

// performance is the block rate and the latency that clients observed during one measurement.
type performance struct {
	blocks   float64 // blocks per second
	p50, p99 time.Duration
}

// runOffline measures the chain with all operators and then without the last ones. It restarts those and checks that
// they lead again.
func (d *session) runOffline(ctx context.Context) error {
	headers := d.followHeaders(ctx)
	defer headers.stop()
	whole, err := awaitWindow(ctx)
	if err != nil {
		return err
	}
	gone := d.operators[d.cfg.Operators-d.cfg.offlineCount() : d.cfg.Operators]
	for _, s := range gone {
		d.running[s.name].kill()
		<-d.running[s.name].ended
	}
	reduced, err := awaitWindow(ctx)
	if err != nil {
		return err
	}
	for _, s := range gone {
		d.running[s.name] = d.launch(ctx, d.group, d.running[s.name].program)
	}
	led, err := d.awaitLeaders(ctx, headers, time.Now())
	if err != nil {
		return err
	}
	before, err := d.performanceIn(ctx, headers.list(), d.load, whole)
	if err != nil {
		return err
	}
	after, err := d.performanceIn(ctx, headers.list(), d.load, reduced)
	if err != nil {
		return err
	}
	d.events.emit("absence", map[string]any{"operators": d.cfg.Operators, "killed": len(gone),
		"blocks_per_s_before": before.blocks, "blocks_per_s_after": after.blocks, "ratio": after.blocks / before.blocks,
		"latency_p50_ms_before": before.p50.Milliseconds(), "latency_p99_ms_before": before.p99.Milliseconds(),
		"latency_p50_ms_after": after.p50.Milliseconds(), "latency_p99_ms_after": after.p99.Milliseconds(),
		"leads_again_ms": led.Milliseconds()},
		"%d of %d operators offline: %.1f blocks/s instead of %.1f (ratio %.2f); latency from submission to finality "+
			"p50 %d ms instead of %d, p99 %d ms instead of %d; all of them led again %.1f s after their restart",
		len(gone), d.cfg.Operators,
		after.blocks, before.blocks, after.blocks/before.blocks, after.p50.Milliseconds(), before.p50.Milliseconds(),
		after.p99.Milliseconds(), before.p99.Milliseconds(), led.Seconds())
	return nil
}

// awaitWindow waits for the chain to settle and for one measurement window to pass. It returns the end of that window.
func awaitWindow(ctx context.Context) (end time.Time, err error) {
	if err := clock.Sleep(ctx, settleTime+measureWindow); err != nil {
		return end, err
	}
	end = time.Now()
	return end, clock.Sleep(ctx, orderingTime)
}

// awaitLeaders waits until every killed operator has proposed a block after since, and returns how long that took.
func (d *Network) awaitLeaders(ctx context.Context, headers *headerLog, since time.Time) (time.Duration, error) {
	missing := map[types.Address]bool{}
	for i := d.cfg.Operators - d.cfg.offlineCount(); i < d.cfg.Operators; i++ {
		missing[types.Address(d.l1.Account(accountOperators+i).Address)] = true
	}
	next := 0
	if err := waitUntil(ctx, recoveryTimeout, func() (bool, error) {
		for _, b := range headers.list()[next:] {
			next++
			table, err := d.tables.Reached(ctx, d.stableOperators()[0], b.words.Slot.Epoch)
			if err != nil {
				return false, err
			}
			if b.seen.After(since) {
				delete(missing, table.Operator(b.words.Header.Proposer))
			}
		}
		return len(missing) == 0, nil
	}); err != nil {
		return 0, fmt.Errorf("%d killed operators have not led a view %s after their restart: %w", len(missing),
			recoveryTimeout, err)
	}
	return time.Since(since), nil
}

// performanceIn returns the performance during the measurement window that ended at end.
func (d *Network) performanceIn(ctx context.Context, blocks []finalBlock, l *load, end time.Time) (p performance,
	err error) {
	began := end.Add(-measureWindow)
	seen := map[types.Height]time.Time{}
	for _, b := range blocks {
		seen[b.words.Height] = b.seen
		if b.seen.After(began) && !b.seen.After(end) {
			p.blocks += 1 / measureWindow.Seconds()
		}
	}
	var waits []time.Duration
	for hash, at := range l.submissions(began, end) {
		where, err := d.stableOperators()[0].Transaction(ctx, hash)
		if err != nil {
			return p, fmt.Errorf("look up a transaction that was accepted %s ago: %w", time.Since(at), err)
		}
		waits = append(waits, seen[types.Height(where.BlockHeight)].Sub(at))
	}
	if len(waits) == 0 {
		return p, errors.New("no transaction was submitted during the measurement: set --load")
	}
	slices.Sort(waits)
	p.p50, p.p99 = waits[len(waits)/2], waits[len(waits)*99/100]
	return p, nil
}

// headerLog records each block of one running operator, and the time at which it arrived.
type headerLog struct {
	stop func()

	mu     sync.Mutex // guards blocks
	blocks []finalBlock
}

// followHeaders records headers in the background until the log's stop function is called.
func (d *Network) followHeaders(ctx context.Context) *headerLog {
	ctx, cancel := context.WithCancel(ctx)
	h, ended := &headerLog{}, make(chan struct{})
	h.stop = func() {
		cancel()
		<-ended
	}
	go func() {
		defer close(ended)
		// Headers reopens a broken stream, so it only returns when ctx is canceled.
		_ = d.stableOperators()[0].Headers(ctx, 1, func(one *schema.Header) error {
			h.mu.Lock()
			defer h.mu.Unlock()
			h.blocks = append(h.blocks, finalBlock{one.Words(), time.Now()})
			return nil
		})
	}()
	return h
}

func (h *headerLog) list() []finalBlock {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.blocks
}
