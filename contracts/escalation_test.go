package contracts_test

import (
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/committee"
	avs "github.com/espresso-avs/espresso/core/types"
)

// quorumAt returns a QC for a made-up block that extends the view before it.
func (c *chain) quorumAt(epoch avs.Epoch, view avs.View, absent ...avs.OperatorIndex) avs.QC {
	return c.certify(&avs.Words{Slot: avs.Slot{Epoch: epoch, View: view},
		Justify: avs.Slot{Epoch: epoch, View: view - 1}}, absent...)
}

// signBy returns the aggregate signature of some rows of an epoch's table.
func (c *chain) signBy(epoch avs.Epoch, s avs.Statement, by ...avs.OperatorIndex) (avs.Bitmap, avs.Signature) {
	var absent []avs.OperatorIndex
	for i := range avs.OperatorIndex(c.of(epoch).N()) {
		if !slices.Contains(by, i) {
			absent = append(absent, i)
		}
	}
	return c.sign(c.of(epoch), s, absent...)
}

// otherVotes returns the votes of some operators for another block in the slot of a QC. The variant selects the block.
func (c *chain) otherVotes(qc avs.QC, variant byte, by ...avs.OperatorIndex) avs.QC {
	qc.Block = avs.Hash{variant}
	qc.Signers, qc.Sig = c.signBy(qc.Slot.Epoch, qc.Vote(), by...)
	return qc
}

// votesCase proves that some operators have voted for another block in the slot of a QC, and returns the case.
func (c *chain) votesCase(qc avs.QC, variant byte, by ...avs.OperatorIndex) bindings.CasesCase {
	c.w.t.Helper()
	tx, err := c.w.proveCertificates(c, qc, c.otherVotes(qc, variant, by...))
	return c.w.proven(c.w.sent("double votes", tx, err))
}

func (c *chain) proveTimeouts(qc avs.QC, timeout avs.Timeout, by ...avs.OperatorIndex) (*types.Transaction, error) {
	w := c.w
	w.t.Helper()
	signers, sig := c.signBy(timeout.Epoch, timeout, by...)
	call, err := calldata.LyingCertificates(w.domain, c.of(timeout.Epoch), &qc, timeout, signers, sig)
	must(w.t, err)
	return w.slasher.ProveLyingCertificates(w.owner, call.Slot, call.Vote, call.Timeout, call.Certificate, call.Group)
}

// timeoutCase proves that some operators have timed out a view with a high QC of too low a view, and returns the case.
func (c *chain) timeoutCase(qc avs.QC, view, high avs.View, by ...avs.OperatorIndex) bindings.CasesCase {
	c.w.t.Helper()
	epoch := qc.Slot.Epoch
	timeout := avs.Timeout{Epoch: epoch, View: view, High: avs.Rank{Epoch: epoch, View: high}}
	tx, err := c.proveTimeouts(qc, timeout, by...)
	return c.w.proven(c.w.sent("timeouts", tx, err))
}

// weigh counts some rows of a case against a QC.
func (c *chain) weigh(verdict bindings.CasesCase, qc avs.QC, rows ...avs.OperatorIndex) (*types.Transaction, error) {
	call := calldata.Weigh(verdict, c.w.domain.Digest(qc.Vote()), c.of(avs.Epoch(verdict.Slot.Epoch)), rows)
	return c.w.slasher.Weigh(c.w.owner, call.Case, call.Vote, call.Table, call.Rows, call.Proof)
}

// weighed counts all offenders of a case against a QC, and returns the case.
func (c *chain) weighed(verdict bindings.CasesCase, qc avs.QC) bindings.CasesCase {
	c.w.t.Helper()
	tx, err := c.weigh(verdict, qc, calldata.Guilty(verdict)...)
	c.w.sent("weigh", tx, err)
	return verdict
}

