package devnet

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/remote"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// secondChainScenario posts checkpoints to a second EVM chain.
var secondChainScenario = scenario{
	enabled: func(c *Config) bool { return c.SecondChain },
	validate: func(c *Config, check func(bool, string)) {
		check(!c.Fork && c.UpgradeFrom == "",
			"second-chain: cannot be combined with --fork or --upgrade-from")
	},
	run: (*session).runSecondChain,
}

const (
	secondChainID = devl1.DefaultChainID + 1
	// secondChainEpoch is short, because the scenario waits for several epoch roots.
	secondChainEpoch     = 16
	secondChainNamespace = 31338
)

// secondChain is the state of the scenario that posts checkpoints to a second chain.
type secondChain struct {
	*Network
	chain       *devl1.L1
	dir         string
	light, fund common.Address
}

// runSecondChain starts a second EVM chain, deploys a light client and a checkpoint fund on it with the commands that a
// user would run, and starts an aggregator for it. It then has a contract on that chain verify a transaction. The
// second chain is not stored, so a resumed devnet starts a new one.
func (d *session) runSecondChain(ctx context.Context) (err error) {
	s := &secondChain{Network: d.Network, dir: d.path("second-chain")}
	if err := os.RemoveAll(s.dir); err != nil {
		return fmt.Errorf("remove the files of the previous second chain: %w", err)
	}
	if s.chain, err = devl1.Start(ctx, devl1.Config{ChainID: secondChainID, Accounts: accountOperators}); err != nil {
		return fmt.Errorf("start the second chain: %w", err)
	}
	d.secondChain = s.chain
	if err := s.deployContracts(ctx); err != nil {
		return err
	}
	account := s.chain.Account(accountAggregator).Address
	before, err := s.chain.Client().BalanceAt(ctx, account, nil)
	if err != nil {
		return err
	}
	if err := s.startAggregator(ctx, d.group); err != nil {
		return err
	}
	if err := s.proveTransaction(ctx); err != nil {
		return err
	}
	var status remote.Status
	if err := s.command(ctx, &status, "remote", "status", "--rpc", d.l1.HTTP(), "--deployment",
		d.path("deployment.json"), "--remote-rpc", s.chain.HTTP(), "--light-client", s.light.Hex(),
		"--url", strings.Join(s.urls(), ",")); err != nil {
		return err
	}
	after, err := s.chain.Client().BalanceAt(ctx, account, nil)
	if err != nil {
		return err
	}
	if after.Cmp(before) < 0 {
		return fmt.Errorf("the second chain's aggregator lost %v wei despite the fund", before.Sub(before, after))
	}
	gain := enroll.FormatUnits(after.Sub(after, before), 18)
	d.events.emit("second_chain_status", map[string]any{"height": status.Height, "gain_eth": gain,
		"ethereum_height": status.EthereumHeight},
		"the second chain is at height %d and Ethereum at %d; the fund has paid its aggregator %s ETH more than it "+
			"spent", status.Height, status.EthereumHeight, gain)
	return nil
}

// command runs `espresso ARGS --json` and decodes its output.
func (s *secondChain) command(ctx context.Context, result any, args ...string) error {
	s.events.emit("command", map[string]any{"args": args}, "espresso %s", commandLine(args))
	var out bytes.Buffer
	if err := s.host.Command(ctx, &out, append(args, "--json")...); err != nil {
		return fmt.Errorf("espresso %s %s: %w", args[0], args[1], err)
	}
	return json.Unmarshal(out.Bytes(), result)
}

func (s *secondChain) deployContracts(ctx context.Context) error {
	// The devnet's Ethereum starts an hour in the past, so the first stake tables would be too old for a second chain.
	if err := s.waitFor(ctx, "a recent stake table on Ethereum", func() (bool, error) {
		trusted, err := remote.ReadTrusted(ctx, s.l1.Client(), s.deployment)
		if err != nil {
			return false, err
		}
		tables := trusted.Anchor.Tables
		return time.Since(time.Unix(int64(tables[len(tables)-2].ReadAt), 0)) < trusted.MaxLifetime()/2, nil
	}); err != nil {
		return err
	}
	store, password, err := s.keyFiles(s.dir, "deployer", accountDeployer)
	if err != nil {
		return err
	}
	var created struct {
		LightClient common.Address `json:"light_client"`
		Fund        common.Address `json:"fund"`
	}
	send := func(args ...string) error {
		return s.command(ctx, &created,
			append(args, "--ecdsa-keystore", store, "--ecdsa-password-file", password, "--broadcast")...)
	}
	url := s.chain.HTTP()
	if err := send("remote", "deploy", "--rpc", s.l1.HTTP(), "--deployment", s.path("deployment.json"),
		"--remote-rpc", url, "--strict-checkpoints"); err != nil {
		return err
	}
	if err := send("fund", "deploy", "--rpc", url, "--light-client", created.LightClient.Hex(), "--interval", "3s",
		"--extra-gas", "155000"); err != nil {
		return err
	}
	s.light, s.fund = created.LightClient, created.Fund
	s.events.emit("second_chain", map[string]any{"http": url, "light_client": s.light, "fund": s.fund},
		"the second chain is running: chain %d, %s, light client %s, checkpoint fund %s", secondChainID, url, s.light,
		s.fund)
	return send("fund", "fill", "--rpc", url, "--fund", s.fund.Hex(), "--amount", "100")
}

