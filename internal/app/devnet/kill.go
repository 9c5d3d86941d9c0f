package devnet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/mascarpone"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// killScenario kills the relay or the DA committee.
var killScenario = scenario{
	enabled:    func(c *Config) bool { return c.Kill == killCocoa || c.Kill == killCommittee },
	background: (*session).killMidRun,
}

// The values of --kill that name a service to kill halfway through the run.
const (
	killCocoa     = "cocoa"
	killCommittee = "committee"
)

// killTargets are the programs that are killed halfway through the run, and the operators among them.
type killTargets struct {
	names     []string
	operators []int
	dead      map[types.OperatorIndex]bool
	table     *committee.Committee // the stake table of epoch 0, in which the whole scenario runs
}

// observedBlock records when a block was proposed, and how long it took until a client could read its payload.
type observedBlock struct {
	slot     types.Slot
	height   types.Height
	proposed time.Time
	took     time.Duration
	bytes    uint64
}

// chooseKillTargets returns the programs that --kill names. It returns an error if the data availability (DA) committee
// is to be killed and has one third of the stake or more, because the chain would stall without it.
func (d *Network) chooseKillTargets(ctx context.Context) (*killTargets, error) {
	table, err := d.tables.Table(0)
	if err != nil {
		return nil, err
	}
	v := &killTargets{dead: map[types.OperatorIndex]bool{}, table: table}
	if d.cfg.Kill == killCocoa {
		v.names = []string{killCocoa}
		return v, nil
	}
	p := d.params
	drawn, err := mascarpone.Draw(table, p.DADraws, p.DAPercent)
	if err != nil {
		return nil, err
	}
	weight, err := table.Weight(types.NewBitmap(drawn.Members()...))
	if err != nil {
		return nil, err
	}
	if weight >= table.Blocking() {
		return nil, fmt.Errorf("the %d members of the DA committee have one third of the stake or more: lower "+
			"--da-draws or add operators", len(drawn.Members()))
	}
	for i, s := range d.operators {
		index, ok := table.Index(types.Address(d.l1.Account(accountOperators + i).Address))
		if ok && drawn.Has(index) {
			v.names, v.operators, v.dead[index] = append(v.names, s.name), append(v.operators, i), true
		}
	}
	return v, ctx.Err()
}

// killMidRun kills the relay or the DA committee halfway through the run, and restarts it at the end. It prints the
// performance before and after. Both only speed the chain up (docs/internals/tiramisu.md), so it returns an error if a
// running leader lost its view.
func (d *session) killMidRun(ctx context.Context) error {
	v, err := d.chooseKillTargets(ctx)
	if err != nil {
		return err
	}
	var blocks []observedBlock
	newest := make(chan time.Time, 1)
	reading, stop := context.WithCancel(ctx)
	defer stop()
	var reader errgroup.Group
	reader.Go(func() (err error) {
		blocks, err = d.observeBlocks(reading, v, newest)
		return err
	})
	if err := clock.Sleep(ctx, d.cfg.For/2); err != nil {
		return err
	}
	for _, name := range v.names {
		d.running[name].kill()
		<-d.running[name].ended
	}
	at := time.Now()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-d.ending:
	}
	late := time.NewTimer(nextBlockTimeouts * d.cfg.Timeout)
	defer late.Stop()
	missing := awaitBlock(ctx, newest, at, late.C)
	over := time.Now()
	stop()
	if err := errors.Join(reader.Wait(), missing); err != nil {
		return fmt.Errorf("after %s was killed: %w", d.cfg.Kill, err)
	}
	for _, name := range v.names {
		d.running[name] = d.launch(ctx, d.group, d.running[name].program)
	}
	k := slices.IndexFunc(blocks, func(b observedBlock) bool { return b.proposed.After(at) })
	if k < 1 {
		return fmt.Errorf("no block before %s was killed", d.cfg.Kill)
	}
	d.reportPace("before", blocks[:k], at)
	d.reportPace("after", blocks[k-1:], over)
	return v.checkPace(blocks[k-1:], d.cfg.Timeout)
}

// nextBlockTimeouts is the number of view timeouts to wait for one more block at the end of the run.
const nextBlockTimeouts = 30