// wantNoThird fails the test if the QC counts as contradicted, or if the case can be escalated.
func (c *chain) wantNoThird(verdict bindings.CasesCase, qc avs.QC) {
	w := c.w
	w.t.Helper()
	if got, err := w.slasher.Contradicted(w.call(), verdict.Table, w.domain.Digest(qc.Vote())); err != nil || got {
		w.t.Fatalf("contradicted: %v, %v", got, err)
	}
	tx, err := w.slasher.Escalate(w.owner, verdict)
	w.wantRevert("ThirdNotProven", tx, err)
}

// slash executes a case for all of its offenders.
func (c *chain) slash(verdict bindings.CasesCase) {
	c.w.t.Helper()
	tx, err := c.w.execute(c, verdict, calldata.Guilty(verdict)...)
	c.w.sent("slash", tx, err)
}

// wantAllocations compares the allocations of the first operators.
func (c *chain) wantAllocations(want ...uint64) {
	c.w.t.Helper()
	for i, magnitude := range want {
		c.w.wantMagnitudes(c.operator(avs.OperatorIndex(i)), magnitude)
	}
}

// reweighted returns a stake table in which the first operators have these weights.
func (c *chain) reweighted(weights ...avs.Weight) *committee.Committee {
	members := slices.Clone(c.table.Members()[:len(weights)])
	for i, weight := range weights {
		members[i].Weight = weight
	}
	table, err := committee.New(0, avs.Hash{}, members)
	must(c.w.t, err)
	return table
}

// finalizeWeights makes a table with these weights the final and audited table of epoch 2.
func (c *chain) finalizeWeights(weights ...avs.Weight) {
	c.w.t.Helper()
	c.later[2] = c.reweighted(weights...)
	c.checkpointAt(params.Root(0))
	c.w.audit(auditPassed, calldata.Audit(c.later[2])...)
}

// Two of four operators complete two QCs in one slot, and halt the second branch before it has a proof of finality.
func TestSlasherTakesEverythingForTwoQuorumsInOneSlot(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	c.slash(w.escalated(c.votesCase(c.quorumAt(0, 5, 3), 1, 0, 1, 3)))
	c.wantAllocations(0, 0, 5e17, 5e17)
}

// Operator 3 votes twice by accident. The other three then certify a second branch in unused views, which is no
// offense, and show it only to the slasher contract.
func TestSlasherTakesOnlyTheShareForLoneDoubleVote(t *testing.T) {
	w, a := startedChain(t, 100, 100, 100, 100)
	qc := a.certify(a.to(2))
	b := a.fork()
	b.nextAt(100)
	verdict := a.weighed(a.votesCase(qc, 1, 3), qc)
	a.wantNoThird(verdict, qc)
	fa, fb := w.finals(a, a.final(a.to(4), a.to(3), 3), b.final(b.to(4), b.to(3), 3))
	tx, err := w.slasher.ProveFork(w.owner, verdict, fa, fb)
	w.wantRevert("ThirdNotProven", tx, err)
	tx, err = w.slasher.ProveFallbackFork(w.owner, verdict, fa, fb, bindings.CasesEndorsement{},
		bindings.CasesEndorsement{})
	w.wantRevert("ThirdNotProven", tx, err)
	a.slash(verdict)
	a.wantAllocations(5e17, 5e17, 5e17, 4.5e17)
}

// Released slashers call these functions, and expect the same case as before. The proofs of finality are ignored.
func TestSlasherEscalatesThroughDeprecatedFunctions(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	a, _ := c.conflict(0)
	final, _ := w.finals(c, a, a)
	var none bindings.CasesEndorsement
	for i, escalate := range []func(bindings.CasesCase) (*types.Transaction, error){
		func(v bindings.CasesCase) (*types.Transaction, error) {
			return w.slasher.ProveFork(w.owner, v, final, final)
		},
		func(v bindings.CasesCase) (*types.Transaction, error) {
			return w.slasher.ProveFallbackFork(w.owner, v, final, final, none, none)
		},
	} {
		verdict := c.votesCase(a.Cert, 1, 0, avs.OperatorIndex(1+i))
		tx, err := escalate(verdict)
		w.sent("escalate", tx, err)
		tx, err = w.slasher.Escalate(w.owner, verdict)
		w.wantRevert("AlreadyProven", tx, err)
		verdict.Kind, verdict.Slot = calldata.KindFork, bindings.Slot{}
		c.slash(verdict)
	}
	c.wantAllocations(0, 0, 0, 5e17)
}

