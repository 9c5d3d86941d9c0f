package main

import (
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/internal/app/bridge"
	"github.com/espresso-avs/espresso/internal/configfile/parse"
	"github.com/espresso-avs/espresso/internal/httpx/ethdial"
	"github.com/espresso-avs/espresso/rollup"
)

const bridgeDryRun = "Without --broadcast, the command only simulates its first transaction and prints the gas."

// crossingResult is what the bridge commands print with --json.
type crossingResult = bridge.Result

// bridgeAction passes a bridge command's flags to a method of bridge.Session.
type bridgeAction func(c *cli.Context, s *bridge.Session) error

// bridgeCommands returns the commands that move ETH and transactions between Ethereum, the rollup and the other rollups
// that it is linked to (its partners).
func bridgeCommands() []*cli.Command {
	amount := func(required bool) cli.Flag {
		return &cli.StringFlag{Name: "amount", Required: required, Usage: "Amount in `ETH`, such as 0.5"}
	}
	to := &cli.StringFlag{Name: "to", Usage: "`ADDRESS` of the recipient (default: your account)"}
	command := func(name, usage, description string, act bridgeAction, flags ...cli.Flag) *cli.Command {
		return &cli.Command{
			Name:        name,
			Usage:       usage,
			Description: description + "\n" + bridgeDryRun,
			Flags:       append(flags, bridgeFlags()...),
			Action:      withExitCode(func(c *cli.Context) error { return runBridgeCommand(c, act) }),
		}
	}
	return []*cli.Command{
		command("deposit", "Move ETH from Ethereum to the rollup",
			"The ETH arrives once Ethereum has finalized the deposit.", depositToRollup, amount(true), to),
		command("force", "Execute a rollup transaction that the sequencer censors",
			"Sends a transfer, or a transaction that you have signed, through the inbox on Ethereum.",
			forceOnRollup, amount(false), to,
			&cli.StringFlag{Name: "transaction", Usage: "Signed transaction in `HEX`, as for eth_sendRawTransaction"}),
		command("withdraw", "Move ETH from the rollup to Ethereum",
			"Checks that the bridge can pay, burns the ETH on the rollup, waits for an accepted state root and its "+
				"exit delay, and claims the ETH on Ethereum. If the command is interrupted, run it again, or use "+
				"--id from any machine.", withdrawFromRollup, amount(false), to,
			&cli.StringFlag{Name: "id", Usage: "Finish the withdrawal with this `ID`, or settle an earlier 'rollup " +
				"move' on Ethereum"}),
		command("move", "Move ETH to a partner rollup", "The ETH arrives in the partner's block of the same number.",
			moveToPartner, amount(true), to,
			&cli.Uint64Flag{Name: "to-chain", Required: true, Usage: "Chain id of the partner rollup that receives " +
				"the ETH"}),
		attestCommand(),
		attestersCommand(),
		{
			Name:   "status",
			Usage:  "Show a rollup's parameters and its node's progress",
			Flags:  []cli.Flag{rollupRPCFlag(), jsonFlag()},
			Action: withExitCode(showRollup),
		},
	}
}

func rollupRPCFlag() cli.Flag {
	return &cli.StringFlag{Name: "rpc", Value: "http://127.0.0.1:8645", Usage: "JSON-RPC `URL` of a rollup node"}
}

func bridgeFlags() []cli.Flag {
	return slices.Concat([]cli.Flag{rollupRPCFlag(), rollupL1Flag(),
		&cli.PathFlag{Name: "ecdsa-keystore", Usage: "Keystore `FILE` of the account that pays"},
		&cli.PathFlag{Name: "ecdsa-password-file", Usage: "`FILE` with the keystore's password (default: prompt)"},
		jsonFlag()}, planFlags(), signerFlags())
}

func showRollup(c *cli.Context) error {
	node, err := ethdial.Client(c.Context, c.String("rpc"))
	if err != nil {
		return fmt.Errorf("--rpc: %w", err)
	}
	defer node.Close()
	b, err := rollup.OpenBridge(c.Context, node, nil)
	if err != nil {
		return err
	}
	s := b.Status
	return showClient(c, s, "chain %d in namespace %d, contract %s on chain %d, partners %d\n"+
		"block %d, final on Ethereum up to %d\nsequencer height %d, final on Ethereum up to %d\n%s",
		s.ChainID, s.Namespace, s.Contract, s.L1Chain, s.Partners, s.Block, s.Finalized, s.Height, s.Checkpoint,
		s.Summary())
}

