package main

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
)

// sendFlags returns the flags of every command that sends an operator's transactions.
func sendFlags() []cli.Flag {
	return append([]cli.Flag{
		&cli.StringFlag{Name: "operator",
			Usage: "`ADDRESS` of the operator, for --calldata or if an admin or appointee sends (default: the " +
				"sending account)"},
		maxFeeFlag(), dryRunFlag(), broadcastFlag(),
	}, calldataFlags()...)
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

// printsCalldata reports whether the command prints its transactions for an external wallet instead of sending them.
func printsCalldata(c *cli.Context) bool { return c.Bool("calldata") || c.Path("safe-file") != "" }

// calldata lists, in order, the transactions for an external wallet to send. Numbers that can be large are encoded as
// strings.
type calldata struct {
	ChainID      string         `json:"chain_id"`
	From         common.Address `json:"from"`
	Transactions []plainCall    `json:"transactions"`
}

type plainCall struct {
	Step  string         `json:"step"`
	Text  string         `json:"text"`
	To    common.Address `json:"to"`
	Value string         `json:"value"` // In wei.
	Data  hexutil.Bytes  `json:"data"`
	// WaitBlocks is the number of blocks to wait after the previous transaction.
	WaitBlocks  uint64 `json:"wait_blocks,omitempty"`
	WaitSeconds uint64 `json:"wait_seconds,omitempty"` // The estimated duration of WaitBlocks.
	// Gas is the simulated gas, or 0 if it is not known. It decides how many calls fit in one batch of a Safe multisig.
	Gas uint64 `json:"-"`
}

func (e *operatorSession) calldata(steps []enroll.Step) calldata {
	out := calldata{ChainID: strconv.FormatUint(e.cfg.Deployment.ChainID, 10), From: e.cfg.Wallet.Address,
		Transactions: []plainCall{}}
	var blocks, seconds uint64
	for _, s := range steps {
		if s.Kind == enroll.Wait {
			blocks, seconds = blocks+s.Blocks, seconds+s.Seconds
			continue
		}
		out.Transactions = append(out.Transactions, plainCall{Step: string(s.Kind), Text: s.Text, To: s.To, Value: "0",
			Data: s.Data, WaitBlocks: blocks, WaitSeconds: seconds, Gas: s.Gas})
		blocks, seconds = 0, 0
	}
	return out
}

// report prints the transactions, or the text in the parameter nothing if there are none. It also writes --safe-file if
// that is set.
func (calls calldata) report(c *cli.Context, nothing string) error {
	if path := c.Path("safe-file"); path != "" {
		if err := calls.writeSafe(c, path); err != nil {
			return err
		}
	}
	switch {
	case c.Bool("json"):
		return printJSON(c.App.Writer, calls)
	case len(calls.Transactions) == 0:
		_, err := fmt.Fprintln(c.App.Writer, nothing)
		return err
	}
	b := new(strings.Builder)
	fmt.Fprintf(b, "Send these transactions from %s on chain %s, in this order:\n", calls.From, calls.ChainID)
	for i, t := range calls.Transactions {
		if t.WaitBlocks > 0 {
			fmt.Fprintf(b, "\nwait %d blocks%s\n", t.WaitBlocks, aboutSeconds(t.WaitSeconds))
		}
		fmt.Fprintf(b, "\n%d. %s\n   to     %s\n   value  %s\n   data   %s\n", i+1, t.Text, t.To, t.Value, t.Data)
	}
	fmt.Fprintln(b, "\nRun the same command again at any time to see the remaining transactions.")
	_, err := io.WriteString(c.App.Writer, b.String())
	return err
}

func aboutSeconds(seconds uint64) string {
	if seconds == 0 {
		return ""
	}
	return ", about " + enroll.About(time.Duration(seconds)*time.Second)
}
