package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/big"
	"os"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/internal/app/txplan"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/internal/httpx"
)

const deployCoreHelp = `Deploys a private copy of the EigenLayer core contracts on a testnet or a local
chain. EigenLayer's own testnet deployments cannot run this AVS, because their slashable window is
only 50 blocks.

The command also deploys a test token and a strategy for each operator set. Anyone can mint these
tokens with "espresso deploy mint", so the stake has no value. The deploying account owns the core.
EigenLayer's license allows such a copy for non-production use only, and mainnet is rejected.

Without --broadcast, the command simulates every transaction and sends nothing. With --broadcast, it
creates the deployment file. If it is interrupted, run it again to resume.

  espresso deploy core --rpc https://… --window 7200 --deployment sepolia-private.json \
      --ecdsa-keystore keys/deployer.json --broadcast`

const (
	// chainIDTimeout is how long one endpoint may take to return its chain id.
	chainIDTimeout = 30 * time.Second
	// testTokenDecimals is the precision of the test tokens.
	testTokenDecimals = 18
)

func deployCoreCommand(account []cli.Flag) *cli.Command {
	return &cli.Command{
		Name:        "core",
		Usage:       "Deploy a private copy of the EigenLayer core for testing",
		Description: deployCoreHelp,
		Flags: append([]cli.Flag{&cli.Uint64Flag{Name: "window", Required: true,
			Usage: "Number of L1 `BLOCKS` for which withdrawn stake can still be slashed: at least 200; 7200 is one " +
				"day; mainnet has 100800"}}, account...),
		Action: withExitCode(deployCore),
	}
}

func deployMintCommand(account []cli.Flag) *cli.Command {
	return &cli.Command{
		Name:  "mint",
		Usage: "Mint the test tokens of a private core, to use as stake",
		Description: "Raises an account's balance of each test token to --amount. Anyone can run it. If the " +
			"balance is\nalready high enough, nothing is sent.",
		Flags: append([]cli.Flag{
			&cli.StringFlag{Name: "amount", Required: true, Usage: "Mint until the recipient's balance is this many " +
				"whole `TOKENS`"},
			&cli.StringFlag{Name: "to", Usage: "`ADDRESS` that receives the tokens (default: the sending account)"},
		}, account...),
		Action: withExitCode(mintTestTokens),
	}
}

// notePrivateCore prints a note if the deployment uses its own copy of EigenLayer's core contracts instead of the
// official ones.
func notePrivateCore(c *cli.Context, d *deploy.Deployment) {
	if d.PrivateCore() {
		note(c, "note: %s\n", deploy.PrivateCoreNotice)
	}
}

func deployCore(c *cli.Context) error {
	file := c.Path("deployment")
	if file == "" || len(c.StringSlice("rpc")) == 0 {
		return errors.New("--rpc and --deployment are required: an Ethereum node, and the deployment file to create")
	}
	chainID, err := readChainID(c.Context, c.StringSlice("rpc"))
	if err != nil {
		return err
	}
	cfg := deploy.CoreConfig{Window: c.Uint64("window")}
	if err := cfg.Check(chainID); err != nil {
		return err
	}
	if _, err := os.Lstat(file); !errors.Is(err, fs.ErrNotExist) {
		return errors.Join(fmt.Errorf("%s already exists, and a private core needs a new deployment file: choose "+
			"another name, or run `espresso deploy` to deploy the AVS on the core that the file lists", file), err)
	}
	client, wallet, err := dialDeployer(c, chainID)
	if err != nil {
		return err
	}
	defer client.Close()
	job := deploymentJob{
		record:  file + ".core",
		chainID: chainID,
		config:  cfg.Window,
		plan: func(begun *deploy.Unfinished) (*deploy.Deployment, []deploy.Step, error) {
			cfg.Begun = begun
			return deploy.PlanPrivateCore(c.Context, client, wallet.Address, cfg)
		},
		send: func(deployer *deploy.Deployer, begun *deploy.Unfinished) (*deploy.Deployment, error) {
			cfg.Begun = begun
			return deployer.PrivateCore(c.Context, cfg)
		},
	}
	d, steps, err := job.run(c, client, wallet)
	if err != nil {
		return err
	}
	addresses := fmt.Sprintf("Private EigenLayer core v%s on chain %d, with a slashable window of %d blocks\n"+
		"AllocationManager    %s\nDelegationManager    %s\nStrategy of set 0    %s\nStrategy of set 1    %s\n",
		deploy.CoreVersion, chainID, cfg.Window, d.AllocationManager, d.DelegationManager, d.Strategies[0],
		d.Redistributing[0])
	return reportDeployment(c, client, deploymentReport{Window: cfg.Window, Deployment: d, Steps: steps}, addresses,
		"Next, run `espresso deploy` with this file.")
}

// readChainID returns the chain id of the first endpoint that responds. dialDeployer checks the other endpoints.
func readChainID(ctx context.Context, urls []string) (uint64, error) {
	name := func(url string) string { return "read the chain id from " + httpx.Redact(url) }
	id, err := failover.First(ctx, failover.Of(failover.Options{}, urls, name), chainIDOf)
	if err != nil {
		return 0, err
	}
	return id.Uint64(), nil
}

func chainIDOf(ctx context.Context, url string) (*big.Int, error) {
	endpoint, err := ethrpc.New(url, ethrpc.Options{})
	if err != nil {
		return nil, err
	}
	defer endpoint.Close()
	ctx, cancel := context.WithTimeout(ctx, chainIDTimeout)
	defer cancel()
	return ethclient.NewClient(endpoint.RPC()).ChainID(ctx)
}

func mintTestTokens(c *cli.Context) error {
	amount, err := enroll.ParseUnits(c.String("amount"), testTokenDecimals)
	if err != nil || amount.Sign() == 0 {
		return fmt.Errorf("--amount %q: write a positive number of tokens, such as 100", c.String("amount"))
	}
	d, client, wallet, err := openDeployer(c)
	if err != nil {
		return err
	}
	defer client.Close()
	to := wallet.Address
	if c.IsSet("to") {
		if to, err = address(c, "to"); err != nil {
			return err
		}
	}
	on, err := settledAccount(c, client, wallet)
	if err != nil {
		return err
	}
	tokens, steps, err := deploy.PlanMint(c.Context, client, d, to, amount)
	if err == nil {
		err = on.RunRemaining(c.Context, steps)
	}
	if err != nil {
		return err
	}
	out := struct {
		Sent   bool               `json:"sent"`
		To     common.Address     `json:"to"`
		Tokens []deploy.TestToken `json:"tokens"`
		Steps  []deploy.Step      `json:"steps"`
	}{broadcast(c), to, tokens, steps}
	summary := describeBalances(to, tokens, amount, broadcast(c))
	return reportSteps(c, steps, txplan.Report{Chain: client, From: wallet.Address, JSON: out, Summary: summary})
}

// describeBalances lists the balances after the tokens are minted.
func describeBalances(to common.Address, tokens []deploy.TestToken, target *big.Int, sent bool) string {
	b := new(strings.Builder)
	for _, t := range tokens {
		balance, verb := t.Balance, "has"
		if balance.Cmp(target) < 0 {
			if balance = target; !sent {
				verb = "would have"
			}
		}
		fmt.Fprintf(b, "%s %s %s of token %s (strategy %s)\n", to, verb, enroll.FormatUnits(balance, testTokenDecimals),
			t.Address, t.Strategy)
	}
	return b.String()
}
