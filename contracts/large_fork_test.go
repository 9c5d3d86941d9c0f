package contracts_test

import (
	"encoding/json"
	"os"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

const (
	// forkEpoch is an epoch whose stake table the light client of a largeChain does not have.
	forkEpoch = 5
	// mostGroups is the largest number of groups that a timeout certificate can have.
	mostGroups = 256
)

// votesWithout returns the votes of the large table for a made-up block. Its variant selects the block.
func (l *largeChain) votesWithout(slot avs.Slot, variant byte, absent func(int) bool) avs.QC {
	qc := avs.QC{Slot: slot, Block: avs.Keccak([]byte{variant}),
		Justify: avs.Rank{Epoch: slot.Epoch, View: slot.View - 1}}
	qc.Signers, qc.Sig = l.signWithout(l.large, qc.Vote(), absent)
	return qc
}

// record sends the parts of a certificate, and replaces it with its short form.
func (l *largeChain) record(operation string, c *bindings.QuorumCertificate) {
	w := l.w
	w.t.Helper()
	verifier, err := w.slasher.VERIFIER(w.call())
	must(w.t, err)
	var parts []calldata.Part
	*c, parts = calldata.Split(l.large, *c)
	for _, p := range parts {
		data, err := p.Pack()
		must(w.t, err)
		l.send(operation, verifier, data)
	}
}

func (l *largeChain) callSlasher(operation, method string, arguments ...any) *types.Receipt {
	l.w.t.Helper()
	return l.call(operation, l.w.slasherAt, bindings.EquivocationSlasherMetaData, method,
		func() []any { return arguments }, nil)
}

// admitAndAudit makes the large table usable in forkEpoch, with a root that the smallest possible quorum has signed.
func (l *largeChain) admitAndAudit() {
	w := l.w
	w.t.Helper()
	l.later[forkEpoch] = l.large
	root := rootNaming(forkEpoch-2, l.large.Commitment())
	qc := avs.QC{Slot: root.Slot, Block: root.Hash(), Justify: root.Justify.Rank()}
	qc.Signers, qc.Sig = l.signWithout(l.large, qc.Vote(),
		func(row int) bool { return row%3 == 2 && row < l.large.N()-1 })
	c, err := calldata.AdmitTable(w.domain, l.large, root, &qc, l.large.Commitment())
	must(w.t, err)
	l.record("parts of the root's QC", &c.Certificate)
	l.call("admitTable", w.auditorAt(), bindings.TableAuditorMetaData, "admitTable",
		func() []any { return []any{c.Root, c.Certificate, c.Table} }, nil)
	w.markRegistered(l.large)
	for _, p := range calldata.Audit(l.large) {
		l.call("audit", w.auditorAt(), bindings.TableAuditorMetaData, "audit",
			func() []any { return []any{p.Table, p.Rows, p.Proof} }, nil)
	}
}

// proveTwoQuorums proves and escalates the case of two QCs, and returns the fork.
func (l *largeChain) proveTwoQuorums(a, b avs.QC) bindings.CasesCase {
	w := l.w
	w.t.Helper()
	c, err := calldata.TwoCertificates(w.domain, l.large, &a, &b)
	must(w.t, err)
	l.record("parts of two QCs", &c.CertificateA)
	l.record("parts of two QCs", &c.CertificateB)
	verdict := w.proven(l.callSlasher("proveCertificates", "proveCertificates", c.Slot, c.A, c.B, c.CertificateA,
		c.CertificateB))
	if guilty := calldata.Guilty(verdict); !slices.Equal(guilty, slices.Collect(a.Signers.And(b.Signers).All())) {
		w.t.Fatalf("the %d offenders are not the signers of both certificates", len(guilty))
	}
	return w.proven(l.callSlasher("escalate", "escalate", verdict))
}

// proveGroup proves the case of one timeout group against a QC whose parts are already recorded, and weighs all of its
// offenders. The rows of each call are spread over the whole table, which needs the longest proof and the most storage.
func (l *largeChain) proveGroup(name string, qc avs.QC, high avs.View, absent func(int) bool) bindings.CasesCase {
	w := l.w
	w.t.Helper()
	timeout := avs.Timeout{Epoch: forkEpoch, View: qc.Slot.View, High: avs.Rank{Epoch: forkEpoch, View: high}}
	signers, sig := l.signWithout(l.large, timeout, absent)
	c, err := calldata.LyingCertificates(w.domain, l.large, &qc, timeout, signers, sig)
	must(w.t, err)
	c.Certificate, _ = calldata.Split(l.large, c.Certificate)
	l.record(name+": parts", &c.Group)
	verdict := w.proven(l.callSlasher(name+": proveLyingCertificates", "proveLyingCertificates", c.Slot, c.Vote,
		c.Timeout, c.Certificate, c.Group))
	l.wantNoThird(verdict, qc)
	for rest := calldata.Guilty(verdict); len(rest) > 0; {
		var rows, later []avs.OperatorIndex
		for i, row := range rest {
			if i*calldata.MaxWeighed%len(rest) < calldata.MaxWeighed {
				rows = append(rows, row)
			} else {
				later = append(later, row)
			}
		}
		call := calldata.Weigh(verdict, verdict.DigestA, l.large, rows)
		l.callSlasher(name+": weigh", "weigh", call.Case, call.Vote, call.Table, call.Rows, call.Proof)
		rest = later
	}
	return verdict
}

// slashRegistered executes a fork for the registered operators, and claims the reward. A call stops when it runs out of
// gas, so it may have to be repeated.
func (l *largeChain) slashRegistered(fork bindings.CasesCase) {
	w := l.w
	w.t.Helper()
	pot := calldata.PotID(calldata.KindFork, avs.Slot{Epoch: forkEpoch})
	l.callSlasher("commit, claim and settle", "commit",
		calldata.Commitment(w.domain.ChainID, w.slasherAt, pot, fork.Signatures, w.owner.From, avs.Hash{}))
	for left := calldata.Guilty(fork)[:l.table.N()]; len(left) > 0; {
		e := calldata.Execute(fork, l.large, left)
		l.callSlasher("execute for 25 operators", "execute", e.Case, e.Table, e.Rows, e.Proof, e.Keys)
		left = slices.DeleteFunc(left, func(i avs.OperatorIndex) bool { return w.magnitudes(l.operator(i))[0] == 0 })
	}
	l.callSlasher("commit, claim and settle", "claimCase", fork, w.owner.From, avs.Hash{})
	must(w.t, w.l1.Mine(claimBlocks))
	l.callSlasher("commit, claim and settle", "settle", pot)
}

// measureFork sends every kind of transaction that a fork by one third of the stake can need, and returns their costs.
func measureFork(t *testing.T, amsterdam bool) map[string]largeCost {
	o := options(1, 0, 1000) // Like TestGasTable, it measures one strategy.
	o.Chain.Amsterdam, o.NoNativeETH, o.PlainCheckpoints = amsterdam, true, true
	l := newLargeChain(t, o, *largeOperators, calldata.MaxSlashed)
	l.admitAndAudit()

	// The rows differ from those of the root's QC in every segment, so that no recorded part is reused.
	shifted := func(k int) func(int) bool { return func(row int) bool { return row >= 36 && row/2%3 == k } }
	slot := avs.Slot{Epoch: forkEpoch, View: 500}
	a, b := l.votesWithout(slot, 1, shifted(0)), l.votesWithout(slot, 2, shifted(1))
	l.slashRegistered(l.proveTwoQuorums(a, b))

	// The same offenders contradict a later QC in one group, which shows its weight only when all rows are counted.
	slot.View++
	honest := func(row int) bool { return shifted(0)(row) || shifted(1)(row) }
	verdict := l.proveGroup("TC with one group", l.votesWithout(slot, 1, shifted(0)), 1, honest)
	l.w.escalated(verdict)

	// The most expensive TC divides the offenders into the most groups, each with members in every segment.
	slot.View++
	offenders, group := calldata.Guilty(verdict), avs.Bitmap{}
	for i := 0; i < len(offenders); i += mostGroups {
		group = group.With(offenders[i])
	}
	l.proveGroup("one of 256 groups", l.votesWithout(slot, 1, shifted(0)), 1,
		func(row int) bool { return !group.Has(avs.OperatorIndex(row)) })
	return l.costs
}

// With 14,000 operators, every transaction of a fork's case is within the limits on size and gas, which largeChain.send
// checks. With -update-gas, the test writes the costs to testdata/gas-fork.json.
func TestSlasherSlashesForkOfLargeCommitteeWithinLimits(t *testing.T) {
	testsize.FullOnly(t)
	costs := map[string]any{"operators": *largeOperators}
	for name, amsterdam := range map[string]bool{"osaka": false, "amsterdam": true} {
		t.Run(name, func(t *testing.T) { costs[name] = measureFork(t, amsterdam) })
	}
	raw, err := json.MarshalIndent(costs, "", "  ")
	must(t, err)
	t.Logf("%s", raw)
	if *updateGas && !t.Failed() {
		must(t, os.WriteFile("testdata/gas-fork.json", append(raw, '\n'), 0o600))
	}
}
