package main

import (
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/internal/app/timelock"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

func deployReaderCommand(account []cli.Flag) *cli.Command {
	return &cli.Command{
		Name:  "reader",
		Usage: "Deploy a NamespaceReader contract",
		Description: "NamespaceReader proves to other contracts which transactions a final block has in a namespace. " +
			"It keeps reading the light client that the network uses now. This is a dry run unless --broadcast is " +
			"given.",
		Flags:  account,
		Action: withExitCode(deployReader),
	}
}

func deployReader(c *cli.Context) error {
	d, eth, wallet, err := openStarted(c)
	if err != nil {
		return err
	}
	defer eth.Close()
	steps, err := executePlan(c, eth, wallet, func() ([]deploy.Step, error) {
		return timelock.PlanReader(c.Context, eth, wallet.Address, d)
	})
	if err != nil {
		return err
	}
	return reportSteps(c, steps, txplan.Report{Chain: eth, Summary: "NamespaceReader " + steps[0].At.Hex()})
}
