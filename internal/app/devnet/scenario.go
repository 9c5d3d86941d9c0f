package devnet

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/schema"
)

// Pace of the scenario.
const (
	summaryEvery = time.Second
	pollEvery    = 20 * time.Millisecond
	patience     = 60 * time.Second // for things that must come once the chain runs
)

// patience is for what must come once the chain runs and Ethereum has finalized what it waits for.
func (d *Network) patience() time.Duration {
	return patience + time.Duration(d.cfg.Finality)*d.cfg.BlockTime
}

// scenario waits for the chain and plays what was asked for.
func (d *Network) scenario(ctx context.Context, group *errgroup.Group) error {
	from, err := d.firstBlock(ctx)
	if err != nil {
		return err
	}
	if d.cfg.Fork {
		err = d.playFork(ctx, group)
	} else {
		err = d.playLoad(ctx, group, from)
	}
	d.done = err == nil
	return err
}

// playLoad plays under load, shows a live summary, and with For proves everything at the end.
func (d *Network) playLoad(ctx context.Context, group *errgroup.Group, from chainStart) error {
	end := d.cfg.End // nil: never
	if d.cfg.For > 0 {
		end = time.After(d.cfg.For)
	}
	loading, stopLoad := context.WithCancel(ctx)
	defer stopLoad()
	load := newLoad(d)
	background, loadCtx := errgroup.WithContext(loading)
	var opening errgroup.Group
	opening.Go(func() error { return d.firstCheckpoint(ctx, from) })
	if d.cfg.Load > 0 {
		background.Go(func() error { return load.run(loadCtx) })
	}
	if err := playSteps(ctx,
		scenarioStep{d.cfg.DoubleSign, func(ctx context.Context) error {
			return d.doubleSign(ctx, len(d.operators)-1)
		}},
		scenarioStep{d.cfg.UpgradeFrom != "", func(ctx context.Context) error { return d.upgrade(ctx, group) }},
		scenarioStep{d.cfg.Market, d.playMarket},
		scenarioStep{d.cfg.Rollup, func(ctx context.Context) error { return d.playRollup(ctx, group) }},
		scenarioStep{d.cfg.Partner, d.playPartner},
		scenarioStep{d.cfg.Censor, d.playCensor},
		scenarioStep{d.cfg.Halt, func(ctx context.Context) error { return d.playHalt(ctx, group) }},
		scenarioStep{d.cfg.Halt, func(ctx context.Context) error { return d.playQuiet(ctx, group) }},
		scenarioStep{d.cfg.Bribed, d.submitPastCensors},
		scenarioStep{d.cfg.absent() > 0, func(ctx context.Context) error { return d.playAbsence(ctx, load, group) }},
		scenarioStep{d.cfg.Churn, func(ctx context.Context) error { return d.playChurn(ctx, group) }}); err != nil {
		return err
	}
	if end == nil && (d.cfg.Churn || d.cfg.Bribed || d.cfg.UpgradeFrom != "" || d.cfg.absent() > 0) {
		end = time.After(0)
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
	return playSteps(ctx,
		scenarioStep{true, func(ctx context.Context) error { return d.proveRun(ctx, from, load) }},
		scenarioStep{d.cfg.Rollup, func(ctx context.Context) error { return d.proveRollup(ctx, group) }},
		scenarioStep{d.cfg.KillEvery > 0, d.wantSurvival},
		scenarioStep{d.cfg.Cocoa && d.cfg.Kill != killCocoa, d.reportRelay}) // its figures ended with it
}

// scenarioStep is a part of a scenario that is played when it was asked for.
type scenarioStep struct {
	asked bool
	play  func(context.Context) error
}

func playSteps(ctx context.Context, scenes ...scenarioStep) error {
	for _, s := range scenes {
		if !s.asked {
			continue
		}
		if err := s.play(ctx); err != nil {
			return err
		}
	}
	return nil
}

// watchKills is watch, while programs are killed if that was asked for.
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
		err := waitUntil(ctx, patience, func() (bool, error) {
			h, err := node.Height(ctx)
			from.height = max(from.height, h)
			return err == nil && h > 0, nil
		})
		if err != nil {
			return from, fmt.Errorf("operator %d decided no block: %w", i, err)
		}
		if i == 0 {
			from.at = time.Now()
			d.events.tell("first_block", map[string]any{"after_operators_ms": from.at.Sub(d.enrolled).Milliseconds()},
				"first block decided")
		}
	}
	return from, nil
}