// Operator 0 has exactly one third of the weight, and operator 1 has one gwei.
func TestSlasherEscalatesOnlyAboveOneThird(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	c.finalizeWeights(100e9, 1, 100e9-1, 100e9)

	// The weights of the two certificates alone decide, if the second one has no signer outside the first.
	all, bare := c.quorumAt(2, 5), c.quorumAt(2, 6, 2)
	c.wantNoThird(c.votesCase(all, 1, 0), all)
	w.escalated(c.votesCase(all, 1, 0, 1))
	c.wantNoThird(c.timeoutCase(bare, 6, 2, 0, 2), bare)
	w.escalated(c.timeoutCase(bare, 6, 2, 0, 1, 2))

	// Otherwise, only the offenders' rows show their weight.
	qc := c.quorumAt(2, 7, 2)
	verdict := c.votesCase(qc, 1, 0, 1)
	c.wantNoThird(verdict, qc)
	tx, err := c.weigh(verdict, qc, 0)
	w.sent("weigh one third", tx, err)
	c.wantNoThird(verdict, qc)
	tx, err = c.weigh(verdict, qc, 1)
	r := w.sent("weigh one more gwei", tx, err)
	if len(r.Logs) != 1 {
		t.Fatalf("%d events, want one", len(r.Logs))
	}
	if e, err := w.slasher.ParseContradicted(*r.Logs[0]); err != nil || e.Table != c.of(2).Commitment() ||
		e.Vote != w.domain.Digest(qc.Vote()) {
		t.Errorf("event %+v, %v", e, err)
	}
	c.slash(w.escalated(verdict))
	c.wantAllocations(0, 0, 5e17, 5e17)
}

func TestSlasherEscalatesByStakeAndNotByOperators(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	c.finalizeWeights(10e9, 10e9, 10e9, 70e9)
	qc := c.quorumAt(2, 5)
	many := c.weighed(c.votesCase(qc, 1, 0, 1, 2), qc)
	c.wantNoThird(many, qc)
	c.slash(many)
	c.slash(w.escalated(c.votesCase(c.quorumAt(2, 6), 1, 3)))
	c.wantAllocations(4.5e17, 4.5e17, 4.5e17, 0)
}

// Four operators with 10% each contradict one QC: two in different groups of one TC, one in a later TC, and one with a
// second vote.
func TestSlasherAddsUpAllCasesAgainstOneCertificate(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100, 600)
	qc := c.quorumAt(0, 5)
	cases := []bindings.CasesCase{c.timeoutCase(qc, 5, 2, 0), c.timeoutCase(qc, 5, 3, 1), c.votesCase(qc, 1, 2),
		c.timeoutCase(qc, 9, 2, 3)}
	for _, verdict := range cases {
		c.wantNoThird(cases[0], qc)
		c.weighed(verdict, qc)
	}
	for _, verdict := range cases {
		c.slash(w.escalated(verdict))
	}
	c.wantAllocations(0, 0, 0, 0, 5e17)
}

func TestSlasherWeighsEachOffenderOnce(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	qc := c.quorumAt(0, 5)
	first := c.votesCase(qc, 1, 2)
	for _, verdict := range []bindings.CasesCase{first, first, c.votesCase(qc, 2, 2), c.timeoutCase(qc, 5, 2, 2)} {
		c.wantNoThird(c.weighed(verdict, qc), qc)
	}
	tx, err := c.weigh(first, qc, 2, 2)
	w.wantRevert("InvalidMultiproof", tx, err)
	if rows, err := w.slasher.Weighed(w.call(), first.Table, w.domain.Digest(qc.Vote())); err != nil ||
		rows[0].Uint64() != 1<<2 {
		t.Errorf("weighed rows %v, %v", rows[0], err)
	}
}

