package contracts_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// differentialCall is a contract call together with the result that the Go implementation expects.
type differentialCall struct {
	name  string
	to    common.Address
	input []byte
	valid bool
	block uint64 // The L1 block in which to make the call, or zero for the latest.
}

// TestGoAndSolidityAgree checks that Go and Solidity accept the same random evidence and certificates, both valid and
// corrupted. CONTRACTS_VECTORS sets the number of cases, and contracts/build.sh --check uses 10,000. The Go side uses
// only core/bls and core/committee.
func TestGoAndSolidityAgree(t *testing.T) {
	size := uint64(200)
	if testsize.SecondTier() {
		size = 1000
	}
	count := int(testsize.Of(t, "CONTRACTS_VECTORS", size, size))
	// The random blocks have no ancestors, so they have no consistency proofs.
	w, c := plainChain(t, 100, 70, 50, 200, 90, 110, 30)
	c.tableFor(2, 4)
	d := &differential{w: w, c: c, r: rand.New(rand.NewPCG(7, 11))} // The seed is fixed for reproducibility.
	d.openCase()
	var err error
	d.slasher, err = bindings.EquivocationSlasherMetaData.GetAbi()
	must(t, err)
	d.light, err = bindings.LightClientMetaData.GetAbi()
	must(t, err)
	for i := range c.table.N() {
		d.operators = append(d.operators, c.operator(avs.OperatorIndex(i)))
	}
	const batch = 100
	valid := 0
	for done := 0; done < count; done += batch {
		trials := make([]differentialCall, batch)
		for k := range trials {
			trials[k] = []func() differentialCall{d.votes, d.proposals, d.lie, d.certificate, d.twoCertificates,
				d.lyingCertificates, d.weigh, d.resume}[d.r.IntN(8)]()
			if trials[k].valid {
				valid++
			}
		}
		d.ask(trials)
	}
	if valid < count/5 || valid > count*4/5 {
		t.Errorf("%d of %d cases are valid, want a mix of valid and invalid ones", valid, count)
	}
}

type differential struct {
	w              *fixture
	c              *chain
	r              *rand.Rand
	operators      []operator
	slasher, light *abi.ABI
	sides          [2]avs.QC // The two certificates of the open case.
	verdict        bindings.CasesCase
	expired        uint64 // An L1 block in which all stake tables have expired.
}

func (d *differential) ask(trials []differentialCall) {
	t := d.w.t
	t.Helper()
	calls := make([]rpc.BatchElem, len(trials))
	for i, tr := range trials {
		msg := map[string]any{"from": d.w.owner.From, "to": tr.to, "data": hexutil.Bytes(tr.input),
			"gas": hexutil.Uint64(10_000_000)}
		args := []any{msg, "latest"}
		if tr.block != 0 {
			args = append(args, map[string]any{}, map[string]any{"number": hexutil.Uint64(tr.block)})
		}
		calls[i] = rpc.BatchElem{Method: "eth_call", Args: args, Result: new(hexutil.Bytes)}
	}
	must(t, d.w.client.Client().BatchCallContext(t.Context(), calls))
	for i, tr := range trials {
		if got := calls[i].Error == nil; got != tr.valid {
			t.Errorf("%s: Go says %v, Solidity %v (%v)", tr.name, tr.valid, got, revertName(calls[i].Error))
		}
	}
}

func (d *differential) hash() (h avs.Hash) {
	for i := range h {
		h[i] = byte(d.r.Uint32())
	}
	return h
}

func (d *differential) slot() avs.Slot {
	return avs.Slot{Epoch: avs.Epoch(d.r.IntN(2)), Era: avs.Era(d.r.IntN(4)), View: avs.View(d.r.IntN(5)),
		Lane: avs.Lane(d.r.IntN(8) / 6 * d.r.IntN(5))}
}

