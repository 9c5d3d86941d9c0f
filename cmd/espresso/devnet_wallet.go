package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/httpx/ethdial"
	"github.com/espresso-avs/espresso/operator/builders"
)

const walletSignHelp = `Prints a signed transfer, and sends nothing. For a swap between partner rollups,
repeat --rpc, --from and --to for each transfer. The transfers are then tied, and each sender
runs this command with the same list to sign its own one.`

func devnetWalletCommand() *cli.Command {
	nodes := &cli.StringSliceFlag{Name: "rpc", Required: true,
		Usage: "`URL` of a rollup node's port for preconfirmed receipts, once for each transfer"}
	return &cli.Command{
		Name: "wallet", Usage: "Sign and send transactions as a user of a devnet with --market",
		Subcommands: []*cli.Command{{
			Name: "sign", Usage: "Sign a transfer, or one part of a tied swap", Description: walletSignHelp,
			Flags: []cli.Flag{nodes,
				&cli.StringSliceFlag{Name: "from", Required: true, Usage: "`ADDRESS` of a transfer's sender"},
				&cli.StringSliceFlag{Name: "to", Required: true, Usage: "`ADDRESS` of a transfer's recipient"},
				&cli.StringFlag{Name: "amount", Required: true, Usage: "Amount of each transfer, in `ETH`"},
				&cli.PathFlag{Name: "ecdsa-keystore", Required: true, Usage: "Keystore `FILE` of the signing account"},
				&cli.PathFlag{Name: "ecdsa-password-file",
					Usage: "`FILE` with the keystore's password (default: prompt)"},
				jsonFlag()},
			Action: withExitCode(signTransfer),
		}, {
			Name: "send-tie", Usage: "Send tied transactions, and wait for their preconfirmed receipts",
			Flags: []cli.Flag{nodes, jsonFlag(), &cli.StringSliceFlag{Name: "transaction", Required: true,
				Usage: "A signed transaction in `HEX`; repeat the flag in the order of the tie"}},
			Action: withExitCode(sendTie),
		}, {
			Name: "send-bundle", Usage: "Send a builder transactions that must share a block, without a bid",
			Flags: []cli.Flag{jsonFlag(),
				&cli.StringFlag{Name: "url", Required: true, Usage: "`URL` of the builder"},
				&cli.Uint64SliceFlag{Name: "namespace", Required: true, Usage: "Namespace `ID` of a transaction"},
				&cli.StringSliceFlag{Name: "payload", Required: true,
					Usage: "A transaction in 0x-prefixed `HEX`, once for each --namespace"}},
			Action: withExitCode(sendFreeBundle),
		}},
	}
}

// withRollupNodes calls use with a connection for each --rpc. Each of the other flags must be given as often as --rpc.
func withRollupNodes(c *cli.Context, flags []string, use func([]*ethclient.Client) error) error {
	urls := c.StringSlice("rpc")
	for _, name := range flags {
		if given := len(c.StringSlice(name)); given != len(urls) {
			return fmt.Errorf("--%s must be given once for each --rpc: got %d and %d", name, given, len(urls))
		}
	}
	var nodes []*ethclient.Client
	for _, url := range urls {
		node, err := ethdial.Client(c.Context, url)
		if err != nil {
			return fmt.Errorf("--rpc: %w", err)
		}
		defer node.Close()
		nodes = append(nodes, node)
	}
	return use(nodes)
}

func signTransfer(c *cli.Context) error {
	return withRollupNodes(c, []string{"from", "to"}, func(nodes []*ethclient.Client) error {
		amount, err := ethers(c, "amount")
		if err != nil {
			return err
		}
		var transfers []devnet.Transfer
		for i, node := range nodes {
			from, to := c.StringSlice("from")[i], c.StringSlice("to")[i]
			if !common.IsHexAddress(from) || !common.IsHexAddress(to) {
				return fmt.Errorf("--from %q or --to %q is not a valid address", from, to)
			}
			transfers = append(transfers, devnet.Transfer{Node: node, From: common.HexToAddress(from),
				To: common.HexToAddress(to), Amount: amount})
		}
		wallet, err := openKeystore(c, c.Path("ecdsa-keystore"), true)
		if err != nil {
			return err
		}
		signed, err := devnet.SignTransfer(c.Context, wallet, transfers)
		if err != nil {
			return err
		}
		return showClient(c, signed, "%s", signed.Data)
	})
}

func sendTie(c *cli.Context) error {
	return withRollupNodes(c, []string{"transaction"}, func(nodes []*ethclient.Client) error {
		var txs []*gethtypes.Transaction
		for _, text := range c.StringSlice("transaction") {
			tx, err := transactionFlag(text)
			if err != nil {
				return err
			}
			txs = append(txs, tx)
		}
		sent, err := devnet.SendTie(c.Context, nodes, txs)
		if err != nil {
			return err
		}
		return showClient(c, sent, "the %d transactions are preconfirmed for block %s", len(txs),
			sent.Receipts[0].BlockNumber)
	})
}

func sendFreeBundle(c *cli.Context) error {
	namespaces, payloads := c.Uint64Slice("namespace"), c.StringSlice("payload")
	if len(namespaces) != len(payloads) {
		return errors.New("--payload must be given once for each --namespace")
	}
	var bundle builders.Bundle
	for i, text := range payloads {
		data, err := hexutil.Decode(text)
		if err != nil {
			return fmt.Errorf("--payload: %w", err)
		}
		bundle.Transactions = append(bundle.Transactions,
			builders.Transaction{Namespace: types.NamespaceID(namespaces[i]), Payload: data})
	}
	if err := devnet.SendBundle(c.Context, c.String("url"), bundle); err != nil {
		return err
	}
	return showClient(c, map[string]any{"sent": true}, "the builder accepted the bundle")
}

// transactionFlag decodes a value of --transaction.
func transactionFlag(text string) (*gethtypes.Transaction, error) {
	tx := new(gethtypes.Transaction)
	if tx.UnmarshalBinary(common.FromHex(strings.TrimSpace(text))) != nil || !tx.Protected() {
		return nil, errors.New("--transaction is not a signed transaction with a chain id, in hex")
	}
	return tx, nil
}
