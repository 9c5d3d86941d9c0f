package contracts_test

import (
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// branch returns a conflicting chain. After the last common block, it has other payloads in the same views.
func (c *chain) branch(blocks int) *chain {
	twin := c.fork()
	for range blocks {
		b := twin.next()
		b.Header.PayloadSize++
		twin.leaves = twin.leaves[:len(twin.leaves)-1]
		twin.tree = avs.EmptyTree()
		for _, l := range twin.leaves {
			twin.tree = twin.tree.Append(l)
		}
		words := *b
		twin.blocks = twin.blocks[:len(twin.blocks)-1]
		twin.add(words)
	}
	return twin
}

func (w *fixture) proven(r *types.Receipt) bindings.CasesCase {
	w.t.Helper()
	for _, l := range r.Logs {
		if e, err := w.slasher.ParseCaseProven(*l); err == nil {
			return e.Verdict
		}
	}
	w.t.Fatal("no case in the receipt")
	return bindings.CasesCase{}
}

func (w *fixture) proveCertificates(c *chain, a, b avs.QC) (*types.Transaction, error) {
	w.t.Helper()
	call, err := calldata.TwoCertificates(w.domain, c.of(a.Slot.Epoch), &a, &b)
	must(w.t, err)
	return w.slasher.ProveCertificates(w.owner, call.Slot, call.A, call.B, call.CertificateA, call.CertificateB)
}

func (w *fixture) finals(c *chain, a, b *avs.Checkpoint) (fa, fb bindings.CasesFinal) {
	w.t.Helper()
	fa, err := calldata.Final(w.domain, c.of(a.Child.Slot.Epoch), a)
	must(w.t, err)
	fb, err = calldata.Final(w.domain, c.of(b.Child.Slot.Epoch), b)
	must(w.t, err)
	return fa, fb
}

// escalated escalates a proven case, and returns the case of the fork.
func (w *fixture) escalated(verdict bindings.CasesCase) bindings.CasesCase {
	w.t.Helper()
	tx, err := w.slasher.Escalate(w.owner, verdict)
	return w.proven(w.sent("escalate", tx, err))
}

func (w *fixture) execute(c *chain, verdict bindings.CasesCase,
	guilty ...avs.OperatorIndex) (*types.Transaction, error) {
	call := calldata.Execute(verdict, c.of(avs.Epoch(verdict.Slot.Epoch)), guilty)
	// An estimate only finds the gas for the first operator, because the contract stops early if it lacks gas.
	dry, generous := *w.owner, *w.owner
	dry.NoSend, generous.GasLimit = true, poster.MaxGas
	if _, err := w.slasher.Execute(&dry, call.Case, call.Table, call.Rows, call.Proof, call.Keys); err != nil {
		return nil, err
	}
	return w.slasher.Execute(&generous, call.Case, call.Table, call.Rows, call.Proof, call.Keys)
}

// forked returns two chains of five blocks that diverge at height 3. Both are final at heights 3 and 4.
func forked(c *chain) (a, b *chain) {
	c.to(2)
	b = c.branch(3)
	c.to(5)
	return c, b
}

// A fork costs every operator that signed both chains its entire allocation, even if it has already reported a lesser
// offense of its own.
func TestSlasherTakesEntireAllocationForFork(t *testing.T) {
	testsize.Slow(t)
	stakes := make([]int64, 28)
	for i := range stakes {
		stakes[i] = 100
	}
	w, c := startedChain(t, stakes...)
	a, b := forked(c)
	qcA, qcB := a.certify(&a.blocks[4], 27), b.certify(&b.blocks[4])

	// One operator tries to protect itself by reporting its own double vote and double proposal. That uses up the
	// epoch's cap on penalties for these offenses.
	shield := c.operator(0)
	tx, err := w.proveVotes(w.owner, w.twoVotes(shield, avs.Slot{View: 900}))
	w.sent("own small offence", tx, err)
	w.wantMagnitudes(shield, 4.5e17)
	// Another operator leaves.
	gone := c.operator(1)
	w.leave(gone)

	tx, err = w.proveCertificates(c, qcA, qcB)
	r := w.sent("two certificates", tx, err)
	t.Logf("gas: case of two certificates, n = 28 %d", r.GasUsed)
	verdict := w.proven(r)
	if guilty := calldata.Guilty(verdict); len(guilty) != 27 || guilty[26] != 26 {
		t.Fatalf("offenders %v", guilty)
	}
	tx, err = w.proveCertificates(c, qcB, qcA)
	w.wantRevert("AlreadyProven", tx, err)

	fork := w.escalated(verdict)
	all := calldata.Guilty(fork)
	tx, err = w.execute(c, fork, all...)
	w.wantRevert("TooManyOperators", tx, err)
	tx, err = w.execute(c, fork, 26, 27)
	w.wantRevert("NotGuilty", tx, err)
	tx, err = w.execute(c, fork, all[:calldata.MaxSlashed]...)
	r = w.sent("first chunk", tx, err)
	t.Logf("gas: %d operators slashed %d", calldata.MaxSlashed, r.GasUsed)
	tx, err = w.execute(c, fork, all[calldata.MaxSlashed-1:]...) // One of these has already been slashed.
	w.sent("second chunk", tx, err)
	for _, i := range all {
		w.wantMagnitudes(c.operator(i), 0)
	}
	w.wantMagnitudes(c.operator(27), 5e17)
	tx, err = w.execute(c, fork, 3, 4)
	w.wantRevert("NothingSlashed", tx, err)
}

// A quorum voted for a block, and some of the voters then signed a timeout that reports a lower quorum certificate than
// the block's (offense E3). It costs the fixed share, because the offenders have less than a third of the weight.
func TestSlasherSlashesCommonSignersOfTimeoutCase(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	qc := c.certify(c.to(4), 0)
	timeout := avs.Timeout{View: 4, High: avs.Rank{View: 2}}
	signers, sig := c.sign(c.table, timeout, 1, 2)
	honest := avs.Timeout{View: 4, High: qc.Justify}
	same, sameSig := c.sign(c.table, honest, 1, 2)
	call, err := calldata.LyingCertificates(w.domain, c.table, &qc, honest, same, sameSig)
	must(t, err)
	tx, err := w.slasher.ProveLyingCertificates(w.owner, call.Slot, call.Vote, call.Timeout, call.Certificate,
		call.Group)
	w.wantRevert("NoLie", tx, err)

	call, err = calldata.LyingCertificates(w.domain, c.table, &qc, timeout, signers, sig)
	must(t, err)
	tx, err = w.slasher.ProveLyingCertificates(w.owner, call.Slot, call.Vote, call.Timeout, call.Certificate,
		call.Group)
	verdict := w.proven(w.sent("lying certificates", tx, err))
	if guilty := calldata.Guilty(verdict); len(guilty) != 1 || guilty[0] != 3 {
		t.Fatalf("offenders %v, want the operator that signed both", guilty)
	}
	tx, err = w.execute(c, verdict, 3)
	w.sent("execution", tx, err)
	w.wantMagnitudes(c.operator(3), 4.5e17)
	// One operator's own vote and timeout prove the same offense as the certificates, which was already slashed.
	v := qc.Vote()
	tx, err = w.proveLie(w.owner, w.lie(c.operator(3), v, timeout))
	w.wantRevert("AlreadyPunished", tx, err)
	// The group has half of the weight, but only its operators that also voted count.
	tx, err = c.weigh(verdict, qc, 3)
	w.sent("weigh", tx, err)
	c.wantNoThird(verdict, qc)
}

func TestSlasherRejectsForgedCases(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	a, b := forked(c)
	qcA, qcB := a.certify(&a.blocks[4]), b.certify(&b.blocks[4])
	minority := b.certify(&b.blocks[4], 0, 1)
	tx, err := w.proveCertificates(c, a.certify(&a.blocks[4], 0, 1), minority)
	w.wantRevert("QuorumMissing", tx, err)
	tx, err = w.proveCertificates(c, qcA, qcA)
	w.wantRevert("NotConflicting", tx, err)
	forged := qcB
	forged.Sig = qcA.Sig
	tx, err = w.proveCertificates(c, qcA, forged)
	w.wantRevert("InvalidSignature", tx, err)
	unknown := c.tableFor(0, 4)
	call, err := calldata.TwoCertificates(w.domain, unknown, &qcA, &qcB)
	must(t, err)
	tx, err = w.slasher.ProveCertificates(w.owner, call.Slot, call.A, call.B, call.CertificateA, call.CertificateB)
	w.wantRevert("WrongTable", tx, err)

	tx, err = w.proveCertificates(c, qcA, qcB)
	verdict := w.proven(w.sent("two certificates", tx, err))
	twin := verdict
	twin.Kind = calldata.KindFork
	tx, err = w.execute(c, twin, 0)
	w.wantRevert("NotProven", tx, err)
	twin = verdict
	twin.Signatures[0]++
	tx, err = w.slasher.Escalate(w.owner, twin)
	w.wantRevert("NotProven", tx, err)
	tx, err = c.weigh(twin, qcA, 0)
	w.wantRevert("NotProven", tx, err)
	tx, err = w.slasher.Escalate(w.owner, w.escalated(verdict))
	w.wantRevert("AlreadyProven", tx, err)
	must(t, w.l1.Mine(delay))
	tx, err = w.execute(c, verdict, 0)
	w.wantRevert("EvidenceTooOld", tx, err)
}

// When several operators are slashed at once, one is skipped if the given key is not the one that EspressoAVS has
// recorded.
func TestSlasherSkipsRotatedKey(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	a, b := forked(c)
	tx, err := w.proveCertificates(c, a.certify(&a.blocks[4]), b.certify(&b.blocks[4]))
	verdict := w.proven(w.sent("two certificates", tx, err))
	call := calldata.Execute(verdict, c.table, []avs.OperatorIndex{2})
	call.Keys[0] = calldata.G2(c.operator(1).key.Public().G2()) // This is not the operator's key.
	tx, err = w.slasher.Execute(w.owner, call.Case, call.Table, call.Rows, call.Proof, call.Keys)
	w.wantRevert("NothingSlashed", tx, err)
	w.wantMagnitudes(c.operator(2), 5e17)
}

// A slash can succeed in one operator set and revert in the other, for example while its slasher is being replaced. A
// later call slashes the remaining set, and no set is slashed twice.
func TestSlasherRetriesFailedSetOnly(t *testing.T) {
	w := newFixtureWith(t, 1, 1, delay)
	c := w.run(100, 100, 100, 100)
	op := c.operator(2)
	tx, err := w.joinSetOne(op)
	w.sent("join set 1", tx, err)
	a, b := forked(c)
	tx, err = w.proveCertificates(c, a.certify(&a.blocks[4]), b.certify(&b.blocks[4]))
	verdict := w.proven(w.sent("two certificates", tx, err))
	slasher := func(of common.Address) {
		tx, err := w.avs.UpdateSlasher(w.owner, 1, of)
		w.sent("another slasher for set 1", tx, err)
		must(t, w.l1.Mine(2))
	}
	want := func(zero, one uint64) {
		t.Helper()
		w.wantMagnitudes(op, zero)
		if got, err := w.allocation.GetAllocation(w.call(), op.From, w.setOne(), w.lsts[0]); err != nil ||
			got.CurrentMagnitude != one {
			t.Errorf("allocation in set 1: %d, %v, want %d", got.CurrentMagnitude, err, one)
		}
	}

	slasher(w.owner.From)
	tx, err = w.execute(c, verdict, 2)
	w.sent("execution in set 0", tx, err)
	want(4.5e17, 5e17)
	tx, err = w.execute(c, verdict, 2)
	w.wantRevert("NothingSlashed", tx, err)
	tx, err = w.proveVotes(w.owner, w.twoVotes(op, a.blocks[4].Slot))
	w.wantRevert("AlreadyPunished", tx, err)

	slasher(w.slasherAt)
	tx, err = w.execute(c, verdict, 2)
	w.sent("execution in set 1", tx, err)
	want(4.5e17, 4.5e17)
	tx, err = w.execute(c, verdict, 2)
	w.wantRevert("NothingSlashed", tx, err)
}
