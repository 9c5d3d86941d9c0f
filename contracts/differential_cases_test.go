package contracts_test

import (
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/contracts/calldata"
	avs "github.com/espresso-avs/espresso/core/types"
)

// openCase proves a double vote by two quorums, whose offenders can later be weighed. It also finds an L1 block in
// which all stake tables have expired, but the light client's initial snapshot of the stake has not.
func (d *differential) openCase() {
	t := d.w.t
	t.Helper()
	a, b := forked(d.c)
	d.sides = [2]avs.QC{a.certify(&a.blocks[4], 2), b.certify(&b.blocks[4], 6)}
	tx, err := d.w.proveCertificates(d.c, d.sides[0], d.sides[1])
	d.verdict = d.w.proven(d.w.sent("case", tx, err))
	age, err := d.w.light.EpochAge(d.w.call(), 1)
	must(t, err)
	d.expired = age.Expires + 1
}

// qc returns a possibly invalid certificate for a vote in a slot, and whether it is a valid QC.
func (d *differential) qc(slot avs.Slot) (qc avs.QC, quorum bool) {
	v := avs.Vote{Slot: slot, Block: d.hash(), Justify: avs.Rank{Epoch: slot.Epoch, View: avs.View(d.r.IntN(3))}}
	signers, sig, quorum := d.signed(d.c.of(slot.Epoch), v)
	return avs.QC{Slot: v.Slot, Block: v.Block, Justify: v.Justify, Signers: signers, Sig: sig}, quorum
}

func (d *differential) twoCertificates() differentialCall {
	slot := d.slot()
	a, soundA := d.qc(slot)
	b, soundB := d.qc(slot)
	if d.r.IntN(8) == 0 {
		b, soundB = a, soundA
	}
	// Only one of the certificates needs a quorum.
	signed := func(q avs.QC) bool {
		return d.c.table.VerifyAggregate(q.Signers, d.w.domain.Digest(q.Vote()), q.Sig) == nil
	}
	call, err := calldata.TwoCertificates(d.w.domain, d.c.of(slot.Epoch), &a, &b)
	must(d.w.t, err)
	input, err := d.slasher.Pack("proveCertificates", call.Slot, call.A, call.B, call.CertificateA, call.CertificateB)
	must(d.w.t, err)
	return differentialCall{name: fmt.Sprintf("certificates %+v, %+v", a, b), to: d.w.slasherAt, input: input,
		valid: (soundA || soundB) && signed(a) && signed(b) && a.Vote() != b.Vote() &&
			a.Signers.And(b.Signers).Count() > 0}
}

// lyingCertificates returns random evidence that the signers of a timeout understated their highest quorum certificate
// (offense E3). They do not need to be a quorum.
func (d *differential) lyingCertificates() differentialCall {
	v, to, lies := d.someLie()
	table := d.c.of(v.Slot.Epoch)
	signers, sig, quorum := d.signed(table, v)
	group, groupSig, _ := d.signed(table, to)
	sound := table.VerifyAggregate(group, d.w.domain.Digest(to), groupSig) == nil
	qc := avs.QC{Slot: v.Slot, Block: v.Block, Justify: v.Justify, Signers: signers, Sig: sig}
	call, err := calldata.LyingCertificates(d.w.domain, table, &qc, to, group, groupSig)
	must(d.w.t, err)
	input, err := d.slasher.Pack("proveLyingCertificates", call.Slot, call.Vote, call.Timeout, call.Certificate,
		call.Group)
	must(d.w.t, err)
	return differentialCall{name: fmt.Sprintf("certificate %+v, timeout %+v", qc, to), to: d.w.slasherAt, input: input,
		valid: quorum && sound && lies}
}

// weigh returns a call that counts random rows against a vote. They are usually offenders of the open case, and the
// vote is usually one of its two.
func (d *differential) weigh() differentialCall {
	vote, valid := d.w.domain.Digest(d.sides[d.r.IntN(2)].Vote()), true
	if d.r.IntN(8) == 0 {
		vote, valid = d.hash(), false
	}
	var rows avs.Bitmap
	for range 1 + d.r.IntN(3) {
		row := avs.OperatorIndex(d.r.IntN(d.c.table.N()))
		rows, valid = rows.With(row), valid && d.sides[0].Signers.Has(row) && d.sides[1].Signers.Has(row)
	}
	call := calldata.Weigh(d.verdict, vote, d.c.table, slices.Collect(rows.All()))
	if d.r.IntN(8) == 0 {
		call.Rows, valid = lighter(call.Rows), false
	}
	input, err := d.slasher.Pack("weigh", call.Case, call.Vote, call.Table, call.Rows, call.Proof)
	must(d.w.t, err)
	return differentialCall{name: fmt.Sprintf("rows %v against %s", rows, vote), to: d.w.slasherAt, input: input,
		valid: valid}
}

// resume returns a random statement that restarts the light client, signed by operators of its initial stake snapshot,
// for an L1 block in which all stake tables have expired.
func (d *differential) resume() differentialCall {
	height := avs.Height(1 + d.r.IntN(100))
	r := avs.Resume{Epoch: params.EpochOf(height), Height: height, Block: d.hash(), TreeRoot: d.hash(), Table: d.hash(),
		NextTable: d.hash(), L1: d.c.blocks[0].Header.L1}
	sound := r.Epoch > 1 // The tables of epochs 0 and 1 are known, and must not change.
	if d.r.IntN(2) == 0 {
		r.Table, r.NextTable, sound = d.c.table.Commitment(), d.c.table.Commitment(), true
	}
	switch d.r.IntN(12) {
	case 0:
		r.Epoch, sound = r.Epoch+1, false
	case 1:
		r.NextTable, sound = avs.Hash{}, false
	case 2:
		r.L1.Hash, sound = d.hash(), false
	}
	signers, sig, quorum := d.signed(d.c.table, r)
	call, err := calldata.Resume(d.w.domain, d.c.table, r, signers, sig)
	must(d.w.t, err)
	input, err := d.light.Pack("resume", call.Resumption, call.Certificate)
	must(d.w.t, err)
	return differentialCall{name: fmt.Sprintf("%+v", r), to: d.w.lightClientAt, input: input, valid: quorum && sound,
		block: d.expired}
}
