package main

import (
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/marketplace/trade"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

const marketplaceHelp = `Rollups sell the right to order their transactions, alone or together. A buyer backs its
preconfirmations with a bond, which pays the user if a promise is broken. See docs/markets/market.md.

Without --broadcast, a command only simulates its transactions. For a multisig, use --calldata or
--safe-file with --account ADDRESS.`

func marketplaceCommand() *cli.Command {
	return &cli.Command{
		Name: "marketplace", Usage: "Sell and buy sequencing rights, and dispute broken preconfirmations",
		Description: marketplaceHelp,
		Subcommands: slices.Concat([]*cli.Command{marketplaceDeployCommand(), marketplaceStatusCommand()},
			sellerCommands(), buyerCommands(), proposerCommands(), disputeCommands()),
	}
}

func marketplaceFlags(more ...cli.Flag) []cli.Flag {
	flags := slices.DeleteFunc(chainFlags(), func(f cli.Flag) bool { return f.Names()[0] == "strategy" })
	return slices.Concat(more, flags, []cli.Flag{&cli.StringFlag{Name: "marketplace",
		Usage: "`ADDRESS` of the Marketplace contract (default: marketplace in the deployment file)"}})
}

// openMarketplace connects to the marketplace of a verified deployment. The caller closes the session's Chain.
func openMarketplace(c *cli.Context) (s *trade.Session, err error) {
	e, err := openEnrolment(c)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			e.client.Close()
		}
	}()
	at, err := addressFlag(c, "marketplace", e.cfg.Deployment.Marketplace)
	if err != nil {
		return nil, err
	}
	if at == (common.Address{}) {
		return nil, errors.New("the deployment file names no marketplace: pass its address with --marketplace, or " +
			"create one with `espresso marketplace deploy`")
	}
	return trade.Open(c.Context, e.client, e.cfg.Deployment, at)
}

// tradeFlags reads the flags of a marketplace command.
type tradeFlags struct {
	*flagReader
	from common.Address // The sending account.
}

// marketplaceAction returns a command that runs the action which read returns.
func marketplaceAction(name, usage, description string, read func(tradeFlags) trade.Action,
	flags ...cli.Flag) *cli.Command {
	return &cli.Command{
		Name: name, Usage: usage, Description: description,
		Flags:  append(marketplaceFlags(flags...), planFlags()...),
		Action: withExitCode(func(c *cli.Context) error { return runTrade(c, read) }),
	}
}

func runTrade(c *cli.Context, read func(tradeFlags) trade.Action) error {
	s, err := openMarketplace(c)
	if err != nil {
		return err
	}
	defer s.Chain.Close()
	on, err := openAccountOn(c, s.Chain, s.Contract.Address.Hex())
	if err != nil {
		return err
	}
	f := tradeFlags{&flagReader{c: c}, on.Address}
	action := read(f)
	if f.err != nil {
		return f.err
	}
	plan, err := s.Run(c.Context, on, action)
	if err != nil {
		return err
	}
	r := txplan.Report{Chain: s.Chain, From: on.Address, JSON: plan}
	for _, step := range plan.Steps {
		r.Steps = append(r.Steps, step.Step())
		if plan.Sent {
			r.Summary += fmt.Sprintf("%s: done in block %d with %d gas\n", step.Name, step.Block, step.Gas)
		}
	}
	r.Summary += plan.Summary
	return reportPlan(c, r)
}

func groupFlag() cli.Flag {
	return &cli.Uint64Flag{Name: "group", Required: true, Usage: "`NUMBER` of the group of sellers"}
}

// price returns an amount of ETH in wei. It must fit into the 96 bits in which the contract stores prices.
func (f tradeFlags) price(name string) *big.Int {
	wei := f.ether(name)
	if wei.BitLen() > 96 {
		f.check(fmt.Errorf("--%s %s is too large: the amount is in ETH", name, f.c.String(name)))
	}
	return wei
}

// sellers returns the addresses of --seller in ascending order, without duplicates.
func (f tradeFlags) sellers() []common.Address {
	sellers := f.addresses("seller")
	slices.SortFunc(sellers, common.Address.Cmp)
	return slices.Compact(sellers)
}