// pair signs two statements, and reports whether both signatures are valid. The second one may be negated, or made with
// a different key, domain or statement.
func (d *differential) pair(op operator, a, b avs.Statement) (sigA, sigB avs.Signature, sound bool) {
	sigA, sigB = sign(d.w, op, a), sign(d.w, op, b)
	switch d.r.IntN(8) {
	case 0:
		sigB = sign(d.w, d.operators[d.r.IntN(len(d.operators))], b)
	case 1:
		foreign := d.w.domain
		foreign.ChainID += uint64(d.r.IntN(2))
		sigB = op.key.Sign(foreign.Digest(b))
	case 2:
		sigA = op.key.Sign(d.hash())
	}
	key := op.key.Public()
	return sigA, sigB, bls.Verify(key, d.w.domain.Digest(a), sigA) == nil && bls.Verify(key, d.w.domain.Digest(b),
		sigB) == nil
}

func (d *differential) operator() operator { return d.operators[d.r.IntN(len(d.operators))] }

func (d *differential) votes() differentialCall {
	op, slot := d.operator(), d.slot()
	vote := func() avs.Vote {
		return avs.Vote{Slot: slot, Block: d.hash(), Justify: avs.Rank{Epoch: slot.Epoch, Era: avs.Era(d.r.IntN(3)),
			View: avs.View(d.r.IntN(3))}}
	}
	a, b := vote(), vote()
	if d.r.IntN(6) == 0 {
		b = a
		b.Justify.View += avs.View(d.r.IntN(2)) // A different parent certificate alone makes it a different vote.
	}
	sigA, sigB, sound := d.pair(op, a, b)
	call := calldata.TwoVotes(d.w.domain, avs.Address(op.From), op.key.Public(), a, b, sigA, sigB)
	input, err := d.slasher.Pack("proveVotes", call.Operator, call.Slot, call.A, call.B, call.Proof)
	must(d.w.t, err)
	return differentialCall{name: fmt.Sprintf("votes %+v, %+v", a, b), to: d.w.slasherAt, input: input, valid: sound &&
		a != b}
}

func (d *differential) proposals() differentialCall {
	op, slot := d.operator(), d.slot()
	a, b := avs.Proposal{Slot: slot, Block: d.hash()}, avs.Proposal{Slot: slot, Block: d.hash()}
	if d.r.IntN(6) == 0 {
		b = a
	}
	sigA, sigB, sound := d.pair(op, a, b)
	call := calldata.TwoProposals(d.w.domain, avs.Address(op.From), op.key.Public(), a, b, sigA, sigB)
	input, err := d.slasher.Pack("proveProposals", call.Operator, call.Slot, call.A, call.B, call.Proof)
	must(d.w.t, err)
	return differentialCall{name: fmt.Sprintf("proposals %+v, %+v", a, b), to: d.w.slasherAt, input: input,
		valid: sound && a != b}
}

func (d *differential) lie() differentialCall {
	op := d.operator()
	v, to, lies := d.someLie()
	sigV, sigT, sound := d.pair(op, v, to)
	call := calldata.Lie(d.w.domain, avs.Address(op.From), op.key.Public(), v, to, sigV, sigT)
	input, err := d.slasher.Pack("proveLie", call.Operator, call.Slot, call.Vote, call.Timeout, call.Proof)
	must(d.w.t, err)
	return differentialCall{name: fmt.Sprintf("vote %+v, timeout %+v", v, to), to: d.w.slasherAt, input: input,
		valid: sound && lies}
}

// someLie returns a vote and a timeout, and whether the timeout understates the highest quorum certificate that the
// vote shows its signer knew (offense E3). It is biased toward offenses, because many purely random pairs are not.
func (d *differential) someLie() (v avs.Vote, to avs.Timeout, lies bool) {
	rank := func(e avs.Epoch, top int) avs.Rank {
		return avs.Rank{Epoch: e, Era: avs.Era(d.r.IntN(2) * 2), View: avs.View(d.r.IntN(top))}
	}
	epoch := avs.Epoch(d.r.IntN(2))
	v = avs.Vote{Slot: avs.Slot{Epoch: epoch, Era: 2, View: avs.View(5 + d.r.IntN(3))}, Block: d.hash(),
		Justify: rank(epoch, 6)}
	to = avs.Timeout{Epoch: epoch, Era: avs.Era(2 + d.r.IntN(2)*2), View: avs.View(5 + d.r.IntN(3)),
		High: rank(epoch, 4)}
	switch d.r.IntN(12) {
	case 0:
		v.Slot.Lane = 1
	case 1:
		v.Justify.Era = 1
	case 2:
		to.High.Epoch++
	case 3:
		to.Epoch++
	case 4:
		v.Slot.Era = 1
	case 5:
		to.View = avs.ViewEra
	case 6, 7:
		v.Slot.Era, v.Slot.View, v.Slot.Lane = 3, avs.View(1+d.r.IntN(2)), 2
	}
	at := avs.Rank{Epoch: to.Epoch, Era: to.Era, View: to.View}
	lies = v.Slot.Epoch == to.Epoch && v.Justify.Epoch == to.Epoch && to.High.Epoch == to.Epoch &&
		(v.Slot.Lane == 0 || v.Slot.View == 1) && v.Slot.Rank().Compare(at) <= 0 && to.High.Less(v.Justify)
	return v, to, lies
}

