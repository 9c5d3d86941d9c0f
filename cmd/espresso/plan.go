package main

import (
	"fmt"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

// planFlags returns the flags that choose between a dry run, sending, and an export for another wallet. A command that
// creates contracts only has the first two.
func planFlags() []cli.Flag {
	return append([]cli.Flag{dryRunFlag(), broadcastFlag()}, calldataFlags()...)
}

func dryRunFlag() cli.Flag {
	return &cli.BoolFlag{Name: "dry-run", Usage: "Only show what would be done; this is the default, and overrides " +
		"--broadcast"}
}

func broadcastFlag() cli.Flag {
	return &cli.BoolFlag{Name: "broadcast", Usage: "Send the transactions; without this flag, the command is a dry run"}
}

func calldataFlags() []cli.Flag {
	return []cli.Flag{
		&cli.BoolFlag{Name: "calldata",
			Usage: "Print the target, value and data of each transaction, for a multisig or a hardware wallet"},
		&cli.PathFlag{Name: "safe-file",
			Usage: "Also write the transactions that can be sent immediately to a `FILE` for Safe's Transaction " +
				"Builder. " +
				"Large batches are split into several files, and the files of an earlier run are removed"},
	}
}

func broadcast(c *cli.Context) bool { return c.Bool("broadcast") && !c.Bool("dry-run") }

// printsCalldata reports whether the command prints its transactions for an external wallet instead of sending them.
func printsCalldata(c *cli.Context) bool { return c.Bool("calldata") || c.Path("safe-file") != "" }

// newAccount returns the wallet's account on a chain, which runs a command's plan. The parameter contracts identifies
// the contracts that the command calls, as in newSenderFor.
func newAccount(c *cli.Context, chain *ethclient.Client, wallet enroll.Wallet,
	contracts string) (txplan.Account, error) {
	sender, err := newSenderFor(c, chain, wallet, contracts)
	return txplan.Account{
		Chain:   chain,
		Address: wallet.Address,
		Sender:  sender,
		Export:  printsCalldata(c),
		Note:    noteLines(c),
	}, err
}

// openAccountOn is like newAccount, for the wallet that the flags select.
func openAccountOn(c *cli.Context, chain *ethclient.Client, contracts string) (txplan.Account, error) {
	wallet, err := openWallet(c, broadcast(c))
	if err != nil {
		return txplan.Account{}, err
	}
	return newAccount(c, chain, wallet, contracts)
}

// noteLines returns a function that prints a line to standard error.
func noteLines(c *cli.Context) func(string) {
	return func(line string) { note(c, "%s\n", line) }
}

// reportPlan prints a plan in the form that the flags select.
func reportPlan(c *cli.Context, r txplan.Report) error {
	return txplan.Output{
		Command:  c.Command.HelpName,
		Sent:     broadcast(c),
		Export:   printsCalldata(c),
		JSON:     c.Bool("json"),
		SafeFile: c.Path("safe-file"),
		Writer:   c.App.Writer,
		Note:     noteLines(c),
	}.Print(c.Context, r)
}

// callResult is the JSON output of the commands that make one contract call.
type callResult struct {
	Sent  bool           `json:"sent"`
	To    common.Address `json:"to"`
	Value *hexutil.Big   `json:"value"`
	Data  hexutil.Bytes  `json:"data"`
	Gas   uint64         `json:"gas"`
	Tx    *common.Hash   `json:"tx,omitempty"`
	Block uint64         `json:"block,omitempty"`
}

// runCall runs a plan of one contract call, and prints it. request reads the flags for the account that sends.
func runCall(c *cli.Context, chain *ethclient.Client, contracts string,
	request func(f *flagReader, from common.Address) txplan.Request) error {
	on, err := openAccountOn(c, chain, contracts)
	if err != nil {
		return err
	}
	f := &flagReader{c: c}
	r := request(f, on.Address)
	if f.err != nil {
		return f.err
	}
	call, err := on.RunOne(c.Context, r)
	if err != nil {
		return err
	}
	out := callResult{Sent: broadcast(c), To: call.To, Value: call.Value, Data: call.Data, Gas: call.Gas}
	if out.Sent {
		out.Tx, out.Block = &call.Receipt.TxHash, call.Receipt.BlockNumber.Uint64()
	}
	return reportPlan(c, txplan.Report{
		Chain: chain,
		From:  on.Address,
		Steps: []txplan.Step{call.Step()},
		JSON:  out,
		Done:  fmt.Sprintf("done in block %d with %d gas", out.Block, out.Gas),
	})
}
