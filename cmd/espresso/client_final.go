package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

func clientFinalCommand() *cli.Command {
	var ways strings.Builder
	for _, g := range client.FinalityLevels() {
		fmt.Fprintf(&ways, "\n  %-10s Latency: %s\n  %-10s You trust %s", g.Name, g.Latency, "", g.Trust)
	}
	return &cli.Command{
		Name:  "final",
		Usage: "Wait until a transaction reaches a finality level",
		UsageText: "espresso client final --tx TX~… --by server\nespresso client final --tx TX~… --by proof " +
			"(--deployment FILE --rpc URL | --table FILE)\nespresso client final --tx TX~… --by execution " +
			"--namespace 42 --from HEIGHT …\nespresso client final --tx TX~… --by ethereum --deployment FILE --rpc URL",
		Description: "--by selects one of the following finality levels. With execution, the command also prints " +
			"every block up to the transaction.\n" + ways.String(),
		Flags: nodeFlags(append(trustFlags(),
			&cli.StringFlag{Name: "tx", Usage: "Transaction `HASH`, as TX~… or 0x…", Required: true},
			&cli.StringFlag{Name: "by", Usage: "`LEVEL` of evidence to wait for: server (the node's word), execution " +
				"(replaying blocks), proof (a quorum's signatures) or ethereum (a checkpoint)",
				Value: client.ByProof.Name},
			&cli.DurationFlag{Name: "wait", Usage: "Maximum time to wait", Value: 30 * time.Minute},
			&cli.Uint64Flag{Name: "namespace", Usage: "Namespace `ID` of the rollup, for --by execution"},
			&cli.Uint64Flag{Name: "from", Usage: "First block `HEIGHT` to execute, for --by execution"},
		)...),
		Action: clientFinal,
	}
}

// finalTransaction is the JSON output of `client final`.
type finalTransaction struct {
	Hash   schema.TxHash    `json:"hash"`
	Height uint64           `json:"height"`
	Block  schema.BlockHash `json:"block"`
	client.FinalityLevel
	Waited float64 `json:"waited_seconds"`
}

func clientFinal(c *cli.Context) error {
	tx, err := txHash(c.String("tx"))
	if err != nil {
		return err
	}
	nodes, err := dialNodes(c)
	if err != nil {
		return err
	}
	found, err := waitFinal(c, nodes, tx)
	if err != nil {
		return clientExit(fmt.Errorf("%s is not final by %s: %w", schema.TxHash(tx), c.String("by"), err))
	}
	return showClient(c, finalTransaction{schema.TxHash(tx), uint64(found.Height), schema.BlockHash(found.Block),
		found.Ground, found.Waited.Seconds()},
		"final at height %d, block %s, after %s\nyou trust %s", found.Height, schema.BlockHash(found.Block),
		found.Waited.Round(time.Millisecond), found.Trust)
}

func waitFinal(c *cli.Context, nodes *client.Client, tx types.Hash) (*client.Final, error) {
	ctx, cancel := context.WithTimeout(c.Context, c.Duration("wait"))
	defer cancel()
	by := c.String("by")
	if by == client.ByServer.Name {
		return nodes.FinalByServer(ctx, tx)
	}
	v, err := clientVerifier(c)
	if err != nil {
		return nil, err
	}
	switch by {
	case client.ByProof.Name:
		return nodes.FinalByProof(ctx, v, tx)
	case client.ByExecution.Name:
		if !c.IsSet("namespace") || !c.IsSet("from") {
			return nil, clientRefused("--by execution requires --namespace and --from, the first height to execute")
		}
		return executeUntil(ctx, c, nodes, v, tx)
	case client.ByEthereum.Name:
		settled, end, err := settledOnL1(c)
		if err != nil {
			return nil, err
		}
		defer end()
		return nodes.FinalByEthereum(ctx, v, tx, settled)
	default:
		return nil, clientRefused("invalid --by %q: expected server, execution, proof or ethereum", by)
	}
}

// executeUntil verifies and prints one namespace's transactions in every block, from --from up to the block that
// contains tx.
func executeUntil(ctx context.Context, c *cli.Context, nodes *client.Client, v *client.Verifier,
	tx types.Hash) (*client.Final, error) {
	from := c.Uint64("from")
	if at, err := nodes.Transaction(ctx, tx); err == nil && at.BlockHeight < from {
		return nil, clientRefused("the transaction is at height %d according to a node, which is before --from; "+
			"lower --from", at.BlockHeight)
	}
	return nodes.FinalByExecution(ctx, v, tx, types.NamespaceID(c.Uint64("namespace")), types.Height(from),
		func(n *client.Namespace) error {
			return showClient(c, verifiedNamespaceOf(n), "height %d  %d transactions", n.Height, len(n.Transactions))
		})
}

// settledOnL1 returns a function that reads the latest sequencer block in the light client contract, as of the
// finalized L1 block. The caller must call end to close the connection.
func settledOnL1(c *cli.Context) (settled client.Settled, end func(), err error) {
	if !c.IsSet("deployment") || !c.IsSet("rpc") {
		return nil, nil, clientRefused("--by ethereum requires --deployment and --rpc, an Ethereum JSON-RPC URL")
	}
	d, err := deploy.Load(c.String("deployment"))
	if err != nil {
		return nil, nil, clientRefused("--deployment: %w", err)
	}
	l1, err := chain.New(chain.Config{URLs: c.StringSlice("rpc"), ChainID: d.ChainID})
	if err != nil {
		return nil, nil, clientRefused("--rpc: %w", err)
	}
	return func(ctx context.Context) (types.Height, types.Hash, error) {
		at, err := l1.Finalized(ctx)
		if err != nil {
			return 0, types.Hash{}, err
		}
		last, err := registry.LightClient(ctx, l1, d, at)
		if errors.Is(err, registry.ErrNotStarted) {
			err = nil // The light client was not started as of the finalized L1 block, so there is no checkpoint yet.
		}
		return last.Height, last.Block, err
	}, l1.Close, nil
}
