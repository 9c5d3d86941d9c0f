package main

import (
	"cmp"
	"errors"
	"fmt"
	"math/big"
	"os"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/app/deployconfig"
	"github.com/espresso-avs/espresso/internal/app/txplan"
	"github.com/espresso-avs/espresso/internal/httpx"
)

const deployHelp = `Deploys this project's contracts on a chain that has EigenLayer. A timelock owns them from the
start, and its delay is longer than the slashable window. The deploying account keeps one right,
which is to start the light client once.

Without --broadcast, the command simulates every transaction and sends nothing. With --broadcast, it
sends the transactions one at a time and adds the addresses to the deployment file. If it is
interrupted, run it again to resume. Do not use the account for anything else until it has finished.

  espresso deploy --rpc https://… --deployment config-files/deployments/mainnet.json \
      --config config-files/deploy.yaml --ecdsa-keystore keys/deployer.json

On a testnet or a local chain, run "espresso deploy core" first. When operators have registered, run
"espresso deploy start".`

func deployCommand() *cli.Command {
	// No flag is marked Required, because the command line library would then also require the parent command's flags
	// when a subcommand runs.
	account := slices.Clip(append([]cli.Flag{
		l1RPCFlag(false),
		deploymentFlag(false),
		&cli.PathFlag{Name: "ecdsa-keystore", Usage: "Keystore `FILE` of the Ethereum account that sends and pays"},
		&cli.PathFlag{Name: "ecdsa-password-file", Usage: "`FILE` with the keystore's password (default: prompt)"},
		jsonFlag(), dryRunFlag(), broadcastFlag(),
	}, signerFlags()...))
	calling := slices.Concat(account, calldataFlags()) // for the commands that create no contract
	return &cli.Command{
		Name: "deploy", Usage: "Deploy the AVS contracts",
		Description: deployHelp,
		Flags: append([]cli.Flag{&cli.PathFlag{Name: "config", Value: "config-files/deploy.yaml",
			Usage: "Configuration `FILE` of the deployment"}}, account...),
		Action: withExitCode(deployAVS),
		Subcommands: []*cli.Command{deployCoreCommand(account), deployMintCommand(calling), {
			Name:  "start",
			Usage: "Start the light client with the registered operators",
			Flags: append([]cli.Flag{&cli.StringFlag{Name: "min-total", Required: true,
				Usage: "Start the chain only if the operators' total stake is worth at least this much `ETH`"}},
				calling...),
			Action: withExitCode(startChain),
		}, deployReaderCommand(account), deployViewCommand(account), deployRecordCommand(calling)},
	}
}

// openDeployer reads the deployment file, which may not list the AVS contracts yet. It then opens the account and
// connects to Ethereum.
func openDeployer(c *cli.Context) (*deploy.Deployment, *ethclient.Client, enroll.Wallet, error) {
	if c.Path("deployment") == "" || len(c.StringSlice("rpc")) == 0 {
		return nil, nil, enroll.Wallet{},
			errors.New("--rpc and --deployment are required: an Ethereum JSON-RPC URL, and the deployment file with " +
				"EigenLayer's addresses on that chain")
	}
	raw, err := os.ReadFile(c.Path("deployment"))
	if err != nil {
		return nil, nil, enroll.Wallet{},
			fmt.Errorf("read the deployment file (config-files/deployments has one per chain): %w", err)
	}
	d, err := deploy.Decode(raw)
	if err != nil {
		return nil, nil, enroll.Wallet{}, fmt.Errorf("read the deployment file %s: %w", c.Path("deployment"), err)
	}
	notePrivateCore(c, d)
	client, wallet, err := dialDeployer(c, d.ChainID)
	return d, client, wallet, err
}

// dialDeployer opens the account, and connects to the endpoints that serve the chain.
func dialDeployer(c *cli.Context, chainID uint64) (*ethclient.Client, enroll.Wallet, error) {
	wallet, err := openWallet(c, broadcast(c))
	if err != nil {
		return nil, wallet, err
	}
	client, warnings, err := enroll.Dial(c.Context, c.StringSlice("rpc"), chainID)
	if err != nil {
		return nil, wallet, err
	}
	for _, w := range warnings {
		note(c, "skipping an endpoint: %v\n", w)
	}
	return client, wallet, nil
}