// awaitBlock waits for a decided block that was proposed after the given time. A decision needs two running leaders in
// a row, which may not happen before the run ends if many operators are offline.
func awaitBlock(ctx context.Context, newest <-chan time.Time, after time.Time, late <-chan time.Time) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-late:
			return fmt.Errorf("no block in %d view timeouts", nextBlockTimeouts)
		case proposed := <-newest:
			if proposed.After(after) {
				return nil
			}
		}
	}
}

// observeBlocks streams headers from the first operator that is not killed. A node serves a header once it has the
// payload. newest must have capacity 1, and always holds the proposal time of the latest block.
func (d *Network) observeBlocks(ctx context.Context, v *killTargets, newest chan time.Time) ([]observedBlock, error) {
	var out []observedBlock
	at := 0
	for slices.Contains(v.operators, at) {
		at++
	}
	from, err := d.nodes[at].Height(ctx)
	if err != nil {
		return nil, err
	}
	err = d.nodes[at].Headers(ctx, from+1, func(h *schema.Header) error {
		words := h.Words()
		proposed := time.UnixMilli(int64(words.Header.TimestampMs))
		out = append(out, observedBlock{words.Slot, words.Height, proposed, time.Since(proposed),
			words.Header.PayloadSize})
		select {
		case <-newest: // discard the value that was not read
		default:
		}
		newest <- proposed // cannot block, because no other goroutine sends
		return nil
	})
	if ctx.Err() != nil {
		err = nil // cancellation is the normal end
	}
	return out, err
}

// reportPace prints the throughput and the latency of the part of the run that ended at end.
func (d *Network) reportPace(part string, blocks []observedBlock, end time.Time) {
	bytes, gap := 0.0, end.Sub(blocks[len(blocks)-1].proposed).Seconds()
	var took []time.Duration
	for i, b := range blocks {
		if i > 0 {
			gap = max(gap, b.proposed.Sub(blocks[i-1].proposed).Seconds())
		}
		if b.bytes > 0 {
			bytes += float64(b.bytes)
			took = append(took, b.took)
		}
	}
	seconds := end.Sub(blocks[0].proposed).Seconds()
	slices.Sort(took)
	full := max(len(took), 1)
	took = append(took, 0) // avoids an empty slice if no block had a payload
	d.events.emit("pace", map[string]any{"part": part, "killed": d.cfg.Kill, "blocks": len(blocks),
		"full_blocks": full,
		"mb_per_s":    bytes / seconds / 1e6, "mb_per_block": bytes / float64(full) / 1e6,
		"latency_p50_ms": took[full/2].Milliseconds(), "latency_p99_ms": took[full*99/100].Milliseconds(),
		"longest_gap_ms": int(gap * 1000)},
		"%s %s was killed: %.1f MB/s in payloads of %.2f MB; latency from proposal to readable payload p50 %d ms, "+
			"p99 %d ms; the longest gap among %d blocks was %.2f s",
		part, d.cfg.Kill, bytes/seconds/1e6, bytes/float64(full)/1e6, took[full/2].Milliseconds(),
		took[full*99/100].Milliseconds(), len(blocks), gap)
}

// checkPace returns an error if a running leader lost its view, or if a lost view cost more than one view timeout. It
// allows 25% more for detecting the timeout and proposing again.
func (k *killTargets) checkPace(blocks []observedBlock, tau time.Duration) error {
	for i := 1; i < len(blocks); i++ {
		before, now := blocks[i-1], blocks[i]
		if now.slot.Epoch > 0 {
			return errors.New("the run went past epoch 0, whose DA committee was killed: increase --epoch-blocks")
		}
		if now.slot.Era != before.slot.Era {
			continue // several leaders in a row were offline, so consensus switched to its leaderless mode
		}
		lost := now.slot.View - before.slot.View - 1
		for view := before.slot.View + 1; view < now.slot.View; view++ {
			slot := types.Slot{Era: now.slot.Era, View: view}
			if leader := k.table.Leader(slot); !k.dead[leader] {
				return fmt.Errorf("view %s had no block, although its leader, operator %d, was running", slot, leader)
			}
		}
		if gap := now.proposed.Sub(before.proposed); gap > time.Duration(lost+1)*tau*5/4 {
			return fmt.Errorf(
				"block %d came %s after its parent; %d leaders between them were offline, and the view timeout is %s",
				now.height, gap, lost, tau)
		}
	}
	return nil
}
