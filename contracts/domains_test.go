package contracts_test

import (
	"testing"

	"github.com/espresso-avs/espresso/contracts/calldata"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// target is a contract call that takes two signatures. prove returns the reason why the contract rejects them.
type target struct {
	name  string
	prove func(a, b avs.Signature) error
}

// Signatures for one L1 chain, AVS, epoch or statement kind must be invalid for every other. The test submits every
// combination to every call. The committee has one operator, so that its signature is also a certificate.
func TestContractsRejectSignaturesFromOtherDomains(t *testing.T) {
	testsize.Slow(t)
	w, c := startedChain(t, 100)
	op := c.operator(0)
	targets := w.targets(c, op)
	cells := w.submitAllCombinations(op, targets)

	c.tableFor(2, 4)
	must(t, w.l1.Mine(delay/2+1)) // The light client can only be restarted once its stake tables have expired.
	snapshot := w.snapshot(op)
	r := c.resumption(40, c.later[2], c.tableFor(3, 4))
	resume := target{"a Resume", func(a, _ avs.Signature) error {
		call, err := calldata.Resume(w.domain, snapshot, r, avs.NewBitmap(0), a)
		must(t, err)
		_, err = w.resume(call, r)
		return err
	}}
	cells += w.submitAllCombinations(op, []target{resume})
	t.Logf("%d cells", cells)
	if err := resume.prove(sign(w, op, r), avs.Signature{}); err != nil {
		t.Errorf("the Resume itself: %v", err)
	}
	tx, err := w.proveVotes(w.owner, w.twoVotes(op, avs.Slot{View: 3}))
	w.sent("votes themselves", tx, err)
}

// submitAllCombinations submits signatures for every kind, chain, AVS and epoch to each target, and returns the number
// of combinations.
func (w *fixture) submitAllCombinations(op operator, targets []target) (cells int) {
	w.t.Helper()
	otherChain, otherAVS := w.domain, w.domain
	otherChain.ChainID++
	otherAVS.AVS[19] ^= 1
	for _, d := range []avs.Domain{w.domain, otherChain, otherAVS} {
		for epoch := range avs.Epoch(2) {
			a, b := everyKind(epoch, avs.Keccak([]byte("three"))), everyKind(epoch, avs.Keccak([]byte("four")))
			for k := range a {
				for _, to := range targets {
					err := to.prove(op.key.Sign(d.Digest(a[k])), op.key.Sign(d.Digest(b[k])))
					if got := revertName(err); err == nil || got != "InvalidSignatures" && got != "InvalidSignature" {
						w.t.Errorf("two %T of chain %d, AVS %s, epoch %d as %s: %v", a[k], d.ChainID, d.AVS, epoch,
							to.name, err)
					}
					cells++
				}
			}
		}
	}
	return cells
}

func everyKind(epoch avs.Epoch, block avs.Hash) []avs.Statement {
	slot, rank := avs.Slot{Epoch: epoch, View: 9}, avs.Rank{Epoch: epoch, View: 7}
	return []avs.Statement{
		avs.Vote{Slot: slot, Block: block, Justify: rank}, avs.Proposal{Slot: slot, Block: block},
		avs.Timeout{Epoch: epoch, View: 9, High: rank}, avs.Availability{Epoch: epoch, Payload: block},
		avs.Coin{Epoch: epoch}, avs.Dealing{Epoch: epoch, Secret: block}, avs.Resume{Epoch: epoch, Block: block},
		avs.PeerAuth{Epoch: epoch, Challenge: block},
	}
}

// targets returns all calls that accept signatures while the stake tables are valid.
func (w *fixture) targets(c *chain, op operator) []target {
	votes, proposals := w.twoVotes(op, avs.Slot{View: 9}), w.twoProposals(op, avs.Slot{View: 9})
	lie := w.lie(op, avs.Vote{Slot: avs.Slot{View: 9}, Justify: avs.Rank{View: 8}},
		avs.Timeout{View: 9, High: avs.Rank{View: 6}})
	side, twin := forked(c)
	qcA, qcB := side.certify(&side.blocks[4]), twin.certify(&twin.blocks[4])
	two, err := calldata.TwoCertificates(w.domain, c.table, &qcA, &qcB)
	must(w.t, err)
	checkpoint := c.at(3)
	return []target{
		{"two votes", func(a, b avs.Signature) error {
			votes.Proof.SigA, votes.Proof.SigB = calldata.G1(a), calldata.G1(b)
			_, err := w.proveVotes(w.owner, votes)
			return err
		}},
		{"two proposals", func(a, b avs.Signature) error {
			proposals.Proof.SigA, proposals.Proof.SigB = calldata.G1(a), calldata.G1(b)
			_, err := w.proveProposals(w.owner, proposals)
			return err
		}},
		{"a lie", func(a, b avs.Signature) error {
			lie.Proof.SigA, lie.Proof.SigB = calldata.G1(a), calldata.G1(b)
			_, err := w.proveLie(w.owner, lie)
			return err
		}},
		{"two certificates", func(a, b avs.Signature) error {
			two.CertificateA.Sigma, two.CertificateB.Sigma = calldata.G1(a), calldata.G1(b)
			_, err := w.slasher.ProveCertificates(w.owner, two.Slot, two.A, two.B, two.CertificateA, two.CertificateB)
			return err
		}},
		{"a checkpoint", func(a, _ avs.Signature) error {
			checkpoint.Certificate.Sigma = calldata.G1(a)
			_, err := w.post(checkpoint)
			return err
		}},
	}
}
