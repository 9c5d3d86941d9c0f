package main

import (
	"errors"
	"fmt"
	"math/big"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/rollup"
)

// bridgeCommands move ether and transactions between Ethereum, the rollup and its partners.
func bridgeCommands() []*cli.Command {
	amount := func(required bool) cli.Flag {
		return &cli.StringFlag{Name: "amount", Required: required, Usage: "ETH, e.g. 0.5"}
	}
	to := &cli.StringFlag{Name: "to", Usage: "who gets it (default: the own account)"}
	command := func(name, usage, more string, act func(*crossing) error, flags ...cli.Flag) *cli.Command {
		return &cli.Command{Name: name, Usage: usage, Flags: append(flags, bridgeFlags()...),
			Description: "A dry run unless --broadcast is given: it is simulated, and its gas is shown. " + more,
			Action:      refusing(func(c *cli.Context) error { return cross(c, act) })}
	}
	return []*cli.Command{
		command("deposit", "bring ether from Ethereum to the rollup", "It arrives when Ethereum has finalized it.",
			(*crossing).deposit, amount(true), to),
		command("force", "execute a transaction on the rollup that the sequencer leaves out",
			"It goes to the inbox on Ethereum, as a transfer or as it was signed.",
			(*crossing).force, amount(false), to,
			&cli.StringFlag{Name: "transaction", Usage: "signed, in `HEX`, as for eth_sendRawTransaction"}),
		command("withdraw", "bring ether from the rollup to Ethereum",
			"It waits for the operators' word on the rollup's state, and for the exit delay. "+
				"If it is interrupted, run the same command again, or use --id from any machine.",
			(*crossing).withdraw, amount(false), to,
			&cli.StringFlag{Name: "id", Usage: "number of ether that left the rollup before"}),
		command("move", "bring ether to a partner of the rollup, within a block", "",
			(*crossing).move, amount(true), to,
			&cli.Uint64Flag{Name: "to-chain", Required: true, Usage: "chain id of the partner"}),
		command("attest", "give an operator's word on the rollup's state, so that ether can leave",
			"The state is that of your own node's last block that is final on Ethereum. Run the node yourself: "+
				"a wrong word lets others take what is not theirs.", (*crossing).attest,
			&cli.StringFlag{Name: "operator", Usage: "for whom (default: the own account)"},
			&cli.DurationFlag{Name: "every", Usage: "again and again, until interrupted"}, listenFlag()),
		{Name: "status", Usage: "what a rollup is, and how far its node has come", Action: refusing(showRollup),
			Flags: []cli.Flag{rollupRPCFlag(), jsonFlag()}},
	}
}

func rollupRPCFlag() cli.Flag {
	return &cli.StringFlag{Name: "rpc", Value: "http://127.0.0.1:8645", Usage: "JSON-RPC of a rollup node"}
}

func bridgeFlags() []cli.Flag {
	return append([]cli.Flag{rollupRPCFlag(),
		&cli.StringFlag{Name: "l1-rpc", Value: "http://127.0.0.1:8545",
			Usage: "Ethereum JSON-RPC `URL`; separate several with commas to fail over between them"},
		&cli.PathFlag{Name: "ecdsa-keystore", Usage: "the account that pays"},
		&cli.PathFlag{Name: "ecdsa-password-file", Usage: "its password (default: ask)"},
		jsonFlag(), dryRunFlag(), broadcastFlag()}, signerFlags()...)
}

func showRollup(c *cli.Context) error {
	node, err := ethclient.DialContext(c.Context, c.String("rpc"))
	if err != nil {
		return fmt.Errorf("--rpc: %w", err)
	}
	defer node.Close()
	b, err := rollup.OpenBridge(c.Context, node, nil)
	if err != nil {
		return err
	}
	s := b.Status
	source := "the sequencer"
	if s.Silent {
		source = "Ethereum alone: no checkpoint of the sequencer came for long"
	}
	return showClient(c, s, "chain %d in namespace %d, contract %s on chain %d, partners %d\n"+
		"block %d, final on Ethereum up to %d\nsequencer height %d, final on Ethereum up to %d\nblocks come from %s",
		s.ChainID, s.Namespace, s.Contract, s.L1Chain, s.Partners, s.Block, s.Finalized, s.Height, s.Checkpoint, source)
}

// crossing is one of these commands at work.
type crossing struct {
	*rollup.Bridge
	*cli.Context
	wallet enroll.Wallet
	// The wallet's account on each chain. onL1 is not set for a command that stays on the rollup.
	onRollup, onL1 payer
	out            crossingResult
}

