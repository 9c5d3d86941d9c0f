package daemon

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/crypto"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/posting"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/internal/app/buyer"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/eth/evmnode"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
	"github.com/espresso-avs/espresso/rollup"
)

// Rollup runs a node of an EVM rollup.
func Rollup(ctx context.Context, config string) error {
	return runRollup(ctx, config, rollupHost{opened: func(*rollup.Node) {}})
}

// rollupHost connects a rollup node to the service that runs it.
type rollupHost struct {
	opened func(*rollup.Node) // It is called just before the node starts to run.
	buyer  *buyer.Buyer       // The node uses this reservation if it has none of its own. It may be nil.
}

// runRollup implements Rollup.
func runRollup(ctx context.Context, config string, host rollupHost) error {
	cfg, err := rollup.LoadConfig(config)
	if err != nil {
		return err
	}
	genesis, err := rollup.LoadGenesis(cfg.Genesis)
	if err != nil {
		return err
	}
	log := NewLogger(os.Stderr, cfg.LogLevel)
	return Run(ctx, KindRollup, cfg.Listen, log, func(ctx context.Context, r *Runner) error {
		r.limitBodies(bodyLimits{body: int64(cmp.Or(cfg.RPC.RequestBytes, evmnode.DefaultEndpoint().RequestBytes))})
		return startRollup(ctx, r, cfg, genesis, host)
	})
}

func startRollup(ctx context.Context, r *Runner, cfg rollup.Config, genesis *rollup.Genesis, host rollupHost) error {
	log := r.Log
	r.WatchDisk(ctx, cfg.DataDir)
	deployment, err := deploy.Load(cfg.Deployment)
	if err != nil {
		return err
	}
	l1, err := chain.New(chain.Config{URLs: cfg.L1RPC, ChainID: deployment.ChainID, Log: log})
	if err != nil {
		return err
	}
	defer l1.Close()
	if err := atomicfile.MkdirAll(cfg.DataDir, 0o700); err != nil {
		return fmt.Errorf("data_dir: %w", err)
	}
	own, err := r.openReservation(ctx, cfg.Reservation, cfg.DataDir, deployment)
	if err != nil {
		return err
	}
	from := rollup.Sources{Log: log}
	if from.Nodes, err = client.New(cfg.Operators, cmp.Or(own, host.buyer).Option(), client.WithNotice(func(err error) {
		log.Warn().Err(err).Msg("failed to read from the sequencer")
	})); err != nil {
		return err
	}
	if _, err := AwaitStart(ctx, l1, deployment, log, genesisFiles(cfg.DataDir, cfg.Deployment)...); err != nil {
		return err
	}
	checkpoint, err := awaitCheckpoint(ctx, log, cfg.DataDir, cfg.Deployment, cfg.L1RPC)
	if err != nil {
		return err
	}
	from.Verifier = checkpoint.Verifier()
	if from.Ethereum, err = rollup.NewEthereum(l1, deployment, genesis, log); err != nil {
		return err
	}
	if cfg.HasAccount() {
		from.Poster = rollupPoster(&cfg, log)
	}
	if err := openSubmitter(ctx, &cfg, genesis, &from); err != nil {
		return err
	}
	if from.Gateway != nil {
		chainID := genesis.Ethereum.Config.ChainID.Uint64()
		r.monitor(ctx, gatewayDependency, monitorInterval, checkRollupNode(from.Gateway, chainID))
	}
	return serveRollup(ctx, r, &cfg, genesis, from, host.opened, own)
}

// serveRollup opens a rollup node, and runs it with its health endpoint. It returns nil if ctx is canceled.
func serveRollup(ctx context.Context, r *Runner, cfg *rollup.Config, genesis *rollup.Genesis,
	from rollup.Sources, opened func(*rollup.Node), reservation *buyer.Buyer) error {
	if _, err := Await(ctx, r.Log, Dependency{"chain", "the state sync (sync_from)"}, func() (any, error) {
		return nil, rollup.SyncState(ctx, *cfg, genesis, from)
	}); err != nil {
		return err
	}
	node, err := rollup.Open(*cfg, genesis, from)
	if err != nil {
		return err
	}
	opened(node)
	log, listener := r.Log, r.Listener()
	log.Info().Str("rpc", "http://"+listener.Addr().String()).Uint64("namespace", uint64(genesis.Terms.Namespace)).
		Stringer("chain_id", genesis.Ethereum.Config.ChainID).Msg(
		"startup finished; the rollup node runs and serves JSON-RPC")
	if address := node.WalletAddress(); address != "" {
		log.Info().Str("rpc", "http://"+address).Msg("serving preconfirmed receipts to wallets")
	}
	metrics := slices.Concat(r.watchStandby(ctx, cfg, genesis), node.SubmissionMetrics(), reservation.Metrics())
	r.Started()
	return runAll(ctx, func(ctx context.Context) error {
		node.ServeHealth(ctx, r.Health(), metrics...)
		return nil
	}, func(ctx context.Context) error { return node.Run(ctx, listener) })
}

// rollupPoster returns an aggregator that the rollup node runs while no other aggregator posts checkpoints.
func rollupPoster(cfg *rollup.Config, log zerolog.Logger) rollup.Poster {
	a := &aggregator.Config{Config: posting.Config{DataDir: filepath.Join(cfg.DataDir, "checkpoints"),
		Deployment: cfg.Deployment, L1RPC: cfg.L1RPC, Operators: cfg.Operators, Account: cfg.Account, Poll: time.Second,
		Timeout: 5 * time.Second, LogLevel: cfg.LogLevel}}
	a.Every.Blocks = math.MaxUint64 // post checkpoints by elapsed time only, never by block count
	return func(ctx context.Context, every time.Duration) error {
		if err := atomicfile.MkdirAll(a.DataDir, 0o700); err != nil {
			return fmt.Errorf("directory for checkpoints: %w", err)
		}
		a.Every.Time = every
		return postCheckpoints(ctx, a, log)
	}
}

// openSubmitter applies if the genesis restricts which accounts can submit transactions. It loads the key of such an
// account, or connects to the gateway, which is a node that has one.
func openSubmitter(ctx context.Context, cfg *rollup.Config, genesis *rollup.Genesis, from *rollup.Sources) error {
	submitters := genesis.Terms.Submitters
	if len(submitters) == 0 {
		return nil
	}
	if cfg.Gateway != "" {
		var err error
		if from.Gateway, err = awaitRollupClient(ctx, from.Log, gatewayDependency, cfg.Gateway); err != nil {
			return fmt.Errorf("gateway: %w", err)
		}
		return nil
	}
	if cfg.Account.Keystore == "" {
		return fmt.Errorf("only %s may write into the rollup's namespace: set gateway to the JSON-RPC URL of one of "+
			"their nodes, or set account.keystore to one of their keys", submitters)
	}
	password, err := keystore.ReadPasswordFile(cfg.Account.PasswordFile)
	if err != nil {
		return err
	}
	if from.Key, err = keystore.LoadECDSA(cfg.Account.Keystore, password); err != nil {
		return err
	}
	if own := crypto.PubkeyToAddress(from.Key.PublicKey); !slices.Contains(submitters, own) {
		return fmt.Errorf("account.keystore is the key of %s; only %s may write into the rollup's namespace", own,
			submitters)
	}
	return nil
}
