package slasher_test

import (
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// against returns the evidence that some operators have voted for another block in the slot of a certificate.
func (f *slasherFixture) against(qc types.QC, signers ...types.OperatorIndex) *evidence.Joint {
	other := qc.Vote()
	other.Block[0]++
	return f.cases(&types.QCMsg{QC: qc}, &types.QCMsg{QC: f.certificate(other, signers...)})[0].Joint()
}

// hiding returns the evidence that some operators have signed a timeout that reports a view below a certificate's.
func (f *slasherFixture) hiding(qc types.QC, high types.View, signers ...types.OperatorIndex) *evidence.Joint {
	tc := &types.TC{Epoch: qc.Slot.Epoch, View: qc.Slot.View + 1}
	f.addGroup(tc, types.Rank{Epoch: qc.Slot.Epoch, View: high}, signers...)
	g := &tc.Groups[0]
	return &evidence.Joint{A: evidence.SignedStatement{Statement: qc.Vote(), Signers: qc.Signers, Sig: qc.Sig},
		B: evidence.SignedStatement{Statement: tc.Timeout(g), Signers: g.Signers, Sig: g.Sig}}
}

func (f *slasherFixture) offerJoint(j *evidence.Joint) types.Hash {
	f.t.Helper()
	if fresh, err := f.s.OfferJoint(f.t.Context(), j); err != nil || !fresh {
		f.t.Fatalf("new evidence: fresh %v, %v", fresh, err)
	}
	return j.ID(f.Start.Domain)
}

func (f *slasherFixture) qcAt(epoch types.Epoch, view types.View, signers ...types.OperatorIndex) types.QC {
	return f.certificate(types.Vote{Slot: types.Slot{Epoch: epoch, View: view}, Block: types.Hash{1},
		Justify: types.Rank{Epoch: epoch, View: view - 1}}, signers...)
}

// Each of seven operators has a seventh of the weight, so the third offender against one certificate makes a fork.
func TestSlasherWeighsEvidenceThatArrivesSeparately(t *testing.T) {
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 7, Window: 120}))
	w.open(withReward)
	defer w.kill()
	full, qc := w.magnitude(0), w.qcAt(0, 9, 0, 1, 2, 3, 4)
	w.finish(w.offerJoint(w.against(qc, 0)), w.offerJoint(w.hiding(qc, 3, 1)),
		w.offerJoint(w.against(w.qcAt(0, 20, 0, 1, 2, 3, 4), 3)))
	w.wantLeft(full, 90, 90, 100, 90, 100, 100, 100)

	w.kill()
	w.open(withReward)
	last := w.hiding(qc, 4, 2, 6) // Operator 6 has not voted, so its timeout is no offense.
	w.finish(w.offerJoint(last))
	w.wantLeft(full, 0, 0, 0, 90, 100, 100, 100)

	contract, err := bindings.NewEquivocationSlasherCaller(w.Deployment.Slasher, w.L1.Client())
	w.must(err)
	last.ForkTable = types.Hash{1}
	w.until(8, func() bool {
		pot, err := contract.Pots(nil, last.Pot())
		return err == nil && pot.Reporter == w.poster.Address()
	})
}

// Operator 0 votes twice by accident. Operators 1 and 2 then contradict the same certificate, and only show that to the
// contract, in the last blocks before the deadline. No node has the evidence.
func TestSlasherCompletesForkThatItsOffendersProved(t *testing.T) {
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 7, Window: 60}))
	full, qc := w.magnitude(0), w.qcAt(0, 9, 0, 1, 2, 3, 4)
	offender, err := w.L1.Signer(w.Payer())
	w.must(err)
	contract := bind.NewBoundContract(w.Deployment.Slasher, abi.ABI{}, w.L1.Client(), w.L1.Client(), nil)
	w.must(w.L1.Fast(true))
	for _, j := range []*evidence.Joint{w.against(qc, 0), w.hiding(qc, 3, 1), w.hiding(qc, 4, 2),
		w.against(w.qcAt(0, 20, 0, 1, 2, 3, 4), 3)} {
		calls, err := slasher.JointCalldata(w.Start.Domain, w.Start.Committee, j)
		w.must(err)
		tx, err := contract.RawTransact(offender, calls[0])
		w.must(err)
		devl1test.Mined(t, w.L1, tx)
	}
	w.must(w.L1.Fast(false))
	w.Mine(t, 55)

	w.open(withReward)
	defer w.kill()
	w.until(12, func() bool { return w.magnitude(0)+w.magnitude(1)+w.magnitude(2) == 0 })
	w.steps(int(w.L1.Finality()) + 2)
	w.wantLeft(full, 0, 0, 0, 100, 100, 100, 100)
	if sent := w.Nonce(t, w.payer); sent != 9 {
		t.Errorf("%d transactions, want the weight, the escalation and the slash of each case", sent)
	}
}

