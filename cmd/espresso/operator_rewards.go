package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/restaking"
)

const rewardsHelp = `EigenLayer calculates the rewards of all earners, and posts the root of a Merkle tree over them
to Ethereum. These commands fetch the amounts and proofs from EigenLayer's sidecar (--sidecar URL), or
build them from a file that was downloaded from it (--earnings FILE). They only trust a proof that the
RewardsCoordinator contract accepts. See docs/operators/rewards.md.`

const claimHelp = `Claims all unclaimed rewards, including those from other AVSs. If the transfer of a token fails,
that token is skipped and named in the output. This is a dry run unless --broadcast is given.`

func rewardsCommand() *cli.Command {
	split := &cli.Command{
		Name: "split", Usage: "Set the percentage of rewards that the operator keeps",
		Description: "The operator's stakers receive the rest. The change takes effect after EigenLayer's\n" +
			"activation delay, and cannot be changed again until then. This is a dry run unless --broadcast is given.",
		Action: withJSONError(setSplit),
		Flags: append(append(chainFlags(),
			&cli.StringFlag{Name: "percent", Required: true, Usage: "`PERCENTAGE` of the rewards that the operator " +
				"keeps, from 0 to 100; delegators get the rest"},
			&cli.UintFlag{Name: "set", Usage: "Change only this operator `SET`: 0, which all operators join, or the " +
				"optional set 1", DefaultText: "both"}),
			sendFlags()...),
	}
	return &cli.Command{
		Name: "rewards", Usage: "Show and claim rewards, and set the operator's split", Description: rewardsHelp,
		Subcommands: append(earnerCommands(), split),
	}
}

// earnerCommands returns the reward commands that operators and delegators share.
func earnerCommands() []*cli.Command {
	return []*cli.Command{
		{
			Name: "show", Usage: "Show earned and unclaimed rewards", Action: withJSONError(showRewards),
			Flags: append(append(chainFlags(), operatorFlag()), earningsFlags()...),
		},
		{
			Name: "claim", Usage: "Claim rewards", Description: claimHelp, Action: withJSONError(claimRewards),
			Flags: append(append(chainFlags(), claimFlags("the earner")...), sendFlags()...),
		},
		{
			Name: "claimer", Usage: "Let a different account claim the rewards", Action: withJSONError(setClaimer),
			Description: "The claimer can send the rewards to any address. This is a dry run unless --broadcast " +
				"is given.",
			Flags: append(append(chainFlags(),
				&cli.StringFlag{Name: "claimer", Required: true, Usage: "`ADDRESS` of the account that may claim the " +
					"rewards from now on"}),
				sendFlags()...),
		},
	}
}

func earningsFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "sidecar",
			Usage: "Base `URL` of EigenLayer's sidecar, such as https://sidecar-rpc.eigenlayer.xyz/mainnet"},
		&cli.PathFlag{Name: "earnings",
			Usage: "`FILE` with EigenLayer's list of all reward earnings, instead of downloading it from --sidecar; " +
				"- reads standard input"},
	}
}

func claimFlags(defaultRecipient string) []cli.Flag {
	return append(earningsFlags(),
		&cli.StringSliceFlag{Name: "token", Usage: "Claim only the token with this `ADDRESS`; repeat for more"},
		&cli.StringFlag{Name: "recipient",
			Usage: "`ADDRESS` that receives the tokens (default: " + defaultRecipient + ")"})
}

// proofSource returns an account's verified earnings from EigenLayer rewards.
type proofSource func(*restaking.Account) (*restaking.Proof, error)

// openProofSource returns the source of reward proofs that --sidecar or --earnings selects, or nil if neither is given.
func openProofSource(c *cli.Context) (proofSource, error) {
	url, path := c.String("sidecar"), c.Path("earnings")
	switch {
	case url != "" && path != "":
		return nil, errors.New("use either --sidecar or --earnings, but not both")
	case path != "":
		file, err := readEarnings(path)
		return func(a *restaking.Account) (*restaking.Proof, error) { return a.ProofFromDistribution(file) }, err
	case url == "":
		return nil, nil
	}
	sidecar, err := restaking.NewSidecar(url)
	return func(a *restaking.Account) (*restaking.Proof, error) {
		note(c, "Requesting the proof from the sidecar. This can take a few minutes.\n")
		proof, err := a.ProofFromSidecar(sidecar)
		if errors.Is(err, restaking.ErrSidecarUnavailable) {
			return nil, cli.Exit(err, exitRuntimeError)
		}
		return proof, err
	}, err
}

