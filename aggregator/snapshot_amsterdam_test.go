package aggregator

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// Under Ethereum's Amsterdam fork, the first stake snapshot of 50 operators needs more than 2^24 gas. The fixture takes
// that snapshot when it starts the light client, and the recovery takes another. Only a run with TEST_SIZE=full has
// that many operators.
func TestTakeSnapshotUnderAmsterdam(t *testing.T) {
	testsize.Slow(t)
	const snapshotLife = 256
	operators := testsize.Choose(50, 8)
	w := avstest.New(t, avstest.Options{Operators: operators, Amsterdam: true})
	w.Mine(t, snapshotLife)
	if err := w.L1.Fast(true); err != nil {
		t.Fatal(err)
	}
	cfg := poster.Config{Journal: filepath.Join(t.TempDir(), "posts.json"), Confirmations: 1,
		Poll: 10 * time.Millisecond}
	p, err := poster.Open(cfg, w.L1.Client(), poster.FromKey(w.L1.Account(w.Payer()).Key), zerolog.Nop())
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	ctx, stop := context.WithTimeout(t.Context(), devl1test.Limit)
	posting := make(chan error, 1)
	go func() { posting <- p.Run(ctx) }()
	r := &Recovery{Deployment: w.Deployment, L1: w.L1.Client(), Poster: p, Log: zerolog.New(zerolog.NewTestWriter(t))}
	table, err := r.takeSnapshot(ctx)
	stop()
	<-posting
	if err != nil || table.N() != operators {
		t.Fatalf("snapshot %v, %v", table, err)
	}
}