// A successor contract accepts proofs for weeks before it is in charge, and before any slasher reads its events. The
// offenders of a fork can therefore execute one of its cases more than a slashable window after they have proven all.
func TestSlasherCompletesForkThatWasProvenLongBeforeItsFirstSlash(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, Window: 60}))
	full, qc := w.magnitude(0), w.qcAt(0, 9, 0, 1, 2)
	offender, err := w.L1.Signer(w.Payer())
	w.must(err)
	table, err := w.Start.Committee(0)
	w.must(err)
	contract, err := bindings.NewEquivocationSlasher(w.Deployment.Slasher, w.L1.Client())
	w.must(err)
	mined := func(tx *gethtypes.Transaction, err error) *gethtypes.Receipt {
		t.Helper()
		w.must(err)
		return devl1test.Mined(t, w.L1, tx)
	}
	raw := bind.NewBoundContract(w.Deployment.Slasher, abi.ABI{}, nil, w.L1.Client(), nil)
	w.must(w.L1.Fast(true))
	var proven []bindings.CasesCase
	for _, j := range []*evidence.Joint{w.hiding(qc, 3, 1, 2), w.against(qc, 0)} {
		calls, err := slasher.JointCalldata(w.Start.Domain, w.Start.Committee, j)
		w.must(err)
		event, err := contract.ParseCaseProven(*mined(raw.RawTransact(offender, calls[0])).Logs[0])
		w.must(err)
		proven = append(proven, event.Verdict)
	}
	weigh := calldata.Weigh(proven[0], w.Start.Domain.Digest(qc.Vote()), table, group{1, 2})
	mined(contract.Weigh(offender, weigh.Case, weigh.Vote, weigh.Table, weigh.Rows, weigh.Proof))
	mined(contract.Escalate(offender, proven[1]))
	w.Mine(t, 70)
	proven[1].Kind, proven[1].Slot = calldata.KindFork, bindings.Slot{}
	x := calldata.Execute(proven[1], table, group{0})
	mined(contract.Execute(offender, x.Case, x.Table, x.Rows, x.Proof, x.Keys))
	w.must(w.L1.Fast(false))

	w.open(withoutReward)
	defer w.kill()
	w.until(16, func() bool { return w.magnitude(1)+w.magnitude(2) == 0 })
	w.wantLeft(full, 0, 0, 0, 100)
}

// Until its contract is replaced, a network of version 0.4.0 needs proofs of finality for the full penalty.
func TestSlasherProvesFinalityToReleasedContract(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, withReleasedSlasher(t, "0.4.0", avstest.Options{Operators: 4, Window: 120}))
	one := &branchSource{name: "one", blocks: []*types.Block{w.Start.Block}}
	w.extend(one, 1, 1, 0, 1, 2, 3)
	other := &branchSource{name: "other", blocks: slices.Clone(one.blocks), tip: one.tip}
	for view := types.View(2); view <= 4; view++ {
		w.extend(one, view, 1, 0, 1, 2)
		w.extend(other, view, 2, 1, 2, 3)
	}
	w.open(withoutReward, one, other)
	defer w.kill()
	full := w.magnitude(0)
	w.must(w.s.PollOperators(t.Context()))
	w.until(20, func() bool {
		return !slices.ContainsFunc(w.stored.Cases(), func(c cases.Case) bool {
			return c.Operator == types.Address{} && !c.State.Ended()
		})
	})
	w.wantLeft(full, 100, 0, 0, 100)
}

// The contract slashes as many offenders as its gas allows, so an estimate only covers the first one.
func TestSlasherSlashesAWholeBatchInOneTransaction(t *testing.T) {
	testsize.Slow(t)
	const n = calldata.MaxSlashed
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: n, Window: 120}))
	w.open(withoutReward)
	defer w.kill()
	all := make(group, n)
	for i := range all {
		all[i] = types.OperatorIndex(i)
	}
	full := w.magnitude(0)
	w.finish(w.offerJoint(w.against(w.qcAt(0, 9, all...), all...)))
	w.wantLeft(full, make([]uint64, n)...)
	if sent := w.Nonce(t, w.payer); sent != 3 {
		t.Errorf("%d transactions, want the proof, the escalation and one slash", sent)
	}
}
