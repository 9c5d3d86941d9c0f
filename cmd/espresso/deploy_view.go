package main

import (
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

func deployViewCommand(account []cli.Flag) *cli.Command {
	return &cli.Command{
		Name:  "view",
		Usage: "Deploy a LightClientView contract",
		Description: "LightClientView exposes the light client through the interface of Espresso's own light client, " +
			"such as finalizedState(). This is a dry run unless --broadcast is given.",
		Flags:  account,
		Action: withExitCode(deployView),
	}
}

func deployRecordCommand(account []cli.Flag) *cli.Command {
	return &cli.Command{
		Name:  "record",
		Usage: "Record the latest finalized block in a LightClientView contract",
		Flags: append([]cli.Flag{
			&cli.StringFlag{Name: "view", Required: true,
				Usage: "`ADDRESS` of the LightClientView contract, as printed by 'espresso deploy view'"},
			&cli.StringFlag{Name: "url", Usage: "`URL` of an operator's API", Value: "http://127.0.0.1:8770"},
		}, account...),
		Action: withExitCode(recordFinal),
	}
}

func deployView(c *cli.Context) error {
	d, eth, wallet, err := openStarted(c)
	if err != nil {
		return err
	}
	defer eth.Close()
	steps, err := executePlan(c, eth, wallet, func() ([]deploy.Step, error) {
		return deploy.View(c.Context, eth, wallet.Address, d)
	})
	if err != nil {
		return err
	}
	return reportSteps(c, steps, txplan.Report{Chain: eth, Summary: "LightClientView " + steps[0].At.Hex()})
}

func recordFinal(c *cli.Context) error {
	if !common.IsHexAddress(c.String("view")) {
		return fmt.Errorf("--view %q is not a valid address", c.String("view"))
	}
	nodes, err := client.New([]string{c.String("url")})
	if err != nil {
		return fmt.Errorf("--url: %w", err)
	}
	d, eth, wallet, err := openStarted(c)
	if err != nil {
		return err
	}
	defer eth.Close()
	text := "completed the interrupted run"
	header := func(height uint64) (*schema.Header, error) {
		text = fmt.Sprintf("height %d", height)
		return nodes.Header(c.Context, types.Height(height))
	}
	steps, err := executePlan(c, eth, wallet, func() ([]deploy.Step, error) {
		return deploy.Record(c.Context, eth, wallet.Address, common.HexToAddress(c.String("view")), d, header)
	})
	if err != nil {
		return err
	}
	return reportSteps(c, steps, txplan.Report{Chain: eth, From: wallet.Address, Summary: text})
}

// openStarted is like openDeployer, but also checks that the AVS contracts are deployed.
func openStarted(c *cli.Context) (*deploy.Deployment, *ethclient.Client, enroll.Wallet, error) {
	d, eth, wallet, err := openDeployer(c)
	if err != nil {
		return nil, nil, wallet, err
	}
	if err := errors.Join(d.Validate(), d.Verify(c.Context, eth)); err != nil {
		eth.Close()
		return nil, nil, wallet, err
	}
	return d, eth, wallet, nil
}
