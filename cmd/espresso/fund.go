package main

import (
	"errors"
	"fmt"
	"io"
	"math"
	"math/big"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/remote"
	"github.com/espresso-avs/espresso/internal/eth/fundgas"
)

const fundHelp = `A checkpoint fund reimburses aggregators for the first checkpoint of a recent block after an
interval, and for every epoch root. Anyone can deploy one and anyone can fill it. Its owner can change
the terms and withdraw the ETH. Commands that send a transaction are dry runs unless --broadcast is
given. See docs/services/checkpoint-fund.md.`

func fundCommand() *cli.Command {
	rpc := &cli.StringSliceFlag{Name: "rpc", Required: true,
		Usage: "JSON-RPC `URL` of the fund's chain; repeat the flag to compare independent providers"}
	existing := []cli.Flag{rpc, &cli.StringFlag{Name: "fund", Required: true, Usage: "`ADDRESS` of the fund"}}
	amount := &cli.StringFlag{Name: "amount", Required: true, Usage: "Amount in `ETH`"}
	return &cli.Command{
		Name: "fund", Usage: "Manage a fund that reimburses aggregators for checkpoints", Description: fundHelp,
		Subcommands: []*cli.Command{{
			Name: "deploy", Usage: "Deploy a checkpoint fund",
			Description: "On Ethereum, pass --deployment. The fund then serves the network's current light client, " +
				"also after a replacement, and its gas terms fit the current number of operators. On a second chain, " +
				"pass --light-client instead, and --operators if there are more than 150.",
			Flags: slices.Concat([]cli.Flag{rpc, deploymentFlag(false),
				&cli.StringFlag{Name: "light-client", Usage: "`ADDRESS` of the light client on a second chain"},
				&cli.StringFlag{Name: "owner",
					Usage: "`ADDRESS` that may change the terms and withdraw (default: the sending account)"},
			}, termFlags(true), payingFlags()),
			Action: withExitCode(deployFund),
		}, {
			Name: "fill", Usage: "Send ETH to a checkpoint fund",
			Flags:  slices.Concat(existing, []cli.Flag{amount}, payingFlags()),
			Action: withExitCode(func(c *cli.Context) error { return callFund(c, fillFund) }),
		}, {
			Name: "status", Usage: "Show a checkpoint fund's balance and terms",
			Flags:  slices.Concat(existing, []cli.Flag{jsonFlag()}),
			Action: withExitCode(fundStatus),
		}, {
			Name: "configure", Usage: "Change the terms of a checkpoint fund that you own",
			Description: "Terms that you do not pass stay as they are.",
			Flags:       slices.Concat(existing, termFlags(false), payingFlags()),
			Action:      withExitCode(func(c *cli.Context) error { return callFund(c, configureFund) }),
		}, {
			Name: "withdraw", Usage: "Withdraw ETH from a checkpoint fund that you own",
			Flags: slices.Concat(existing, []cli.Flag{amount, &cli.StringFlag{Name: "recipient",
				Usage: "`ADDRESS` that receives the ETH (default: the sending account)"}}, payingFlags()),
			Action: withExitCode(func(c *cli.Context) error { return callFund(c, withdrawFromFund) }),
		}},
	}
}

// termFlags returns the flags that set a fund's terms, with or without default values.
func termFlags(defaults bool) []cli.Flag {
	flag := func(name, value, usage string) cli.Flag {
		if !defaults {
			value = ""
		}
		return &cli.StringFlag{Name: name, Value: value, Usage: usage}
	}
	return []cli.Flag{
		flag("interval", "10m", "`TIME` from one payment until the next checkpoint is reimbursed"),
		flag("operators", "", "Set --extra-gas and --max-gas for a committee of this `SIZE`, of which 2% are offline"),
		flag("extra-gas", "", "`GAS` that is paid for each checkpoint's calldata and overhead, in addition to "+
			"the gas that the light client uses"),
		flag("max-gas", "", "Most `GAS` that is reimbursed for one checkpoint"),
		flag("max-gas-price", "20", "Highest gas price that is reimbursed, in `GWEI`"),
		flag("max-tip", "2", "Highest priority fee that is reimbursed, in `GWEI`"),
	}
}

