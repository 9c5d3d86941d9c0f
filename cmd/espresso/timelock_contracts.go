package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/timelock"
	"github.com/espresso-avs/espresso/internal/configfile/parse"
)

const contractsHelp = `Compares the code of the contracts that the network uses with this release. It does not
compare their settings. Each contract has one of these states:

  current   It has the code of this release.
  outdated  It has other code. docs/running/upgrading.md lists what the older contracts lack.
  stranded  It has the code of this release, but reads a light client that has been replaced.

The line of EspressoAVS shows the implementation that its proxy uses.`

func contractsCommand(chain []cli.Flag) *cli.Command {
	return &cli.Command{
		Name:        "contracts",
		Usage:       "List the network's contracts, and show which ones are outdated",
		Description: contractsHelp,
		Flags: append([]cli.Flag{&cli.StringSliceFlag{Name: "address", Usage: "Also check the bridge, checkpoint " +
			"fund, namespace reader or light client view at `ADDRESS`; can be repeated"}}, chain...),
		Action: timelockAction(showContracts),
	}
}

func showContracts(c *cli.Context, s *timelockSession) error {
	var others []common.Address
	for _, text := range c.StringSlice("address") {
		address, err := parse.Address(text)
		if err != nil {
			return fmt.Errorf("--address: %w", err)
		}
		others = append(others, address)
	}
	list, err := s.lock.Inventory(c.Context, others)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, struct {
			Contracts []timelock.Installed `json:"contracts"`
		}{list})
	}
	_, err = io.WriteString(c.App.Writer, contractsText(list))
	return err
}

func contractsText(list []timelock.Installed) string {
	b, advice := new(strings.Builder), "All of these contracts are current."
	for _, c := range list {
		fmt.Fprintf(b, "%-19s  %s  %s", c.Name, c.Address, c.Status)
		if c.InChargeFrom != 0 {
			fmt.Fprintf(b, ", in charge from block %d", c.InChargeFrom)
		}
		b.WriteByte('\n')
		if c.Status != timelock.Current {
			advice = "docs/running/upgrading.md explains how to replace the contracts that are not current."
		}
	}
	return fmt.Sprintf("%s\n%s\n", b, advice)
}

// warnIfSlasherIsOutdated prints a warning if the changes would put a slasher contract of another release in charge.
func warnIfSlasherIsOutdated(c *cli.Context, s *timelockSession) error {
	if s.changes.Slasher == (common.Address{}) {
		return nil
	}
	status, err := s.lock.StatusOf(c.Context, "EquivocationSlasher", s.changes.Slasher)
	if err == nil && status != timelock.Current {
		note(c, "warning: %s is not this release's slasher contract. Deploy that with `espresso timelock "+
			"deploy-replacement`.\n", s.changes.Slasher)
	}
	return err
}
