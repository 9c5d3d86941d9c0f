package main

import (
	"errors"
	"fmt"
	"math/big"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/app/newrollup"
	"github.com/espresso-avs/espresso/internal/configfile/parse"
	"github.com/espresso-avs/espresso/rollup"
)

const rollupNewHelp = `Deploys the rollup's bridge contract on Ethereum, and writes its genesis
and the configurations of a node and an archive to --dir.

Without --broadcast, the command only prints the plan. It measures Ethereum's slot time and finality delay, the
checkpoint interval and the slashable window, derives a default for each delay from them, and explains it. Only the
attesters and the guardian can be changed later.

Durations are written like 90s, 4h or 14d. If the command is interrupted, run it again with the same flags: it
continues without deploying a second contract. docs/rollups/rollups.md is the complete guide.`

func rollupNewCommand() *cli.Command {
	delay := func(name, usage string) cli.Flag {
		return &cli.StringFlag{Name: name, Usage: usage + " (default: derived from the network)"}
	}
	return &cli.Command{
		Name:        "new",
		Usage:       "Create a rollup: deploy its bridge, and write its genesis and configuration",
		Description: rollupNewHelp,
		Flags: slices.Concat([]cli.Flag{
			&cli.Uint64Flag{Name: "chain-id", Required: true,
				Usage: "EIP-155 `ID` of the rollup, unused by any other chain"},
			&cli.Uint64Flag{Name: "namespace", DefaultText: "the chain id",
				Usage: "Sequencer namespace `N` of the rollup"},
			&cli.StringSliceFlag{Name: "attester", Required: true,
				Usage: "`ADDRESS` of an operator that attests to state roots; repeat it for at least 4"},
			&cli.StringFlag{Name: "guardian",
				Usage: "`ADDRESS` that can propose new attesters, who sign the rollup's state, if the current ones " +
					"stop; required on mainnet " +
					"(default: the deploying account)"},
			&cli.StringFlag{Name: "fee-recipient",
				Usage: "`ADDRESS` that receives the transaction fees (default: the deploying account)"},
			&cli.StringSliceFlag{Name: "submitter",
				Usage: "Only accept batches signed by this `ADDRESS` (default: anyone can submit)"},
			&cli.StringFlag{Name: "seller",
				Usage: "Let this `ADDRESS` sell the right to order the rollup's transactions in the marketplace"},
			&cli.StringSliceFlag{Name: "fund",
				Usage: "Initial balance, as `ADDRESS=ETH`; the deploying account pays it into the bridge"},
			&cli.StringSliceFlag{Name: "partner", Usage: "Also create a partner: a rollup that can exchange ETH with " +
				"this one within one block, as CHAIN-ID[:NAMESPACE]"},
			&cli.BoolFlag{Name: "encrypted", Usage: "Use an encrypted mempool: nodes encrypt transactions, which are " +
				"decrypted after their order is final (experimental, see docs/rollups/encryption.md)"},
			&cli.BoolFlag{Name: "fair-order", Usage: "Order transactions by the time at which a quorum of operators " +
				"received them (experimental, see docs/rollups/encryption.md)"},
			&cli.BoolFlag{Name: "blobs", Usage: "Submit large batches as blobs (see docs/rollups/blobs.md)"},
			&cli.Uint64Flag{Name: "gas-limit", Value: rollup.DefaultGasLimit, Usage: "`GAS` limit of a rollup block"},
			delay("deadline", "`DURATION` after which the rollup must execute a deposit or transaction that was sent "+
				"through Ethereum"),
			delay("outage",
				"`DURATION` without a sequencer checkpoint, after which the rollup builds blocks from Ethereum alone"),
			delay("exit-delay", "`DURATION` from the acceptance of a state root until withdrawals can use it"),
			delay("stall-delay", "`DURATION` without a new state root after which deposits close"),
			delay("replacement-delay",
				"`DURATION` until a proposed set of attesters, who sign the rollup's state, replaces the current set"),
			&cli.PathFlag{Name: "dir", Value: "rollup", Usage: "`DIR` for the genesis and the configuration"},
			&cli.StringFlag{Name: "listen", Value: "127.0.0.1:8645",
				Usage: "JSON-RPC `HOST:PORT` to write to the node's configuration"},
			deploymentFlag(true),
			rollupL1Flag(),
			&cli.PathFlag{Name: "ecdsa-keystore", Usage: "Keystore `FILE` of the account that pays for the deployment"},
			&cli.PathFlag{Name: "ecdsa-password-file", Usage: "`FILE` with the keystore's password (default: prompt)"},
			dryRunFlag(), broadcastFlag(),
		}, nodeFlags(), signerFlags()),
		Action: withExitCode(createRollup),
	}
}

