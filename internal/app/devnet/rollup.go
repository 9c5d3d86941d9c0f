package devnet

import (
	"context"
	"fmt"
	"math/big"
	"net"
	"os"
	"strconv"
	"time"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/httpx/ethdial"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/rollup"
)

// rollupScenario uses an EVM rollup and its bridge.
var rollupScenario = scenario{
	enabled: func(c *Config) bool { return c.Rollup },
	validate: func(c *Config, check func(bool, string)) {
		check(!c.Fork && c.UpgradeFrom == "", "rollup: cannot be combined with --fork or --upgrade-from")
	},
	run:    (*session).runRollup,
	verify: (*session).verifyRollup,
}

// The chain ids of the devnet's rollup and its partner, which are also their namespaces.
const (
	rollupChain  = 4242
	partnerChain = 4243
)

// rollupChains returns the chain ids of the rollups to run.
func (d *Network) rollupChains() []uint64 {
	if d.cfg.Partner {
		return []uint64{rollupChain, partnerChain}
	}
	return []uint64{rollupChain}
}

// rollupGenesis returns the name of a rollup's genesis file. The files of partners are in the same directory.
func rollupGenesis(chain uint64) string {
	switch chain {
	case rollupChain:
		return "genesis.json"
	case partnerChain:
		return "partner.json"
	}
	return fmt.Sprintf("genesis-%d.json", chain)
}

// testAccounts are the first two accounts of the mnemonic "test test … junk", whose keys Foundry and Hardhat publish.
// The rollup's genesis funds them, in addition to the accounts in keys/.
var testAccounts = [...]struct {
	Address common.Address
	Key     string
}{
	{common.HexToAddress("0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266"),
		"0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80"},
	{common.HexToAddress("0x70997970C51812dc3A010C7d01b50e0d17dc79C8"),
		"0x59c6995e998f97a5a0044966f0945389dc9e86dae88c7a8412f4603b6b78690d"},
}

// rollupProgram writes the configuration of a rollup node to the directory name, and returns the node. It listens where
// it did before, or else on port, or else on any free port. The first operator that it reads from is the one that never
// prunes.
func (d *Network) rollupProgram(name string, chain uint64, port int, changes ...func(*rollup.Config)) (program, error) {
	c := rollup.DefaultConfig()
	c.Genesis, c.DataDir, c.Deployment = d.path("rollup", rollupGenesis(chain)), d.path(name, "data"),
		d.path("deployment.json")
	c.L1RPC, c.Operators, c.LogLevel = []string{d.l1.HTTP()}, d.urls(), d.cfg.LogLevel
	if err := os.MkdirAll(d.path(name), 0o700); err != nil {
		return program{}, err
	}
	if name == "rollup" {
		c.Account.Keystore, c.Account.PasswordFile = d.path("keys", "aggregator.json"),
			d.path("keys", "aggregator.password")
	}
	file := d.path(name, "rollup.yaml")
	if c.Listen = net.JoinHostPort("127.0.0.1", strconv.Itoa(port)); port == 0 || !portsFree(port, 1) {
		var err error
		if c.Listen, err = p2p.Loopback(); err != nil {
			return program{}, err
		}
	}
	if kept, err := rollup.LoadConfig(file); err == nil {
		if port, err := portOf(kept.Listen); err == nil && portsFree(port, 1) {
			c.Listen = kept.Listen
		}
	}
	for _, change := range changes {
		change(&c)
	}
	return program{name, []string{"rollup", "run", "--config", file},
		func(ctx context.Context) error { return daemon.Rollup(ctx, file) }}, writeYAML(file, c)
}

// rollupClient connects to a rollup node, and waits until the node has a block.
func (d *Network) rollupClient(ctx context.Context, name string) (*ethclient.Client, error) {
	cfg, err := rollup.LoadConfig(d.path(name, "rollup.yaml"))
	if err != nil {
		return nil, err
	}
	node, err := ethdial.Client(ctx, "http://"+cfg.Listen)
	if err != nil {
		return nil, err
	}
	if err := d.waitOnChain(ctx, func() (bool, error) {
		n, err := node.BlockNumber(ctx)
		return err == nil && n > 0, nil
	}); err != nil {
		node.Close()
		return nil, fmt.Errorf("%s has no block: %w", name, err)
	}
	return node, nil
}

