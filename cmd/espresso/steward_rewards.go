package main

import (
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/restaking"
	simulation "github.com/espresso-avs/espresso/avs/simulate"
	"github.com/espresso-avs/espresso/avs/steward"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/contracts/bindings"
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
		return fmt.Errorf("--days %d is out of range; EigenLayer accepts 1 to 70 days", days)
	}
	to := from.AddDate(0, 0, int(c.Uint("days")))
	return runAdminCommand(c, "nothing to pay", func(s *adminSession) ([]deploy.Step, error) {
		erc20, err := bindings.NewDevTokenCaller(token, s.client) // Only the ERC-20 methods are used.
		if err != nil {
			return nil, err
		}
		opts := &bind.CallOpts{Context: c.Context}
		decimals, err := erc20.Decimals(opts)
		if err != nil {
			return nil, fmt.Errorf("read the token %s: %w", token, err)
		}
		r := steward.Rewards{Token: token, Start: uint32(from.Unix()), Duration: uint32(to.Sub(from) / time.Second)}
		if r.Amount, err = enroll.ParseUnits(c.String("amount"), decimals); err != nil {
			return nil, fmt.Errorf("--amount: %w", err)
		}
		signed, err := participation(c, from, to)
		if err != nil {
			return nil, err
		}
		note(c, "%d certificates from %s to %s\n", signed.Blocks, from.Format(time.DateOnly), to.Format(time.DateOnly))
		warnOfMissingFullCertificates(c, signed)
		r.Signed = signed.Signed
		payout, err := planPayout(c, s, r)
		if err != nil {
			return nil, err
		}
		printPayout(c, payout, decimals)
		balance, err := erc20.BalanceOf(opts, s.wallet.Address)
		if err != nil {
			return nil, fmt.Errorf("read the token balance of %s: %w", s.wallet.Address, err)
		}
		if balance.Cmp(payout.Due) < 0 {
			return nil, fmt.Errorf("the rewards require %s tokens, but %s has only %s",
				enroll.FormatUnits(payout.Due, decimals), s.wallet.Address, enroll.FormatUnits(balance, decimals))
		}
		// If the Ethereum node cannot simulate transactions, runAdminCommand decides whether that is an error.
		if err := payout.Simulate(c.Context, s.client, s.wallet.Address); !errors.Is(err, simulation.ErrUnavailable) {
			return payout.Steps, err
		}
		return payout.Steps, nil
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

// warnOfMissingFullCertificates warns if more than 5% of the samples had to be counted without late votes.
func warnOfMissingFullCertificates(c *cli.Context, p *client.Participation) {
	if missing := p.Blocks - p.Full; 20*missing > p.Blocks {
		note(c, "Warning: the nodes have no full certificates for %d of the %d sampled blocks. Operators with slow "+
			"connections earn less for those blocks. Add the --url of more operators, unless the network ran a "+
			"protocol before 3 in this period.\n", missing, p.Blocks)
	}
}

func planPayout(c *cli.Context, s *adminSession, r steward.Rewards) (payout *steward.Payout, err error) {
	note(c, "Reading the stake of %d operators in both operator sets.\n", len(r.Signed))
	if c.Bool("current-stake") {
		if r.Stakes, err = r.CurrentStakes(c.Context, s.client, s.d); err != nil {
			return nil, err
		}
	}
	payout, err = r.Payout(c.Context, s.client, s.d)
	if errors.Is(err, steward.ErrHistoryUnavailable) {
		return nil, fmt.Errorf("%w; use an archive node as --rpc, or add --current-stake", err)
	}
	return payout, err
}

func printPayout(c *cli.Context, p *steward.Payout, decimals uint8) {
	format := func(amount *big.Int) string { return enroll.FormatUnits(amount, decimals) }
	for _, s := range p.Shares {
		if s.Withheld.Sign() > 0 {
			note(c, "%s  0 (%s withheld because it had no stake in either set)\n", s.Operator, format(s.Withheld))
			continue
		}
		note(c, "%s  %s (set 0: %s, set 1: %s)\n", s.Operator, format(new(big.Int).Add(s.Sets[0], s.Sets[1])),
			format(s.Sets[0]), format(s.Sets[1]))
	}
	note(c, "total to submit: %s\n", format(p.Due))
	for _, warning := range p.Warnings {
		note(c, "warning: %s\n", warning)
	}
}

func refund(c *cli.Context) error {
	request, err := parseClaimRequest(c)
	if err != nil {
		return err
	}
	return runAdminCommand(c, "there is no refund to claim", func(s *adminSession) ([]deploy.Step, error) {
		head, err := s.client.BlockNumber(c.Context)
		if err != nil {
			return nil, fmt.Errorf("read the newest block number: %w", err)
		}
		avs := &restaking.Account{Deployment: s.d, Chain: s.client, Operator: s.d.EspressoAVS,
			At: &bind.CallOpts{Context: c.Context, BlockNumber: new(big.Int).SetUint64(head)}}
		claims, err := request.plan(c, s.client, avs, s.wallet.Address, s.wallet.Address)
		var steps []deploy.Step
		for _, claim := range claims {
			steps = append(steps, deploy.Step{Name: claim.Text, To: &claim.To, Data: claim.Data})
		}
		return steps, err
	})
}
