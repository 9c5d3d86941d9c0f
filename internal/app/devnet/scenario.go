package devnet

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// Intervals and timeouts of the scenarios.
const (
	summaryEvery = time.Second
	pollEvery    = 20 * time.Millisecond
	waitTimeout  = 60 * time.Second // for events that must happen once the chain is running
)

// waitTimeout returns the timeout for events that also depend on the finality of an L1 block.
func (d *Network) waitTimeout() time.Duration {
	return waitTimeout + time.Duration(d.cfg.Finality)*d.cfg.BlockTime
}

// scenario waits for the first block, and then runs the selected scenarios.
func (d *Network) scenario(ctx context.Context, group *errgroup.Group) error {
	from, err := d.firstBlock(ctx)
	if err != nil {
		return err
	}
	if d.cfg.Fork {
		err = d.runFork(ctx, group)
	} else {
		err = d.runLoad(ctx, group, from)
	}
	d.done = err == nil
	return err
}

// runLoad runs the selected scenarios under the configured load, and prints a live summary. If the run has an end, it
// then verifies the results.
func (d *Network) runLoad(ctx context.Context, group *errgroup.Group, from chainStart) error {
	loading, stopLoad := context.WithCancel(ctx)
	defer stopLoad()
	end := d.cfg.runEnd(loading)
	load := newLoad(d)
	background, loadCtx := errgroup.WithContext(loading)
	var opening errgroup.Group
	opening.Go(func() error { return d.firstCheckpoint(ctx, from) })
	joined := make(chan struct{})
	if d.cfg.Load > 0 {
		background.Go(func() error { d.awaitJoiner(loadCtx, joined); return load.run(loadCtx) })
	}
	if err := runSteps(ctx,
		scenarioStep{d.cfg.DoubleSign, func(ctx context.Context) error {
			return d.doubleSign(ctx, len(d.operators)-1)
		}},
		scenarioStep{d.cfg.UpgradeFrom != "", func(ctx context.Context) error { return d.upgrade(ctx, group) }},
		scenarioStep{d.cfg.Market, d.runMarket},
		scenarioStep{d.cfg.Encrypted, d.awaitEncryption},
		scenarioStep{d.cfg.Rollup, func(ctx context.Context) error { return d.runRollup(ctx, group) }},
		scenarioStep{d.cfg.Partner, func(ctx context.Context) error { return d.runPartner(ctx, group) }},
		scenarioStep{d.cfg.SecondChain, func(ctx context.Context) error { return d.runSecondChain(ctx, group) }},
		scenarioStep{d.cfg.FrontRun, func(ctx context.Context) error { return d.runFrontRunning(ctx, group) }},
		scenarioStep{d.cfg.Censor, d.runCensor},
		scenarioStep{d.cfg.Halt, func(ctx context.Context) error { return d.runHalt(ctx, group) }},
		scenarioStep{d.cfg.Halt, func(ctx context.Context) error { return d.runAggregatorOutage(ctx, group) }},
		scenarioStep{d.cfg.Bribed, d.runBribedLeaders},
		scenarioStep{d.cfg.offlineCount() > 0, func(ctx context.Context) error {
			return d.runOffline(ctx, load,
				group)
		}},
		scenarioStep{d.cfg.Churn, func(ctx context.Context) error { return d.runChurn(ctx, group, joined) }},
	); err != nil {
		return err
	}
	if end == nil && (d.cfg.Churn || d.cfg.Bribed || d.cfg.FrontRun || d.cfg.UpgradeFrom != "" ||
		d.cfg.offlineCount() > 0) {
		end = time.After(0)
	}
	if d.cfg.Market {
		end = d.startMarketplace(ctx, group, end)
	}
	if err := d.watchKills(ctx, end, load, group); err != nil {
		return err
	}
	stopLoad()
	if err := background.Wait(); err != nil && !errors.Is(err, context.Canceled) {
		return err
	}
	if err := opening.Wait(); err != nil {
		return err
	}
	return runSteps(ctx,
		scenarioStep{true, func(ctx context.Context) error { return d.verifyRun(ctx, from, load) }},
		scenarioStep{d.cfg.Rollup, func(ctx context.Context) error { return d.verifyRollup(ctx, group) }},
		scenarioStep{d.cfg.KillEvery > 0, d.checkSurvival},
		scenarioStep{d.cfg.Cocoa && d.cfg.Kill != killCocoa, d.reportRelay}) // killing the relay resets its metrics
}

