package daemon

import (
	"context"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/poster"
)

// AwaitDeployment connects a command that takes its Ethereum endpoints from --rpc. It waits until they show the
// deployment's contracts, and monitors them from then on. The caller must close the result.
func (r *Runner) AwaitDeployment(ctx context.Context, urls []string, d *deploy.Deployment) (*Ethereum, error) {
	dependency := Dependency{"ethereum", "Ethereum (--rpc)"}
	eth, err := Await(ctx, r.Log, dependency, func() (*Ethereum, error) {
		eth, err := dialAgreeing(ctx, r.Log, urls, d.ChainID)
		if err != nil {
			return nil, err
		}
		err = eth.checkInput(ctx, d.DeployedAtBlock, func() error { return d.Verify(ctx, eth.Client) })
		if err != nil {
			eth.Close()
		}
		return eth, err
	})
	if err == nil {
		r.monitor(ctx, dependency, meteredInterval, eth.Check)
	}
	return eth, err
}

// dialAgreeing checks that at least one endpoint serves the chain, and that none contradicts another. Unlike the result
// of enroll.Dial, its client also uses the endpoints that only become available later.
func dialAgreeing(ctx context.Context, log zerolog.Logger, urls []string, chainID uint64) (*Ethereum, error) {
	eth := &Ethereum{Log: log}
	if err := eth.dialChain(urls, chainID); err != nil {
		return nil, InputError{err}
	}
	compared, warnings, err := enroll.Dial(ctx, urls, chainID)
	if err != nil {
		eth.Close()
		return nil, err
	}
	compared.Close()
	for _, warning := range warnings {
		log.Warn().Err(warning).Msg("an Ethereum endpoint is not ready; using the others")
	}
	return eth, nil
}

// checkInput calls read, which compares the configuration with the chain. A mismatch only becomes an InputError if it
// remains once the endpoints are current and have reached the block since. Until then, the result makes Await retry.
func (e *Ethereum) checkInput(ctx context.Context, since uint64, read func() error) error {
	mismatch := func(err error) bool {
		return errors.Is(err, bind.ErrNoCode) || errors.Is(err, deploy.ErrWrongFile) || needsUser(err) ||
			err != nil && poster.Reverts(err)
	}
	cause := read()
	if !mismatch(cause) {
		return cause
	}
	if err := e.checkReached(ctx, since); err != nil {
		return fmt.Errorf("%w (at its latest block: %s)", err, cause.Error())
	}
	if cause = read(); mismatch(cause) {
		return InputError{cause}
	}
	return cause
}

// checkReached returns an error if the endpoints are syncing, are stale, or have not reached a block.
func (e *Ethereum) checkReached(ctx context.Context, block uint64) error {
	head, err := e.Client.BlockNumber(ctx)
	if err != nil {
		return err
	}
	progress, _ := e.Client.SyncProgress(ctx) // Some providers do not offer eth_syncing.
	if head < block || progress != nil && progress.CurrentBlock < progress.HighestBlock {
		return fmt.Errorf("the endpoint is syncing, and is at block %d", head)
	}
	return e.Check(ctx)
}

// awaitContract waits until read has read a contract that the configuration names (see checkInput).
func (e *Ethereum) awaitContract(ctx context.Context, d Dependency, read func() error) error {
	_, err := Await(ctx, e.Log, d, func() (any, error) { return nil, e.checkInput(ctx, 0, read) })
	return err
}
