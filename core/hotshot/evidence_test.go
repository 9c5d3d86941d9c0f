package hotshot_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Any node detects two votes for one slot (offense E1), whether it leads or not, and reports each pair once.
func TestEvidenceAccusesSignerOfTwoVotes(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	vote := func(to, signer types.OperatorIndex, block byte) {
		body := types.Vote{Slot: types.Slot{View: 1}, Block: types.Hash{block}}
		h.receive(signer, to, &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: body, Signer: signer,
			Sig: types.Signature{block}}})
	}
	for _, to := range []types.OperatorIndex{0, 1} {
		vote(to, 3, 1)
		vote(to, 3, 1)
		vote(to, 2, 2)
		if got := h.nodes[to].accused; len(got) != 0 {
			t.Fatalf("accused %v of nothing", got)
		}
		vote(to, 3, 2)
		vote(to, 3, 2)
		got := h.nodes[to].accused
		if len(got) != 1 || got[0].Offence != hotshot.E1 || !got[0].Signers.Has(3) || got[0].Signers.Count() != 1 {
			t.Fatalf("accused %v", got)
		}
		a, b := got[0].A.(*types.VoteMsg), got[0].B.(*types.VoteMsg)
		if a.Body.Slot != b.Body.Slot || a.Body == b.Body || a.Signer != b.Signer {
			t.Fatalf("no pair: %v %v", a, b)
		}
	}
}

func TestEvidenceAccusesCommonSignersOfTwoCertificates(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	slot := types.Slot{View: 1}
	h.receive(1, 0, &types.QCMsg{QC: types.QC{Slot: slot, Block: types.Hash{1}, Signers: types.NewBitmap(0, 1, 2)}})
	h.receive(1, 0, &types.QCMsg{QC: types.QC{Slot: slot, Block: types.Hash{1}, Signers: types.NewBitmap(1, 2, 3)}})
	if got := h.nodes[0].accused; len(got) != 0 {
		t.Fatalf("another signer set is no offence: %v", got)
	}
	h.receive(1, 0, &types.QCMsg{QC: types.QC{Slot: slot, Block: types.Hash{2}, Signers: types.NewBitmap(1, 2, 3)}})
	got := h.nodes[0].accused
	if len(got) != 1 || got[0].Offence != hotshot.E1 || string(got[0].Signers) != string(types.NewBitmap(1, 2)) {
		t.Fatalf("accused %v", got)
	}
}

func TestEvidenceComparesVoteWithCertificate(t *testing.T) {
	for _, first := range []bool{true, false} {
		h := newCluster(t, 4)
		h.start()
		slot := types.Slot{View: 1}
		vote := &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: types.Vote{Slot: slot, Block: types.Hash{9}},
			Signer: 3}}
		if first {
			h.receive(3, 0, vote)
		}
		h.receive(1, 0, &types.QCMsg{QC: types.QC{Slot: slot, Block: types.Hash{1}, Signers: types.NewBitmap(1, 2, 3)}})
		if !first {
			h.receive(3, 0, vote)
		}
		if got := h.nodes[0].accused; len(got) != 1 || got[0].Offence != hotshot.E1 ||
			string(got[0].Signers) != string(types.NewBitmap(3)) {
			t.Fatalf("accused %v", got)
		}
	}
}

// The node accepts a leader's two conflicting proposals as blocks and accuses the leader. It rejects a third proposal.
func TestEvidenceAccusesLeaderOfTwoProposals(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	b := func(ms uint64) *types.Block {
		b := h.child(1, h.genesis, h.tree(), nil)
		b.Header.TimestampMs += ms
		return b
	}
	h.propose(0, b(0))
	h.propose(0, b(0))
	h.propose(0, b(1))
	h.propose(0, b(2))
	r := h.nodes[0]
	if len(r.accused) != 1 || r.accused[0].Offence != hotshot.E2 || !r.accused[0].Signers.Has(1) {
		t.Fatalf("accused %v", r.accused)
	}
	if !slices.Equal(r.reasons, []verify.Reason{verify.ThirdProposal}) {
		t.Fatalf("rejected %v", r.reasons)
	}
	if len(votes(r)) != 1 || len(r.stored) != 2 {
		t.Fatalf("votes %v, stored %d", votes(r), len(r.stored))
	}
}

func TestEvidenceWindowDropsOldViews(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	h.runViews(400, 1)
	old := types.Vote{Slot: types.Slot{View: 1}, Block: types.Hash{9}}
	for _, block := range []byte{9, 10} {
		old.Block[0] = block
		h.receive(3, 1, &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: old, Signer: 3}})
	}
	h.receive(3, 0, &types.QCMsg{QC: types.QC{Slot: types.Slot{View: 2}, Block: types.Hash{2},
		Signers: types.NewBitmap(1, 2, 3)}})
	h.propose(0, h.child(1, h.genesis, h.tree(), nil))
	if !slices.Contains(h.nodes[0].reasons, verify.StaleView) {
		t.Fatalf("rejected %v", h.nodes[0].reasons)
	}
	for i, r := range h.nodes {
		if len(r.accused) != 0 {
			t.Fatalf("node %d accused %v", i, r.accused)
		}
	}
	if n := len(h.nodes[0].decided); n < 390 {
		t.Fatalf("only %d blocks decided", n)
	}
}