// scenarioStep is a step that only runs if it is enabled.
type scenarioStep struct {
	enabled bool
	run     func(context.Context) error
}

func runSteps(ctx context.Context, steps ...scenarioStep) error {
	for _, s := range steps {
		if !s.enabled {
			continue
		}
		if err := s.run(ctx); err != nil {
			return err
		}
	}
	return nil
}

// watchKills prints the live summary until the run ends, and meanwhile kills programs if --kill or --kill-every is set.
func (d *Network) watchKills(ctx context.Context, end <-chan time.Time, load *load, group *errgroup.Group) error {
	var killer errgroup.Group
	enough := make(chan struct{})
	if d.cfg.KillEvery > 0 {
		killer.Go(func() error { return d.killRandomly(ctx, enough, group) })
	}
	if d.cfg.Kill == killCocoa || d.cfg.Kill == killCommittee {
		killer.Go(func() error { return d.killMidRun(ctx, enough, group) })
	}
	err := d.watch(ctx, end, load)
	close(enough)
	return errors.Join(err, killer.Wait())
}

// firstBlock waits until every operator has decided a block.
func (d *Network) firstBlock(ctx context.Context) (from chainStart, err error) {
	if from.l1, err = d.l1.Client().BlockNumber(ctx); err != nil {
		return from, err
	}
	for i, node := range d.nodes {
		err := waitUntil(ctx, waitTimeout, func() (bool, error) {
			h, err := node.Height(ctx)
			from.height = max(from.height, h)
			return err == nil && h > 0, nil
		})
		if err != nil {
			return from, fmt.Errorf("operator %d did not decide a block: %w", i, err)
		}
		if i == 0 {
			from.at = time.Now()
			d.events.emit("first_block", map[string]any{"after_operators_ms": from.at.Sub(d.enrolled).Milliseconds()},
				"first block decided")
		}
	}
	return from, nil
}

// firstCheckpoint waits for the first checkpoint on L1, and prints how long each phase of the startup took.
func (d *Network) firstCheckpoint(ctx context.Context, from chainStart) error {
	var stats aggregator.Stats
	if err := waitUntil(ctx, waitTimeout+d.cfg.EveryT, func() (bool, error) {
		return d.probeAggregator(ctx, &stats) == nil && stats.Accepted > 0, nil
	}); err != nil {
		return fmt.Errorf("no checkpoint on L1: %w", err)
	}
	operators, block, checkpoint := d.enrolled.Sub(d.events.began), from.at.Sub(d.events.began),
		time.Since(d.events.began)
	d.events.emit("started", map[string]any{"operators_ms": operators.Milliseconds(), "block_ms": block.Milliseconds(),
		"checkpoint_ms": checkpoint.Milliseconds()},
		"first checkpoint on L1; after the start, operators were registered at %.1f s, the first block came at %.1f "+
			"s, and the checkpoint at %.1f s",
		operators.Seconds(), block.Seconds(), checkpoint.Seconds())
	return nil
}

// waitUntil polls holds until it returns true or an error, or until limit has passed.
func waitUntil(ctx context.Context, limit time.Duration, holds func() (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	ticker := time.NewTicker(pollEvery)
	defer ticker.Stop()
	for {
		ok, err := holds()
		if ok || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
		}
	}
}

// watch prints a summary every second until end fires or ctx is canceled.
func (d *Network) watch(ctx context.Context, end <-chan time.Time, load *load) error {
	ticker := time.NewTicker(summaryEvery)
	defer ticker.Stop()
	var last snapshot
	for n := 0; ; n++ {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-end:
			return nil
		case <-ticker.C:
			if d.selling.Load() && !d.cfg.JSON {
				continue // a line per second would hide the steps of the marketplace's scenario
			}
			now, err := d.takeSnapshot(ctx)
			if err != nil {
				continue // a node may be restarting, so try again at the next tick
			}
			if last.at.IsZero() || !now.at.Before(last.at.Add(summaryEvery/2)) {
				d.summary(&last, now, load, n)
				last = *now
			}
		}
	}
}

