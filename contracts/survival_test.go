package contracts_test

import (
	"testing"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/committee"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// conflict returns the finality proofs of two different blocks in one slot of an epoch, signed by all operators.
func (c *chain) conflict(epoch avs.Epoch) (a, b *avs.Checkpoint) {
	final := func(variant byte) *avs.Checkpoint {
		parent := avs.Words{Slot: avs.Slot{Epoch: epoch, View: 500}, Height: params.First(epoch),
			Parent: avs.Hash{variant}}
		return c.final(&avs.Words{Slot: avs.Slot{Epoch: epoch, View: 501}, Height: parent.Height + 1,
			Parent: parent.Hash(), Justify: parent.Slot}, &parent)
	}
	return final(1), final(2)
}

// provenFork proves a fork by all operators in an epoch, and returns the case.
func (c *chain) provenFork(epoch avs.Epoch) bindings.CasesCase {
	w := c.w
	w.t.Helper()
	a, b := c.conflict(epoch)
	tx, err := w.proveCertificates(c, a.Cert, b.Cert)
	return w.escalated(w.proven(w.sent("two certificates", tx, err)))
}

// firstRows returns a stake table with the first n operators.
func (c *chain) firstRows(n int) *committee.Committee {
	table, err := committee.New(0, avs.Hash{}, c.table.Members()[:n])
	must(c.w.t, err)
	return table
}

// A quorum tries every way of replacing the stake tables that the evidence of its forks needs.
func TestResumeCannotEraseEvidence(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	root, other := params.Root(0), c.firstRows(1)
	c.later[2] = c.table
	c.to(root - 1)
	old := c.fork()
	old.nextWith(func(b *avs.Words) { b.Header.L1 = w.l1Ref(delay/2 + 5) })
	tx, err := w.post(old.at(root, 3))
	w.wantRevert("OlderL1Block", tx, err)
	c.checkpointAt(root)
	snapshot := w.snapshot(c.operators()...)
	tx, err = c.resume(snapshot, c.resumption(root, other, other), 3)
	w.wantRevert("NotExpired", tx, err)

	must(t, w.l1.Mine(delay/2))
	for _, r := range []avs.Resume{c.resumption(root, other, c.table), c.resumption(root, c.table, other)} {
		tx, err = c.resume(snapshot, r, 3)
		w.wantRevert("TableChanged", tx, err)
	}
	backdated := c.resumption(root, c.table, c.table)
	backdated.L1 = w.l1Ref(delay)
	tx, err = c.resume(snapshot, backdated, 3)
	w.wantRevert("OlderL1Block", tx, err)
	tx, err = c.resume(snapshot, c.resumption(root, c.table, c.table), 3)
	w.sent("resume with the known tables", tx, err)
	w.wantNextRoot(1)
	// The newest table has expired, but the two that were just renewed have not.
	tx, err = c.resume(snapshot, c.resumption(root, c.table, c.table), 3)
	w.wantRevert("NotExpired", tx, err)
	c.provenFork(0)
	c.provenFork(2)
}

// skipToEpochFour resumes the light client in epoch 4, and returns the height. The table of epoch 2 has the first
// three operators, and the root of epoch 1 keeps it for epoch 3.
func (c *chain) skipToEpochFour() avs.Height {
	w := c.w
	w.t.Helper()
	c.later[2] = c.firstRows(3)
	c.to(params.Root(1))
	c.later[3], c.later[4], c.later[5] = c.later[2], c.table, c.table
	must(w.t, w.l1.Mine(delay/2+1))
	tx, err := c.resume(w.snapshot(c.operators()...), c.resumption(params.First(4), c.table, c.table))
	w.sent("resume", tx, err)
	return params.First(4)
}

// An offense in a skipped epoch is slashable for one window after the resume. A takeover does not change the deadline.
func TestSlasherSlashesOffenseInSkippedEpoch(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	c.skipToEpochFour()
	tx, err := w.proveVotes(w.owner, w.twoVotes(c.operator(0), avs.Slot{Epoch: 2, View: 5}))
	w.sent("slash after the resume", tx, err)
	must(t, w.l1.Mine(delay-20))
	previous := w.nextLightClient("")
	tx, err = w.light.TakeOver(w.owner, previous, 1)
	w.sent("take over", tx, err)
	w.announceLightClient()
	tx, err = w.proveVotes(w.owner, w.twoVotes(c.operator(1), avs.Slot{Epoch: 3, View: 5}))
	w.sent("slash after the takeover", tx, err)
	must(t, w.l1.Mine(20))
	tx, err = w.proveVotes(w.owner, w.twoVotes(c.operator(2), avs.Slot{Epoch: 3, View: 5}))
	w.wantRevert("EvidenceTooOld", tx, err)
}

// The test uses a released light client too, because a new slasher can be in charge before the takeover.
func TestSlasherSlashesForkInSkippedEpoch(t *testing.T) {
	testsize.Slow(t)
	for _, released := range []string{"", "LightClient"} {
		w := newFixture(t, 1)
		w.nextLightClient(released)
		w.announceLightClient()
		c := w.run(100, 100, 100, 100)
		top := c.skipToEpochFour()
		a, b := c.conflict(3)
		tx, err := w.proveCertificates(c, a.Cert, b.Cert)
		w.wantRevert("UnknownTable", tx, err)
		forged := c.blocks[params.Root(0)]
		forged.Header.NextTable = c.table.Commitment()
		for _, step := range []struct {
			root avs.Words
			want string
		}{
			{forged, "NotAFinalRoot"}, {c.blocks[params.Root(0)+1], "NotAFinalRoot"},
			{c.blocks[params.Root(1)], "UnknownTable"}, {c.blocks[params.Root(0)], ""}, {c.blocks[params.Root(1)], ""},
		} {
			tx, err = w.auditor().RecoverTable(w.owner, calldata.Words(&step.root),
				calldata.Below(1, &c.blocks[top], avs.TreeProof(c.leaves[:top], uint64(step.root.Height))))
			if step.want != "" {
				w.wantRevert(step.want, tx, err)
			} else {
				w.sent("recover a table", tx, err)
			}
		}
		fork := c.provenFork(3)
		w.audit(auditPassed, calldata.Audit(c.later[3])...)
		tx, err = w.execute(c, fork, 0, 1, 2)
		w.sent("slash", tx, err)
		w.wantMagnitudes(c.operator(2), 0)
	}
}

// An operator joins while the light client reports a false, high epoch. After the takeover, it must be slashable for
// the lower epochs in which it has weight.
func TestSlasherSlashesOperatorThatJoinedInFalseEpoch(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	c.skipToEpochFour()
	before := w.l1Ref(1).Number
	late := w.enroll(9, 100)
	previous, table := w.nextLightClient(""), c.table.Commitment()
	tx, err := w.light.TakeOverAt(w.owner, previous, bindings.LightClientAnchor{Height: 1, BlockHash: c.leaves[1],
		Table: table, TableL1Block: before, NextTable: table, NextTableL1Block: w.l1Ref(1).Number}, 1)
	w.sent("take over", tx, err)
	w.announceLightClient()
	tx, err = w.proveVotes(w.owner, w.twoVotes(late, avs.Slot{View: 5}))
	w.wantRevert("BeforeJoining", tx, err)
	for _, epoch := range []avs.Epoch{1, 2} {
		tx, err = w.proveVotes(w.owner, w.twoVotes(late, avs.Slot{Epoch: epoch, View: 5}))
		w.sent("slash", tx, err)
	}
}
