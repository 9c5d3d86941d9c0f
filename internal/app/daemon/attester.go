package daemon

import (
	"context"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/app/bridge"
	"github.com/espresso-avs/espresso/internal/health"
)

var rollupNodeDependency = Dependency{"chain", "the rollup node (--rpc)"}

// Attester runs the attester service until ctx ends, and returns the address of the rollup's contract. It waits for the
// rollup node at nodeURL and for Ethereum, and uses them as cfg.Node and cfg.L1.
func Attester(ctx context.Context, r *Runner, cfg bridge.AttesterConfig, nodeURL string,
	l1URLs []string) (contract common.Address, err error) {
	if cfg.Node, err = awaitRollupClient(ctx, r.Log, rollupNodeDependency, nodeURL); err != nil {
		return contract, fmt.Errorf("--rpc: %w", err)
	}
	defer cfg.Node.Close()
	// The node names the L1 chain, so either of the two can be the reason why no endpoint serves that chain.
	both := Dependency{"ethereum", "the rollup node (--rpc) and Ethereum (--l1-rpc)"}
	eth, err := Await(ctx, r.Log, both, func() (*Ethereum, error) {
		status, err := rollupStatus(ctx, cfg.Node)
		if err != nil {
			return nil, err
		}
		if contract = status.Contract; contract == (common.Address{}) {
			return nil, InputError{errors.New("this rollup has no contract on Ethereum")}
		}
		return dialAgreeing(ctx, r.Log, l1URLs, status.L1Chain)
	})
	if err != nil {
		return contract, err
	}
	defer eth.Close()
	cfg.L1, cfg.CheckL1 = eth.Client, eth.Check
	attester, balance := bridge.NewAttester(cfg), r.MonitorBalance(ctx, cfg.L1, cfg.Signer.Address)
	r.AddCheck(health.FromError("chain", attester.Health))
	// The attester continues with a node that is behind, because the roots of its finalized blocks are still correct.
	r.monitor(ctx, rollupNodeDependency, monitorInterval, checkRollupNode(cfg.Node, 0))
	r.Serve(r.Health().TextHandler(attester.Metrics(), balance))
	attester.Run(ctx)
	return contract, nil
}
