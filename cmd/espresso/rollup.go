package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/txplan"
	"github.com/espresso-avs/espresso/internal/httpx/ethdial"
	"github.com/espresso-avs/espresso/rollup"
)

const rollupRunHelp = `Anyone can run a rollup node, and it trusts no operator. It only needs an
Ethereum account to post checkpoints or to submit batches as one of the rollup's submitters.

Wallets, Foundry, Hardhat and ethers can use its JSON-RPC address. 'espresso rollup new' writes a genesis
and a configuration file. See docs/rollups/rollup-node.md.`

func rollupCommand() *cli.Command {
	run := &cli.Command{
		Name:        "run",
		Usage:       "Run a rollup node, which derives the chain and serves Ethereum's JSON-RPC",
		Description: rollupRunHelp,
		Flags: []cli.Flag{
			&cli.PathFlag{Name: "config", Value: "config-files/rollup.yaml", Usage: "Configuration `FILE`"},
		},
		Action: withExitCode(untilStopped(func(c *cli.Context) error {
			return daemon.Rollup(c.Context, serviceConfig(c))
		})),
	}
	send := &cli.Command{
		Name:        "send",
		Usage:       "Send ETH to an address on the rollup",
		Description: "Without --broadcast, the command only prints the maximum cost of the transfer.",
		Flags: slices.Concat([]cli.Flag{
			rollupRPCFlag(),
			&cli.PathFlag{Name: "ecdsa-keystore", Usage: "Keystore `FILE` of the sending account"},
			&cli.PathFlag{Name: "ecdsa-password-file", Usage: "`FILE` with the keystore's password (default: prompt)"},
			&cli.StringFlag{Name: "to", Required: true, Usage: "`ADDRESS` of the recipient"},
			&cli.StringFlag{Name: "amount", Required: true, Usage: "Amount in `ETH`, such as 0.5"},
			jsonFlag(),
		}, planFlags(), signerFlags()),
		Action: withExitCode(sendOnRollup),
	}
	return &cli.Command{
		Name:        "rollup",
		Usage:       "Create an EVM rollup, run its node, and use its bridge",
		Subcommands: append([]*cli.Command{rollupNewCommand(), run, send}, bridgeCommands()...),
	}
}

// rollupTransfer is the JSON output of `rollup send`.
type rollupTransfer struct {
	Sent    bool           `json:"sent"`
	From    common.Address `json:"from"`
	To      common.Address `json:"to"`
	Value   *hexutil.Big   `json:"value"`
	MaxCost *hexutil.Big   `json:"max_cost"` // the value plus the maximum fee
	Tx      *common.Hash   `json:"tx,omitempty"`
	Block   uint64         `json:"block,omitempty"`
}

// openOnRollup opens the sending account and connects to the rollup node. The caller closes the client.
func openOnRollup(c *cli.Context) (wallet enroll.Wallet, node *ethclient.Client, err error) {
	if wallet, err = openWallet(c, broadcast(c)); err != nil {
		return wallet, nil, err
	}
	if node, err = ethdial.Client(c.Context, c.String("rpc")); err != nil {
		return wallet, nil, fmt.Errorf("--rpc: %w", err)
	}
	return wallet, node, nil
}

func sendOnRollup(c *cli.Context) error {
	if !common.IsHexAddress(c.String("to")) {
		return fmt.Errorf("--to: %q is not a valid address: expected 0x and 40 hex digits", c.String("to"))
	}
	amount, err := ethers(c, "amount")
	if err != nil {
		return err
	}
	wallet, node, err := openOnRollup(c)
	if err != nil {
		return err
	}
	defer node.Close()
	sender, err := newSender(c, node, wallet)
	if err != nil {
		return err
	}
	to := common.HexToAddress(c.String("to"))
	step := txplan.Step{Text: "send ETH on the rollup", To: &to, Value: amount, Simulated: true}
	out, err := poster.Plan(c.Context, sender, "transfer", func() (rollupTransfer, error) {
		if err := poster.CheckFunds(c.Context, node, wallet.Address, []poster.Call{{Value: amount}}); err != nil {
			return rollupTransfer{}, err
		}
		tx, err := rollup.NewTransfer(c.Context, node, wallet.Address, to, amount)
		if err != nil {
			return rollupTransfer{}, err
		}
		step.Gas = tx.Gas()
		return rollupTransfer{From: wallet.Address, To: to, Value: (*hexutil.Big)(amount),
			MaxCost: (*hexutil.Big)(tx.Cost())}, nil
	})
	if err != nil {
		return err
	}
	r := txplan.Report{Chain: node, From: wallet.Address, Steps: []txplan.Step{step}, JSON: &out, OneLine: true}
	if !broadcast(c) {
		r.Summary = fmt.Sprintf("%s would pay at most %s ETH including fees.", out.From,
			txplan.Ether(out.MaxCost.ToInt()))
		return reportPlan(c, r)
	}
	receipt, err := transfer(c.Context, sender, poster.Call{ID: "transfer", To: &to, Value: amount,
		OnSend: func(tx *gethtypes.Transaction) { out.MaxCost = (*hexutil.Big)(tx.Cost()) }})
	if err != nil {
		return err
	}
	out.Sent, out.Tx, out.Block = true, &receipt.TxHash, receipt.BlockNumber.Uint64()
	r.Done = fmt.Sprintf("sent %s ETH to %s: transaction %s in block %d", c.String("amount"), out.To, out.Tx, out.Block)
	return reportPlan(c, r)
}

// transfer sends a transfer on the rollup. It retries if the nonce was used, because a rollup node that has just
// started may still be learning of the account's earlier transactions.
func transfer(ctx context.Context, sender *poster.Sender, call poster.Call) (*gethtypes.Receipt, error) {
	const tries = 10
	for try := 1; ; try++ {
		receipts, err := sender.Send(ctx, call)
		if err == nil {
			return receipts[0], nil
		}
		if try == tries || !errors.Is(err, poster.ErrNonceUsed) {
			return nil, err
		}
	}
}
