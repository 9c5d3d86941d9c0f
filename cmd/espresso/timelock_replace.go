package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/timelock"
)

const replacementHelp = `Deploys this release's version of a contract, with the settings of the one that it
replaces, and prints the next step. A new light client also needs a new EspressoAVS implementation
and a new slasher, and a new treasury needs a new slasher, so the command deploys those too. The
successor of a strict light client is strict even without --strict-checkpoints.

Deploying changes nothing on the network, and any account can do it. If the account has deployed the
contracts within its last 64 transactions, the command only prints their addresses again.
docs/admin/replacing.md has the procedure for each contract.`

const anchorHelp = `Prints the first block of an epoch and the stake tables at that block, as JSON for --anchor. The
command verifies them from the genesis stake table, and does not trust the current light client.

Use an anchor only if the light client's state is wrong, or if it has stopped at a block from which
it cannot continue. Otherwise, the new light client copies the state of the old one.`

func replacementCommands(chain, account []cli.Flag) []*cli.Command {
	return []*cli.Command{{
		Name:        "deploy-replacement",
		Usage:       "Deploy the contracts that replace the light client, the slasher or another contract",
		Description: replacementHelp,
		Flags: append([]cli.Flag{&cli.StringFlag{Name: "contract", Required: true,
			Usage: "`NAME` of the contract: " + strings.Join(timelock.Replaceable, ", ")}, strictFlag()}, account...),
		Action: timelockAction(deployReplacement),
	}, {
		Name:        "anchor",
		Usage:       "Print a verified block at which a new light client can start",
		Description: anchorHelp,
		Flags: append([]cli.Flag{
			&cli.StringSliceFlag{Name: "url", Required: true, Usage: "API `URL` of an operator; can be repeated"},
			&cli.Uint64Flag{Name: "epoch", Usage: "Use the first block of this `EPOCH`", DefaultText: "the latest"},
		}, chain...),
		Action: timelockAction(printAnchor),
	}}
}

// takeoverFlags are the flags that describe the replacement of the light client.
func takeoverFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "light-client",
			Usage: "Let the light client at `ADDRESS` take over; requires --upgrade and --min-total"},
		&cli.StringFlag{Name: "min-total",
			Usage: "Minimum total stake weight that can resume the new light client after it has expired, in `ETH`"},
		&cli.PathFlag{Name: "anchor",
			Usage: "Start the new light client at the block in `FILE` instead of the old one's latest block"},
	}
}

// readTakeover parses the flags that accompany --light-client.
func readTakeover(c *cli.Context, changes *timelock.Changes) error {
	switch takeover := c.IsSet("light-client"); {
	case takeover != c.IsSet("min-total"):
		return errors.New("--min-total is required with --light-client, and not allowed otherwise")
	case !takeover && c.IsSet("anchor"):
		return errors.New("--anchor requires --light-client")
	case !takeover:
		return nil
	}
	gwei, err := enroll.ParseUnits(c.String("min-total"), 9)
	if err != nil || !gwei.IsUint64() || gwei.Sign() == 0 {
		return fmt.Errorf("--min-total %q is not a positive amount of ETH, such as 3200", c.String("min-total"))
	}
	changes.MinTotal = gwei.Uint64()
	if c.IsSet("anchor") {
		if changes.Anchor, err = timelock.LoadAnchor(c.Path("anchor")); err != nil {
			return fmt.Errorf("read --anchor %s: %w", c.Path("anchor"), err)
		}
	}
	return nil
}

// replacementResult is the JSON output of `timelock deploy-replacement`.
type replacementResult struct {
	Sent  bool          `json:"sent"`
	Steps []deploy.Step `json:"steps"`
	timelock.Replacement
}

func deployReplacement(c *cli.Context, s *timelockSession) error {
	name := strings.ReplaceAll(strings.ToLower(strings.TrimSpace(c.String("contract"))), "_", "-")
	r, steps, err := s.lock.Replace(c.Context, s.account.Address, name, c.Bool("strict-checkpoints"))
	if err != nil {
		return err
	}
	if r.LightClient != (common.Address{}) && !r.Strict {
		warnNotStrict(c, "Add --strict-checkpoints")
	}
	if r.Slasher != (common.Address{}) {
		note(c, oldSlasherWarning)
	}
	sent, err := s.send(c, steps)
	if err != nil {
		return err
	}
	return s.report(c, sent.Steps, replacementResult{sent.Sent, sent.Steps, r}, replacementText(r))
}

// replacementText lists the new contracts and the step that puts them to use.
func replacementText(r timelock.Replacement) string {
	var none common.Address
	b := new(strings.Builder)
	names := []string{"LightClient", "EspressoAVS implementation", "EquivocationSlasher", "BountyTreasury",
		"SuccessorEscrow", "SequencingMarket"}
	for i, at := range []common.Address{r.LightClient, r.Implementation, r.Slasher, r.Treasury, r.Escrow, r.Market} {
		if at != none {
			fmt.Fprintf(b, "%-26s  %s\n", names[i], at)
		}
	}
	switch {
	case r.LightClient != none:
		fmt.Fprintf(b, "\nNext, propose the change with these flags:\n  --slasher %s\n"+
			"  --light-client %s --upgrade %s --min-total ETH\n", r.Slasher, r.LightClient, r.Implementation)
	case r.Slasher != none:
		fmt.Fprintf(b, "\nNext, propose the change with --slasher %s\n", r.Slasher)
	default:
		b.WriteString("\nNext, publish a deployment file with this address, as docs/admin/replacing.md describes.\n")
	}
	return b.String()
}

func printAnchor(c *cli.Context, s *timelockSession) error {
	nodes, err := client.New(c.StringSlice("url"))
	if err != nil {
		return fmt.Errorf("--url: %w", err)
	}
	trusted, err := tableOnL1(c)
	if err != nil {
		return err
	}
	genesis, err := timelock.GenesisTable(c.Context, s.client, s.deployment, trusted.table.Commitment())
	if err != nil {
		return err
	}
	epoch := types.Epoch(c.Uint64("epoch"))
	if !c.IsSet("epoch") {
		latest, err := nodes.Latest(c.Context) // During fallback eras, the newest epoch has no proof yet.
		if err != nil {
			return fmt.Errorf("read the newest proven block: %w", err)
		}
		epoch = trusted.params.EpochOf(latest.Header.Words().Height)
	}
	verifier := client.Trust(trusted.domain, trusted.params, trusted.table)
	anchor, err := timelock.NewAnchor(trusted.params, genesis, epoch, func(h types.Height) (*types.Words, error) {
		found, err := nodes.Blocks(c.Context, verifier, h, h+1)
		if err != nil {
			return nil, err
		}
		return &found.Blocks[0].Words, nil
	})
	if err != nil {
		return err
	}
	return printJSON(c.App.Writer, anchor)
}
