package contracts_test

import (
	"maps"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	avs "github.com/espresso-avs/espresso/core/types"
)

// rootNaming returns a made-up root of an epoch, which is in no chain.
func rootNaming(epoch avs.Epoch, table avs.Hash) *avs.Words {
	return &avs.Words{Slot: avs.Slot{Epoch: epoch, View: 900}, Height: params.Root(epoch),
		Justify: avs.Slot{Epoch: epoch, View: 899}, Header: avs.Header{NextTable: table}}
}

// admit submits a root with its own QC.
func (c *chain) admit(root *avs.Words, table avs.Hash, absent ...avs.OperatorIndex) (*types.Transaction, error) {
	c.w.t.Helper()
	return c.admitWith(root, c.certify(root, absent...), table)
}

func (c *chain) admitWith(root *avs.Words, qc avs.QC, table avs.Hash) (*types.Transaction, error) {
	w := c.w
	w.t.Helper()
	call, err := calldata.AdmitTable(w.domain, c.of(root.Slot.Epoch), root, &qc, table)
	must(w.t, err)
	return w.auditor().AdmitTable(w.owner, call.Root, call.Certificate, call.Table)
}

// with returns a copy of the chain that has another stake table in an epoch.
func (c *chain) with(epoch avs.Epoch, table *committee.Committee) *chain {
	twin := c.fork()
	twin.later = maps.Clone(c.later)
	twin.later[epoch] = table
	return twin
}

// admitted admits and audits a table for an epoch, and returns a copy of the chain that uses it.
func (c *chain) admitted(epoch avs.Epoch, table *committee.Committee, absent ...avs.OperatorIndex) *chain {
	c.w.t.Helper()
	tx, err := c.admit(rootNaming(epoch-2, table.Commitment()), table.Commitment(), absent...)
	c.w.sent("admit a table", tx, err)
	c.w.audit(auditPassed, calldata.Audit(table)...)
	return c.with(epoch, table)
}

// growInLanes extends the chain up to a height, with two blocks in each fallback era and no steady block.
func (c *chain) growInLanes(height avs.Height) {
	for last := c.blocks[len(c.blocks)-1]; last.Height < height; {
		last = *c.nextWith(func(b *avs.Words) {
			switch {
			case b.Slot.Epoch != last.Slot.Epoch:
				b.Slot.Era, b.Slot.View = 1, 1
			case last.Slot.Lane == 0 || last.Slot.View == 2:
				b.Slot.Era, b.Slot.View = last.Slot.Era+1|1, 1
			}
			b.Slot.Lane, b.Header.Proposer = 1, 0
		})
	}
}

// Two of four operators allow no steady commit from the root of epoch 0 to the end of epoch 1. They then fork epoch 2,
// whose stake table is true and has not expired, with one honest vote on each branch.
func TestSlasherSlashesForkAfterEpochOfFallbackEras(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	c.checkpointAt(params.Root(0) - 2)
	for i := range avs.OperatorIndex(2) {
		op := c.operator(i)
		tx, err := w.allocation.ModifyAllocations(op.TransactOpts, op.From,
			[]AllocationManager.IAllocationManagerTypesAllocateParams{
				{OperatorSet: w.setZero(), Strategies: w.strategies, NewMagnitudes: []uint64{0}}})
		w.sent("deallocate", tx, err)
	}
	c.growInLanes(params.Last(1)) // Both roots name no table (Rule R13).
	c.later[2] = c.table
	other := c.fork()
	other.nextWith(func(b *avs.Words) { b.Header.PayloadSize++ })
	first := params.First(2)
	a, b := c.certify(c.to(first+1), 3), other.certify(other.to(first+1), 2)

	// The light client cannot learn the table of epoch 2, even with the proofs of both roots.
	root := func(epoch avs.Epoch) *avs.Words { return &c.blocks[params.Root(epoch)] }
	tx, err := w.postAll(c.at(first, 3).Commit(
		calldata.RootByTree(root(0), avs.TreeProof(c.leaves[:first], uint64(root(0).Height))),
		calldata.RootByTree(root(1), avs.TreeProof(c.leaves[:first], uint64(root(1).Height)))))
	w.wantRevert("UnknownEpoch", tx, err)
	tx, err = w.proveCertificates(c, a, b)
	w.wantRevert("UnknownTable", tx, err)

	tx, err = c.admit(root(0), c.table.Commitment(), 3)
	w.sent("admit the table", tx, err)
	tx, err = w.proveCertificates(c, a, b)
	c.slash(w.escalated(w.proven(w.sent("two certificates", tx, err))))
	c.wantAllocations(0, 0, 5e17, 5e17)
}