// A timeout that reports an older QC than its signer's vote implies (offense E3) must be detected in either order, from
// votes or certificates. The combinations that docs/internals/protocol.md allows must not be reported.
func TestEvidenceAccusesTimeoutThatUnderReportsHighQC(t *testing.T) {
	slot := func(view types.View) types.Slot { return types.Slot{View: view} }
	type vote struct {
		slot    types.Slot
		justify types.View
	}
	for name, c := range map[string]struct {
		vote    vote
		timeout types.View
		high    types.View
		guilty  bool
	}{
		"names less than it followed":  {vote{slot(5), 4}, 6, 2, true},
		"in the same view":             {vote{slot(5), 4}, 5, 3, true},
		"names what it followed":       {vote{slot(5), 4}, 6, 4, false},
		"names more":                   {vote{slot(5), 3}, 6, 4, false},
		"gave up before it voted":      {vote{slot(5), 4}, 4, 2, false},
		"gave the era up, naming less": {vote{slot(5), 4}, types.ViewEra, 3, true},
	} {
		body := types.Vote{Slot: c.vote.slot, Block: types.Hash{1}, Justify: types.Rank{View: c.vote.justify}}
		lie := types.Timeout{View: c.timeout, High: types.Rank{View: c.high}}
		high := types.QC{Slot: slot(c.high), Block: types.Hash{byte(c.high)}, Justify: types.Rank{View: c.high - 1},
			Signers: types.NewBitmap(0, 1, 2)}
		qc := types.QC{Slot: body.Slot, Block: body.Block, Justify: body.Justify, Signers: types.NewBitmap(1, 2, 3)}
		saying := []types.Message{&types.VoteMsg{Signed: types.Signed[types.Vote]{Body: body, Signer: 3,
			Sig: types.Signature{1}}}, &types.QCMsg{QC: qc}}
		yielding := []types.Message{
			&types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: lie, Signer: 3}, Cert: high},
			&types.TCMsg{TC: types.TC{View: c.timeout,
				Groups: []types.TCGroup{{High: lie.High, Signers: types.NewBitmap(0, 3, 2)}}, Highest: high}},
		}
		for i, a := range saying {
			for j, b := range yielding {
				if i == 0 && j == 1 {
					continue // single votes only reach the leaders
				}
				for _, order := range [][]types.Message{{a, b}, {b, a, b}} {
					h := newCluster(t, 4)
					h.silent = true
					h.start()
					for _, m := range order {
						h.receive(1, 0, m)
					}
					var got []hotshot.Accuse
					for _, x := range h.nodes[0].accused {
						if x.Offence == hotshot.E3 {
							got = append(got, x)
						}
					}
					if c.timeout == types.ViewEra && j == 1 && order[0] == b && i == 1 {
						continue // the era has ended, so the node does not compare this certificate
					}
					if (len(got) > 0) != c.guilty || c.guilty && !got[0].Signers.Has(3) {
						t.Errorf("%s (%T, %T): accused %v", name, order[0], order[1], got)
					}
				}
			}
		}
	}
}

func TestEvidenceCountsSecondLaneVoteOnlyIfLaneIsElected(t *testing.T) {
	for _, shift := range []types.Lane{0, 1} {
		h := newFallbackCluster(t, 4)
		lane := (h.elected(1)-1+shift)%4 + 1
		r := h.nodes[0]
		qc := types.QC{Slot: types.Slot{Era: 1, View: 2, Lane: lane}, Block: types.Hash{1}, Justify: types.Rank{Era: 1,
			View: 1}, Signers: types.NewBitmap(1, 2, 3)}
		h.receive(1, 0, &types.LaneDoneMsg{Cert: qc})
		h.receive(1, 0, &types.CoinMsg{Coin: types.CoinCert{Era: 1, Lane: h.elected(1), Signers: types.NewBitmap(0, 1,
			2), Sigs: make([]types.Signature, 1)}})
		low := r.record.HighQC
		for _, s := range []types.Slot{r.record.HighQC.Slot} {
			if s.Lane != 0 {
				low = certOf(r.decided[len(r.decided)-1].Block)
			}
		}
		lie := types.Timeout{Era: 2, View: 0, High: low.Rank()}
		h.receive(3, 0, &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: lie, Signer: 3}, Cert: low})
		guilty := false
		for _, a := range r.accused {
			guilty = guilty || a.Offence == hotshot.E3
		}
		if guilty != (shift == 0) {
			t.Errorf("elected %v, accused %v", shift == 0, r.accused)
		}
	}
}
