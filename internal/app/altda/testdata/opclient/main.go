// Command opclient calls an alt-DA server with Optimism's own client, set up as in op-batcher and op-node.
// It is a separate module, because Optimism replaces go-ethereum with its fork.
//
//	opclient URL put < input           prints the commitment in hex, as op-batcher posts it to Ethereum
//	opclient URL put-keccak < input    does the same without --altda.da-service
//	opclient URL get < commitment      prints the input, and exits with 4 if the client reports ErrNotFound
package main

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"

	altda "github.com/ethereum-optimism/optimism/op-alt-da"
)

func main() {
	if err := run(context.Background(), os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		if errors.Is(err, altda.ErrNotFound) {
			os.Exit(4)
		}
		os.Exit(1)
	}
}

func run(ctx context.Context, url, action string) error {
	in, err := io.ReadAll(os.Stdin)
	if err != nil {
		return err
	}
	cfg := altda.CLIConfig{Enabled: true, DAServerURL: url, VerifyOnRead: true, GenericDA: action != "put-keccak"}
	client := cfg.NewDAClient()
	if action != "get" {
		commitment, err := client.SetInput(ctx, in)
		if err != nil {
			return err
		}
		_, err = fmt.Printf("%x", commitment.TxData())
		return err
	}
	txData, err := hex.DecodeString(string(in))
	if err != nil || len(txData) == 0 {
		return errors.New("expected a commitment in hex on standard input")
	}
	commitment, err := altda.DecodeCommitmentData(txData[1:]) // op-node strips the derivation version
	if err != nil {
		return err
	}
	input, err := client.GetInput(ctx, commitment)
	if err != nil {
		return err
	}
	_, err = os.Stdout.Write(input)
	return err
}