// newRollupReport is the JSON output of `rollup new`. Created is empty in a dry run.
type newRollupReport struct {
	Sent          bool                `json:"sent"`
	Plan          *newrollup.Plan     `json:"plan"`
	AttestSeconds uint64              `json:"attest_interval_seconds"`
	Dir           string              `json:"dir"`
	Created       []newrollup.Created `json:"created,omitempty"`
}

func createRollup(c *cli.Context) error {
	params, err := rollupParams(c)
	if err != nil {
		return err
	}
	out := &newrollup.Output{Dir: c.Path("dir"), DeploymentPath: c.Path("deployment"), Listen: c.String("listen"),
		L1RPC: c.StringSlice("l1-rpc"), Operators: c.StringSlice("url")}
	if out.Deployment, err = deploy.Load(out.DeploymentPath); err != nil {
		return err
	}
	wallet, err := openWallet(c, broadcast(c))
	if err != nil {
		return err
	}
	if c.String("guardian") == "" {
		params.Guardian, params.DefaultGuardian = wallet.Address, true
	}
	if c.String("fee-recipient") == "" {
		params.FeeRecipient = wallet.Address
	}
	l1, warnings, err := enroll.Dial(c.Context, out.L1RPC, out.Deployment.ChainID)
	if err != nil {
		return fmt.Errorf("--l1-rpc: %w", err)
	}
	defer l1.Close()
	for _, w := range warnings {
		note(c, "skipping an Ethereum endpoint: %v\n", w)
	}
	sender, err := newSender(c, l1, wallet)
	if err != nil {
		return err
	}
	plan, err := poster.Plan(c.Context, sender, "rollup", func() (*newrollup.Plan, error) {
		return planRollup(c, params, out, l1, wallet.Address)
	})
	if err != nil {
		return err
	}
	report := newRollupReport{Plan: plan, Dir: out.Dir, AttestSeconds: uint64(plan.AttestInterval() / time.Second)}
	if !broadcast(c) {
		return showClient(c, report, "%s\nThe deployment needs %d gas from %s.\nNothing was sent. Add --broadcast to "+
			"create the rollup in %s.", plan.Explain(), plan.Gas, wallet.Address, out.Dir)
	}
	return deployRollup(c, report, out, sender)
}

// planRollup measures the sequencer network, and performs every check that is possible before ETH is spent on deploying
// a rollup.
func planRollup(c *cli.Context, params newrollup.Params, out *newrollup.Output, l1 *ethclient.Client,
	from common.Address) (*newrollup.Plan, error) {
	if err := out.Check(params.Chains); err != nil {
		return nil, err
	}
	reader, err := chain.New(chain.Config{URLs: out.L1RPC, ChainID: out.Deployment.ChainID})
	if err != nil {
		return nil, fmt.Errorf("--l1-rpc: %w", err)
	}
	defer reader.Close()
	network, err := newrollup.Measure(c.Context, reader, out.Deployment)
	if err != nil {
		return nil, err
	}
	if params.Sale, err = readSale(c, l1, out.Deployment); err != nil {
		return nil, err
	}
	plan, err := newrollup.NewPlan(params, network)
	if err != nil {
		return nil, err
	}
	operators, err := dialNodes(c)
	if err != nil {
		return nil, err
	}
	if err := network.CheckOperators(c.Context, operators); err != nil {
		return nil, fmt.Errorf("--url: %w", err)
	}
	if err := plan.CheckProtection(c.Context, operators); err != nil {
		return nil, err
	}
	return plan, plan.Simulate(c.Context, l1, from)
}

func deployRollup(c *cli.Context, report newRollupReport, out *newrollup.Output, sender *poster.Sender) (err error) {
	if err := out.Prepare(); err != nil {
		return err
	}
	note(c, "Deploying the bridge contract …\n")
	if report.Created, err = report.Plan.Deploy(c.Context, sender); err != nil {
		return err
	}
	out.EpochBlocks = report.Plan.Network.EpochBlocks
	if err := out.Write(report.Created); err != nil {
		return fmt.Errorf("the contract is deployed, but the files could not be written; run the same command "+
			"again: %w", err)
	}
	report.Sent = true
	text := report.Plan.Explain()
	for _, r := range report.Created {
		text += fmt.Sprintf("\nCreated rollup %d. Its bridge is %s, deployed in L1 block %d.\nPublish %s, and start a "+
			"node with:\n  espresso rollup run --config %s\n", r.ID, r.Contract, r.L1Block,
			filepath.Join(out.Dir, r.GenesisFile), filepath.Join(out.Dir, r.ConfigFile()))
	}
	text += "\n" + out.ExplainArchive(report.Created[0].Genesis)
	return showClient(c, report, "%s\nEach attester must run its own node, and `espresso rollup attest --every %s`.",
		text, newrollup.FormatDuration(report.Plan.AttestInterval()))
}

