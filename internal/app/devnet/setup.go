package devnet

import (
	"context"
	"crypto/ecdsa"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
)

// Host provides what the devnet needs from the binary that runs it.
type Host struct {
	Out io.Writer // receives the events
	// Command runs `espresso ARGS` in this process and writes its output to out.
	Command func(ctx context.Context, out io.Writer, args ...string) error
	// Fatal must terminate the process. It is called if a write to disk fails.
	Fatal func(error)
}

// Run creates or resumes a devnet, and runs it until ctx is canceled or its scenario has finished. It returns an error
// if a service or a check fails.
func Run(ctx context.Context, cfg Config, host Host) (err error) {
	dir, remove, err := openDataDir(cfg.DataDir)
	if err != nil {
		return err
	}
	events := newEventWriter(host.Out, cfg.JSON)
	defer func() {
		if remove != nil {
			err = errors.Join(err, remove())
		}
	}()
	run, stop := context.WithCancel(ctx)
	defer stop()
	if cfg.UpgradeFrom != "" {
		if err := cfg.startOldRelease(run, dir, events); err != nil {
			return err
		}
		cfg.reusePorts(dir)
	}
	net, err := setUp(run, cfg, dir, host, events)
	if err != nil {
		return errors.Join(err, net.close())
	}
	err = net.run(run, stop)
	if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		err = nil
	}
	return errors.Join(err, net.close())
}

// The indexes of the devnet's L1 accounts.
const (
	accountDeployer   = 0
	accountAggregator = 1
	accountSlasher    = 2                // has no role in the AVS
	accountSpare      = 3                // the first of the four funded accounts in keys/
	accountOperators  = accountSpare + 4 // the first operator's account
)

// Network is a running devnet.
type Network struct {
	cfg            Config
	dir            string
	host           Host
	events         *eventWriter
	l1             *devl1.L1
	secondChain    *devl1.L1 // only set with --second-chain
	chain          *chain.Chain
	deployment     *deploy.Deployment
	operators      []*Operator
	params         types.Params               // the chain's parameters, as stored on L1
	tables         *client.Chain              // the stake tables, verified from the genesis table
	nodes          []*client.Client           // one client for each operator
	aggregatorURL  string                     // base URL of the aggregator's health and statistics
	relayAddress   string                     // address of the Cocoa relay, or empty
	builderAddress string                     // address of the builder, or empty
	running        map[string]*runningProgram // by name, and only used by the scenario's goroutine
	enrolled       time.Time                  // when the operators were registered and the light client started
	bot            atomic.Pointer[bot]        // the front-running bot, while it is active
	kills          atomic.Int32               // number of programs that were killed
	hubLoss        atomic.Pointer[hubLoss]    // only set once the hubs are killed
	doubleSigner   types.Address              // the operator whose key signed twice, or zero
	doubleSignSpan timeSpan                   // when the compromised key was connected in that operator's place
	joinSpan       timeSpan                   // when the joining operator's node started and caught up
	partition      *partition                 // only set in the fork scenario
	done           bool                       // whether the scenario finished successfully
	outageBlocks   uint64                     // L1 blocks without a checkpoint until the rollup bypasses the sequencer
	resumed        time.Time                  // when this process started or resumed the network
	drained        atomic.Int32               // 1 + the index of the operator that gets no load, or 0
	selling        atomic.Bool                // whether the marketplace's scenario is running
	downtimes      []downtime                 // when each operator was stopped for its upgrade

	// depositing is held during a deposit on the beacon chain. The gas of a deposit depends on the number of earlier
	// ones, so the estimate of a concurrent deposit could be too low.
	depositing sync.Mutex
}

