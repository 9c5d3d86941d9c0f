package main

import (
	"errors"
	"fmt"
	"math"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
)

const marketplaceDeployHelp = `Deploys the Marketplace and Vouchers contracts for a running network, and adds their
addresses to the deployment file. Any account can do this. The contracts have no owner, and their
parameters can never be changed.

Versions 0.1.0 and 0.2.0 reject a deployment file with these addresses. An operator only needs them
to earn data fees and to show the marketplace on its web page, and can otherwise keep its file.`

func marketplaceDeployCommand() *cli.Command {
	flags := marketplaceFlags(
		&cli.Uint64Flag{Name: "period", Value: deploy.DefaultPeriodRounds,
			Usage: "Number of `ROUNDS` that are sold together"},
		&cli.Uint64Flag{Name: "lead", Value: deploy.DefaultLeadRounds,
			Usage: "Number of `ROUNDS` between the end of bidding and the period; " +
				"Ethereum must finalize a sale in them"},
		&cli.DurationFlag{Name: "dispute", Value: deploy.DefaultDispute,
			Usage: "`DURATION` to challenge a round, and to answer; " +
				"it must be far longer than the checkpoint interval"},
		&cli.DurationFlag{Name: "voucher-notice", Value: deploy.DefaultVoucherNotice,
			Usage: "`DURATION` of the notice period for withdrawing a deposit for data fees"},
		&cli.Uint64Flag{Name: "namespace", Value: deploy.DefaultMarketplaceNamespace,
			Usage: "Namespace `ID` of announcements and preconfirmations; no rollup may use it"},
		&cli.Uint64Flag{Name: "round", Value: deploy.DefaultRoundSeconds,
			Usage: "Length of a round in `SECONDS`, which must equal an Ethereum slot for proposers to take rounds"},
		&cli.Uint64Flag{Name: "genesis", DefaultText: "known for public networks, otherwise the time of block 0",
			Usage: "Unix `TIME` of the beacon chain's genesis"})
	return &cli.Command{
		Name: "deploy", Usage: "Add the marketplace to a running network", Description: marketplaceDeployHelp,
		Flags:  append(flags[:len(flags)-1], dryRunFlag(), broadcastFlag()), // The last flag is --marketplace.
		Action: withExitCode(deployMarketplace),
	}
}

func marketplaceConfig(c *cli.Context) (deploy.MarketplaceConfig, error) {
	round, roundErr := boundedFlag(c, "round", math.MaxUint8-1)
	period, periodErr := boundedFlag(c, "period", math.MaxUint32)
	lead, leadErr := boundedFlag(c, "lead", math.MaxUint32)
	cfg := deploy.MarketplaceConfig{
		Padded:        true,
		Namespace:     c.Uint64("namespace"),
		Genesis:       c.Uint64("genesis"),
		RoundSeconds:  uint8(round),
		PeriodRounds:  uint32(period),
		LeadRounds:    uint32(lead),
		Dispute:       c.Duration("dispute"),
		VoucherNotice: c.Duration("voucher-notice"),
	}
	if err := errors.Join(roundErr, periodErr, leadErr); err != nil {
		return cfg, err
	}
	if min(round, period, lead, cfg.Namespace) == 0 || min(cfg.Dispute, cfg.VoucherNotice) <= 0 {
		return cfg, errors.New("--period, --lead, --dispute, --voucher-notice, --namespace and --round " +
			"must be positive")
	}
	return cfg, nil
}

func deployMarketplace(c *cli.Context) error {
	cfg, err := marketplaceConfig(c)
	if err != nil {
		return err
	}
	d, eth, wallet, err := openStarted(c)
	if err != nil {
		return err
	}
	defer eth.Close()
	steps, err := executePlan(c, eth, wallet, func() ([]deploy.Step, error) {
		if d.Marketplace != (common.Address{}) {
			return nil, fmt.Errorf("%s already has a marketplace, at %s. To deploy a second one, use a copy of the "+
				"file without the keys marketplace and vouchers", c.Path("deployment"), d.Marketplace)
		}
		return deploy.PlanMarketplace(c.Context, eth, wallet.Address, d, cfg)
	})
	if err != nil {
		return err
	}
	d.Marketplace, d.Vouchers = *steps[0].At, *steps[1].At
	if broadcast(c) {
		if err := d.Save(c.Path("deployment")); err != nil {
			return err
		}
	}
	return reportDeployment(c, eth, deploymentReport{Deployment: d, Steps: steps},
		fmt.Sprintf("Marketplace  %s\nVouchers     %s\n", d.Marketplace, d.Vouchers),
		"Versions 0.1.0 and 0.2.0 reject this file, so do not give it to operators that still run them.")
}