// applyTerms returns the terms with the values of the flags that are not empty.
func applyTerms(c *cli.Context, t bindings.CheckpointFundTerms) (bindings.CheckpointFundTerms, error) {
	var errs []error
	number := func(flag string, decimals uint8, limit, current uint64) uint64 {
		if c.String(flag) == "" {
			return current
		}
		n, err := enroll.ParseUnits(c.String(flag), decimals)
		if err == nil && (!n.IsUint64() || n.Uint64() > limit) {
			err = fmt.Errorf("%s is too large", c.String(flag))
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("--%s: %w", flag, err))
			return current
		}
		return n.Uint64()
	}
	if text := c.String("interval"); text != "" {
		interval, err := time.ParseDuration(text)
		if err != nil || interval < time.Second || interval%time.Second != 0 || interval.Seconds() > math.MaxUint32 {
			errs = append(errs, fmt.Errorf("invalid --interval %q: expected whole seconds, such as 90s or 10m", text))
		}
		t.Interval = uint32(interval / time.Second)
	}
	if c.String("operators") != "" {
		t.ExtraGas, t.MaxGas = fundgas.For(number("operators", 0, types.MaxOperators, 0))
	}
	t.ExtraGas = uint32(number("extra-gas", 0, math.MaxUint32, uint64(t.ExtraGas)))
	t.MaxGas = uint32(number("max-gas", 0, math.MaxUint32, uint64(t.MaxGas)))
	t.MaxGasPrice = number("max-gas-price", 9, math.MaxUint64, t.MaxGasPrice)
	t.MaxTip = number("max-tip", 9, math.MaxUint64, t.MaxTip)
	return t, errors.Join(errs...)
}

func deployFund(c *cli.Context) error {
	if _, err := applyTerms(c, bindings.CheckpointFundTerms{}); err != nil {
		return err // Report an invalid flag before prompting for a password.
	}
	wallet, err := openWallet(c, broadcast(c))
	if err != nil {
		return err
	}
	owner, err := addressFlag(c, "owner", wallet.Address)
	if err != nil {
		return err
	}
	chain, avs, light, err := openFundTarget(c)
	if err != nil {
		return err
	}
	defer chain.Close()
	terms, err := newFundTerms(c, chain, avs)
	if err != nil {
		return err
	}
	steps, err := executePlan(c, chain, wallet, func() ([]deploy.Step, error) {
		return deploy.Standalone(c.Context, chain, wallet.Address, "CheckpointFund", bindings.CheckpointFundMetaData,
			avs, light, terms, owner)
	})
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, struct {
			Sent  bool           `json:"sent"`
			Fund  common.Address `json:"fund"`
			Steps []deploy.Step  `json:"steps"`
		}{broadcast(c), *steps[0].At, steps})
	}
	return reportSteps(c, chain, steps, fmt.Sprintf("checkpoint fund %s\n", steps[0].At))
}

// newFundTerms returns the terms of a new fund. Unless flags set them, its gas terms fit the number of operators in
// the EspressoAVS at avs, or a small committee if avs is zero.
func newFundTerms(c *cli.Context, chain *ethclient.Client, avs common.Address) (t bindings.CheckpointFundTerms,
	err error) {
	var operators uint64
	if avs != (common.Address{}) {
		contract, err := bindings.NewEspressoAVSCaller(avs, chain)
		if err != nil {
			return t, err
		}
		count, err := contract.Memberships(&bind.CallOpts{Context: c.Context})
		if err != nil {
			return t, fmt.Errorf("read the number of operators from EspressoAVS: %w", err)
		}
		operators = count.Joins - count.Leaves
	}
	t.ExtraGas, t.MaxGas = fundgas.For(operators)
	if t, err = applyTerms(c, t); err == nil {
		note(c, "The fund pays the light client's gas plus %d, and at most %d gas for one checkpoint.\n", t.ExtraGas,
			t.MaxGas)
	}
	return t, err
}

// openFundTarget connects to the chain of a new fund. It returns either the EspressoAVS on Ethereum, or the light
// client on a second chain.
func openFundTarget(c *cli.Context) (chain *ethclient.Client, avs, light common.Address, err error) {
	if (c.Path("deployment") == "") == (c.String("light-client") == "") {
		return nil, avs, light, errors.New("pass either --deployment for a fund on Ethereum, or --light-client for " +
			"a fund on a second chain")
	}
	d := new(deploy.Deployment)
	if c.Path("deployment") != "" {
		if d, err = deploy.Load(c.Path("deployment")); err != nil {
			return nil, avs, light, err
		}
	}
	if chain, err = dialChain(c, "rpc", d.ChainID); err != nil {
		return nil, avs, light, err
	}
	if c.Path("deployment") != "" {
		avs, err = d.EspressoAVS, d.Verify(c.Context, chain)
	} else if light, err = address(c, "light-client"); err == nil {
		_, err = remote.Open(c.Context, chain, light)
	}
	if err != nil {
		chain.Close()
	}
	return chain, avs, light, err
}

// openFund is a command's connection to an existing fund.
type openFund struct {
	chain    *ethclient.Client
	address  common.Address
	contract *bindings.CheckpointFund
	status   aggregator.FundStatus
}