// firstCheckpoint tells how long everything took, once L1 has a checkpoint.
func (d *Network) firstCheckpoint(ctx context.Context, from chainStart) error {
	var stats aggregator.Stats
	if err := waitUntil(ctx, patience+d.cfg.EveryT, func() (bool, error) {
		return d.probeAggregator(ctx, &stats) == nil && stats.Accepted > 0, nil
	}); err != nil {
		return fmt.Errorf("no checkpoint on L1: %w", err)
	}
	operators, block, checkpoint := d.enrolled.Sub(d.events.began), from.at.Sub(d.events.began),
		time.Since(d.events.began)
	d.events.tell("started", map[string]any{"operators_ms": operators.Milliseconds(), "block_ms": block.Milliseconds(),
		"checkpoint_ms": checkpoint.Milliseconds()},
		"first checkpoint on L1; from the start it took %.1f s to the registered operators, %.1f s to the first "+
			"block, %.1f s to the checkpoint",
		operators.Seconds(), block.Seconds(), checkpoint.Seconds())
	return nil
}

// waitUntil polls a condition; its error ends the wait.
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

// watch prints a summary every second until end or the context's end.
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
			now, err := d.takeSnapshot(ctx)
			if err != nil {
				continue // a node that restarts, or L1 between two blocks
			}
			if last.at.IsZero() || !now.at.Before(last.at.Add(summaryEvery/2)) {
				d.summary(&last, now, load, n)
				last = *now
			}
		}
	}
}

// snapshot is the state of everything at one moment.
type snapshot struct {
	at         time.Time
	l1         uint64
	status     *schema.Status
	checkpoint aggregator.Stats
	operators  []registry.Operator
}

// takeSnapshot asks the first operator that answers, the aggregator and L1.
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
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, d.aggregatorURL+"/stats", nil)
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return fmt.Errorf("ask the aggregator: %w", err)
	}
	defer func() { _ = resp.Body.Close() }() // read to its end
	return json.NewDecoder(resp.Body).Decode(out)
}

// summary prints what changed since the last one; the stakes every tenth time.
func (d *Network) summary(last, now *snapshot, load *load, n int) {
	s, seconds := now.status, now.at.Sub(last.at).Seconds()
	var txs, bytes, views float64
	if last.status != nil && seconds > 0 {
		txs = growth(last.status.Transactions, s.Transactions) / seconds
		bytes = growth(last.status.Bytes, s.Bytes) / seconds
		views = growth(last.status.View, s.View) / seconds
	}
	c := &now.checkpoint
	d.events.tell("summary", map[string]any{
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
			d.events.tell("operator", nil, "    %s  stake %.3f  slashed %.1f %%", o.Address, float64(o.Weight)/1e9,
				100*slashedPart(&o))
		}
	}
}

// growth is by how much; 0 when another node answers, which is behind, or when an epoch begins and its views count from
// 0.
func growth[T ~uint64](before, now T) float64 { return float64(now - min(before, now)) }

// stakes is the operators' part of a summary line.
func stakes(operators []registry.Operator) []map[string]any {
	var out []map[string]any
	for _, o := range operators {
		out = append(out, map[string]any{"operator": o.Address, "weight_gwei": o.Weight, "slashed": slashedPart(&o)})
	}
	return out
}

// slashedPart is the part of an operator's stake that slashes have taken, 0 to 1; each operator has one strategy.
func slashedPart(o *registry.Operator) float64 {
	var most uint64
	for _, s := range o.Stakes {
		most = max(most, s.Slashed)
	}
	return float64(most) / float64(registry.FullMagnitude)
}
