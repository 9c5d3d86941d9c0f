package daemon

import (
	"context"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/builders"
)

// serveChain returns the URL of a node with the given number of blocks.
func serveChain(t *testing.T, chain *apitest.Chain, blocks int) string {
	for range blocks {
		chain.Append()
	}
	node := apitest.NewNode(chain, mempool.DefaultLimits())
	routes, err := api.New(node, prometheus.NewRegistry(), zerolog.Nop(), time.Now, api.DefaultLimits())
	must(t, err)
	server := httptest.NewServer(routes.Handler())
	t.Cleanup(server.Close)
	return server.URL
}

func TestBuilderFollowsTheCurrentNodeOfItsOwnNetwork(t *testing.T) {
	own, stale, other := apitest.NewChain(t, 1, 1), apitest.NewChain(t, 1, 1), apitest.NewChain(t, 1, 1)
	other.Domain.ChainID++
	missing, _ := switchable(t, nil)
	urls := []string{serveChain(t, other, 40), missing, serveChain(t, stale, 3), serveChain(t, own, 30)}
	builder := builders.NewBuilder(builders.BuilderConfig{Tables: &stakeTables{}, Now: time.Now})
	decided, err := newDecidedBlocks(urls, own.Domain, builder, zerolog.Nop())
	must(t, err)
	background(t, func(ctx context.Context) error { return runAll(ctx, decided.follow) })
	avstest.Until(t, func() bool { return decided.newestMs.Load() != 0 })
	if got, want := decided.newestMs.Load(), own.Blocks[own.Tip()].Header.TimestampMs; got != int64(want) {
		t.Errorf("the first block has the timestamp %d, want %d", got, want)
	}
}
