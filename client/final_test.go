package client_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/httplimit/pipetest"
)

func TestFinalityLevelsAgreeOnBlock(t *testing.T) {
	c := chain(t)
	n := node(c)
	d, v, hello := dial(t, serve(t, n).URL), verifier(c), tx(42, "hello").Hash()
	var executed []string
	ethereum := types.Height(0)
	settled := func(context.Context) (types.Height, types.Hash, error) { // each call posts a new checkpoint
		ethereum++
		b, err := n.Block(t.Context(), ethereum-1)
		if err != nil {
			return 0, types.Hash{}, err
		}
		return ethereum - 1, b.Hash(), nil
	}
	for _, one := range []struct {
		by   client.FinalityLevel
		wait func(context.Context) (*client.Final, error)
	}{
		{client.ByServer, func(ctx context.Context) (*client.Final, error) { return d.FinalByServer(ctx, hello) }},
		{client.ByProof, func(ctx context.Context) (*client.Final, error) { return d.FinalByProof(ctx, v, hello) }},
		{client.ByExecution, func(ctx context.Context) (*client.Final, error) {
			return d.FinalByExecution(ctx, v, hello, 42, 0, func(n *client.Namespace) error {
				executed = append(executed, textsOf(n)...)
				return nil
			})
		}},
		{client.ByEthereum, func(ctx context.Context) (*client.Final, error) {
			return d.FinalByEthereum(ctx, v, hello, settled)
		}},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		got, err := one.wait(ctx)
		cancel()
		if err != nil || got.Ground != one.by || got.Height != 1 || got.Block != blockHash(t, n, 1) {
			t.Errorf("%s: %+v, %v", one.by.Name, got, err)
		}
	}
	if len(executed) != 2 || ethereum != 2 {
		t.Errorf("executed %v; Ethereum was asked up to height %d", executed, ethereum)
	}
	wait, err := d.FinalByEthereum(t.Context(), v, hello, func(context.Context) (types.Height, types.Hash, error) {
		// Ethereum has a later block, whose header commits to the transaction's block.
		return 5, blockHash(t, n, 5), nil
	})
	if err != nil || wait.Height != 1 {
		t.Errorf("below a later checkpoint: %+v, %v", wait, err)
	}
}

func TestFinalityLevelsWaitForPendingAndRejectForged(t *testing.T) {
	c := chain(t)
	synctest.Test(t, func(t *testing.T) { testPendingAndForged(t, c) })
}

// testPendingAndForged runs in virtual time, because its calls only end at their deadlines.
func testPendingAndForged(t *testing.T, c *apitest.Chain) {
	routes, err := api.New(node(c), prometheus.NewRegistry(), zerolog.Nop(), time.Now, limits())
	if err != nil {
		t.Fatal(err)
	}
	listener := pipetest.New()
	serveUntilEnd(t, listener, routes.Handler())
	d, err := client.New([]string{"http://node"}, client.WithHTTP(listener.Client()),
		client.WithPause(40*time.Millisecond))
	if err != nil {
		t.Fatal(err)
	}
	v := verifier(c)
	soon := func() context.Context {
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		t.Cleanup(cancel)
		return ctx
	}
	var apiErr *client.Error
	if _, err := d.FinalByServer(soon(), types.Hash{1}); !errors.As(err, &apiErr) {
		t.Errorf("unknown to the server: %v", err)
	}
	hello := tx(42, "hello").Hash()
	strangers := client.NewVerifier(c.Domain, client.FixedTable(apitest.NewChain(t, 9, 5, 5, 5, 5).Committee))
	if _, err := d.FinalByProof(soon(), strangers, hello); !errors.Is(err, client.ErrProof) {
		t.Errorf("another stake table: %v", err)
	}
	for name, hash := range map[types.Height]types.Hash{1: {1}, 5: {5}} {
		if got, err := d.FinalByEthereum(soon(), v, hello, func(context.Context) (types.Height, types.Hash, error) {
			return name, hash, nil
		}); !errors.Is(err, client.ErrProof) {
			t.Errorf("another chain on Ethereum at height %d: %+v, %v", name, got, err)
		}
	}
	stop := errors.New("the rollup refuses")
	if got, err := d.FinalByExecution(t.Context(), v, hello, 42, 0, func(*client.Namespace) error {
		return stop
	}); got != nil || !errors.Is(err, stop) {
		t.Errorf("%+v, %v", got, err)
	}
}

func blockHash(t *testing.T, n *apitest.Node, h types.Height) types.Hash {
	t.Helper()
	b, err := n.Block(t.Context(), h)
	if err != nil {
		t.Fatal(err)
	}
	return b.Hash()
}