// startAggregator starts an aggregator whose configuration differs from the first one's in remote and fund.
func (s *secondChain) startAggregator(ctx context.Context, group *errgroup.Group) error {
	c, err := aggregator.LoadConfig(s.path("aggregator", "aggregator.yaml"))
	if err != nil {
		return err
	}
	if c.Account.Keystore, c.Account.PasswordFile, err = s.keyFiles(s.dir, "account", accountAggregator); err != nil {
		return err
	}
	if c.Listen, err = p2p.Loopback(); err != nil {
		return err
	}
	c.DataDir = filepath.Join(s.dir, "data")
	c.Remote.RPC, c.Remote.LightClient, c.Fund.Address = []string{s.chain.HTTP()}, s.light.Hex(), s.fund.Hex()
	file := filepath.Join(s.dir, "aggregator.yaml")
	if err := writeYAML(file, c); err != nil {
		return err
	}
	s.launch(ctx, group, program{"second-aggregator", []string{"aggregator", "run", "--config", file},
		func(ctx context.Context) error { return daemon.Aggregator(ctx, file) }})
	return nil
}

// proveTransaction submits a transaction in an epoch whose stake table the second chain has learned from a checkpoint,
// and lets the namespace reader on that chain verify it.
func (s *secondChain) proveTransaction(ctx context.Context) error {
	light, err := bindings.NewRemoteLightClientCaller(s.light, s.chain.Client())
	if err != nil {
		return err
	}
	opts := &bind.CallOpts{Context: ctx}
	root, err := light.NextRoot(opts)
	if err != nil {
		return fmt.Errorf("read the light client on the second chain: %w", err)
	}
	if err := s.waitFor(ctx, "a new epoch", func() (bool, error) {
		height, err := s.nodes[0].Height(ctx)
		return err == nil && uint64(s.params.EpochOf(height)) >= root.Epoch+2, nil
	}); err != nil {
		return err
	}
	text := []byte("settle on the second chain " + s.light.Hex() + time.Now().Format(" 15:04:05.000"))
	hash, err := s.nodes[0].Submit(ctx, secondChainNamespace, text)
	if err != nil {
		return fmt.Errorf("submit a transaction: %w", err)
	}
	tx, err := s.nodes[0].Decided(ctx, hash, s.waitTimeout())
	if err != nil {
		return fmt.Errorf("wait for the transaction: %w", err)
	}
	if err := s.waitFor(ctx, "a checkpoint on the second chain", func() (bool, error) {
		final, err := light.Finalized(opts)
		if err != nil || final.Height < tx.BlockHeight {
			return false, err
		}
		data, err := s.nodes[0].NamespaceBlock(ctx, types.Height(tx.BlockHeight), secondChainNamespace)
		height, heightErr := s.nodes[0].Height(ctx)
		return err == nil && data.Proof.Soundness != nil && heightErr == nil && uint64(height) > final.Height, nil
	}); err != nil {
		return err
	}
	var r remote.Reading
	if err := s.command(ctx, &r, "remote", "read", "--remote-rpc", s.chain.HTTP(), "--light-client", s.light.Hex(),
		"--url", s.urls()[0], "--height", fmt.Sprint(tx.BlockHeight), "--namespace",
		fmt.Sprint(secondChainNamespace)); err != nil {
		return err
	}
	if !slices.ContainsFunc(r.Transactions, func(data hexutil.Bytes) bool { return bytes.Equal(data, text) }) {
		return errors.New("the namespace that the second chain verified lacks the submitted transaction")
	}
	s.events.emit("second_chain_proof", map[string]any{"height": r.Height, "reader": r.To, "text": string(text)},
		"contract %s on the second chain verified that block %d contains %q", r.To, r.Height, text)
	return nil
}

// waitFor waits for an event that can take three epochs of an idle chain.
func (s *secondChain) waitFor(ctx context.Context, what string, holds func() (bool, error)) error {
	limit := s.waitTimeout() + s.cfg.EveryT + 3*time.Duration(s.params.EpochBlocks)*s.cfg.Timeout
	if err := waitUntil(ctx, limit, func() (bool, error) {
		ok, err := holds()
		if !ok && err == nil {
			err = clock.Sleep(ctx, 250*time.Millisecond) // Each check makes many requests.
		}
		return ok, err
	}); err != nil {
		return fmt.Errorf("wait for %s: %w", what, err)
	}
	return nil
}
