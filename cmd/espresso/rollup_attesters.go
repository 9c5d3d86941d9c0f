package main

import (
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/internal/app/bridge"
	"github.com/espresso-avs/espresso/internal/eth/position"
	"github.com/espresso-avs/espresso/internal/httpx/ethdial"
	"github.com/espresso-avs/espresso/rollup"
)

func attestersCommand() *cli.Command {
	contract := &cli.StringFlag{Name: "contract",
		Usage: "`ADDRESS` of the rollup's contract, if no rollup node is available at --rpc"}
	set := []cli.Flag{
		&cli.StringSliceFlag{Name: "attester", Usage: "`ADDRESS` of a member of the new set of attesters; repeat for " +
			"all members"},
		&cli.StringFlag{Name: "guardian", Usage: "`ADDRESS` of the new guardian, which can propose attesters if the " +
			"current ones stop (default: the current one)"},
		attesterFlag(),
	}
	command := func(name, usage, description string, act bridgeAction, flags ...cli.Flag) *cli.Command {
		return &cli.Command{
			Name:        name,
			Usage:       usage,
			Description: description + "\n" + bridgeDryRun,
			Flags:       append(append([]cli.Flag{contract}, flags...), bridgeFlags()...),
			Action:      withExitCode(func(c *cli.Context) error { return changeAttesters(c, act) }),
		}
	}
	return &cli.Command{
		Name:        "attesters",
		Usage:       "Show or replace a rollup's attesters",
		Description: "docs/rollups/bridge.md explains the procedures and their delays.",
		Subcommands: []*cli.Command{
			{
				Name:   "show",
				Usage:  "Show the attesters and any pending proposal",
				Flags:  []cli.Flag{contract, rollupRPCFlag(), rollupL1Flag(), jsonFlag()},
				Action: withExitCode(showAttesters),
			},
			command("replace", "Vote for a new set of attesters",
				"List the complete new set, in any order. It becomes the pending proposal once attesters with more "+
					"than two thirds of the weight have voted for it.", voteForAttesters,
				append(set, &cli.BoolFlag{Name: "retract", Usage: "Retract your vote to replace the attesters"})...),
			command("recover", "Propose new attesters for a stalled bridge",
				"This is possible once no state root has settled for the stall delay. Either the guardian runs it, "+
					"or attesters with more than one third of the weight each run it with the same set.",
				recoverAttesters, set...),
			command("veto", "Veto the pending proposal",
				"Attesters with one third of the weight can cancel any proposal. The guardian can cancel a recovery.",
				vetoAttesters, attesterFlag()),
			command("activate", "Put the pending proposal into effect",
				"Any account can do this. With --broadcast, the command first waits for the replacement delay to end.",
				func(c *cli.Context, s *bridge.Session) error { return s.Activate(c.Context) }),
		},
	}
}

func voteForAttesters(c *cli.Context, s *bridge.Session) error {
	operator, set, err := attesterSetFlags(c, s)
	if err != nil {
		return err
	}
	if (len(set.Attesters) == 0) != c.Bool("retract") {
		return errors.New("use either --attester for each member of the new set, or --retract")
	}
	return s.Vote(c.Context, operator, set)
}

func recoverAttesters(c *cli.Context, s *bridge.Session) error {
	operator, set, err := attesterSetFlags(c, s)
	if err != nil {
		return err
	}
	if len(set.Attesters) == 0 {
		return errors.New("--attester is required for each member of the new set")
	}
	return s.Recover(c.Context, operator, set)
}

func vetoAttesters(c *cli.Context, s *bridge.Session) error {
	operator, err := addressFlag(c, "operator", s.Signer.Address)
	if err != nil {
		return err
	}
	return s.Veto(c.Context, operator)
}

// attesterSetFlags returns --operator, and the bridge's attesters (who report state roots) and guardian (who can
// propose or veto a recovery) as given by --attester and --guardian.
func attesterSetFlags(c *cli.Context, s *bridge.Session) (operator common.Address, set bridge.Set, err error) {
	for _, text := range c.StringSlice("attester") {
		if text = strings.TrimSpace(text); !common.IsHexAddress(text) {
			return operator, set, fmt.Errorf("--attester: %q is not a valid address", text)
		}
		set.Attesters = append(set.Attesters, common.HexToAddress(text))
	}
	if set.Guardian, err = addressFlag(c, "guardian", common.Address{}); err != nil {
		return operator, set, err
	}
	if c.String("guardian") != "" && set.Guardian == (common.Address{}) {
		return operator, set, errors.New("--guardian must not be the zero address")
	}
	operator, err = addressFlag(c, "operator", s.Signer.Address)
	return operator, set, err
}

