package rollup

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// announceAhead is the number of rounds that a preconfer announces in advance. It is below market.AnnounceAhead,
// because each announced round delays the rollup if the preconfer crashes.
const announceAhead = 2

// Run announces rounds, seals their seconds and submits all messages to the sequencer, until ctx ends. The nodes must
// be running. It returns an error if the record cannot be written, or if another process signs with the same key.
func (p *Preconfer) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, lot := range p.lots {
		group.Go(func() error {
			for {
				updated := lot.updated()
				if err := p.sync(ctx, lot); err != nil {
					return err
				}
				select {
				case <-ctx.Done():
					return ctx.Err()
				case <-updated:
				}
			}
		})
	}
	repeat := func(task string, interval time.Duration, work func(context.Context) error) {
		group.Go(func() error {
			for clock.Sleep(ctx, interval) == nil {
				p.report(ctx, task, work(ctx))
			}
			return ctx.Err()
		})
	}
	repeat("announce a round", 250*time.Millisecond, p.announce)
	late := overdue{after: resubmitDelay}
	repeat("resubmit preconfirmations", overdueInterval, func(ctx context.Context) error {
		messages := append(p.takeRepeated(), late.due(p.pending(), p.settings.Now())...)
		return submitMessages(ctx, p.nodes[0].from.Nodes.Resubmit, p.market, messages)
	})
	if p.settings.Pay != nil {
		unpaid := overdue{after: p.settings.PayAfter}
		repeat("pay the builder", overdueInterval, func(ctx context.Context) error {
			return p.pay(ctx, unpaid.due(p.pending(), p.settings.Now()))
		})
	}
	group.Go(func() error { return p.submitQueued(ctx) })
	return group.Wait()
}

// report records the result of a background task for the health check, and logs the first of a series of errors.
func (p *Preconfer) report(ctx context.Context, task string, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil || ctx.Err() != nil {
		delete(p.failures, task)
		return
	}
	if p.failures[task] == nil {
		p.settings.Log.Warn().Err(err).Msg("failed to " + task + "; retrying")
	}
	p.failures[task] = err
}

func (p *Preconfer) submitQueued(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-p.queued:
			p.report(ctx, "submit messages to the sequencer", p.submit(ctx, p.takeOutbox()))
		}
		if p.market.Padded && clock.Sleep(ctx, paddingPause) != nil {
			return ctx.Err()
		}
	}
}

func (p *Preconfer) takeOutbox() [][]byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	out := p.outbox
	p.outbox = nil
	return out
}

func (p *Preconfer) takeRepeated() [][]byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	out := p.repeated
	p.repeated = nil
	return out
}

func (p *Preconfer) submit(ctx context.Context, messages [][]byte) error {
	return submitMessages(ctx, p.nodes[0].from.Nodes.Submit, p.market, messages)
}

func (p *Preconfer) pay(ctx context.Context, messages [][]byte) error {
	if len(messages) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, submitTimeout)
	defer cancel()
	return sendInParts(messages, mayExceedBundleLimit, func(part [][]byte) error {
		var txs []payload.Transaction
		for _, data := range packMessages(p.market, part, p.settings.Now()) {
			txs = append(txs, payload.Transaction{Namespace: p.market.Namespace, Data: data})
		}
		return p.settings.Pay(ctx, txs)
	})
}

// pending returns the preconfirmations that are not final and can still count.
func (p *Preconfer) pending() (out []*market.Preconfirmation) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, round := range slices.Sorted(maps.Keys(p.rounds)) {
		if own := p.rounds[round]; !own.over {
			out = append(out, own.chain[own.final:]...)
		}
	}
	return out
}

// announce queues an announcement for each coming round that the account holds and that has none yet.
func (p *Preconfer) announce(ctx context.Context) error {
	for _, lot := range p.lots {
		if lot.d.blocks.withHubs.Load() {
			return errHubs // The health check reports it.
		}
		now, rounds := lot.unannounced()
		if p.settings.Now().Sub(time.Unix(int64(now), 0)) > maxDraftAge {
			continue // an announcement would come too late, or the rollup could not be served
		}
		for _, round := range rounds {
			holding, err := lot.holders.current(ctx, round)
			if err == nil && holding.Holder == p.address && p.isDue(holding.Right, round, now) {
				err = p.announceRound(ctx, holding.Right, round, now)
			}
			if err != nil {
				return fmt.Errorf("round %d: %w", round, err)
			}
		}
	}
	return nil
}

// isDue reports whether an announcement was never sent, or should have become final by now.
func (p *Preconfer) isDue(right, round, now uint64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.announced[[2]uint64{right, round}]+1 < now
}

