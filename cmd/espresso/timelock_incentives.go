package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/internal/app/timelock"
)

const removeAppointeeHelp = `Revokes the permissions that propose --add-rewards-appointee has granted. The proposer
sends this transaction directly, and it takes effect without the timelock's delay. Rewards that the
appointee has already submitted are still paid. To stop a pending appointment, use cancel.`

func incentiveCommands(chain, account []cli.Flag) []*cli.Command {
	return []*cli.Command{{
		Name:   "incentives",
		Usage:  "Show the AVS's rewards appointees, and whether it pays EigenLayer's protocol fee",
		Flags:  chain,
		Action: timelockAction(showIncentives),
	}, {
		Name:        "remove-rewards-appointee",
		Usage:       "Revoke an account's permission to submit rewards, without a delay",
		Description: removeAppointeeHelp,
		Flags: slices.Concat([]cli.Flag{&cli.StringFlag{Name: "appointee", Required: true,
			Usage: "`ADDRESS` of the rewards appointee"}}, account, calldataFlags()),
		Action: timelockAction(removeRewardsAppointee),
	}}
}

// incentiveFlags are the flags that describe changes to the AVS's settings in EigenLayer's RewardsCoordinator.
func incentiveFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "add-rewards-appointee",
			Usage: "Allow `ADDRESS` to submit stake-based rewards for the AVS from its own tokens"},
		&cli.StringFlag{Name: "protocol-fee",
			Usage: "Whether EigenLayer deducts its protocol fee from the AVS admin's rewards: `on|off`"},
	}
}

func readProtocolFee(c *cli.Context, changes *timelock.Changes) error {
	if !c.IsSet("protocol-fee") {
		return nil
	}
	text := c.String("protocol-fee")
	if text != "on" && text != "off" {
		return fmt.Errorf("--protocol-fee %q: expected on or off", text)
	}
	changes.ProtocolFee = new(text == "on")
	return nil
}

func showIncentives(c *cli.Context, s *timelockSession) error {
	now, err := s.lock.Incentives(c.Context)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, now)
	}
	_, err = io.WriteString(c.App.Writer, incentivesText(now))
	return err
}

// appointeeResult is the JSON output of `timelock remove-rewards-appointee`.
type appointeeResult struct {
	Sent  bool          `json:"sent"`
	Steps []deploy.Step `json:"steps"`
	timelock.Incentives
}

func removeRewardsAppointee(c *cli.Context, s *timelockSession) error {
	appointee, err := address(c, "appointee")
	if err != nil {
		return err
	}
	steps, err := s.lock.RemoveRewardsAppointee(c.Context, s.account.Address, appointee)
	if err != nil {
		return err
	}
	sent, err := s.send(c, steps)
	if err != nil {
		return err
	}
	now, err := s.lock.Incentives(c.Context)
	if err != nil {
		return err
	}
	text := incentivesText(now)
	if len(steps) == 0 {
		text = fmt.Sprintf("%s is not a rewards appointee.\n%s", appointee, text)
	}
	return s.report(c, sent.Steps, appointeeResult{sent.Sent, sent.Steps, now}, text)
}

func incentivesText(now timelock.Incentives) string {
	b := new(strings.Builder)
	fmt.Fprintf(b, "protocol fee       %s\n", map[bool]string{false: "off", true: "on"}[now.ProtocolFee])
	for _, appointee := range now.Appointees {
		fmt.Fprintf(b, "rewards appointee  %s\n", appointee)
	}
	if len(now.Appointees) == 0 {
		b.WriteString("rewards appointee  none\n")
	}
	return b.String()
}