func TestAuditorAdmitsOnlyTheTableOfACertifiedRoot(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	named, other := c.firstRows(3).Commitment(), c.firstRows(2).Commitment()
	root := rootNaming(0, named)
	rejected := func(want string) func(*types.Transaction, error) {
		return func(tx *types.Transaction, err error) {
			t.Helper()
			w.wantRevert(want, tx, err)
		}
	}
	for _, height := range []avs.Height{root.Height - 1, root.Height + 1, params.Root(1)} {
		block := *root
		block.Height = height
		rejected("NotARoot")(c.admit(&block, named))
	}
	rejected("QuorumMissing")(c.admit(root, named, 2, 3))
	rejected("TableNotNamed")(c.admit(root, other))
	rejected("TableNotNamed")(c.admit(root, c.table.Commitment()))
	// A root that names no table keeps that of the next epoch.
	rejected("TableNotNamed")(c.admit(rootNaming(0, avs.Hash{}), named))
	rejected("TableNotNamed")(c.admit(rootNaming(0, avs.Hash{}), avs.Hash{}))

	qc := c.certify(root)
	qc.Sig = c.certify(rootNaming(0, other)).Sig
	rejected("InvalidSignature")(c.admitWith(root, qc, named))
	minority := c.fork()
	minority.table = c.firstRows(1)
	rejected("UnknownTable")(minority.admit(root, named))
	rejected("UnknownTable")(c.with(2, c.table).admit(rootNaming(2, named), named))

	tx, err := c.admit(root, named, 3)
	r := w.sent("admit", tx, err)
	if e, err := w.auditor().ParseTableAdmitted(*r.Logs[0]); err != nil || e.Epoch != 2 || e.Table != named {
		t.Errorf("event %+v, %v", e, err)
	}
	for epoch := range uint64(5) {
		if got, err := w.auditor().Stands(w.call(), epoch, named); err != nil || got != (epoch == 2) {
			t.Errorf("the table stands in epoch %d: %v, %v", epoch, got, err)
		}
	}
}

// The light client receives no checkpoint at all, and its tables expire. The chain continues to epoch 5, which forks.
func TestAuditorAdmitsChainOfTablesFromAnExpiredOne(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	must(t, w.l1.Mine(delay+1))
	qc := c.quorumAt(0, 5)
	tx, err := w.proveCertificates(c, qc, c.otherVotes(qc, 1, 0, 1))
	w.wantRevert("EvidenceTooOld", tx, err)

	three, last := c.firstRows(3), c.reweighted(60e9, 50e9, 50e9, 50e9)
	keep := func(epoch avs.Epoch, table *committee.Committee) (*types.Transaction, error) {
		return c.admit(rootNaming(epoch-2, avs.Hash{}), table.Commitment())
	}
	tx, err = keep(3, three)
	w.wantRevert("TableNotNamed", tx, err)
	c = c.admitted(2, three)
	tx, err = keep(3, three)
	w.sent("keep the admitted table", tx, err)
	c = c.with(3, three).admitted(5, last)
	c.slash(w.escalated(c.votesCase(c.quorumAt(5, 5, 3), 1, 0, 1, 3)))
	c.wantAllocations(0, 0, 5e17, 5e17)
}