// transferFlags returns --to and --amount.
func transferFlags(c *cli.Context, s *bridge.Session) (to common.Address, wei *big.Int, err error) {
	if wei, err = ethers(c, "amount"); err != nil {
		return to, nil, err
	}
	if printsCalldata(c) && c.String("to") == "" {
		return to, nil, errors.New("--to is required with --calldata and --safe-file, because a multisig may not " +
			"control its own address on the other chain")
	}
	to, err = addressFlag(c, "to", s.Signer.Address)
	return to, wei, err
}

func depositToRollup(c *cli.Context, s *bridge.Session) error {
	to, wei, err := transferFlags(c, s)
	if err != nil {
		return err
	}
	return s.Deposit(c.Context, to, wei)
}

func forceOnRollup(c *cli.Context, s *bridge.Session) error {
	if text := c.String("transaction"); text != "" {
		tx := new(gethtypes.Transaction)
		if err := tx.UnmarshalBinary(common.FromHex(text)); err != nil {
			return fmt.Errorf("--transaction: %w", err)
		}
		return s.Force(c.Context, tx)
	}
	if printsCalldata(c) {
		return errors.New("--transaction is required with --calldata and --safe-file, because an export does not " +
			"sign the transfer")
	}
	if c.String("amount") == "" {
		return errors.New("either --amount or --transaction is required")
	}
	to, wei, err := transferFlags(c, s)
	if err != nil {
		return err
	}
	return s.ForceTransfer(c.Context, to, wei)
}

func withdrawFromRollup(c *cli.Context, s *bridge.Session) error {
	text := c.String("id")
	if (text == "") == (c.String("amount") == "") {
		return errors.New("use either --amount to start a withdrawal, or --id to complete an earlier one")
	}
	if text != "" {
		id, err := parse.Integer(text)
		if err != nil {
			return fmt.Errorf("--id: %w", err)
		}
		if id.Sign() < 0 {
			return fmt.Errorf("--id: %q is not a valid number", text)
		}
		return s.CompleteWithdrawal(c.Context, id)
	}
	to, wei, err := transferFlags(c, s)
	if err != nil {
		return err
	}
	return s.Withdraw(c.Context, to, wei)
}

func moveToPartner(c *cli.Context, s *bridge.Session) error {
	to, wei, err := transferFlags(c, s)
	if err != nil {
		return err
	}
	return s.Move(c.Context, c.Uint64("to-chain"), to, wei)
}

// runBridgeCommand connects to the rollup and to Ethereum, runs the action, and prints its result.
func runBridgeCommand(c *cli.Context, act bridgeAction) error {
	wallet, node, err := openOnRollup(c)
	if err != nil {
		return err
	}
	defer node.Close()
	s := newBridgeSession(c, wallet)
	if s.Bridge, err = rollup.OpenBridge(c.Context, node, nil); err != nil {
		return err
	}
	status := s.Bridge.Status
	if s.OnRollup, err = newAccount(c, node, wallet, status.Contract.Hex()); err != nil {
		return err
	}
	if c.Command.Name != "move" {
		l1, err := dialL1Of(c, status)
		if err != nil {
			return err
		}
		defer l1.Close()
		if s.Bridge, err = rollup.OpenBridge(c.Context, node, l1); err != nil {
			return err
		}
		if s.Contract, err = bridge.OpenContractOf(c.Context, s.Bridge); err != nil {
			return err
		}
		if s.OnL1, err = newAccount(c, l1, wallet, status.Contract.Hex()); err != nil {
			return err
		}
	}
	if err := act(c, s); err != nil {
		return revert.Explain(err)
	}
	return reportBridge(c, s)
}

func newBridgeSession(c *cli.Context, wallet enroll.Wallet) *bridge.Session {
	return &bridge.Session{
		Signer: poster.Signer{Address: wallet.Address, Sign: wallet.Sign},
		Note:   noteLines(c),
	}
}

// dialL1Of connects to the endpoints in --l1-rpc that serve a rollup's L1.
func dialL1Of(c *cli.Context, status *rollup.Status) (*ethclient.Client, error) {
	if status.Contract == (common.Address{}) {
		return nil, errors.New("this rollup has no contract on Ethereum")
	}
	return dialBridgeL1(c, status.L1Chain)
}

func dialBridgeL1(c *cli.Context, chainID uint64) (*ethclient.Client, error) {
	l1, warnings, err := enroll.Dial(c.Context, c.StringSlice("l1-rpc"), chainID)
	if err != nil {
		return nil, fmt.Errorf("--l1-rpc: %w", err)
	}
	for _, w := range warnings {
		note(c, "skipping an endpoint: %v\n", w)
	}
	return l1, nil
}

func reportBridge(c *cli.Context, s *bridge.Session) error {
	r := s.Report()
	if s.Result.Status != nil {
		r.Summary += describeAttesters(s.Result.Status)
	}
	return reportPlan(c, r)
}