// setUp starts L1, deploys the contracts and registers the operators, and skips the steps that were done before. The
// caller must close the returned Network even if there is an error.
func setUp(
	ctx context.Context, cfg Config, dir string, host Host, events *eventWriter,
) (*Network, error) {
	d := &Network{cfg: cfg, dir: dir, host: host, events: events, resumed: time.Now()}
	if cfg.APIPort > 0 { // If the port is not known yet, run prints the address of the web page later.
		events.page(fmt.Sprintf("http://127.0.0.1:%d/", cfg.APIPort))
	}
	_, err := d.storedSockets() // Without --hubs, L1 would only report a wrong number of accounts.
	if err != nil {
		return d, err
	}
	d.l1, err = devl1.Start(ctx, devl1.Config{BlockTime: cfg.BlockTime, Finality: cfg.Finality, Fast: true,
		Port: uint16(cfg.L1Port), Amsterdam: cfg.Amsterdam, SlotSeconds: cfg.slotSeconds(), Prune: cfg.L1Prune,
		DataDir: filepath.Join(dir, "l1"), Age: cfg.l1Age(), Seed: cfg.Seed,
		Accounts: accountOperators + cfg.operatorDirs() + 1}) // the last account is the builder's
	if err != nil {
		return d, err
	}
	events.emit("l1", map[string]any{"http": d.l1.HTTP(), "ws": d.l1.WS(), "chain_id": d.l1.ChainID()},
		"L1 is running: chain %d, %s, %s", d.l1.ChainID(), d.l1.HTTP(), d.l1.WS())
	if err := d.deploy(ctx); err != nil {
		return d, err
	}
	if err := d.deployMarketplace(ctx); err != nil {
		return d, err
	}
	if d.chain, err = chain.New(chain.Config{URLs: []string{d.l1.HTTP()}, ChainID: d.l1.ChainID(),
		Interval: max(cfg.BlockTime/2, 100*time.Millisecond)}); err != nil {
		return d, err
	}
	if err := d.loadOperators(); err != nil {
		return d, err
	}
	if err := errors.Join(d.writeSpareKeys(), d.writeSpareDeposit(ctx)); err != nil {
		return d, err
	}
	if err := d.selectHubs(ctx); err != nil {
		return d, err
	}
	if err := d.enroll(ctx); err != nil {
		return d, err
	}
	if err := d.genesis(ctx); err != nil {
		return d, err
	}
	if err := d.fundBuilder(ctx); err != nil {
		return d, err
	}
	if cfg.Amsterdam { // As on the public testnets, validators were restaked before the fork.
		if err := d.l1.ForkToGloas(); err != nil {
			return d, err
		}
	}
	d.enrolled = time.Now()
	return d, d.l1.Fast(false)
}

// close stops L1. The programs have already stopped, because their context is canceled.
func (d *Network) close() error {
	var errs []error
	if d.chain != nil {
		d.chain.Close()
	}
	if d.secondChain != nil {
		errs = append(errs, d.secondChain.Close())
	}
	if d.l1 != nil {
		errs = append(errs, d.l1.Close())
	}
	return errors.Join(errs...)
}

func (d *Network) path(parts ...string) string {
	return filepath.Join(append([]string{d.dir}, parts...)...)
}

// deploy deploys EigenLayer and the AVS, or loads the deployment of a resumed devnet.
func (d *Network) deploy(ctx context.Context) error {
	file := d.path("deployment.json")
	if _, err := os.Stat(file); err == nil {
		if d.deployment, err = deploy.Load(file); err == nil && d.cfg.SampleSets && !d.hasSampleSets() {
			return fmt.Errorf("the network in %s was created without --sample-sets; use a new --data-dir", d.dir)
		}
		return err
	}
	// Mine blocks in advance, because slashing reverts until the block number is above the withdrawal delay
	// (docs/internals/eigenlayer.md).
	chosen := d.cfg.chain()
	deposits, err := d.l1.Client().CodeAt(ctx, devl1.DepositContract, nil)
	if err != nil {
		return err
	}
	chosen.Native = len(deposits) > 0
	if err := d.l1.Mine(int(chosen.Delays.Withdrawal) + 1); err != nil {
		return err
	}
	signer, err := d.l1.Signer(accountDeployer)
	if err != nil {
		return err
	}
	if d.cfg.SampleSets {
		d.deployment, err = d.deploySampleSets(ctx, signer, chosen)
	} else {
		d.deployment, err = deploy.DevWith(ctx, d.l1.Client(), signer, chosen)
	}
	if err != nil {
		return fmt.Errorf("deploy: %w", err)
	}
	d.events.emit("deployed", map[string]any{"espresso_avs": d.deployment.EspressoAVS,
		"light_client": d.deployment.LightClient, "slasher": d.deployment.Slasher},
		"deployed EigenLayer core v%s and the AVS: EspressoAVS %s, LightClient %s, EquivocationSlasher %s",
		deploy.CoreVersion,
		d.deployment.EspressoAVS, d.deployment.LightClient, d.deployment.Slasher)
	return d.deployment.Save(file)
}

func (d *Network) account(i int) *ecdsa.PrivateKey { return d.l1.Account(i).Key }

// signer returns an L1 account for the transaction manager.
func (d *Network) signer(i int) poster.Signer {
	wallet := enroll.FromKey(d.account(i))
	return poster.Signer{Address: wallet.Address, Sign: wallet.Sign}
}

// genesis fixes the first stake table on L1, starts the light client, and mines blocks until that is final.
func (d *Network) genesis(ctx context.Context) error {
	signer, err := d.l1.Signer(accountDeployer)
	if err != nil {
		return err
	}
	if err := deploy.Genesis(ctx, d.l1.Client(), signer, d.deployment, 1); err != nil {
		return fmt.Errorf("start the light client: %w", err)
	}
	if err := d.l1.Mine(int(d.l1.Finality()) + 1); err != nil {
		return err
	}
	d.events.emit("genesis", nil, "the genesis stake table is sealed on L1, and the light client has started")
	return nil
}
