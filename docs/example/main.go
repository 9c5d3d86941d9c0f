// Command example shows how a rollup uses the sequencer. It submits a transaction, waits until it is final, and then
// reads its namespace starting with that block. Everything that it reads is verified against the stake table in
// table.json. docs/rollups/clients.md explains how to run it.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := rollup(ctx, "http://127.0.0.1:8770", "table.json", os.Stdout); err != nil && ctx.Err() == nil {
		log.Fatal(err)
	}
}

// show prints the transactions of each block of the namespace. Any transaction can be ordered more than once, so a
// rollup that executes them must discard duplicates, for example by nonce.
func show(out io.Writer) func(*client.Namespace) error {
	return func(block *client.Namespace) error {
		for _, tx := range block.Transactions {
			if _, err := fmt.Fprintf(out, "height %d: %s\n", block.Height, tx.Data); err != nil {
				return err
			}
		}
		return nil
	}
}

func rollup(ctx context.Context, url, table string, out io.Writer) error {
	nodes, err := client.New([]string{url}) // list several URLs in case a node is down, behind or dishonest
	if err != nil {
		return err
	}
	verifier, err := client.TrustFile(table)
	if err != nil {
		return err
	}
	tx, err := nodes.Submit(ctx, 42, []byte("hello"))
	if err != nil {
		return err
	}
	found, err := nodes.Decided(ctx, tx, 10*time.Second) // the node reports the block; Follow verifies it
	if err != nil {
		return err
	}
	return nodes.Follow(ctx, verifier, types.Height(found.BlockHeight), 42, show(out))
}
