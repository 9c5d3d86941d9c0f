package devnet

import (
	"bytes"
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// startingNodes is the number of nodes that may start at the same time. Each reads the operator set from the devnet's
// Ethereum, and 50 concurrent reads would time out and be retried.
const startingNodes = 8

// launchAll starts every program once its dependencies are ready, because a service warns if it has to wait for one.
// The programs that read from the operators come last.
func (d *Network) launchAll(ctx context.Context, group *errgroup.Group, programs []program) error {
	var readers []program
	for _, p := range programs {
		if p.name == "aggregator" || p.name == "slasher" || p.name == "builder" || p.isRollupNode() {
			readers = append(readers, p)
			continue
		}
		if err := d.awaitTurn(ctx, p); err != nil {
			return err
		}
		d.running[p.name] = d.launchFrom(ctx, group, p, d.cfg.UpgradeFrom)
	}
	if err := d.awaitNewBlock(ctx); err != nil {
		return err
	}
	for _, p := range readers {
		d.running[p.name] = d.launchFrom(ctx, group, p, d.cfg.UpgradeFrom)
	}
	return nil
}

func (p program) isRollupNode() bool { return len(p.args) > 0 && p.args[0] == "rollup" }

// awaitTurn delays the start of node i until its remote signer and node i-startingNodes have started. It returns
// immediately for any other program.
func (d *Network) awaitTurn(ctx context.Context, p program) error {
	i := slices.IndexFunc(d.operators, func(s *Operator) bool { return s.name == p.name })
	if i >= 0 && d.operators[i].signerHealth != "" {
		if err := awaitListener(ctx, d.operators[i].signerHealth); err != nil {
			return err
		}
	}
	if i < startingNodes {
		return nil
	}
	return awaitListener(ctx, d.operators[i-startingNodes].cfg.API.Listen)
}

// awaitNewBlock waits until every operator has a block that was proposed during this run. It only returns an error if
// ctx is canceled. After the timeout, the devnet continues, because a resumed chain may need an operator that the user
// runs.
func (d *Network) awaitNewBlock(ctx context.Context) error {
	waiting := slices.Clone(d.nodes)
	_ = waitUntil(ctx, waitTimeout, func() (bool, error) {
		for len(waiting) > 0 && hasBlockSince(ctx, waiting[0], d.resumed) {
			waiting = waiting[1:]
		}
		return len(waiting) == 0, nil
	})
	return ctx.Err()
}

func hasBlockSince(ctx context.Context, node *client.Client, since time.Time) bool {
	height, err := node.Height(ctx)
	if err != nil || height == 0 {
		return false
	}
	header, err := node.Header(ctx, height)
	return err == nil && int64(header.Fields.TimestampMillis) >= since.UnixMilli()
}

// awaitListener waits until the service at address has finished starting. It does not have to be healthy.
func awaitListener(ctx context.Context, address string) error {
	for {
		response, err := httpx.Fetch(ctx, nil, httpx.Request{URL: "http://" + address, Path: "/healthz"}, 1<<20)
		if err == nil && !bytes.Contains(response.Body, []byte(`"detail":"starting: `)) {
			return nil
		}
		if err := clock.Sleep(ctx, 50*time.Millisecond); err != nil {
			return err
		}
	}
}