// An admitted table has no age of its own. The deadline of its epoch starts when the light client learns or skips it.
func TestSlasherRejectsOldEvidenceWithAdmittedTable(t *testing.T) {
	for name, pass := range map[string]func(*chain){
		"learned": func(c *chain) { c.finalizeWeights(50e9, 50e9, 50e9) },
		"skipped": func(c *chain) { c.skipToEpochFour() },
	} {
		t.Run(name, func(t *testing.T) {
			w, c := startedChain(t, 100, 100, 100, 100)
			other := c.admitted(2, c.table)
			pass(c)
			must(t, w.l1.Mine(delay-20))
			qc := other.quorumAt(2, 5)
			other.votesCase(qc, 1, 0, 1)
			must(t, w.l1.Mine(20))
			tx, err := w.proveCertificates(other, qc, other.otherVotes(qc, 1, 2, 3))
			w.wantRevert("EvidenceTooOld", tx, err)
		})
	}
}

// The owner replaces a light client whose tables are wrong, so the tables that those have admitted must not remain.
func TestAuditorForgetsTablesOfReplacedLightClient(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	c = c.admitted(2, c.table)
	qc := c.quorumAt(2, 5)
	verdict := c.votesCase(qc, 1, 0, 1)
	previous := w.nextLightClient("")
	tx, err := w.light.TakeOver(w.owner, previous, 1)
	w.sent("take over", tx, err)
	w.announceLightClient()

	tx, err = w.proveCertificates(c, qc, c.otherVotes(qc, 1, 2))
	w.wantRevert("UnknownTable", tx, err)
	tx, err = c.admit(rootNaming(2, verdict.Table), verdict.Table)
	w.wantRevert("UnknownTable", tx, err)
	tx, err = w.slasher.Escalate(w.owner, verdict)
	w.wantRevert("TableNotFinal", tx, err)
	c.admitted(2, c.table)
	c.slash(w.escalated(verdict))
	c.wantAllocations(0, 0, 5e17, 5e17)
}

// Operator 3 votes twice by accident. The other three then certify a second root in private, whose table gives operator
// 3 most of the weight.
func TestSlasherTakesOnlyTheShareInAdmittedTableThatIsNotFinal(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	c.finalizeWeights(50e9, 50e9, 50e9, 50e9)
	inflated := c.admitted(2, c.reweighted(1, 1, 1, 50e9), 3)
	qc := c.quorumAt(2, 5)
	verdict := inflated.weighed(inflated.votesCase(qc, 1, 3), qc)
	tx, err := w.slasher.Escalate(w.owner, verdict)
	w.wantRevert("TableNotFinal", tx, err)
	c.wantNoThird(c.weighed(c.votesCase(qc, 1, 3), qc), qc) // The false weights do not count in the true table.
	tx, err = inflated.admit(rootNaming(2, verdict.Table), verdict.Table)
	w.wantRevert("UnknownTable", tx, err)
	inflated.slash(verdict)
	c.wantAllocations(5e17, 5e17, 5e17, 4.5e17)
}

// An escalation has no deadline, so the third could otherwise publish its rows after its stake has left.
func TestSlasherEscalatesInAdmittedTableOnlyAfterItsRowsArePublic(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	table := c.reweighted(51e9, 50e9, 50e9, 50e9)
	tx, err := c.admit(rootNaming(0, table.Commitment()), table.Commitment())
	w.sent("admit a table", tx, err)
	c = c.with(2, table)
	verdict := c.votesCase(c.quorumAt(2, 5), 1, 0, 1, 2)
	tx, err = w.slasher.Escalate(w.owner, verdict)
	w.wantRevert("TableNotAudited", tx, err)
	w.audit(auditPassed, calldata.Audit(table)...)
	w.escalated(verdict)
}

