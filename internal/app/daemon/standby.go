package daemon

import (
	"context"
	"fmt"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/rollup"
)

// watchStandby monitors the account with which a rollup node posts checkpoints if no aggregator does, until ctx ends.
// It returns the account's health check and its balance metric, or nothing if the node never posts.
func watchStandby(ctx context.Context, cfg *rollup.Config, genesis *rollup.Genesis,
	log zerolog.Logger) (check func() []schema.CheckReason, metrics []prometheus.Collector) {
	if !cfg.HasAccount() || genesis.Terms.Silence == 0 {
		return nil, nil
	}
	eth := &Ethereum{Log: log}
	signer, err := OpenAccount(ctx, &cfg.Account)
	if err == nil {
		err = eth.dial(cfg.L1RPC)
	}
	if err != nil { // not fatal, because the node can derive the chain without the account
		return func() []schema.CheckReason { return standbyProblems(err) }, nil
	}
	watch := poster.Watch(eth.posting, signer.Address)
	go func() {
		defer eth.Close()
		_ = watch.Run(ctx) // Run only fails on errors of a transaction journal, and watch has none
	}()
	check = func() []schema.CheckReason { return standbyProblems(watch.Health()) }
	return check, []prometheus.Collector{watch.Metric()}
}

func standbyProblems(err error) []schema.CheckReason {
	if err == nil {
		return nil
	}
	return []schema.CheckReason{{Reason: "ethereum",
		Detail: fmt.Sprintf("the node cannot post checkpoints if the aggregators stop: %v", err)}}
}
