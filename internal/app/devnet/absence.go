package devnet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// What operators cost that die without a word: the chain's pace and its users' wait are measured, the last operators
// are killed, both are measured again, and then the dead ones come back.
const (
	paceWindow = 15 * time.Second // measured before, and again after
	settling   = 15 * time.Second // between a change and the next measurement
	ordering   = 3 * time.Second  // what was submitted in a window has so long before the next change
	comeback   = time.Minute      // within which who comes back must lead
)

// absent is how many operators are killed to measure what that costs; 0: none.
func (c *Config) absent() int {
	n, err := strconv.Atoi(c.Kill)
	if err != nil {
		return 0
	}
	return n
}

// finalBlock is a block as a client saw it become final.
type finalBlock struct {
	words types.Words
	seen  time.Time
}

// paceOf is what users had of the chain for a while.
type paceOf struct {
	blocks   float64 // a second
	p50, p99 time.Duration
}

// playAbsence measures with everybody, without the last operators, and their return.
func (d *Network) playAbsence(ctx context.Context, l *load, group *errgroup.Group) error {
	headers := d.followHeaders(ctx)
	defer headers.stop()
	whole, err := awaitWindow(ctx)
	if err != nil {
		return err
	}
	gone := d.operators[d.cfg.Operators-d.cfg.absent() : d.cfg.Operators]
	for _, s := range gone {
		d.running[s.name].kill()
		<-d.running[s.name].ended
	}
	reduced, err := awaitWindow(ctx)
	if err != nil {
		return err
	}
	for _, s := range gone {
		d.running[s.name] = d.launch(ctx, group, d.running[s.name].program)
	}
	led, err := d.awaitLeaders(ctx, headers, time.Now())
	if err != nil {
		return err
	}
	before, err := d.paceIn(ctx, headers.list(), l, whole)
	if err != nil {
		return err
	}
	after, err := d.paceIn(ctx, headers.list(), l, reduced)
	if err != nil {
		return err
	}
	d.events.tell("absence", map[string]any{"operators": d.cfg.Operators, "killed": len(gone),
		"blocks_per_s_before": before.blocks, "blocks_per_s_after": after.blocks, "ratio": after.blocks / before.blocks,
		"latency_p50_ms_before": before.p50.Milliseconds(), "latency_p99_ms_before": before.p99.Milliseconds(),
		"latency_p50_ms_after": after.p50.Milliseconds(), "latency_p99_ms_after": after.p99.Milliseconds(),
		"leads_again_ms": led.Milliseconds()},
		"%d of %d operators dead: %.1f blocks/s instead of %.1f (%.2f); from submission to finality p50 %d instead of "+
			"%d ms, p99 %d instead of %d ms; all led again %.1f s after their start", len(gone), d.cfg.Operators,
		after.blocks, before.blocks, after.blocks/before.blocks, after.p50.Milliseconds(), before.p50.Milliseconds(),
		after.p99.Milliseconds(), before.p99.Milliseconds(), led.Seconds())
	return nil
}

// awaitWindow waits until the chain has settled and was measured, and gives the window's end.
func awaitWindow(ctx context.Context) (end time.Time, err error) {
	if err := clock.Sleep(ctx, settling+paceWindow); err != nil {
		return end, err
	}
	end = time.Now()
	return end, clock.Sleep(ctx, ordering)
}

// awaitLeaders waits until every operator that was killed has led a block since, and says how long that took.
func (d *Network) awaitLeaders(ctx context.Context, headers *headerLog, since time.Time) (time.Duration, error) {
	missing := map[types.Address]bool{}
	for i := d.cfg.Operators - d.cfg.absent(); i < d.cfg.Operators; i++ {
		missing[types.Address(d.l1.Account(accountOperators+i).Address)] = true
	}
	next := 0
	if err := waitUntil(ctx, comeback, func() (bool, error) {
		for _, b := range headers.list()[next:] {
			next++
			table, err := d.tables.Reached(ctx, d.unchangedOperators()[0], b.words.Slot.Epoch)
			if err != nil {
				return false, err
			}
			if b.seen.After(since) {
				delete(missing, table.Operator(b.words.Header.Proposer))
			}
		}
		return len(missing) == 0, nil
	}); err != nil {
		return 0, fmt.Errorf("%d operators that were killed lead nothing %s after their start: %w", len(missing),
			comeback, err)
	}
	return time.Since(since), nil
}

// paceIn is the pace in the window that ended at a time.
func (d *Network) paceIn(ctx context.Context, blocks []finalBlock, l *load, end time.Time) (p paceOf, err error) {
	began := end.Add(-paceWindow)
	seen := map[types.Height]time.Time{}
	for _, b := range blocks {
		seen[b.words.Height] = b.seen
		if b.seen.After(began) && !b.seen.After(end) {
			p.blocks += 1 / paceWindow.Seconds()
		}
	}
	var waits []time.Duration
	for hash, at := range l.submissions(began, end) {
		where, err := d.unchangedOperators()[0].Transaction(ctx, hash)
		if err != nil {
			return p, fmt.Errorf("a transaction that was accepted %s ago: %w", time.Since(at), err)
		}
		waits = append(waits, seen[types.Height(where.BlockHeight)].Sub(at))
	}
	if len(waits) == 0 {
		return p, errors.New("nothing was submitted: choose a load")
	}
	slices.Sort(waits)
	p.p50, p.p99 = waits[len(waits)/2], waits[len(waits)*99/100]
	return p, nil
}

// headerLog is what one operator that lives on shows of the chain, as soon as it shows it.
type headerLog struct {
	stop func()

	mu     sync.Mutex // guards blocks
	blocks []finalBlock
}

// followHeaders reads until it is stopped.
func (d *Network) followHeaders(ctx context.Context) *headerLog {
	ctx, cancel := context.WithCancel(ctx)
	h, ended := &headerLog{}, make(chan struct{})
	h.stop = func() {
		cancel()
		<-ended
	}
	go func() {
		defer close(ended)
		// its only end is that of ctx: a stream that breaks is opened again
		_ = d.unchangedOperators()[0].Headers(ctx, 1, func(one *schema.Header) error {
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
