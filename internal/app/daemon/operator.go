package daemon

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/market"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

// Operator runs an operator node with the configuration file at path config, until ctx ends or an error occurs. It
// calls fatal if a disk write fails, and fatal must terminate the process. Only the devnet passes changes, which modify
// the node's dependencies.
func Operator(ctx context.Context, config string, fatal func(error),
	changes ...func(*operator.Dependencies)) error {
	go paceCollector(ctx)
	cfg, err := operator.LoadConfig(config)
	if err != nil {
		return InputError{err}
	}
	log := NewLogger(os.Stderr, cfg.LogLevel).With().Str("node", cfg.Name).Logger()
	return Run(ctx, KindOperator, cfg.API.Listen, log, func(ctx context.Context, r *Runner) error {
		r.limitBodies(bodyLimits{body: cfg.API.MaxBodyBytes, transaction: cfg.Payload.MaxTransaction,
			blob: int64(cmp.Or(cfg.Blobs.MaxBytes, blob.MaxSize))})
		return runOperator(ctx, r, cfg, fatal, changes)
	})
}

func runOperator(ctx context.Context, r *Runner, cfg operator.Config, fatal func(error),
	changes []func(*operator.Dependencies)) (err error) {
	log := r.Log
	r.WatchDisk(ctx, cfg.DataDir)
	if !cfg.Signer.Set() {
		r.WatchDisk(ctx, cfg.Key.Vault)
	}
	defer keepReserve(ctx, cfg.DataDir, fmt.Sprint(cfg.Storage), log)()
	deployment, err := deploy.Load(cfg.Deployment)
	if err != nil {
		return InputError{err}
	}
	logPrivateCore(log, deployment)
	signer, err := OpenSigner(ctx, &cfg, deployment.Domain(), log)
	if err != nil {
		return InputError{err}
	}
	defer func() { err = errors.Join(err, signer.Close()) }()
	rpc := progress.NewRPC()
	l1, err := chain.New(chain.Config{URLs: cfg.L1RPC, ChainID: deployment.ChainID, Log: log,
		ObserveClient: rpc.ObserveClient, Interval: l1Interval(cfg.Consensus.L1Delay)})
	if err != nil {
		return InputError{err}
	}
	defer l1.Close()
	if err := atomicfile.MkdirAll(cfg.DataDir, 0o700); err != nil {
		return fmt.Errorf("create data directory: %w", err)
	}
	if err := l1.Resume(filepath.Join(cfg.DataDir, "l1.position")); err != nil {
		return InputError{err}
	}
	begin, err := AwaitStart(ctx, l1, deployment, log, genesisFiles(cfg.DataDir, cfg.Deployment)...)
	if err != nil {
		return err
	}
	start, err := operator.FromRegistry(begin)
	if err != nil {
		return err
	}
	eth := operator.NewEthereum(l1, deployment)
	out := operator.Dependencies{Start: start, L1: eth, Keeper: signer, Version: Version(), Now: time.Now, Log: log,
		Fatal: fatal, Metrics: []prometheus.Collector{rpc}, Listen: r.Listener}
	if deployment.Escrow != (common.Address{}) {
		out.Escrow = market.NewReader(l1, deployment)
	}
	if deployment.Vouchers != (common.Address{}) {
		out.Vouchers = market.NewVoucherReader(l1, deployment)
	}
	out.Routes = marketRoutes(l1, deployment, cfg.Builders, log)
	for _, change := range changes {
		change(&out)
	}
	node, err := AwaitNode(ctx, cfg, out, eth)
	if err != nil {
		return err
	}
	return serveOperator(ctx, r, node, l1)
}

func serveOperator(ctx context.Context, r *Runner, node *operator.Node, l1 *chain.Chain) error {
	r.Log.Info().Str("api", "http://"+node.API()).Str("p2p", node.Socket()).Msg("operator started")
	r.Started()
	r.tasks.Go(func() error {
		node.WatchL1Head(ctx, l1.HeadNumber)
		return nil
	})
	return node.Run(ctx)
}

// ClosingSigner is a local or remote signer that must be closed after use.
type ClosingSigner interface {
	operator.Signer
	io.Closer
}

// OpenSigner connects to the remote signer if one is configured, and waits whenever it is unreachable, until ctx ends.
// Otherwise, it unlocks the BLS key and opens the local slashing protection database.
func OpenSigner(ctx context.Context, cfg *operator.Config, domain types.Domain,
	log zerolog.Logger) (ClosingSigner, error) {
	if cfg.Signer.Set() {
		signer, err := cfg.Signer.Load(domain, log)
		if err != nil {
			return nil, err
		}
		signer.Unreachable = awaitSigner(ctx, log)
		defer health.Waiting(ctx, reasonStarting, errOpening)
		return remote.Dial(ctx, signer)
	}
	password, err := keystore.ReadPasswordFile(cfg.Key.PasswordFile)
	if err != nil {
		return nil, err
	}
	key, err := keystore.LoadBLS(cfg.Key.Keystore, password)
	if err != nil {
		return nil, err
	}
	return openVault(cfg.Key.Vault, key, domain)
}

// awaitSigner returns the function with which the client of a remote signer reports a failure to connect.
func awaitSigner(ctx context.Context, log zerolog.Logger) func(error) error {
	d := Dependency{"signing", "the remote signer (signer.address)"}
	d.report(ctx, nil)
	var logged time.Time
	return func(cause error) error {
		// The node's health check is public, and cause contains the signer's private address.
		d.report(ctx, errors.New("it is unreachable, and the log has the error"))
		if time.Since(logged) >= waitLogInterval {
			logged = time.Now()
			d.logWait(log, cause)
		}
		return ctx.Err()
	}
}

// openVault opens the slashing protection database. If its record of the operator's last votes is lost, it opens the
// database in observing mode, which locks the directory but does not vote.
func openVault(dir string, key *bls.SecretKey, domain types.Domain) (*vault.Vault, error) {
	v, err := vault.Open(dir, key, domain)
	if errors.Is(err, vault.ErrNoRecord) {
		return vault.Observe(dir, key, domain)
	}
	return v, err
}

// l1Interval returns the L1 polling interval for the given consensus.l1_delay. Voters must poll within that delay, or
// the chain stalls until they have seen the L1 block that the leader refers to. With a delay of 0, no interval is short
// enough, so the default is used.
func l1Interval(delay time.Duration) time.Duration {
	if delay == 0 {
		return chain.DefaultInterval
	}
	return min(max(delay/2, 100*time.Millisecond), chain.DefaultInterval)
}
