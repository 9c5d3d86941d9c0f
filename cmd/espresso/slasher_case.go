package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/offense"
	"github.com/espresso-avs/espresso/internal/configfile/parse"
	"github.com/espresso-avs/espresso/slashing/evidence"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// readEvidence decodes the evidence file that the command's only argument names.
func readEvidence(c *cli.Context) (p offense.Proof, err error) {
	if c.NArg() != 1 {
		return p, errors.New("expected one argument: a file with evidence in hex, or - for standard input")
	}
	var text []byte
	path, err := parse.Path(c.Args().First())
	if err != nil {
		return p, err
	}
	if path == "-" {
		text, err = io.ReadAll(io.LimitReader(c.App.Reader, 4*evidence.MaxJointBytes))
	} else {
		text, err = os.ReadFile(path)
	}
	if err != nil {
		return p, fmt.Errorf("read evidence: %w", err)
	}
	return offense.Decode(text)
}

func printCase(c *cli.Context, v *offense.Case) error {
	if c.Bool("json") {
		return json.NewEncoder(c.App.Writer).Encode(v)
	}
	_, err := fmt.Fprintf(c.App.Writer, "case %s\n%s at slot %s by\n", v.ID, v.Offence, v.Slot)
	for _, o := range v.Operators {
		if err == nil {
			_, err = fmt.Fprintf(c.App.Writer, "  operator %s\n", o)
		}
	}
	if err == nil && v.Detail != "" {
		_, err = fmt.Fprintln(c.App.Writer, v.Detail)
	}
	return err
}

// withVerifiedFile reads and verifies the evidence file of the command's argument, and passes the result to then.
// If submit is set, it converts the evidence to the form that the contract verifies.
func withVerifiedFile(c *cli.Context, submit bool,
	then func(*slasher.Config, *daemon.Ethereum, offense.Proof, *offense.Case) error) error {
	p, err := readEvidence(c)
	if err != nil {
		return err
	}
	if submit {
		p = p.ForContract()
	}
	cfg, eth, err := openSlasher(c)
	if err != nil {
		return err
	}
	defer eth.Close()
	j, err := offense.Verify(c.Context, cfg, eth, p)
	if err != nil {
		return err
	}
	return then(cfg, eth, p, j)
}

func verifyEvidence(c *cli.Context) error {
	return withVerifiedFile(c, false, func(_ *slasher.Config, _ *daemon.Ethereum, _ offense.Proof,
		j *offense.Case) error {
		return printCase(c, j)
	})
}

func submitEvidence(c *cli.Context) error {
	return withVerifiedFile(c, true, func(cfg *slasher.Config, eth *daemon.Ethereum, p offense.Proof,
		j *offense.Case) error {
		if broadcast(c) {
			if err := offense.Submit(c.Context, cfg, eth, p, j); err != nil {
				return err
			}
			return printCase(c, j)
		}
		if p.Single == nil {
			j.Detail = "The evidence is valid. Nothing was sent or simulated, because multi-operator evidence takes " +
				"several transactions. Add --broadcast to send them."
			return printCase(c, j)
		}
		if err := slasher.SimulateCall(c.Context, eth.Client, eth.Contracts(), j.Calldata); err != nil {
			return fmt.Errorf("the slasher contract would revert: %w", err)
		}
		j.Detail = "The contract would slash the operator. Nothing was sent. Add --broadcast to do it."
		return printCase(c, j)
	})
}