// dialBridgeContract connects to Ethereum, and returns --contract or else the contract that the rollup node names.
func dialBridgeContract(c *cli.Context) (*ethclient.Client, common.Address, error) {
	address, err := addressFlag(c, "contract", common.Address{})
	if err != nil {
		return nil, address, err
	}
	if address != (common.Address{}) {
		chainID, err := bridge.ChainIDOf(c.Context, c.StringSlice("l1-rpc"))
		if err != nil {
			return nil, address, fmt.Errorf("--l1-rpc: %w", err)
		}
		l1, err := dialBridgeL1(c, chainID)
		return l1, address, err
	}
	node, err := ethdial.Client(c.Context, c.String("rpc"))
	if err != nil {
		return nil, address, fmt.Errorf("--rpc: %w", err)
	}
	defer node.Close()
	b, err := rollup.OpenBridge(c.Context, node, nil)
	if err != nil {
		return nil, address, fmt.Errorf("%w (without a rollup node, use --contract)", err)
	}
	l1, err := dialL1Of(c, b.Status)
	return l1, b.Status.Contract, err
}

func changeAttesters(c *cli.Context, act bridgeAction) error {
	wallet, err := openWallet(c, broadcast(c))
	if err != nil {
		return err
	}
	l1, address, err := dialBridgeContract(c)
	if err != nil {
		return err
	}
	defer l1.Close()
	s := newBridgeSession(c, wallet)
	if s.Contract, err = bridge.OpenContract(c.Context, l1, address); err != nil {
		return err
	}
	if s.OnL1, err = newAccount(c, l1, wallet, address.Hex()); err != nil {
		return err
	}
	if err := act(c, s); err != nil {
		return revert.Explain(err)
	}
	return reportBridge(c, s)
}

func showAttesters(c *cli.Context) error {
	l1, address, err := dialBridgeContract(c)
	if err != nil {
		return err
	}
	defer l1.Close()
	contract, err := bridge.OpenContract(c.Context, l1, address)
	if err != nil {
		return err
	}
	status, err := contract.Status(c.Context)
	if err != nil {
		return err
	}
	return showClient(c, status, "%s", strings.TrimSuffix(describeAttesters(status), "\n"))
}

// attesterRows is a text with a label at the start of each line.
type attesterRows struct{ strings.Builder }

func (text *attesterRows) add(label, format string, args ...any) {
	fmt.Fprintf(&text.Builder, "%-10s %s\n", label, fmt.Sprintf(format, args...))
}

func describeAttesters(s *bridge.Status) string {
	var text attesterRows
	row := text.add
	row("contract", "%s holds %s ETH in L1 block %d", s.Contract, enroll.FormatUnits(s.Balance.ToInt(), 18), s.L1Block)
	for _, a := range s.Attesters {
		percent := 0.0
		if s.TotalWeight.Sign() > 0 {
			share, _ := new(big.Rat).SetFrac(new(big.Int).SetUint64(a.Weight), s.TotalWeight).Float64()
			percent = 100 * share
		}
		row("attester", "%s with %.1f%% of the weight", a.Address, percent)
		if a.Stake != nil && (a.Stake.Own < a.Cap || a.Stake.Own < a.Weight) {
			row("", "%s", describeStake(*a.Stake, a.Cap))
		}
	}
	if !s.Quorum {
		row("problem", "the attesters no longer have more than two thirds of the weight, so no root can be accepted")
	}
	if s.Replaceable {
		describeReplaceable(&text, s)
	} else {
		row("delays", "exit %d L1 blocks; this is the Rollup contract, whose attesters are fixed", s.ExitDelay)
	}
	for _, warning := range s.Warnings {
		row("warning", "%s", warning)
	}
	return text.String()
}

// describeStake compares an attester's stake with its cap, which is 0 if the contract has no caps.
func describeStake(stake bridge.Stake, limit uint64) string {
	text := fmt.Sprintf("  stake %s, of which %s is its own", position.FormatWeight(stake.Total),
		position.FormatWeight(stake.Own))
	if limit > 0 {
		text += "; cap " + position.FormatWeight(limit)
	}
	return text
}

// describeReplaceable adds the rows that only a RollupBridge has.
func describeReplaceable(text *attesterRows, s *bridge.Status) {
	row := text.add
	if !s.FixedWeights {
		row("weights", "follow the attesters' stake, because release 0.4.0 or earlier deployed this bridge")
	}
	row("guardian", "%s", s.Guardian)
	row("delays", "exit %d, stall %d, replacement %d L1 blocks", s.ExitDelay, s.StallDelay, s.ReplacementDelay)
	row("roots", "accepted up to rollup block %d, settled up to %d", s.LatestBlock, s.SettledBlock)
	switch {
	case s.Stalled():
		row("deposits", "closed; the bridge has been stalled since L1 block %d, and recovery is open", s.StalledFrom)
	case !s.DepositsOpen:
		row("deposits", "closed; recovery opens in L1 block %d", s.StalledFrom)
	default:
		row("deposits", "open; they close in L1 block %d unless another root settles", s.StalledFrom)
	}
	if p := s.Proposal; p != nil {
		kind := "replacement"
		if p.Recovery {
			kind = "recovery"
		}
		row("proposal", "%d, a %s, can be activated from L1 block %d", p.ID, kind, p.ReadyAt)
		for i, address := range p.Attesters {
			row("", "attester %s with %.1f%% of the weight", address, 100*p.Share(i))
			if i < len(p.Stakes) {
				row("", "%s", describeStake(p.Stakes[i], p.Caps[i]))
			}
		}
		row("", "guardian %s", p.Guardian)
	}
}
