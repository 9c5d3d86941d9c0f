package daemon

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/rollup"
)

// watchStandby monitors the account with which a rollup node posts checkpoints if no aggregator does, until ctx ends.
// It returns the metric of the account's balance, or nothing if the node never posts. It does not wait for the account,
// because the node can derive the chain without it.
func (r *Runner) watchStandby(ctx context.Context, cfg *rollup.Config, genesis *rollup.Genesis) []prometheus.Collector {
	if !cfg.HasAccount() || genesis.Terms.Silence == 0 {
		return nil
	}
	s := new(standbyAccount)
	s.fail(errors.New("its account is not open yet"))
	r.AddCheck(health.FromError("ethereum", s.health))
	r.tasks.Go(func() error {
		opening := health.OnWaiting(ctx, func(p health.Problem) { s.fail(errors.New(p.Detail)) })
		signer, err := r.openAccount(opening, &cfg.Account, true)
		eth := &Ethereum{Log: r.Log}
		defer eth.Close()
		if err == nil {
			err = eth.dialChain(cfg.L1RPC, genesis.Terms.L1Chain)
		}
		if err != nil {
			s.fail(err)
			return nil
		}
		s.watch.Store(poster.Watch(eth.posting, signer.Address))
		return s.watch.Load().Run(ctx)
	})
	return []prometheus.Collector{s}
}

// standbyAccount is the health check and the metric of an account that is opened in the background.
type standbyAccount struct {
	watch   atomic.Pointer[poster.Poster]
	failure atomic.Pointer[error] // The reason why watch is nil.
}

func (s *standbyAccount) fail(err error) { s.failure.Store(&err) }

func (s *standbyAccount) health() error {
	err := *s.failure.Load()
	if watch := s.watch.Load(); watch != nil {
		err = watch.Health()
	}
	if err != nil {
		return fmt.Errorf("the node cannot post checkpoints if the aggregators stop: %w", err)
	}
	return nil
}

// Describe implements prometheus.Collector. It sends nothing, because the account is not known in advance.
func (*standbyAccount) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (s *standbyAccount) Collect(out chan<- prometheus.Metric) {
	if watch := s.watch.Load(); watch != nil {
		watch.Metric().Collect(out)
	}
}