// certificate returns a finality proof that is signed by a random subset of the committee and may be corrupted.
func (d *differential) certificate() differentialCall {
	t, table := d.w.t, d.c.table
	parent := avs.Words{
		Slot:   avs.Slot{Era: avs.Era(d.r.IntN(2) * 2), View: avs.View(1 + d.r.IntN(100))},
		Height: avs.Height(1 + d.r.IntN(10)), Parent: d.hash(),
		Header: avs.Header{Payload: d.hash(), PayloadSize: uint64(d.r.IntN(1000)), TreeRoot: d.hash(),
			L1: d.c.blocks[0].Header.L1},
	}
	child := parent
	child.Height, child.Parent, child.Justify, child.Header.Payload = parent.Height+1, parent.Hash(), parent.Slot,
		d.hash()
	child.Slot.View++
	commits := true
	switch d.r.IntN(12) {
	case 0:
		child.Slot.View++
		commits = false
	case 1:
		child.Justify.View++
		commits = false
	case 2:
		child.Parent = d.hash()
		commits = false
	case 3:
		child.Slot.Era += 2
		commits = false
	}
	vote := avs.Vote{Slot: child.Slot, Block: child.Hash(), Justify: child.Justify.Rank()}
	claimed, sig, quorum := d.signed(table, vote)
	call, err := calldata.Checkpoint(d.w.domain, table, &avs.Checkpoint{Child: child, Parent: parent,
		Cert: avs.QC{Slot: vote.Slot, Block: vote.Block, Justify: vote.Justify, Signers: claimed, Sig: sig}})
	must(t, err)
	input, err := d.light.Pack("checkpoint", call.Child, call.Parent, call.Certificate)
	must(t, err)
	return differentialCall{name: fmt.Sprintf("child %+v, signers %v", child, claimed), to: d.w.lightClientAt,
		input: input, valid: quorum && commits}
}

// signed signs with a random subset of the committee, may corrupt the result, and reports whether it is a valid quorum
// certificate.
func (d *differential) signed(table *committee.Committee,
	s avs.Statement) (claimed avs.Bitmap, sig avs.Signature, quorum bool) {
	signers, absent := d.someSigners(table)
	claimed, sig = d.c.sign(table, s, absent...)
	switch d.r.IntN(8) {
	case 0:
		claimed = signers.With(avs.OperatorIndex(d.r.IntN(table.N()))) // This may claim an extra signer.
	case 1:
		_, sig = d.c.sign(table, avs.Vote{Block: d.hash()}, absent...)
	}
	weight, err := table.Weight(claimed)
	must(d.w.t, err)
	return claimed, sig, weight >= table.Quorum() && table.VerifyAggregate(claimed, d.w.domain.Digest(s), sig) == nil
}

// someSigners leaves out up to three members, so that about half of the results are not a quorum.
func (d *differential) someSigners(table *committee.Committee) (signers avs.Bitmap, absent []avs.OperatorIndex) {
	out := avs.Bitmap{}
	for range d.r.IntN(4) {
		out = out.With(avs.OperatorIndex(d.r.IntN(table.N())))
	}
	for i := range avs.OperatorIndex(table.N()) {
		if out.Has(i) {
			absent = append(absent, i)
		} else {
			signers = signers.With(i)
		}
	}
	return signers, absent
}
