package devnet

import (
	"context"
	"crypto/ecdsa"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
)

// Host is the program that a network runs in.
type Host struct {
	Out io.Writer // takes what the network does, event by event
	// Command runs `espresso ARGS` in this process and writes what it says to out.
	Command func(ctx context.Context, out io.Writer, args ...string) error
	// Fatal must end the program: a disk takes nothing any more.
	Fatal func(error)
}

// Run sets everything up, runs it, and with For proves it.
func Run(ctx context.Context, cfg Config, host Host) (err error) {
	dir, remove, err := openDataDir(cfg.DataDir)
	if err != nil {
		return err
	}
	say := newEventWriter(host.Out, cfg.JSON)
	defer func() {
		if remove != nil {
			err = errors.Join(err, remove())
		}
	}()
	run, stop := context.WithCancel(ctx)
	defer stop()
	if cfg.UpgradeFrom != "" {
		if err := cfg.startOldRelease(run, dir, say); err != nil {
			return err
		}
		cfg.keepPorts(dir)
	}
	net, err := setUp(run, cfg, dir, host, say)
	if err != nil {
		return errors.Join(err, net.close())
	}
	err = net.run(run, stop)
	if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		err = nil
	}
	return errors.Join(err, net.close())
}

// Accounts of the devnet's seed: who pays for what.
const (
	accountDeployer   = 0
	accountAggregator = 1
	accountSlasher    = 2                // a stranger to the AVS
	accountSpare      = 3                // the first of those that hold tokens and stake nothing yet
	accountOperators  = accountSpare + 4 // the first of them
)

// Network is everything that a running devnet consists of.
type Network struct {
	cfg            Config
	dir            string
	host           Host
	events         *eventWriter
	l1             *devl1.L1
	chain          *chain.Chain
	deployment     *deploy.Deployment
	operators      []*Operator
	params         types.Params               // of the chain, as Ethereum has them
	tables         *client.Chain              // followed from the genesis table
	nodes          []*client.Client           // of the operators
	aggregatorURL  string                     // the aggregator's health and figures
	relayAddress   string                     // where the Cocoa relay listens; empty: none
	builderAddress string                     // where the builder listens; empty: none
	running        map[string]*runningProgram // by name; the scenario's goroutine owns it
	enrolled       time.Time                  // when the operators stood in the set and the light client had started
	kills          atomic.Int32               // programs that were killed
	doubleSigner   types.Address              // the operator whose key signed twice here; zero: none
	theft          timeSpan                   // when a thief was in its place
	partition      *partition                 // of a fork; nil: the network is whole
	done           bool                       // the scenario ended well
	resumed        time.Time                  // when this program took the network over
	drained        atomic.Int32               // the operator that gets no transactions, plus one; 0: none
	absences       []absence                  // of operators that were replaced
}

// setUp brings up L1 with contracts and registered operators, or resumes them. What it returns may be closed also
// after an error.
func setUp(
	ctx context.Context, cfg Config, dir string, host Host, say *eventWriter,
) (*Network, error) {
	d := &Network{cfg: cfg, dir: dir, host: host, events: say, resumed: time.Now()}
	if cfg.APIPort > 0 { // else run knows it
		say.page(fmt.Sprintf("http://127.0.0.1:%d/", cfg.APIPort))
	}
	var err error
	d.l1, err = devl1.Start(ctx, devl1.Config{BlockTime: cfg.BlockTime, Finality: cfg.Finality, Fast: true,
		Port: uint16(cfg.L1Port), Amsterdam: cfg.Amsterdam,
		DataDir: filepath.Join(dir, "l1"), Age: cfg.l1Age(),
		Accounts: accountOperators + cfg.operatorDirs() + 1}) // the last is the builder's
	if err != nil {
		return d, err
	}
	say.tell("l1", map[string]any{"http": d.l1.HTTP(), "ws": d.l1.WS(), "chain_id": d.l1.ChainID()},
		"L1 runs: chain %d, %s, %s", d.l1.ChainID(), d.l1.HTTP(), d.l1.WS())
	if err := d.deploy(ctx); err != nil {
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
	if err := d.enrol(ctx); err != nil {
		return d, err
	}
	if err := d.genesis(ctx); err != nil {
		return d, err
	}
	d.enrolled = time.Now()
	return d, d.l1.Fast(false)
}

// close releases L1; the programs have ended with their context.
func (d *Network) close() error {
	var errs []error
	if d.chain != nil {
		d.chain.Close()
	}
	if d.l1 != nil {
		errs = append(errs, d.l1.Close())
	}
	return errors.Join(errs...)
}

func (d *Network) path(parts ...string) string {
	return filepath.Join(append([]string{d.dir}, parts...)...)
}

// deploy puts EigenLayer and the AVS on a fresh chain; a resumed one has them.
func (d *Network) deploy(ctx context.Context) error {
	file := d.path("deployment.json")
	if _, err := os.Stat(file); err == nil {
		d.deployment, err = deploy.Load(file)
		return err
	}
	// Slashing reverts while the block number is not above the withdrawal delay (docs/eigenlayer.md).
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
	if d.deployment, err = deploy.DevWith(ctx, d.l1.Client(), signer, chosen); err != nil {
		return fmt.Errorf("deploy: %w", err)
	}
	d.events.tell("deployed", map[string]any{"espresso_avs": d.deployment.EspressoAVS,
		"light_client": d.deployment.LightClient, "slasher": d.deployment.Slasher},
		"EigenLayer core v%s and the AVS deployed: EspressoAVS %s, LightClient %s, EquivocationSlasher %s",
		deploy.CoreVersion,
		d.deployment.EspressoAVS, d.deployment.LightClient, d.deployment.Slasher)
	return d.deployment.Save(file)
}

func (d *Network) account(i int) *ecdsa.PrivateKey { return d.l1.Account(i).Key }

// genesis seals the stake table on L1 and makes it final.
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
	d.events.tell("genesis", nil, "stake table sealed on L1, the light client has started")
	return nil
}