// rollupParams parses the flags that define the rollup, and reports all invalid ones at once.
func rollupParams(c *cli.Context) (newrollup.Params, error) {
	f := rollupFlags{c: c}
	p := newrollup.Params{
		Chains:     f.chains(),
		Attesters:  f.addresses("attester"),
		Submitters: f.addresses("submitter"),
		GasLimit:   c.Uint64("gas-limit"),
		Balances:   f.balances(),
		Encrypted:  c.Bool("encrypted"),
		FairOrder:  c.Bool("fair-order"),
		Blobs:      c.Bool("blobs"),
		Delays: newrollup.Delays{
			Deadline:    f.duration("deadline"),
			Outage:      f.duration("outage"),
			Exit:        f.duration("exit-delay"),
			Stall:       f.duration("stall-delay"),
			Replacement: f.duration("replacement-delay"),
		},
	}
	if text := c.String("guardian"); text != "" {
		p.Guardian = f.address("guardian", text)
	}
	if text := c.String("fee-recipient"); text != "" {
		p.FeeRecipient = f.address("fee-recipient", text)
	}
	return p, errors.Join(f.errs...)
}

// rollupFlags parses flags and collects their errors.
type rollupFlags struct {
	c    *cli.Context
	errs []error
}

func (f *rollupFlags) fail(flag string, err error) {
	f.errs = append(f.errs, fmt.Errorf("--%s: %w", flag, err))
}

func (f *rollupFlags) address(flag, text string) common.Address {
	parsed, err := parse.Address(text)
	if err != nil {
		f.fail(flag, err)
	}
	return parsed
}

func (f *rollupFlags) addresses(flag string) (list []common.Address) {
	for _, text := range f.c.StringSlice(flag) {
		list = append(list, f.address(flag, text))
	}
	return list
}

func (f *rollupFlags) duration(flag string) time.Duration {
	if !f.c.IsSet(flag) {
		return 0
	}
	d, err := newrollup.ParseDuration(f.c.String(flag))
	if err != nil {
		f.fail(flag, err)
	}
	return d
}

func (f *rollupFlags) chains() []newrollup.Chain {
	id, namespace := f.c.Uint64("chain-id"), f.c.Uint64("chain-id")
	if f.c.IsSet("namespace") {
		namespace = f.c.Uint64("namespace")
	}
	chains := []newrollup.Chain{newrollup.NewChain(0, id, namespace)}
	for _, text := range f.c.StringSlice("partner") {
		id, namespace, err := parsePartner(text)
		if err != nil {
			f.fail("partner", err)
		}
		chains = append(chains, newrollup.NewChain(len(chains), id, namespace))
	}
	return chains
}

// parsePartner parses CHAIN-ID[:NAMESPACE]. The default namespace is the chain ID.
func parsePartner(text string) (id, namespace uint64, err error) {
	first, second, found := strings.Cut(strings.TrimSpace(text), ":")
	if !found {
		second = first
	}
	id, idErr := strconv.ParseUint(first, 10, 64)
	namespace, namespaceErr := strconv.ParseUint(second, 10, 64)
	if idErr != nil || namespaceErr != nil {
		err = fmt.Errorf("%q is not a chain id such as 9002, or 9002:77 with a namespace", text)
	}
	return id, namespace, err
}

func (f *rollupFlags) balances() map[common.Address]*big.Int {
	balances := map[common.Address]*big.Int{}
	for _, text := range f.c.StringSlice("fund") {
		account, amount, _ := strings.Cut(text, "=")
		wei, err := enroll.ParseUnits(amount, 18)
		if err != nil {
			f.fail("fund", fmt.Errorf("%q is not of the form ADDRESS=ETH: %w", text, err))
			continue
		}
		to := f.address("fund", account)
		if balances[to] != nil {
			f.fail("fund", fmt.Errorf("%s is listed twice", to))
		}
		balances[to] = wei
	}
	return balances
}
