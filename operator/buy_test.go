package operator

import (
	"context"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

func (cl *cluster) Committee(e types.Epoch) (*committee.Committee, bool) {
	if int(e) < len(cl.start.Tables) {
		return cl.start.Tables[e], true
	}
	return nil, false
}

// A block builder sells a bundle of transactions for two rollups. The bundle must be in one block whose header has the
// builder's fee, and every voter checks the builder's offer. Transactions submitted to operators are ordered
// independently.
func TestLeaderProposesBuilderPayload(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	const url = "http://" + serverAddress
	configure := func(c *Config) { c.Builders.URLs = []string{url} }
	runCluster(t, 4, configure, func(t *testing.T, w *cluster) {
		listener := w.listenForNodes()
		w.escrow = operatortest.BuilderAccount{}
		b := builders.NewBuilder(builders.BuilderConfig{URL: url, Domain: w.start.Domain, Tables: w,
			Account: operatortest.BuilderAccount{}, Price: builders.Price{BaseGwei: 77},
			MaxBytes: 1 << 20, Pool: mempool.DefaultLimits(), Bundles: 8, Now: time.Now})
		swap := &market.Bundle{Transactions: []payload.Transaction{{Namespace: 1, Data: []byte("sell here")},
			{Namespace: 2, Data: []byte("buy there")}}}
		if _, err := b.AddBundle(swap); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		served := make(chan error, 1)
		go func() { served <- builders.NewServer(b, listener, zerolog.Nop()).Run(ctx) }()
		defer func() {
			cancel()
			if err := <-served; err != nil {
				t.Error(err)
			}
		}()
		w.runAll()
		node, onIndexed := w.nodes[0], make(chan struct{})
		go func() { // A bundle that a leader bought but could not propose is offered again.
			defer close(onIndexed)
			for h := types.Height(1); node.progress.AwaitIndexed(ctx, h) == nil; h++ {
				if block, err := node.disk.BlockAt(h); err == nil {
					b.NoteDecided(&block.Words)
				}
			}
		}()

		defer func() {
			cancel()
			<-onIndexed
		}()
		at := w.awaitTransaction(0, swap.Transactions[0].Hash())
		block, txs := w.block(1, at)
		if len(txs) != 2 || txs[0] != swap.Transactions[0].Hash() || txs[1] != swap.Transactions[1].Hash() {
			t.Fatalf("block %d has %d transactions", at, len(txs))
		}
		if block.Header.FeeGwei != 77 || block.Header.FeeAccount != (operatortest.BuilderAccount{}).Address() ||
			block.Builder == nil {
			t.Fatalf("fee %d of %s, signature %v", block.Header.FeeGwei, block.Header.FeeAccount, block.Builder)
		}
		own, _ := w.block(2, w.awaitTransaction(2, w.submit(2, 3, "without a builder")))
		if own.Header.FeeGwei != 0 || own.Builder != nil {
			t.Fatalf("an own payload names a fee of %d", own.Header.FeeGwei)
		}
	})
}
