package daemon

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/httpx/ethdial"
	"github.com/espresso-avs/espresso/rollup"
)

var gatewayDependency = Dependency{"network", "the rollup node in gateway"}

// awaitRollupClient returns a client of a rollup node's JSON-RPC API. With HTTP, it never has to wait.
func awaitRollupClient(ctx context.Context, log zerolog.Logger, d Dependency, url string) (*ethclient.Client, error) {
	if _, err := httpx.Parse(url, "http", "https", "ws", "wss"); err != nil && strings.Contains(url, ":") {
		return nil, InputError{err}
	}
	return Await(ctx, log, d, func() (*ethclient.Client, error) {
		ctx, cancel := context.WithTimeout(ctx, checkTimeout)
		defer cancel()
		client, err := ethdial.RPC(ctx, url, checkTimeout)
		if err != nil {
			return nil, err
		}
		return ethclient.NewClient(client), nil
	})
}

// rollupStatus reads a rollup node's status, with a timeout.
func rollupStatus(ctx context.Context, node *ethclient.Client) (*rollup.Status, error) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	b, err := rollup.OpenBridge(ctx, node, nil)
	if err != nil {
		return nil, err
	}
	return b.Status, nil
}

// checkRollupNode returns a check that fails if a rollup node is syncing, has stalled, or does not have the
// given chain ID. If that is 0, any is accepted.
func checkRollupNode(node *ethclient.Client, chainID uint64) func(context.Context) error {
	derived := health.NewProgress(time.Now)
	return func(ctx context.Context) error {
		status, err := rollupStatus(ctx, node)
		if err != nil {
			return err
		}
		derived.Set(status.Height)
		switch {
		case chainID != 0 && status.ChainID != chainID:
			return fmt.Errorf("it serves chain %d instead of %d", status.ChainID, chainID)
		case status.Syncing:
			return errors.New("it is not synced; check its /healthz")
		case !status.Silent && derived.Idle() >= health.ChainTimeout:
			return fmt.Errorf("it has stalled at sequencer block %d; check its /healthz", status.Height)
		}
		return nil
	}
}