func readEarnings(path string) (*restaking.Distribution, error) {
	var in io.Reader = os.Stdin
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return nil, fmt.Errorf("open the earnings: %w", err)
		}
		defer f.Close() //nolint:errcheck // only read
		in = f
	}
	d, err := restaking.ReadDistribution(in)
	if err != nil {
		return nil, fmt.Errorf("earnings file %s: %w", path, err)
	}
	return d, nil
}

// claimRequest holds the parsed flags of a command that claims rewards.
type claimRequest struct {
	source    proofSource
	recipient common.Address // The zero address selects the default recipient.
	tokens    []common.Address
}

func parseClaimRequest(c *cli.Context) (r claimRequest, err error) {
	if r.recipient, err = addressFlag(c, "recipient", common.Address{}); err != nil {
		return r, err
	}
	for _, text := range c.StringSlice("token") {
		if !common.IsHexAddress(text) {
			return r, fmt.Errorf("--token %q is not a valid address", text)
		}
		r.tokens = append(r.tokens, common.HexToAddress(text))
	}
	if r.source, err = openProofSource(c); err == nil && r.source == nil {
		err = errors.New("either --sidecar URL or --earnings FILE is required; see docs/operators/rewards.md")
	}
	return r, err
}

// plan verifies the account's earnings, prints the unclaimed amounts and returns the steps that claim them.
func (r claimRequest) plan(c *cli.Context, chain enroll.Chain, a *restaking.Account,
	sender, defaultRecipient common.Address) ([]enroll.Step, error) {
	options := restaking.ClaimOptions{Sender: sender, Recipient: r.recipient, Tokens: r.tokens}
	if options.Recipient == (common.Address{}) {
		options.Recipient = defaultRecipient
	}
	proof, err := r.source(a)
	if err != nil {
		return nil, err
	}
	for _, e := range proof.Earnings() {
		if e.Left().Sign() > 0 {
			note(c, "unclaimed: %s (token %s)\n", formatTokens(c, chain, e.Token, e.Left()), e.Token)
		}
	}
	return a.ClaimProof(proof, options)
}

func claimRewards(c *cli.Context) error {
	request, err := parseClaimRequest(c)
	if err != nil {
		return err
	}
	return withAccount(c, "nothing is left to claim", func(a *restaking.Account, e *operatorSession) ([]enroll.Step,
		error) {
		return request.plan(c, e.client, a, e.cfg.Wallet.Address, a.Operator)
	})
}

func setClaimer(c *cli.Context) error {
	claimer, err := address(c, "claimer")
	if err != nil {
		return err
	}
	if claimer == (common.Address{}) {
		return errors.New("--claimer is address zero; to claim with your own account again, pass its address")
	}
	return withAccount(c, "nothing to do: this account is already the claimer",
		func(a *restaking.Account, e *operatorSession) ([]enroll.Step, error) {
			operator, err := a.DelegatedTo()
			if err != nil {
				return nil, err
			}
			if operator != a.Operator && e.cfg.Wallet.Address != a.Operator {
				return nil, fmt.Errorf("%s is not an operator, so only its own account can set its claimer", a.Operator)
			}
			return a.SetClaimer(claimer)
		})
}

func setSplit(c *cli.Context) error {
	bips, err := enroll.ParseUnits(strings.TrimSuffix(c.String("percent"), "%"), 2)
	if err != nil || !bips.IsUint64() || bips.Uint64() > restaking.MaxSplit {
		return fmt.Errorf("--percent %q: write a number from 0 to 100 with at most two decimals, such as 12.5",
			c.String("percent"))
	}
	sets := []uint32{0, 1}
	if c.IsSet("set") {
		if c.Uint("set") > 1 {
			return errors.New("--set must be 0 or 1")
		}
		sets = []uint32{uint32(c.Uint("set"))}
	}
	return withAccount(c, "nothing to do: this split is already set or pending",
		func(a *restaking.Account, _ *operatorSession) ([]enroll.Step, error) {
			return a.SetSplit(sets, uint16(bips.Uint64()))
		})
}