// Operators 0 and 1 have operator 3 slashed for a fork in the table of a losing root, and then post the winning root.
func TestSlasherEscalatesWholeThirdAfterItsTableHasLost(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	lost := c.admitted(2, c.reweighted(51e9, 50e9, 50e9, 50e9))
	qc, otherSlot := lost.quorumAt(2, 5), lost.quorumAt(2, 6)
	third := lost.weighed(lost.votesCase(qc, 1, 0, 1), qc)
	unrelated := lost.weighed(lost.votesCase(otherSlot, 1, 1, 2, 3), otherSlot)
	lost.slash(w.escalated(lost.votesCase(qc, 2, 3)))
	c.finalizeWeights(50e9, 50e9, 50e9, 50e9)

	lost.slash(w.escalated(third))
	c.wantAllocations(0, 0, 5e17, 0)
	tx, err := w.slasher.Escalate(w.owner, unrelated)
	w.wantRevert("TableNotFinal", tx, err)

	// The escalation of a case does not extend the exception to that case's other vote.
	second := lost.otherVotes(qc, 3, 0, 1, 2, 3)
	w.escalated(lost.votesCase(qc, 3, 0, 1, 2, 3))
	tx, err = w.slasher.Escalate(w.owner, lost.votesCase(second, 4, 2))
	w.wantRevert("TableNotFinal", tx, err)
}

// A quorum has a table admitted that has the true rows, but an aggregate key of its own choice.
func TestSlasherSparesHonestOperatorInAdmittedFalseTable(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	const honest = 3
	key, part := secretOf(t, "false aggregate key"), calldata.Audit(c.table)[0]
	part.Table.Key = calldata.G1(key.Public().G1())
	tx, err := c.admit(rootNaming(0, commitmentOf(part.Table)), commitmentOf(part.Table), honest)
	w.sent("admit a false table", tx, err)
	a, b := c.with(2, c.table).conflict(2)
	tx, err = w.proveForged(c.table, part.Table, key, a.Cert, b.Cert)
	verdict := w.proven(w.sent("two certificates", tx, err))
	w.audit(auditWrongSums, part)
	for _, call := range []calldata.ExecuteCall{
		calldata.Execute(verdict, c.table, []avs.OperatorIndex{honest}),
		calldata.Execute(w.escalated(verdict), c.table, []avs.OperatorIndex{honest}),
	} {
		tx, err = w.slasher.Execute(w.owner, call.Case, part.Table, call.Rows, call.Proof, call.Keys)
		w.wantRevert("TableNotAudited", tx, err)
	}

	// A table that gives the honest operator's row an offender's key passes the audit, but the key identifies no one.
	members := []committee.Member{c.table.Member(honest)}
	members[0].Key = c.table.Member(0).Key
	swapped, err := committee.New(2, avs.Hash{}, members)
	must(t, err)
	framing := c.admitted(2, swapped, honest)
	framing.signer = map[avs.Address]*bls.SecretKey{members[0].Operator: c.operator(0).key}
	tx, err = w.execute(framing, w.escalated(framing.votesCase(framing.quorumAt(2, 5), 1, 0)), 0)
	w.wantRevert("NothingSlashed", tx, err)
	w.wantMagnitudes(c.operator(honest), 5e17)
}

// A quorum gives the light client a false table for epoch 2, while the nodes follow a root with the true one.
func TestSlasherConvictsInTrueTableThatTheLightClientLacks(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	nodes := c.with(2, c.table)
	c.tableFor(2, 4)
	c.checkpointAt(params.Root(0))
	qc := nodes.quorumAt(2, 5, 3)
	tx, err := w.proveCertificates(nodes, qc, nodes.otherVotes(qc, 1, 0, 1, 3))
	w.wantRevert("WrongTable", tx, err)

	tx, err = nodes.admit(nodes.to(params.Root(0)), c.table.Commitment())
	w.sent("admit the true table", tx, err)
	verdict := nodes.votesCase(qc, 1, 0, 1, 3)
	tx, err = w.slasher.Escalate(w.owner, verdict)
	w.wantRevert("TableNotFinal", tx, err)
	nodes.slash(verdict)
	c.wantAllocations(4.5e17, 4.5e17, 5e17, 5e17)
}