// announceRound names the Ethereum proposer that has bought the round, and otherwise the preconfer itself. Naming
// anyone else costs a fine, so it announces nothing if it cannot read the purchases.
func (p *Preconfer) announceRound(ctx context.Context, right, round, now uint64) (err error) {
	a := market.Announcement{Right: right, Round: round}
	if a.Preconfer, a.URL, err = p.settings.Taking(ctx, right, round); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	_, again := p.announced[[2]uint64{right, round}]
	p.announced[[2]uint64{right, round}] = now
	if a.Preconfer == (types.Address{}) {
		if round < p.first {
			return nil
		}
		a.Preconfer, a.URL = p.address, p.settings.URL
	}
	if a.Signature, err = signAccount(a.Digest(p.market.Domain), p.settings.Key); err != nil {
		return err
	}
	if again {
		p.repeated = append(p.repeated, a.Encode())
	} else {
		p.enqueue(a.Encode())
	}
	return nil
}

// unannounced returns the sequencer's second, and the coming rounds that have no preconfer.
func (s *soldDeriver) unannounced() (now uint64, rounds []uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stream == nil {
		return 0, nil
	}
	now = s.stream.Now()
	for i := range uint64(announceAhead) {
		if round := s.market.RoundOf(now) + 1 + i; s.stream.Round(round) == nil {
			rounds = append(rounds, round)
		}
	}
	return now, rounds
}

// covers returns the covers of the preconfirmations that can still become final, and of those that cannot.
func (p *Preconfer) covers() (pendingGwei, lostGwei uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, own := range p.rounds {
		for _, signed := range own.chain[own.final:] {
			if !own.over {
				pendingGwei += signed.CoverGwei
			}
		}
	}
	return pendingGwei, p.record.coverGwei - pendingGwei
}

// Problems returns the reasons why the preconfer or one of its nodes cannot do its job.
func (p *Preconfer) Problems() (out []schema.CheckReason) {
	for _, n := range p.nodes {
		for _, problem := range n.monitor.problems() {
			problem.Detail = fmt.Sprintf("rollup %d: %s", n.genesis.chainID(), problem.Detail)
			out = append(out, problem)
		}
	}
	out = append(out, p.lagProblems()...)
	if _, lost := p.covers(); !p.canCover(lost) {
		out = append(out, schema.CheckReason{Reason: "preconfer", Detail: fmt.Sprintf("preconfirmations with covers "+
			"of %d gwei may be broken, so the limit on losses allows no more; find the cause, then raise max_loss",
			lost)})
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, task := range slices.Sorted(maps.Keys(p.failures)) {
		out = append(out, schema.CheckReason{Reason: "preconfer",
			Detail: fmt.Sprintf("failed to %s: %v", task, p.failures[task])})
	}
	return out
}

// lagProblems reports a lag at which the preconfer signs nothing. Its nodes tolerate a much longer one.
func (p *Preconfer) lagProblems() []schema.CheckReason {
	for _, lot := range p.lots {
		now, _ := lot.unannounced()
		if age := p.settings.Now().Sub(time.Unix(int64(now), 0)); now > 0 && age > maxDraftAge {
			return []schema.CheckReason{{Reason: "preconfer", Detail: fmt.Sprintf("not signing, because the newest "+
				"sequencer block is %v old; check the operators and this machine's clock", age.Round(time.Second))}}
		}
	}
	return nil
}

// Metrics returns the preconfer's metrics.
func (p *Preconfer) Metrics() []prometheus.Collector {
	counter := func(name, help string, value *uint64) prometheus.Collector {
		return prometheus.NewCounterFunc(prometheus.CounterOpts{Name: name, Help: help}, func() float64 {
			p.mu.Lock()
			defer p.mu.Unlock()
			return float64(*value)
		})
	}
	gauge := func(name, help string, gwei func(pending, lost uint64) uint64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help},
			func() float64 { return float64(gwei(p.covers())) / 1e9 })
	}
	return []prometheus.Collector{
		counter("espresso_preconfer_preconfirmations_total", "Signed preconfirmations that contain transactions.",
			&p.promised),
		counter("espresso_preconfer_rounds_total", "Rounds for which the preconfer was announced.", &p.served),
		gauge("espresso_preconfer_at_risk_ether", "Twice the covers of the preconfirmations that are not final yet.",
			func(pending, _ uint64) uint64 { return 2 * pending }),
		gauge("espresso_preconfer_lost_ether", "Twice the covers of the preconfirmations that may be broken.",
			func(_, lost uint64) uint64 { return 2 * lost }),
		gauge("espresso_preconfer_max_loss_ether", "The configured limit on losses.",
			func(_, _ uint64) uint64 { return p.settings.MaxLossGwei }),
	}
}
