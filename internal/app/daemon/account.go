package daemon

import (
	"context"
	"errors"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/signer"
	"github.com/espresso-avs/espresso/internal/health"
)

var (
	kmsDependency        = Dependency{"signing", "AWS KMS"}
	web3SignerDependency = Dependency{"signing", "Web3Signer"}
)

// AwaitAccount calls open until it succeeds, or fails for a reason other than an unavailable KMS.
func AwaitAccount[T any](ctx context.Context, r *Runner, kmsKey string, open func() (T, error)) (T, error) {
	if kmsKey == "" {
		return open()
	}
	return Await(ctx, r.Log, kmsDependency, func() (T, error) {
		account, err := open()
		if err != nil && !errors.Is(err, signer.ErrUnavailable) {
			err = InputError{err}
		}
		return account, err
	})
}

// MonitorSigner adds the state of an account's KMS or Web3Signer to Health. It does nothing if both are empty.
func (r *Runner) MonitorSigner(ctx context.Context, kmsKey, web3Signer string, account common.Address) {
	switch {
	case kmsKey != "":
		r.monitor(ctx, kmsDependency, meteredInterval, func(ctx context.Context) error {
			_, _, err := signer.KMS(ctx, kmsKey)
			return err
		})
	case web3Signer != "":
		r.monitor(ctx, web3SignerDependency, monitorInterval, func(ctx context.Context) error {
			return signer.CheckRemote(ctx, web3Signer, account)
		})
	}
}

// openAccount is like OpenAccount, but waits for KMS. If the service sends transactions, it also monitors the signer.
func (r *Runner) openAccount(ctx context.Context, s *poster.Settings, sends bool) (poster.Signer, error) {
	account, err := AwaitAccount(ctx, r, s.KMSKey, func() (poster.Signer, error) { return OpenAccount(ctx, s) })
	if err == nil && sends {
		r.MonitorSigner(ctx, s.KMSKey, s.Web3Signer, account.Address)
		account.Sign = WithSignTimeout(account.Sign)
	}
	return account, err
}

// signTimeout is how long a service waits for a signature. Other commands wait longer, for a person to confirm.
const signTimeout = 30 * time.Second

// WithSignTimeout limits each request for a signature, so that a service retries after one that hangs.
func WithSignTimeout[F ~func(context.Context, *big.Int, *types.Transaction) (*types.Transaction, error)](sign F) F {
	return func(ctx context.Context, chainID *big.Int, tx *types.Transaction) (*types.Transaction, error) {
		ctx, cancel := context.WithTimeout(ctx, signTimeout)
		defer cancel()
		return sign(ctx, chainID, tx)
	}
}

// MonitorBalance makes Health fail if an account cannot pay for gas, and returns the metric of its balance.
func (r *Runner) MonitorBalance(ctx context.Context, chain poster.Chain, account common.Address) prometheus.Collector {
	watch := poster.Watch(chain, account)
	r.AddCheck(health.FromError("ethereum", watch.Health))
	r.tasks.Go(func() error { return watch.Run(ctx) })
	return watch.Metric()
}

// monitoredPoster adds the runner's checks to the health of a transaction manager, for a service that serves its own
// health check.
type monitoredPoster struct {
	*poster.Poster
	runner *Runner
}

// Health returns the problems of the account and of its signer.
func (p monitoredPoster) Health() error {
	return errors.Join(p.Poster.Health(), p.runner.Health().Err())
}