// Half of the weight commits offenses in one epoch, but only a quarter contradicts each QC.
func TestSlasherDoesNotAddUpCasesAgainstDifferentCertificates(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	one, two := c.quorumAt(0, 5), c.quorumAt(0, 6)
	first, second := c.weighed(c.timeoutCase(one, 6, 2, 0), one), c.weighed(c.timeoutCase(two, 6, 2, 1), two)
	c.wantNoThird(first, one)
	c.wantNoThird(second, two)
	tx, err := c.weigh(second, one, 1)
	w.wantRevert("OtherVote", tx, err)

	// A fork in the same epoch does not raise the penalty for an offense against another QC.
	w.escalated(c.votesCase(c.quorumAt(0, 7), 1, 2, 3))
	c.wantNoThird(first, one)
}

// A case of two votes lists the lower digest first, which can be that of the QC or that of the other votes.
func TestSlasherWeighsDoubleVotesInBothOrdersOfTheirDigests(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	view := avs.View(5)
	for _, quorumFirst := range []bool{true, false} {
		// contradicted returns a new QC, and a block whose vote has a digest on the chosen side of the QC's.
		contradicted := func() (avs.QC, byte) {
			view++
			for variant := byte(1); ; variant++ {
				qc := c.quorumAt(0, view*1000+avs.View(variant))
				other := qc.Vote()
				other.Block = avs.Hash{variant}
				if w.domain.Digest(qc.Vote()).Compare(w.domain.Digest(other)) < 0 == quorumFirst {
					return qc, variant
				}
			}
		}
		qc, variant := contradicted()
		verdict := c.weighed(c.votesCase(qc, variant, 0), qc)
		c.wantNoThird(verdict, qc)
		c.weighed(c.timeoutCase(qc, qc.Slot.View, 2, 1), qc)
		w.escalated(verdict)

		qc, variant = contradicted()
		lie := c.timeoutCase(qc, qc.Slot.View, 2, 2)
		w.escalated(c.votesCase(qc, variant, 0, 1))
		w.escalated(lie)
	}
}

func TestSlasherWeighsOnlyOffendersAgainstTheirVote(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	qc := c.quorumAt(0, 5, 3)
	verdict := c.timeoutCase(qc, 5, 2, 0, 3)
	for _, innocent := range []avs.OperatorIndex{1, 3} { // Operator 1 only voted, and operator 3 only timed out.
		tx, err := c.weigh(verdict, qc, 0, innocent)
		w.wantRevert("NotGuilty", tx, err)
	}
	heavy := c.reweighted(200e9, 50e9, 50e9, 50e9)
	offender := []avs.OperatorIndex{0}
	heavyRow := calldata.Weigh(verdict, verdict.DigestA, heavy, offender)
	heavyRow.Table = calldata.Table(c.table)
	for want, call := range map[string]calldata.WeighCall{
		"OtherVote":         calldata.Weigh(verdict, verdict.DigestB, c.table, offender), // This is the timeout.
		"WrongTable":        calldata.Weigh(verdict, verdict.DigestA, heavy, offender),
		"InvalidMultiproof": heavyRow,
	} {
		tx, err := w.slasher.Weigh(w.owner, call.Case, call.Vote, call.Table, call.Rows, call.Proof)
		w.wantRevert(want, tx, err)
	}
	c.wantNoThird(verdict, qc)
}

