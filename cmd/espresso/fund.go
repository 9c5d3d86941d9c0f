package main

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/fees"
	"github.com/espresso-avs/espresso/internal/app/remote"
	"github.com/espresso-avs/espresso/internal/app/txplan"
	"github.com/espresso-avs/espresso/internal/configfile/parse"
)

const fundHelp = `A checkpoint fund reimburses aggregators for the first checkpoint of a recent block after an
interval, and for every epoch root. Anyone can deploy one and anyone can fill it. Its owner can change
the terms and withdraw the ETH. Commands that send a transaction are dry runs unless --broadcast is
given. See docs/services/checkpoint-fund.md.`

func fundCommand() *cli.Command {
	rpc := &cli.StringSliceFlag{Name: "rpc", Aliases: []string{"l1-rpc"}, Required: true,
		Usage: "JSON-RPC `URL` of the fund's chain; repeat the flag to compare independent providers"}
	existing := []cli.Flag{rpc, &cli.StringFlag{Name: "fund", Required: true, Usage: "`ADDRESS` of the fund"}}
	calling := slices.Concat(payingFlags(), calldataFlags())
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
			Flags:  slices.Concat(existing, []cli.Flag{amount}, calling),
			Action: withExitCode(func(c *cli.Context) error { return callFund(c, fillFund) }),
		}, {
			Name: "status", Usage: "Show a checkpoint fund's balance and terms",
			Flags:  slices.Concat(existing, []cli.Flag{jsonFlag()}),
			Action: withExitCode(fundStatus),
		}, {
			Name: "configure", Usage: "Change the terms of a checkpoint fund that you own",
			Description: "Terms that you do not pass stay as they are.",
			Flags:       slices.Concat(existing, termFlags(false), calling),
			Action:      withExitCode(func(c *cli.Context) error { return callFund(c, configureFund) }),
		}, {
			Name: "withdraw", Usage: "Withdraw ETH from a checkpoint fund that you own",
			Flags: slices.Concat(existing, []cli.Flag{amount, &cli.StringFlag{Name: "recipient",
				Usage: "`ADDRESS` that receives the ETH (default: the sending account)"}}, calling),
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

// readTerms returns the values of those termFlags that are not empty.
func readTerms(f *flagReader) fees.Terms {
	terms := fees.Terms{
		Operators:   readTerm[uint64](f, "operators", 0, types.MaxOperators),
		ExtraGas:    readTerm[uint32](f, "extra-gas", 0, math.MaxUint32),
		MaxGas:      readTerm[uint32](f, "max-gas", 0, math.MaxUint32),
		MaxGasPrice: readTerm[uint64](f, "max-gas-price", 9, math.MaxUint64),
		MaxTip:      readTerm[uint64](f, "max-tip", 9, math.MaxUint64),
	}
	if text := f.c.String("interval"); text != "" {
		interval, err := parse.Duration(text)
		if err != nil || interval < time.Second || interval%time.Second != 0 || interval.Seconds() > math.MaxUint32 {
			f.check(fmt.Errorf("invalid --interval %q: expected whole seconds, such as 90s or 10m", text))
		}
		seconds := uint32(interval / time.Second)
		terms.IntervalSeconds = &seconds
	}
	return terms
}

func readTerm[T uint32 | uint64](f *flagReader, flag string, decimals uint8, limit T) *T {
	text := f.c.String(flag)
	if text == "" {
		return nil
	}
	n, err := enroll.ParseUnits(text, decimals)
	if err == nil && (!n.IsUint64() || n.Uint64() > uint64(limit)) {
		err = fmt.Errorf("%s is too large", text)
	}
	if err != nil {
		f.check(fmt.Errorf("--%s: %w", flag, err))
		return nil
	}
	value := T(n.Uint64())
	return &value
}

func deployFund(c *cli.Context) error {
	f := &flagReader{c: c}
	terms := readTerms(f)
	if f.err != nil {
		return f.err
	}
	chain, avs, light, err := openFundTarget(c)
	if err != nil {
		return err
	}
	defer chain.Close()
	on, err := openAccountOn(c, chain, deployedContracts(c))
	if err != nil {
		return err
	}
	owner, err := addressFlag(c, "owner", on.Address)
	if err != nil {
		return err
	}
	steps, err := fees.NewFund{AVS: avs, LightClient: light, Owner: owner, Terms: terms}.Deploy(c.Context, on)
	if err != nil {
		return err
	}
	out := struct {
		Sent  bool           `json:"sent"`
		Fund  common.Address `json:"fund"`
		Steps []deploy.Step  `json:"steps"`
	}{broadcast(c), *steps[0].At, steps}
	return reportSteps(c, steps, txplan.Report{Chain: chain, JSON: out, Summary: "checkpoint fund " + out.Fund.Hex()})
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

// withFund connects to the fund that --fund names, and calls use.
func withFund(c *cli.Context, use func(*ethclient.Client, *fees.Fund) error) error {
	at, err := address(c, "fund")
	if err != nil {
		return err
	}
	chain, err := dialChain(c, "rpc", 0)
	if err != nil {
		return err
	}
	defer chain.Close()
	fund, err := fees.OpenFund(c.Context, chain, at)
	if err != nil {
		return err
	}
	return use(chain, fund)
}

// callFund runs the call that read returns for the sending account.
func callFund(c *cli.Context, read func(*fees.Fund, *flagReader, common.Address) txplan.Request) error {
	return withFund(c, func(chain *ethclient.Client, fund *fees.Fund) error {
		request := func(f *flagReader, from common.Address) txplan.Request { return read(fund, f, from) }
		return runCall(c, chain, "", request)
	})
}

func fillFund(fund *fees.Fund, f *flagReader, _ common.Address) txplan.Request {
	return fund.Fill(f.ether("amount"))
}

func configureFund(fund *fees.Fund, f *flagReader, _ common.Address) txplan.Request {
	return fund.Configure(readTerms(f))
}

func withdrawFromFund(fund *fees.Fund, f *flagReader, from common.Address) txplan.Request {
	return fund.Withdraw(f.addressOr("recipient", from), f.ether("amount"))
}

func fundStatus(c *cli.Context) error {
	return withFund(c, func(_ *ethclient.Client, fund *fees.Fund) error {
		r, err := fund.Status(c.Context)
		if err != nil {
			return err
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
