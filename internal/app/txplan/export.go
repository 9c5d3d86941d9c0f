package txplan

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/internal/app/txplan/safe"
)

// Calldata lists, in order, the transactions for an external wallet to send. Numbers that can be large are encoded as
// strings.
type Calldata struct {
	ChainID      string         `json:"chain_id"`
	From         common.Address `json:"from"`
	Transactions []Transaction  `json:"transactions"`
}

// Transaction is one call for an external wallet.
type Transaction struct {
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

// export prints the plan's transactions for an external wallet, and writes the files for a Safe multisig.
func (o Output) export(ctx context.Context, r Report) error {
	calls, err := o.calldata(ctx, r)
	if err != nil {
		return err
	}
	if r.Summary != "" {
		o.Note(strings.TrimSpace(r.Summary))
	}
	if o.SafeFile != "" {
		if err := o.writeSafe(calls); err != nil {
			return err
		}
	}
	switch {
	case o.JSON:
		err = o.printJSON(calls)
	case len(calls.Transactions) == 0:
		err = o.printLines(cmp.Or(r.Nothing, "There is nothing to send."))
	default:
		err = o.printLines(calls.text())
	}
	if slices.ContainsFunc(r.Steps, func(s Step) bool { return s.Wait != nil }) {
		o.Note("Run the same command again at any time to see the remaining transactions.")
	}
	if r.Next != "" && len(calls.Transactions) > 0 {
		o.Note(r.Next)
	}
	return err
}

func (o Output) calldata(ctx context.Context, r Report) (Calldata, error) {
	chainID, err := r.Chain.ChainID(ctx)
	if err != nil {
		return Calldata{}, fmt.Errorf("read the chain ID: %w", err)
	}
	out := Calldata{ChainID: chainID.String(), From: r.From, Transactions: []Transaction{}}
	var wait Wait
	for _, s := range r.Steps {
		if s.Wait != nil {
			wait.Blocks, wait.Seconds = wait.Blocks+s.Wait.Blocks, wait.Seconds+s.Wait.Seconds
			continue
		}
		if s.To == nil {
			return Calldata{}, fmt.Errorf("cannot export the step %q, because it creates a contract", s.Text)
		}
		out.Transactions = append(out.Transactions, Transaction{
			Step:        cmp.Or(s.Kind, o.Command[strings.LastIndexByte(o.Command, ' ')+1:]),
			Text:        s.Text,
			To:          *s.To,
			Value:       cmp.Or(s.Value, common.Big0).String(),
			Data:        s.Data,
			WaitBlocks:  wait.Blocks,
			WaitSeconds: wait.Seconds,
			Gas:         s.Gas,
		})
		wait = Wait{}
	}
	return out, nil
}

func (calls Calldata) text() string {
	b := new(strings.Builder)
	fmt.Fprintf(b, "Send these transactions from %s on chain %s, in this order:\n", calls.From, calls.ChainID)
	for i, t := range calls.Transactions {
		if t.WaitBlocks > 0 {
			fmt.Fprintf(b, "\nwait %d blocks%s\n", t.WaitBlocks, About(t.WaitSeconds))
		}
		fmt.Fprintf(b, "\n%d. %s\n   to     %s\n   value  %s\n   data   %s\n", i+1, t.Text, t.To, t.Value, t.Data)
	}
	return b.String()
}

// writeSafe writes batch files for a Safe multisig, with the calls that come before the first waiting period. The first
// batch goes to SafeFile, and further ones to numbered files next to it. It removes the files of an earlier run,
// which could otherwise be executed again.
func (o Output) writeSafe(calls Calldata) error {
	path := o.SafeFile
	removed, err := safe.RemoveFiles(path)
	if err != nil {
		return err
	}
	ready := calls.Transactions
	if i := slices.IndexFunc(ready, func(t Transaction) bool { return t.WaitBlocks > 0 }); i >= 0 {
		o.notef("%s has the first %d transactions: the next one has to wait %d blocks after them, run the command "+
			"again then", path, i, ready[i].WaitBlocks)
		ready = ready[:i]
	}
	var list []safe.Call
	for _, t := range ready {
		list = append(list, safe.Call{Text: t.Text, To: t.To, Value: t.Value, Data: t.Data, Gas: t.Gas})
	}
	batches := safe.Split(list)
	if len(batches) == 0 && removed > 0 {
		o.notef("removed %s, which was left from an earlier run", path)
	}
	for i, batch := range batches {
		file := safe.FileName(path, i)
		if err := safe.Write(file, o.Command, calls.ChainID, calls.From, batch); err != nil {
			return fmt.Errorf("write the file for Safe: %w", err)
		}
		if len(batches) > 1 {
			o.notef("batch %d of %d, with %d transactions: %s", i+1, len(batches), len(batch), file)
		}
	}
	if len(batches) > 1 {
		o.notef("The transactions do not fit in one batch. Execute the files in this order.")
	}
	return nil
}

func (o Output) notef(format string, args ...any) { o.Note(fmt.Sprintf(format, args...)) }