// A certificate whose non-signers were recorded in parts does not list them, but their weight is still missing.
func TestSlasherWeighsCertificatesInParts(t *testing.T) {
	l := newLargeChain(t, options(1, 0, delay), 300, 1)
	w := l.w
	qc := l.votesWithout(avs.Slot{Epoch: 2, View: 5}, 0, func(row int) bool { return row < 60 })
	prove := func(first, end int) bindings.CasesCase {
		other := l.votesWithout(qc.Slot, 1, func(row int) bool { return row < first || row >= end })
		call, err := calldata.TwoCertificates(w.domain, l.large, &qc, &other)
		must(t, err)
		l.record("parts", &call.CertificateA)
		l.record("parts", &call.CertificateB)
		tx, err := w.slasher.ProveCertificates(w.owner, call.Slot, call.A, call.B, call.CertificateA, call.CertificateB)
		return w.proven(w.sent("two certificates", tx, err))
	}
	// These rows have almost equal weights. Rows 256 and above are in the second word of the bitmap.
	low := l.weighed(prove(0, 130), qc)
	l.wantNoThird(l.weighed(prove(272, 300), qc), qc)
	l.wantNoThird(l.weighed(prove(271, 300), qc), qc)
	l.weighed(prove(269, 271), qc)
	w.escalated(low)

	qc = l.votesWithout(avs.Slot{Epoch: 2, View: 6}, 0, func(row int) bool { return row < 60 })
	w.escalated(prove(0, 165))
}

// A small operator signs a second vote early in the epoch, keeps it private, and commits to it. When two large
// operators fork later, it tries to escalate its own case to claim their bounty.
func TestBountyForForkNeedsEvidenceOfThatFork(t *testing.T) {
	w, c := startedChain(t, 10_000, 10_000, 10_000, 10_000, 20)
	const small = 4
	finder, rider := signer(t, w.l1, 40), signer(t, w.l1, 41)
	pot := calldata.PotID(calldata.KindFork, avs.Slot{})
	early := c.quorumAt(0, 1)
	own := c.weighed(c.votesCase(early, 1, small), early)
	w.commit(rider, pot, own.Signatures, rider.From, avs.Hash{})

	verdict := c.votesCase(c.quorumAt(0, 4, 3, small), 1, 0, 1, 3)
	w.commit(finder, pot, verdict.Signatures, finder.From, avs.Hash{})
	fork := w.escalated(verdict)
	c.slash(fork)
	tx, err := w.slasher.ClaimCase(finder, fork, finder.From, avs.Hash{})
	w.sent("claim", tx, err)

	c.wantNoThird(own, early)
	own.Kind, own.Slot = fork.Kind, fork.Slot
	tx, err = w.slasher.ClaimCase(rider, own, rider.From, avs.Hash{})
	w.wantRevert("NotProven", tx, err)
	must(t, w.l1.Mine(claimBlocks))
	tx, err = w.slasher.Settle(finder, pot)
	w.sent("settle", tx, err)
	w.wantOwed(finder.From, ether(500_000)) // 5% of 10,000 tokens.
	w.wantOwed(rider.From, ether(0))
}

// Operator 3 votes twice by accident. Two others contradict the same QC in private, and reveal that at the end of the
// window. If the deadline then protected them, they could raise operator 3's penalty at no cost to themselves.
func TestSlasherCompletesCaseThatWasProvenBeforeTheDeadline(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	qc := c.quorumAt(0, 5)
	accident := c.votesCase(qc, 1, 3)
	age, err := w.light.EpochAge(w.call(), 0)
	must(t, err)
	must(t, w.l1.Mine(int(age.L1Block+delay-w.l1Ref(0).Number)-3))
	coalition := c.votesCase(qc, 2, 0, 1)
	c.slash(w.escalated(accident))

	must(t, w.l1.Mine(1))
	tx, err := w.proveCertificates(c, qc, c.otherVotes(qc, 3, 2))
	w.wantRevert("EvidenceTooOld", tx, err)
	c.slash(w.escalated(c.weighed(coalition, qc)))
	c.wantAllocations(0, 0, 5e17, 0)
}
