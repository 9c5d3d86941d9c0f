package consensus

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
)

// A relay is only responsible for the signature of a proposal. Otherwise one malicious operator could get every relay
// penalized.
func TestRelaySinkBlamesRelayOnlyForBadSignature(t *testing.T) {
	w := epochstest.NewGenesis(t, 4)
	com := w.Tables[0]
	sink := relaySink{proposals: &currentSlot{}, verifier: verify.New(verify.Config{Domain: w.Domain,
		Genesis: w.Block.Hash(), Committees: verify.FixedCommittees{com},
		Crypto: verify.BLS{}, Params: w.Params})}
	b := &types.Block{Words: types.Words{Slot: types.Slot{View: 7}, Height: 1}}
	b.Header.Proposer = (com.Leader(b.Slot) + 1) % 4
	m := &types.ProposalMsg{Block: b}
	for i, key := range w.Keys {
		m.Sig = key.Sign(w.Domain.Digest(m.Statement()))
		signed := com.Member(b.Header.Proposer).Operator == w.Members[i].Operator
		if err := sink.Proposal(t.Context(), types.EncodeMessage(m)); (err == nil) != signed {
			t.Errorf("signed by its proposer: %t: %v", signed, err)
		}
	}
}

func FuzzServeBlocks(f *testing.F) {
	f.Add([]byte{fetchVersion})
	f.Fuzz(func(_ *testing.T, b []byte) { _, _ = serveBlocks(noBlocks{}, b) })
}

type noBlocks struct{}

func (noBlocks) Block(types.Hash) (*types.Block, error) { return nil, nil }