func deployAVS(c *cli.Context) error {
	cfg, err := deployconfig.Load(c.Path("config"))
	if err != nil {
		return err
	}
	core, client, wallet, err := openDeployer(c)
	if err != nil {
		return err
	}
	defer client.Close()
	want, err := checkedAVSConfig(c, client, &cfg, core)
	if err != nil {
		return err
	}
	if !cfg.StrictCheckpoints {
		warnNotStrict(c, "Set strict_checkpoints: true in the configuration")
		note(c, oldSlasherWarning)
	}
	job := deploymentJob{
		record:  c.Path("deployment"),
		chainID: core.ChainID,
		config:  cfg,
		plan: func(begun *deploy.Unfinished) (*deploy.Deployment, []deploy.Step, error) {
			want.Begun = begun
			d, steps, err := deploy.PlanAVS(c.Context, client, wallet.Address, want)
			if err != nil {
				return nil, nil, err
			}
			d.Inherit(core)
			return d, steps, nil
		},
		send: func(deployer *deploy.Deployer, begun *deploy.Unfinished) (*deploy.Deployment, error) {
			want.Begun = begun
			d, err := deployer.AVS(c.Context, want)
			if err != nil {
				return nil, err
			}
			d.Inherit(core)
			return d, d.Verify(c.Context, client)
		},
	}
	d, steps, err := job.run(c, client, wallet)
	if err != nil {
		return err
	}
	addresses := fmt.Sprintf("EspressoAVS          %s\nLightClient          %s\nEquivocationSlasher  %s\n"+
		"BountyTreasury       %s\nTimelockController   %s, the owner\n",
		d.EspressoAVS, d.LightClient, d.Slasher, d.Treasury, d.Timelock)
	if cfg.Marketplace {
		addresses += fmt.Sprintf("Marketplace          %s\nVouchers             %s\n", d.Marketplace, d.Vouchers)
	}
	return reportDeployment(c, client, deploymentReport{Deployment: d, Steps: steps}, addresses,
		"Operators can register now. After that, run `espresso deploy start`.")
}

// checkedAVSConfig converts the configuration, and checks it against the chain and the published metadata.
func checkedAVSConfig(c *cli.Context, client *ethclient.Client, cfg *deployconfig.Config,
	core *deploy.Deployment) (deploy.AVSConfig, error) {
	if core.EspressoAVS != (common.Address{}) {
		return deploy.AVSConfig{}, fmt.Errorf("%s has an EspressoAVS already, at %s. To deploy a new AVS, start from "+
			"a file without one", c.Path("deployment"), core.EspressoAVS)
	}
	want, err := cfg.AVS(core)
	if err != nil {
		return want, err
	}
	conditions, err := deploy.Measure(c.Context, client, core.CoreAddresses)
	if err != nil {
		return want, err
	}
	params, err := cfg.Parameters(conditions)
	if err != nil {
		return want, err
	}
	chain := deploy.ChainParameters(params)
	want.Parameters = &chain
	if err := errors.Join(want.CheckStrategies(c.Context, client),
		deploy.CheckMetadata(c.Context, httpx.SharedTransport, core.ChainID, want.MetadataURI)); err != nil {
		return want, err
	}
	for _, warning := range deployconfig.WeightWarnings(c.Context, client, want) {
		note(c, "warning: %s\n", warning)
	}
	return want, nil
}

func startChain(c *cli.Context) error {
	total, err := enroll.ParseUnits(c.String("min-total"), 9)
	if err != nil || !total.IsUint64() || total.Sign() == 0 {
		return fmt.Errorf("invalid --min-total %q: expected a positive amount of ETH, such as 3200", c.String(
			"min-total"))
	}
	d, client, wallet, err := openStarted(c)
	if err != nil {
		return err
	}
	defer client.Close()
	var text string
	steps, err := executePlan(c, client, wallet, func() ([]deploy.Step, error) {
		steps, err := deploy.PlanStart(c.Context, client, d, total.Uint64())
		if err != nil || len(steps) == 0 {
			return nil, err
		}
		members, weight, err := deploy.Registered(c.Context, client, d)
		if err != nil {
			return nil, err
		}
		text = fmt.Sprintf("%d operators with %s ETH of weight", members,
			enroll.FormatUnits(new(big.Int).SetUint64(weight), 9))
		if weight < total.Uint64() {
			return nil, fmt.Errorf("%s, but --min-total requires %s: wait for more stake", text, c.String("min-total"))
		}
		return steps, nil
	})
	switch {
	case err != nil:
		return err
	case len(steps) == 0:
		text = "Nothing to do: the chain has started already."
	case broadcast(c):
		text = cmp.Or(text, "Completed the interrupted run") + ": the chain has started"
	}
	return reportSteps(c, steps, txplan.Report{Chain: client, From: wallet.Address, Summary: text})
}
