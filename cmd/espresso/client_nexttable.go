package main

import (
	"os"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// twoTableVerifier returns the verifier for a saved proof whose certificate is from the epoch after its block.
func twoTableVerifier(c *cli.Context) (*client.Verifier, error) {
	if !c.IsSet("proof") {
		return nil, clientRefused("--next-table needs --proof")
	}
	t, err := clientTrust(c)
	if err != nil {
		return nil, err
	}
	raw, err := os.ReadFile(c.String("next-table"))
	if err != nil {
		return nil, clientRefused("--next-table: %w", err)
	}
	file, next, err := schema.ParseStakeTable(raw)
	if err != nil {
		return nil, clientRefused("--next-table: %w", err)
	}
	if want := max(t.table.Epoch(), 1) + 1; file.Domain() != t.domain || next.Epoch() != want {
		return nil, clientRefused("--next-table must be the table of epoch %d of the same network", want)
	}
	return client.NewVerifier(t.domain, func(e types.Epoch) (*committee.Committee, error) {
		if e == next.Epoch() {
			return next, nil
		}
		return client.FixedTable(t.table)(e)
	}), nil
}
