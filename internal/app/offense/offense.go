// Package offense verifies and submits one piece of evidence, for `espresso slasher verify` and `submit`.
package offense

import (
	"context"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// Proof is the content of an evidence file. Exactly one field is set: Single for evidence against one operator, or
// Joint for multi-operator evidence.
type Proof struct {
	Single *evidence.Evidence
	Joint  *evidence.Joint
}

// Decode parses evidence that is encoded as hex.
func Decode(text []byte) (p Proof, err error) {
	raw, err := operatorapi.Hex(string(text))
	if err != nil {
		return p, fmt.Errorf("read evidence: %w", err)
	}
	if evidence.IsJoint(raw) {
		if p.Joint, err = evidence.DecodeJoint(raw); err == nil && !p.Joint.ForkTable.IsZero() {
			p.Joint = p.Joint.Ordinary() // The slasher weighs the offenders itself.
		}
	} else {
		p.Single, err = evidence.Decode(raw)
	}
	return p, err
}

// ForContract returns the evidence in the form that the contract verifies. Nodes list a certificate as evidence against
// each of its signers, but it is submitted against all of them together.
func (p Proof) ForContract() Proof {
	if p.Single == nil || p.Single.Provable() {
		return p
	}
	return Proof{Joint: p.Single.Joint()}
}

// Case describes verified evidence and, after Submit, the result of submitting it.
type Case struct {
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

// Verify verifies p, and identifies the offenders.
func Verify(ctx context.Context, cfg *slasher.Config, eth *daemon.Ethereum, p Proof) (*Case, error) {
	tables, err := slasher.NewStakeTables(slasher.Deps{Domain: eth.Start.Domain, Genesis: eth.Start.Committee,
		Tables: daemon.TableSources(cfg.Nodes()), Contracts: eth.Contracts(), L1: eth.Client})
	if err != nil {
		return nil, err
	}
	d := eth.Start.Domain
	if j := p.Joint; j != nil {
		table, err := tables.VerifyJoint(ctx, j)
		if err != nil {
			return nil, fmt.Errorf("invalid evidence: %w", err)
		}
		out := &Case{ID: j.ID(d), Offence: j.Kind().String(), Slot: j.Slot().String(),
			Detail: "The evidence is valid."}
		for i := range j.Guilty().All() {
			out.Operators = append(out.Operators, table.Member(i).Operator)
		}
		return out, nil
	}
	e := p.Single
	table, err := tables.Verify(ctx, d, e)
	if err != nil {
		if rejected := (*verify.Error)(nil); !errors.As(err, &rejected) {
			return nil, err
		}
		return nil, fmt.Errorf("invalid evidence: %w", err)
	}
	operator := table.Member(e.Operator).Operator
	out := &Case{ID: e.ID(operator), Offence: e.Kind.String(), Operators: []types.Address{operator},
		Slot: e.Slot().String(), Detail: "The evidence is valid."}
	if e.Provable() {
		out.Calldata, err = slasher.Calldata(d, table, e)
	}
	return out, err
}

// Submit sends the evidence p, which Verify has described as j, and runs the slasher until the submission has an
// outcome. It records that outcome in j, and returns an error unless the slashing is final.
func Submit(ctx context.Context, cfg *slasher.Config, eth *daemon.Ethereum, p Proof, j *Case) error {
	ctx, done := context.WithCancel(ctx)
	defer done()
	cfg.Broadcast, eth.OneShot = true, true
	signer, err := daemon.OpenAccount(ctx, &cfg.Account)
	if err != nil {
		return err
	}
	s, err := daemon.NewSlasher(ctx, cfg, eth, signer, func(k cases.Case) {
		if k.ID == j.ID {
			done()
		}
	})
	if err != nil {
		return err
	}
	if p.Joint != nil {
		_, err = s.OfferJoint(ctx, p.Joint)
	} else {
		_, err = s.Offer(ctx, p.Single)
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
	return nil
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
