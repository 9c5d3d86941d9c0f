package devnet

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// idleSummaryEvery is the interval between the summaries in text output while no transactions are decided.
const idleSummaryEvery = 10 * time.Second

// watch prints a summary every second until end fires or ctx is canceled.
func (d *Network) watch(ctx context.Context, end <-chan time.Time, load *load) error {
	ticker := time.NewTicker(summaryEvery)
	defer ticker.Stop()
	var last snapshot
	for n := 0; ; {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-end:
			return nil
		case <-ticker.C:
			if d.selling.Load() && !d.cfg.JSON {
				continue // a line per second would hide the steps of the marketplace's scenario
			}
			now, err := d.takeSnapshot(ctx, &last)
			if err != nil {
				continue // a node may be restarting, so try again at the next tick
			}
			gap := summaryEvery / 2
			if !d.cfg.JSON && last.status != nil && last.status.Transactions == now.status.Transactions {
				gap = idleSummaryEvery
			}
			if last.at.IsZero() || !now.at.Before(last.at.Add(gap)) {
				d.summary(&last, now, load, n)
				last = *now
				n++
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
	final      types.L1Ref // the L1 block at which operators was read
	operators  []registry.Operator
}

// takeSnapshot queries the first operator that responds, the aggregator and L1. The earlier snapshot last may be
// nil.
func (d *Network) takeSnapshot(ctx context.Context, last *snapshot) (*snapshot, error) {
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
	if s.final = at; last != nil && last.final == at { // Reading the operators takes many calls for each of them.
		s.operators = last.operators
		return s, nil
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

// summary prints the state and the rates since the last summary. Every tenth call also prints the stakes and what to
// try next, so that those stay on the screen.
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
		d.events.nextSteps(d.urls()[0])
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

// slashedPart returns the slashed fraction of an operator's stake in set 0, from 0 to 1.
func slashedPart(o *registry.Operator) float64 {
	var most uint64
	for _, s := range o.Stakes {
		most = max(most, s.Slashed)
	}
	return float64(most) / float64(registry.FullMagnitude)
}