// crossingResult is what they print.
type crossingResult struct {
	Sent  bool           `json:"sent"`
	From  common.Address `json:"from"`
	To    common.Address `json:"to"` // the contract that is called
	Value *hexutil.Big   `json:"value"`
	Gas   uint64         `json:"gas"` // simulated unless sent
	ID    *hexutil.Big   `json:"id,omitempty"`
	Steps []crossingStep `json:"steps"`
}

// crossingStep is something that was waited for.
type crossingStep struct {
	What  string       `json:"what"`
	Block uint64       `json:"block"`
	Tx    *common.Hash `json:"tx,omitempty"`
	Ms    int64        `json:"took_ms"`
}

func cross(c *cli.Context, act func(*crossing) error) error {
	wallet, node, err := openOnRollup(c)
	if err != nil {
		return err
	}
	defer node.Close()
	x := &crossing{Context: c, wallet: wallet, out: crossingResult{From: wallet.Address, Steps: []crossingStep{}}}
	if x.Bridge, err = rollup.OpenBridge(c.Context, node, nil); err != nil {
		return err
	}
	if x.onRollup, err = newPayer(c, node, wallet, x.Status.Contract.Hex()); err != nil {
		return err
	}
	if c.Command.Name != "move" {
		l1, err := x.connectL1()
		if err != nil {
			return err
		}
		defer l1.Close()
	}
	if err := act(x); err != nil {
		return revert.Explain(err)
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, x.out)
	}
	if !x.out.Sent {
		_, err = fmt.Fprintf(c.App.Writer, "to %s with %s ETH, gas %d (simulated)\n"+
			"Nothing was sent. Add --broadcast to do it.\n",
			x.out.To, enroll.FormatUnits(x.out.Value.ToInt(), 18), x.out.Gas)
		return err
	}
	for _, s := range x.out.Steps {
		if _, err := fmt.Fprintf(c.App.Writer, "%-36s block %-9d %8.1f s\n", s.What, s.Block,
			float64(s.Ms)/1000); err != nil {
			return err
		}
	}
	return nil
}

// wait shows what is waited for, and keeps how long that took.
func (x *crossing) wait(what string, wait func() (block uint64, err error)) error {
	note(x.Context, "%s …\n", what)
	began := time.Now()
	block, err := wait()
	if err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	x.out.Steps = append(x.out.Steps, crossingStep{What: what, Block: block, Ms: time.Since(began).Milliseconds()})
	return nil
}

// connectL1 adds Ethereum to the bridge. The caller closes the client.
func (x *crossing) connectL1() (*ethclient.Client, error) {
	if x.Status.Contract == (common.Address{}) {
		return nil, errors.New("this rollup has no contract on Ethereum")
	}
	l1, warnings, err := enroll.Dial(x.Context.Context, strings.Split(x.String("l1-rpc"), ","), x.Status.L1Chain)
	if err != nil {
		return nil, fmt.Errorf("--l1-rpc: %w", err)
	}
	for _, w := range warnings {
		note(x.Context, "left out: %v\n", w)
	}
	if x.Bridge, err = rollup.OpenBridge(x.Context.Context, x.Node, l1); err == nil {
		x.onL1, err = newPayer(x.Context, l1, x.wallet, x.Status.Contract.Hex())
	}
	if err != nil {
		l1.Close()
		return nil, err
	}
	return l1, nil
}

// send simulates a call, and with --broadcast sends it and waits for its block. The receipt is nil in a dry run.
func (x *crossing) send(what string, on payer, value *big.Int, encode encoder) (*gethtypes.Receipt, error) {
	return x.sendNamed(what, what, on, value, encode)
}

// sendNamed is send for a call whose name in the journal differs from its description.
func (x *crossing) sendNamed(name, what string, on payer, value *big.Int,
	encode encoder) (receipt *gethtypes.Receipt, err error) {
	call, err := on.plan(x.Context.Context, name, func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		opts.Value = value
		return encode(opts)
	})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", what, err)
	}
	x.out.To, x.out.Value, x.out.Gas, x.out.Sent = call.To, call.Value, call.Gas, broadcast(x.Context)
	if !x.out.Sent {
		return nil, nil //nolint:nilnil // a dry run has no receipt
	}
	err = x.wait(what, func() (uint64, error) {
		if receipt, err = on.send(x.Context.Context, call, nil); err != nil {
			return 0, err
		}
		return receipt.BlockNumber.Uint64(), nil
	})
	if err == nil {
		x.out.Steps[len(x.out.Steps)-1].Tx, x.out.Gas = &receipt.TxHash, receipt.GasUsed
	}
	return receipt, err
}
