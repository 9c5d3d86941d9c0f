package main

import (
	"fmt"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/txplan/safe"
)

// writeSafe writes batch files for a Safe multisig, with the calls that come before the first waiting period. The first
// batch goes to path, and further ones to numbered files next to it. It removes the files of an earlier run, which
// could otherwise be executed again.
func (calls calldata) writeSafe(c *cli.Context, path string) error {
	removed, err := safe.RemoveFiles(path)
	if err != nil {
		return err
	}
	ready := calls.Transactions
	if i := slices.IndexFunc(ready, func(t plainCall) bool { return t.WaitBlocks > 0 }); i >= 0 {
		note(c, "%s has the first %d transactions: the next one has to wait %d blocks after them, run the command "+
			"again then\n", path, i, ready[i].WaitBlocks)
		ready = ready[:i]
	}
	var list []safe.Call
	for _, t := range ready {
		list = append(list, safe.Call{Text: t.Text, To: t.To, Value: t.Value, Data: t.Data, Gas: t.Gas})
	}
	batches := safe.Split(list)
	if len(batches) == 0 && removed > 0 {
		note(c, "removed %s, which was left from an earlier run\n", path)
	}
	for i, batch := range batches {
		file := safe.FileName(path, i)
		if err := safe.Write(file, c.Command.HelpName, calls.ChainID, calls.From, batch); err != nil {
			return fmt.Errorf("write the file for Safe: %w", err)
		}
		if len(batches) > 1 {
			note(c, "batch %d of %d, with %d transactions: %s\n", i+1, len(batches), len(batch), file)
		}
	}
	if len(batches) > 1 {
		note(c, "The transactions do not fit in one batch. Execute the files in this order.\n")
	}
	return nil
}