func withFund(c *cli.Context, use func(*openFund) error) (err error) {
	f := new(openFund)
	if f.address, err = address(c, "fund"); err != nil {
		return err
	}
	if f.chain, err = dialChain(c, "rpc", 0); err != nil {
		return err
	}
	defer f.chain.Close()
	if f.contract, err = bindings.NewCheckpointFund(f.address, f.chain); err != nil {
		return err
	}
	// This fails for an address that is not a fund, so that no ETH is sent to it.
	if f.status, err = aggregator.ReadFund(&bind.CallOpts{Context: c.Context}, f.chain, f.address); err != nil {
		return err
	}
	return use(f)
}

// callFund simulates the call that encode returns, and sends it if --broadcast is given.
func callFund(c *cli.Context,
	encode func(*cli.Context, *openFund, *bind.TransactOpts) (*gethtypes.Transaction, error)) error {
	wallet, err := openWallet(c, broadcast(c))
	if err != nil {
		return err
	}
	return withFund(c, func(f *openFund) error {
		account, err := newPayer(c, f.chain, wallet, "")
		if err != nil {
			return err
		}
		return sendCall(c, account, func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
			return encode(c, f, opts)
		})
	})
}

func fillFund(c *cli.Context, f *openFund, opts *bind.TransactOpts) (_ *gethtypes.Transaction, err error) {
	if opts.Value, err = ethers(c, "amount"); err != nil {
		return nil, err
	}
	return f.contract.Fill(opts)
}

func configureFund(c *cli.Context, f *openFund, opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
	terms, err := applyTerms(c, f.status.Terms)
	if err != nil {
		return nil, err
	}
	if terms == f.status.Terms {
		return nil, errors.New("the fund already has these terms; pass the ones to change, such as --interval")
	}
	return f.contract.SetTerms(opts, terms)
}

func withdrawFromFund(c *cli.Context, f *openFund, opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
	amount, err := ethers(c, "amount")
	if err != nil {
		return nil, err
	}
	recipient, err := addressFlag(c, "recipient", opts.From)
	if err != nil {
		return nil, err
	}
	if amount.Cmp(f.status.Balance) > 0 {
		return nil, fmt.Errorf("the fund has only %s ETH", enroll.FormatUnits(f.status.Balance, 18))
	}
	return f.contract.Withdraw(opts, recipient, amount)
}

// fundReport is the output of `fund status`. Amounts are decimal strings.
type fundReport struct {
	LightClient common.Address `json:"light_client"`
	Owner       common.Address `json:"owner"`
	Balance     string         `json:"balance_eth"`
	Interval    uint32         `json:"interval_seconds"`
	ExtraGas    uint32         `json:"extra_gas"`
	MaxGas      uint32         `json:"max_gas"`
	MaxGasPrice string         `json:"max_gas_price_gwei"`
	MaxTip      string         `json:"max_tip_gwei"`
	MaxPayment  string         `json:"max_payment_eth"`
	Due         time.Time      `json:"due"`
}

func fundStatus(c *cli.Context) error {
	return withFund(c, func(f *openFund) error {
		owner, err := f.contract.Owner(&bind.CallOpts{Context: c.Context})
		if err != nil {
			return fmt.Errorf("read the fund's owner: %w", err)
		}
		t := f.status.Terms
		price := new(big.Int).SetUint64(t.MaxGasPrice)
		r := fundReport{
			LightClient: f.status.LightClient,
			Owner:       owner,
			Balance:     enroll.FormatUnits(f.status.Balance, 18),
			Interval:    t.Interval,
			ExtraGas:    t.ExtraGas,
			MaxGas:      t.MaxGas,
			MaxGasPrice: enroll.FormatUnits(price, 9),
			MaxTip:      enroll.FormatUnits(new(big.Int).SetUint64(t.MaxTip), 9),
			MaxPayment:  enroll.FormatUnits(new(big.Int).Mul(price, big.NewInt(int64(t.MaxGas))), 18),
			Due:         f.status.Due.UTC(),
		}
		if c.Bool("json") {
			return printJSON(c.App.Writer, r)
		}
		due := r.Due.Format(time.RFC3339)
		if r.Due.Before(time.Now()) {
			due = "now"
		}
		_, err = io.WriteString(c.App.Writer, formatTable("", []string{
			"balance\t" + r.Balance + " ETH",
			"light client\t" + r.LightClient.Hex(),
			"owner\t" + r.Owner.Hex(),
			fmt.Sprintf("interval\t%v (next payment: %s)", time.Duration(r.Interval)*time.Second, due),
			fmt.Sprintf("gas\tthe light client's gas plus %d, at most %d", r.ExtraGas, r.MaxGas),
			fmt.Sprintf("gas price\tat most %s gwei, with a tip of at most %s gwei", r.MaxGasPrice, r.MaxTip),
			"largest payment\t" + r.MaxPayment + " ETH for each interval and each epoch root",
		}))
		return err
	})
}
