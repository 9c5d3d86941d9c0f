package main

import (
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/restaking"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/internal/app/fees"
)

const stewardRewardsHelp = `Samples the certificates of a period that has ended, and verifies them against the stake
tables. Divides the amount between the operators by the weight they signed with, and each operator's
amount between the two operator sets by its stake in them. Submits the result to EigenLayer, which
pays the operators and their stakers. Reading past stake requires an archive node. See docs/operators/rewards.md.`

const stewardRefundHelp = `EigenLayer refunds rewards that it could not pay, for example to an operator that was not a
member of the set. The refunds are earnings of the AVS, and only the AVS admin can claim them. The dry
run prints the amounts.`

func stewardRewardsCommand(account []cli.Flag) *cli.Command {
	return &cli.Command{
		Name: "rewards", Usage: "Submit rewards for operators and their stakers", Description: stewardRewardsHelp,
		Action: withExitCode(rewards),
		Flags: append([]cli.Flag{
			&cli.StringSliceFlag{Name: "url", Required: true, Usage: "`URL` of an operator's API; repeat for more"},
			&cli.StringFlag{Name: "token", Required: true, Usage: "`ADDRESS` of the reward token"},
			&cli.StringFlag{Name: "amount", Required: true, Usage: "Total amount for all operators, in whole `TOKENS`"},
			&cli.StringFlag{Name: "from", Required: true, Usage: "First `DATE` of the period in UTC, such as " +
				"2026-11-30"},
			&cli.UintFlag{Name: "days", Value: 7, Usage: "Length of the period in days"},
			&cli.UintFlag{Name: "samples", Value: 1000, Usage: "Number of blocks whose certificates are sampled to " +
				"measure each operator's participation"},
			&cli.BoolFlag{Name: "current-stake",
				Usage: "Divide the amount between the two operator sets by today's stake, if no Ethereum archive " +
					"node has the past stake"},
		}, account...),
	}
}

func stewardRefundCommand(account []cli.Flag) *cli.Command {
	return &cli.Command{
		Name: "refund", Usage: "Claim rewards that EigenLayer refunded to the AVS", Description: stewardRefundHelp,
		Action: withExitCode(refund), Flags: append(claimFlags("the AVS admin"), account...),
	}
}

func rewards(c *cli.Context) error {
	token, err := address(c, "token")
	if err != nil {
		return err
	}
	from, err := day(c, "from")
	if err != nil {
		return err
	}
	if days := c.Uint("days"); days < 1 || days > 365 {
		return fmt.Errorf("--days %d is out of range; expected 1 to 365", days)
	}
	to := from.AddDate(0, 0, int(c.Uint("days")))
	return runAdminCommand(c, "nothing to pay", func(s *adminSession) ([]deploy.Step, error) {
		return fees.Rewards{
			Token:         token,
			Amount:        c.String("amount"),
			From:          from,
			To:            to,
			CurrentStake:  c.Bool("current-stake"),
			Participation: func() (*client.Participation, error) { return participation(c, from, to) },
		}.Plan(c.Context, s.Account, s.d)
	})
}

// participation measures how much each operator signed between from and to. It verifies the sampled quorum certificates
// against the stake tables on L1, so it does not trust the nodes.
func participation(c *cli.Context, from, to time.Time) (*client.Participation, error) {
	nodes, err := client.New(c.StringSlice("url"))
	if err != nil {
		return nil, err
	}
	verifier, err := clientVerifier(c)
	if err != nil {
		return nil, err
	}
	return nodes.Participation(c.Context, verifier, from, to, int(min(c.Uint("samples"), 1<<20)))
}

func refund(c *cli.Context) error {
	request, err := parseClaimRequest(c)
	if err != nil {
		return err
	}
	return runAdminCommand(c, "there is no refund to claim", func(s *adminSession) ([]deploy.Step, error) {
		head, err := s.Chain.BlockNumber(c.Context)
		if err != nil {
			return nil, fmt.Errorf("read the newest block number: %w", err)
		}
		avs := &restaking.Account{Deployment: s.d, Chain: s.Chain, Operator: s.d.EspressoAVS,
			At: &bind.CallOpts{Context: c.Context, BlockNumber: new(big.Int).SetUint64(head)}}
		claims, err := request.plan(c, s.Chain, avs, s.Address, s.Address)
		var steps []deploy.Step
		for _, claim := range claims {
			steps = append(steps, deploy.Step{Name: claim.Text, To: &claim.To, Data: claim.Data})
		}
		return steps, err
	})
}
