package daemon

import (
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
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

// Operator runs an operator's node: key, L1, start of the chain, node. fatal must end the program: it is called when
// the disk takes nothing any more. Only the devnet changes what the node is given.
func Operator(ctx context.Context, config string, fatal func(error),
	changes ...func(*operator.Dependencies)) (err error) {
	go paceCollector(ctx)
	cfg, err := operator.LoadConfig(config)
	if err != nil {
		return InputError{err}
	}
	log := NewLogger(os.Stderr, cfg.LogLevel).With().Str("node", cfg.Name).Logger()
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
	if err := os.MkdirAll(cfg.DataDir, 0o700); err != nil {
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
		Fatal: fatal, Metrics: []prometheus.Collector{rpc}}
	if deployment.Escrow != (common.Address{}) {
		out.Escrow = market.NewReader(l1, deployment)
	}
	for _, change := range changes {
		change(&out)
	}
	node, err := AwaitNode(ctx, cfg, out, eth)
	if err != nil {
		return err
	}
	log.Info().Str("api", "http://"+node.API()).Str("p2p", node.Socket()).Msg("operator runs")
	return node.Run(ctx)
}

// ClosingSigner is what signs, and can be closed.
type ClosingSigner interface {
	operator.Signer
	io.Closer
}

// OpenSigner opens the vault of the configuration, or connects with the process that has it.
func OpenSigner(ctx context.Context, cfg *operator.Config, domain types.Domain,
	log zerolog.Logger) (ClosingSigner, error) {
	if cfg.Signer.Set() {
		signer, err := cfg.Signer.Load(domain, log)
		if err != nil {
			return nil, err
		}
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

// openVault opens the safety record, or holds its directory silently when the record is lost.
func openVault(dir string, key *bls.SecretKey, domain types.Domain) (*vault.Vault, error) {
	v, err := vault.Open(dir, key, domain)
	if errors.Is(err, vault.ErrNoRecord) {
		return vault.Observe(dir, key, domain)
	}
	return v, err
}

// l1Interval is between two looks at Ethereum: a voter must have looked before a leader names what it saw a delay ago,
// or the chain stands still until it has. Without a delay no interval is short enough.
func l1Interval(delay time.Duration) time.Duration {
	if delay == 0 {
		return chain.DefaultInterval
	}
	return min(max(delay/2, 100*time.Millisecond), chain.DefaultInterval)
}
