package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// proof is the content of an evidence file. Exactly one field is set: single for evidence against one operator, or
// joint for multi-operator evidence.
type proof struct {
	single *evidence.Evidence
	joint  *evidence.Joint
}

// readEvidence decodes the evidence file that the command's only argument names.
func readEvidence(c *cli.Context) (p proof, err error) {
	if c.NArg() != 1 {
		return p, errors.New("expected one argument: a file with evidence in hex, or - for standard input")
	}
	var text []byte
	if c.Args().First() == "-" {
		text, err = io.ReadAll(io.LimitReader(c.App.Reader, 4*evidence.MaxJointBytes))
	} else {
		text, err = os.ReadFile(c.Args().First())
	}
	if err != nil {
		return p, fmt.Errorf("read evidence: %w", err)
	}
	raw, err := operatorapi.Hex(string(text))
	if err != nil {
		return p, fmt.Errorf("read evidence: %w", err)
	}
	if evidence.IsJoint(raw) {
		p.joint, err = evidence.DecodeJoint(raw)
	} else {
		p.single, err = evidence.Decode(raw)
	}
	return p, err
}

// verifiedCase is the output of `slasher verify` and `slasher submit`.
type verifiedCase struct {
	ID        types.Hash      `json:"id"`
	Offence   string          `json:"offence"`
	Operators []types.Address `json:"operators"`
	Slot      string          `json:"slot"`
	Calldata  hexutil.Bytes   `json:"calldata,omitempty"`
	Sent      bool            `json:"sent"`
	State     string          `json:"state,omitempty"`
	Detail    string          `json:"detail,omitempty"`
	Tx        *common.Hash    `json:"tx,omitempty"`
}

func (v *verifiedCase) print(c *cli.Context) error {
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

// verifyProof verifies p against the stake tables that L1 confirms, and identifies the offenders.
func verifyProof(ctx context.Context, cfg *slasher.Config, eth *daemon.Ethereum, p proof) (*verifiedCase, error) {
	tables, err := slasher.Tables(eth.Client, eth.Deployment.LightClient, eth.Start.Committee,
		daemon.TableSources(cfg.Nodes()))
	if err != nil {
		return nil, err
	}
	d := eth.Start.Domain
	if j := p.joint; j != nil {
		if err := j.Verify(d, tables.At(ctx)); err != nil {
			return nil, fmt.Errorf("invalid evidence: %w", err)
		}
		out := &verifiedCase{ID: j.ID(d), Offence: j.Kind().String(), Slot: j.Slot().String(),
			Detail: "The evidence is valid."}
		table, err := tables.Committee(ctx, j.Epoch())
		if err != nil {
			return nil, err
		}
		for i := range j.Guilty().All() {
			out.Operators = append(out.Operators, table.Member(i).Operator)
		}
		return out, nil
	}
	e := p.single
	table, err := tables.Committee(ctx, e.Epoch())
	if err != nil {
		return nil, err
	}
	if err := e.Verify(d, table); err != nil {
		return nil, fmt.Errorf("invalid evidence: %w", err)
	}
	operator := table.Member(e.Operator).Operator
	out := &verifiedCase{ID: e.ID(operator), Offence: e.Kind.String(), Operators: []types.Address{operator},
		Slot: e.Slot().String(), Detail: "The evidence is valid."}
	if e.Provable() {
		out.Calldata, err = slasher.Calldata(d, table, e)
	}
	return out, err
}

// withVerifiedFile reads and verifies the evidence file of the command's argument, and passes the result to then.
func withVerifiedFile(c *cli.Context, then func(*slasher.Config, *daemon.Ethereum, proof, *verifiedCase) error) error {
	p, err := readEvidence(c)
	if err != nil {
		return err
	}
	cfg, eth, err := openSlasher(c)
	if err != nil {
		return err
	}
	defer eth.Close()
	j, err := verifyProof(c.Context, cfg, eth, p)
	if err != nil {
		return err
	}
	return then(cfg, eth, p, j)
}

func verifyEvidence(c *cli.Context) error {
	return withVerifiedFile(c, func(_ *slasher.Config, _ *daemon.Ethereum, _ proof,
		j *verifiedCase) error {
		return j.print(c)
	})
}

func submitEvidence(c *cli.Context) error {
	return withVerifiedFile(c, func(cfg *slasher.Config, eth *daemon.Ethereum, p proof, j *verifiedCase) error {
		if c.Bool("broadcast") {
			return broadcastEvidence(c, cfg, eth, p, j)
		}
		if p.joint != nil {
			j.Detail = "The evidence is valid. Nothing was sent or simulated, because multi-operator evidence takes " +
				"several transactions. Add --broadcast to send them."
			return j.print(c)
		}
		if err := slasher.SimulateCall(c.Context, eth.Client, eth.Contracts(), j.Calldata); err != nil {
			return fmt.Errorf("the slasher contract would revert: %w", err)
		}
		j.Detail = "The contract would slash the operator. Nothing was sent. Add --broadcast to do it."
		return j.print(c)
	})
}

// broadcastEvidence submits p and runs the slasher until the case has ended. It returns an error unless the slashing is
// final.
func broadcastEvidence(c *cli.Context, cfg *slasher.Config, eth *daemon.Ethereum, p proof, j *verifiedCase) error {
	ctx, done := context.WithCancel(c.Context)
	defer done()
	cfg.Broadcast, eth.OneShot = true, true
	signer, err := daemon.OpenAccount(c.Context, &cfg.Account)
	if err != nil {
		return err
	}
	s, err := daemon.NewSlasher(ctx, cfg, eth, signer, nil, func(k cases.Case, _ *slasher.Slash) {
		if k.ID == j.ID && k.State.Ended() {
			done()
		}
	})
	if err != nil {
		return err
	}
	if p.joint != nil {
		_, err = s.OfferJoint(ctx, p.joint)
	} else {
		_, err = s.Offer(ctx, p.single)
	}
	if err != nil {
		return err
	}
	known, err := storedCase(cfg, j.ID)
	if err != nil {
		return err
	}
	if !known.State.Ended() {
		if err := s.Run(ctx); err != nil {
			return err
		}
		if known, err = storedCase(cfg, j.ID); err != nil {
			return err
		}
	}
	tx := common.Hash(known.Tx)
	j.Sent, j.State, j.Detail, j.Tx = true, known.State.String(), known.State.String()+": "+known.Detail, &tx
	if known.State != cases.Final {
		return fmt.Errorf("case %s is %s: %s", j.ID, known.State, known.Detail)
	}
	return j.print(c)
}

func storedCase(cfg *slasher.Config, id types.Hash) (cases.Case, error) {
	stored, err := cases.Read(cfg.DocketFile())
	if err != nil {
		return cases.Case{}, err
	}
	for _, k := range stored {
		if k.ID == id {
			return k, nil
		}
	}
	return cases.Case{}, fmt.Errorf("case %s is not stored", id)
}
