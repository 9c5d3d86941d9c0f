package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/rollup"
)

func rollupCommand() *cli.Command {
	return &cli.Command{
		Name:  "rollup",
		Usage: "run a node of an EVM rollup on the sequencer, and move ether on it, in and out",
		Subcommands: append([]*cli.Command{{
			Name: "run", Usage: "derive the rollup's chain and answer Ethereum's JSON-RPC, until interrupted",
			Description: "Anybody may run one; it holds no key and trusts no operator. `espresso devnet --rollup` " +
				"runs one and writes a genesis file.\nWallets, Foundry, Hardhat and ethers work on its address. " +
				"docs/rollups.md has the rules.",
			Flags: []cli.Flag{&cli.PathFlag{Name: "config", Value: "config-files/rollup.yaml",
				Usage: "configuration `FILE`"}},
			Action: refusing(untilStopped(func(c *cli.Context) error {
				return daemon.Rollup(c.Context, c.Path("config"))
			})),
		}, {
			Name: "send", Usage: "send ether to an address on the rollup",
			Description: "A dry run unless --broadcast is given: it shows what the transfer costs at most.",
			Flags: append([]cli.Flag{
				&cli.StringFlag{Name: "rpc", Value: "http://127.0.0.1:8645", Usage: "JSON-RPC of a rollup node"},
				&cli.PathFlag{Name: "ecdsa-keystore", Usage: "the account that pays"},
				&cli.PathFlag{Name: "ecdsa-password-file", Usage: "its password (default: ask)"},
				&cli.StringFlag{Name: "to", Required: true, Usage: "address"},
				&cli.StringFlag{Name: "amount", Required: true, Usage: "ETH, e.g. 0.5"},
				jsonFlag(), dryRunFlag(), broadcastFlag(),
			}, signerFlags()...),
			Action: refusing(sendOnRollup),
		}}, bridgeCommands()...),
	}
}

// rollupTransfer is what `rollup send` prints.
type rollupTransfer struct {
	Sent    bool           `json:"sent"`
	From    common.Address `json:"from"`
	To      common.Address `json:"to"`
	Value   *hexutil.Big   `json:"value"`
	MaxCost *hexutil.Big   `json:"max_cost"` // value and fee
	Tx      *common.Hash   `json:"tx,omitempty"`
	Block   uint64         `json:"block,omitempty"`
}

// openOnRollup is the account that sends, and a node of the rollup.
func openOnRollup(c *cli.Context) (wallet enroll.Wallet, node *ethclient.Client, err error) {
	if wallet, err = openWallet(c, broadcast(c)); err != nil {
		return wallet, nil, err
	}
	if node, err = ethclient.DialContext(c.Context, c.String("rpc")); err != nil {
		return wallet, nil, fmt.Errorf("--rpc: %w", err)
	}
	return wallet, node, nil
}

func sendOnRollup(c *cli.Context) error {
	if !common.IsHexAddress(c.String("to")) {
		return fmt.Errorf("--to: %q is no address: write 0x and 40 hex digits", c.String("to"))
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
	out, err := poster.Plan(c.Context, sender, "transfer", func() (rollupTransfer, error) {
		if err := poster.CheckFunds(c.Context, node, wallet.Address, []poster.Call{{Value: amount}}); err != nil {
			return rollupTransfer{}, err
		}
		tx, err := rollup.NewTransfer(c.Context, node, wallet.Address, to, amount)
		if err != nil {
			return rollupTransfer{}, err
		}
		return rollupTransfer{From: wallet.Address, To: to, Value: (*hexutil.Big)(amount),
			MaxCost: (*hexutil.Big)(tx.Cost())}, nil
	})
	if err != nil {
		return err
	}
	if !broadcast(c) {
		return showClient(c, out, "dry run: %s would pay at most %s wei in all; send it with --broadcast", out.From,
			out.MaxCost.ToInt())
	}
	receipt, err := transfer(c.Context, sender, poster.Call{ID: "transfer", To: &to, Value: amount,
		OnSend: func(tx *gethtypes.Transaction) { out.MaxCost = (*hexutil.Big)(tx.Cost()) }})
	if err != nil {
		return err
	}
	out.Sent, out.Tx, out.Block = true, &receipt.TxHash, receipt.BlockNumber.Uint64()
	return showClient(c, out, "sent %s ETH to %s: transaction %s in block %d", c.String("amount"), out.To, out.Tx,
		out.Block)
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