// snapshot is the state of the network at one moment.
type snapshot struct {
	at         time.Time
	l1         uint64
	status     *schema.Status
	checkpoint aggregator.Stats
	operators  []registry.Operator
}

// takeSnapshot queries the first operator that responds, the aggregator and L1.
func (d *Network) takeSnapshot(ctx context.Context) (*snapshot, error) {
	s := &snapshot{at: time.Now()}
	var err error
	for _, node := range d.nodes {
		short, cancel := context.WithTimeout(ctx, time.Second)
		s.status, err = node.Status(short)
		cancel()
		if err == nil {
			break
		}
	}
	if err != nil {
		return nil, err
	}
	if s.l1, err = d.l1.Client().BlockNumber(ctx); err != nil {
		return nil, err
	}
	if err := d.probeAggregator(ctx, &s.checkpoint); err != nil {
		return nil, err
	}
	at, err := d.chain.Finalized(ctx)
	if err != nil {
		return nil, err
	}
	s.operators, err = registry.Operators(ctx, d.chain, d.deployment, at)
	return s, err
}

func (d *Network) probeAggregator(ctx context.Context, out *aggregator.Stats) error {
	resp, err := httpx.Fetch(ctx, nil, httpx.Request{URL: d.aggregatorURL, Path: "/stats"}, 1<<20)
	if err != nil {
		return fmt.Errorf("read the aggregator's statistics: %w", err)
	}
	return json.Unmarshal(resp.Body, out)
}

// summary prints the state and the rates since the last summary. Every tenth call also prints the stakes.
func (d *Network) summary(last, now *snapshot, load *load, n int) {
	s, seconds := now.status, now.at.Sub(last.at).Seconds()
	var txs, bytes, views float64
	if last.status != nil && seconds > 0 {
		txs = growth(last.status.Transactions, s.Transactions) / seconds
		bytes = growth(last.status.Bytes, s.Bytes) / seconds
		views = growth(last.status.View, s.View) / seconds
	}
	c := &now.checkpoint
	d.events.emit("summary", map[string]any{
		"l1_block": now.l1, "epoch": s.Epoch, "view": s.View, "height": s.Height, "transactions": s.Transactions,
		"tx_per_s": txs, "bytes_per_s": bytes,
		"views_per_s": views, "commit_latency_p50_ms": s.LatencyP50, "commit_latency_p99_ms": s.LatencyP99,
		"submitted":         load.count(),
		"checkpoint_height": c.OnChain, "checkpoints": c.Accepted, "checkpoint_gas": c.LastGas,
		"operators": stakes(now.operators),
	}, "L1 %d  epoch %d  view %d  height %d  %.0f tx/s  %.1f kB/s  commit p50 %.1f ms p99 %.1f ms  checkpoint %d (%d "+
		"posted, gas %d)",
		now.l1, s.Epoch, s.View, s.Height, txs, bytes/1000, s.LatencyP50, s.LatencyP99, c.OnChain, c.Accepted,
		c.LastGas)
	if n%10 == 0 && !d.cfg.JSON {
		for _, o := range now.operators {
			d.events.emit("operator", nil, "    %s  stake %.3f  slashed %.1f %%", o.Address, float64(o.Weight)/1e9,
				100*slashedPart(&o))
		}
	}
}

// growth returns the increase of a counter, or 0 if it decreased. That happens if the response came from a node that is
// behind, or if a new epoch has reset the view number.
func growth[T ~uint64](before, now T) float64 { return float64(now - min(before, now)) }

// stakes returns the "operators" field of a summary event.
func stakes(operators []registry.Operator) []map[string]any {
	var out []map[string]any
	for _, o := range operators {
		out = append(out, map[string]any{"operator": o.Address, "weight_gwei": o.Weight, "slashed": slashedPart(&o)})
	}
	return out
}

// slashedPart returns the slashed fraction of an operator's stake, from 0 to 1. Each devnet operator has one strategy.
func slashedPart(o *registry.Operator) float64 {
	var most uint64
	for _, s := range o.Stakes {
		most = max(most, s.Slashed)
	}
	return float64(most) / float64(registry.FullMagnitude)
}