// runRollup makes a first transfer on the rollup, prints its address, starts the attesters and tests the bridge.
func (d *session) runRollup(ctx context.Context) error {
	bridge, err := d.openBridge(ctx, "rollup")
	if err != nil {
		return err
	}
	defer bridge.Node.Close()
	cfg, err := rollup.LoadConfig(d.path("rollup", "rollup.yaml"))
	if err != nil {
		return err
	}
	took, err := d.transferOnRollup(ctx, bridge.Node)
	if err != nil {
		return fmt.Errorf("transfer on the rollup: %w", err)
	}
	d.events.emit("rollup", map[string]any{"rpc": "http://" + cfg.Listen, "chain_id": rollupChain,
		"namespace": rollupChain, "transfer_ms": took.Milliseconds()},
		"an EVM rollup runs at JSON-RPC http://%s, with chain id and namespace %d; the first transfer took %.1f s",
		cfg.Listen, rollupChain, took.Seconds())
	for _, a := range testAccounts {
		d.events.emit("test_account", map[string]any{"address": a.Address, "private_key": a.Key},
			"funded test account on the rollup: %s, publicly known key %s", a.Address, a.Key)
	}
	attesters, err := d.startAttesters(ctx, d.group, "rollup")
	if err != nil {
		return err
	}
	if err := d.runBridge(ctx, bridge); err != nil || !d.cfg.DemoAttesters {
		return err
	}
	for _, a := range attesters {
		a.stop()
	}
	return nil
}

// transferOnRollup sends 1 ETH from the spare account, and returns how long it took to be executed.
func (d *Network) transferOnRollup(ctx context.Context, node *ethclient.Client) (time.Duration, error) {
	began, from := time.Now(), d.l1.Account(accountSpare)
	tx, err := rollup.SendTransfer(ctx, node, from.Address, testAccounts[1].Address, big.NewInt(1e18),
		func(tx *gethtypes.Transaction) (*gethtypes.Transaction, error) {
			return gethtypes.SignTx(tx, gethtypes.LatestSignerForChainID(tx.ChainId()), from.Key)
		})
	if err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, d.waitTimeout())
	defer cancel()
	_, err = rollup.Mined(ctx, node, tx)
	return time.Since(began), err
}

// verifyRollup kills and restarts the rollup node, and starts a second node from the genesis. It returns an error
// unless both have the same blocks.
func (d *session) verifyRollup(ctx context.Context) error {
	first := d.running["rollup"]
	d.end(first)
	d.running["rollup"] = d.launch(ctx, d.group, first.program)
	other, err := d.rollupProgram("rollup-again", rollupChain, 0)
	if err != nil {
		return err
	}
	d.running[other.name] = d.launch(ctx, d.group, other)
	defer d.running[other.name].stop()
	old, err := d.rollupClient(ctx, "rollup")
	if err != nil {
		return err
	}
	defer old.Close()
	fresh, err := d.rollupClient(ctx, other.name)
	if err != nil {
		return err
	}
	defer fresh.Close()
	if _, err := d.transferOnRollup(ctx, old); err != nil {
		return fmt.Errorf("transfer after the rollup node was restarted: %w", err)
	}
	return d.compareRollups(ctx, old, fresh)
}

// compareRollups compares the first node's latest block with the same block of the second node. The hash also commits
// to all earlier blocks.
func (d *Network) compareRollups(ctx context.Context, old, fresh *ethclient.Client) error {
	want, err := old.HeaderByNumber(ctx, nil)
	if err != nil {
		return err
	}
	var got *gethtypes.Header
	if err := d.waitOnChain(ctx, func() (bool, error) {
		got, err = fresh.HeaderByNumber(ctx, want.Number)
		return err == nil, nil
	}); err != nil {
		return fmt.Errorf("the second rollup node did not reach block %d: %w", want.Number, err)
	}
	if got.Hash() != want.Hash() {
		return fmt.Errorf("the rollup nodes differ at block %d, with state roots %s and %s", want.Number, want.Root,
			got.Root)
	}
	d.events.emit("rollup_proven", map[string]any{"blocks": want.Number, "state_root": want.Root},
		"the rollup node resumed after a restart, and a new node derived the same %d blocks from the genesis; state "+
			"root %s",
		want.Number, want.Root)
	return nil
}
