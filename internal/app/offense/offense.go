// Package offense verifies and submits one piece of evidence, for `espresso slasher verify` and `submit`.
package offense

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// Proof is the content of an evidence file. Exactly one field is set: Single for evidence against one operator, Joint
// for multi-operator evidence, or Finality for a block that may conflict with the operators' chains.
type Proof struct {
	Single   *evidence.Evidence
	Joint    *evidence.Joint
	Finality *types.Checkpoint
}

// Decode parses evidence that is encoded as hex, or the JSON of a proof of finality.
func Decode(text []byte) (p Proof, err error) {
	if bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) {
		var f schema.Finality
		if err = json.Unmarshal(text, &f); err == nil {
			p.Finality, err = f.Checkpoint.Decode()
		}
		if err != nil {
			return p, fmt.Errorf("read the proof of finality: %w", err)
		}
		return p, nil
	}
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

	joints []*evidence.Joint // The multi-operator evidence. A fork can need several pieces, and ID is the first.
}

// Verify verifies p, and identifies the offenders.
func Verify(ctx context.Context, cfg *slasher.Config, eth *daemon.Ethereum, p Proof) (*Case, error) {
	tables, err := slasher.NewStakeTables(slasher.Deps{Domain: eth.Start.Domain, Genesis: eth.Start.Committee,
		Tables: daemon.TableSources(cfg.Nodes()), Contracts: eth.Contracts(), L1: eth.Client})
	if err != nil {
		return nil, err
	}
	d := eth.Start.Domain
	if p.Joint != nil {
		return verifyJoints(ctx, d, tables, p.Joint)
	}
	if p.Finality != nil {
		search := forkSearch{domain: d, tables: tables, proof: p.Finality}
		for _, n := range cfg.Nodes() {
			search.nodes = append(search.nodes, node{slasher.Node{Node: n}})
		}
		forks, err := search.run(ctx)
		if err != nil {
			return nil, err
		}
		return verifyJoints(ctx, d, tables, forks...)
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

// verifyJoints verifies and describes the pieces of one offense.
func verifyJoints(ctx context.Context, d types.Domain, tables *slasher.StakeTables,
	joints ...*evidence.Joint) (*Case, error) {
	out := &Case{ID: joints[0].ID(d), Offence: joints[0].Kind().String(), Slot: joints[0].Slot().String(),
		Detail: "The evidence is valid.", joints: joints}
	var listed types.Bitmap
	for _, j := range joints {
		table, err := tables.VerifyJoint(ctx, j)
		if err != nil {
			return nil, fmt.Errorf("invalid evidence: %w", err)
		}
		for i := range j.Guilty().All() {
			if !listed.Has(i) {
				listed, out.Operators = listed.With(i), append(out.Operators, table.Member(i).Operator)
			}
		}
	}
	return out, nil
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
	ids := []types.Hash{j.ID}
	for _, joint := range j.joints {
		ids = append(ids, joint.ID(eth.Start.Domain))
	}
	s, err := daemon.NewSlasher(ctx, cfg, eth, signer, func(k cases.Case) {
		if !slices.Contains(ids, k.ID) {
			return
		}
		if rest, err := outcome(cfg, ids); k.State != cases.Final || err != nil || rest.State.Ended() {
			done()
		}
	})
	if err != nil {
		return err
	}
	if err := offer(ctx, s, p.Single, j.joints); err != nil {
		return err
	}
	known, err := outcome(cfg, ids)
	if err != nil {
		return err
	}
	if !known.State.Ended() {
		if err := s.Run(ctx); err != nil {
			return err
		}
		if known, err = outcome(cfg, ids); err != nil {
			return err
		}
	}
	tx := common.Hash(known.Tx)
	j.Sent, j.State, j.Detail, j.Tx = true, known.State.String(), known.State.String()+": "+known.Detail, &tx
	if known.State != cases.Final {
		return fmt.Errorf("case %s is %s: %s", known.ID, known.State, known.Detail)
	}
	return nil
}

func offer(ctx context.Context, s *slasher.Slasher, single *evidence.Evidence, joints []*evidence.Joint) error {
	if single != nil {
		_, err := s.Offer(ctx, single)
		return err
	}
	for _, j := range joints {
		if _, err := s.OfferJoint(ctx, j); err != nil {
			return err
		}
	}
	return nil
}

// outcome returns the first of some stored cases that is not final, or else the last one.
func outcome(cfg *slasher.Config, ids []types.Hash) (known cases.Case, err error) {
	stored, err := cases.Read(cfg.DocketFile())
	if err != nil {
		return known, err
	}
	for _, id := range ids {
		i := slices.IndexFunc(stored, func(k cases.Case) bool { return k.ID == id })
		if i < 0 {
			return known, fmt.Errorf("case %s is not stored", id)
		}
		if known = stored[i]; known.State != cases.Final {
			break
		}
	}
	return known, nil
}
