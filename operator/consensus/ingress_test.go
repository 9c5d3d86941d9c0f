package consensus

import (
	"context"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/doppelganger"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/store/storetest"
	"github.com/espresso-avs/espresso/operator/vault"
)

// newTestIngress returns the first operator's handler for incoming consensus messages, in epoch 0.
func newTestIngress(w *epochstest.Genesis) *ingress {
	tables := epochs.NewTables(w.Members[0].Operator, w.Params, w.Tables...)
	return &ingress{tables: tables, inbox: newInbox(), future: newFutureFrames(0),
		doppelganger: doppelganger.New(doppelganger.Config{Now: time.Now,
			Protection: func() vault.Protection { return vault.Protection{} },
			Connected:  func() bool { return true },
			Index:      func(types.Epoch) (types.OperatorIndex, bool) { return 0, true },
			Member: func(types.Epoch, types.OperatorIndex) (types.Address, bool) {
				return types.Address{}, false
			}}),
		verifier: newBatchVerifier(verify.New(verify.Config{Domain: w.Domain, Genesis: w.Block.Hash(),
			Committees: tables, Crypto: verify.BLS{}, Params: w.Params}))}
}

// A peer that relayed a proposal could replace its namespace table (the payload's index by rollup). A node that
// accepted that copy would find no matching share of the payload, and would not vote.
func TestIngressAcceptsProposalOnlyFromLeader(t *testing.T) {
	w := epochstest.NewGenesis(t, 4)
	g := newTestIngress(w)
	m, leader := proposal(w)
	if e, err := g.decode(t.Context(), w.Members[leader].Operator, types.EncodeMessage(m)); err != nil {
		t.Fatalf("the leader's own: %v", err)
	} else if _, ok := e.(hotshot.Received); !ok {
		t.Fatalf("the leader's own became %T", e)
	}
	m.Block.Namespaces[0].ID++
	if _, err := g.decode(t.Context(), w.Members[(leader+1)%4].Operator,
		types.EncodeMessage(m)); verify.ReasonOf(err) != verify.NotItsSigner {
		t.Errorf("passed on with another table: %v", err)
	}
}

// proposal returns a proposal for view 1 whose payload is unavailable, and its leader's index in w.Members.
func proposal(w *epochstest.Genesis) (m *types.ProposalMsg, leader int) {
	slot, justify := types.Slot{View: 1}, types.HandOverQC(0, w.Block.Hash())
	index := w.Tables[0].Leader(slot)
	b := &types.Block{Cert: justify, Namespaces: []types.Namespace{{ID: 5, End: 10, Count: 1}}}
	b.Words = types.Words{Slot: slot, Height: 1, Parent: justify.Block, Justify: justify.Slot,
		Header: types.Header{Payload: savoiardi.EmptyCommitment,
			PayloadSize: 10, Proposer: index, TreeRoot: types.EmptyTree().Append(w.Block.Hash()).Root(),
			L1: w.Block.Header.L1, TimestampMs: 2, Flags: types.FlagPadded}}
	for i := range w.Members {
		if w.Members[i].Operator == w.Tables[0].Operator(index) {
			leader = i
		}
	}
	return &types.ProposalMsg{Block: b, Sig: w.Keys[leader].Sign(w.Domain.Digest(types.Proposal{Slot: slot,
		Block: b.Hash()}))}, leader
}

// singleLayerFetcher fetches all payload data from one operator's data availability layer.
type singleLayerFetcher struct{ *availability.Layer }

func (s singleLayerFetcher) Fetch(ctx context.Context, _ types.Epoch, _ types.OperatorIndex, request []byte,
	_ int) ([]byte, error) {
	return s.Serve(ctx, request)
}

// layer returns the epoch 0 availability layer of the operator with index i in w.Members.
func layer(t *testing.T, w *epochstest.Genesis, i int, from availability.Fetcher) *availability.Layer {
	t.Helper()
	com := w.Tables[0]
	l, err := availability.New(availability.Config{}, store.Unsynced{Store: storetest.New(t)}, from)
	if err != nil {
		t.Fatal(err)
	}
	index, _ := com.Index(w.Members[i].Operator)
	if err := l.Open(0, com.Weights(), availability.Membership{Index: index, Member: true}); err != nil {
		t.Fatal(err)
	}
	return l
}

// currentSlot tells whether the only view in a test is due for a vote, and whether its proposal has arrived.
type currentSlot struct{ due, proposed bool }

func (s *currentSlot) HasProposal(types.Slot) bool { return s.proposed }
func (s *currentSlot) IsDue(types.Slot) bool       { return s.due }
func (s *currentSlot) NoteProposal(types.Slot)     { s.proposed = true }

// A relay's copy of a proposal may have a forged namespace table (the payload's index by rollup). However late the
// leader's copy is, the relay's copy must only be accepted with the correct table.
func TestRelaySinkRejectsForgedNamespaceTable(t *testing.T) {
	w := epochstest.NewGenesis(t, 4)
	tables := epochs.NewTables(w.Members[0].Operator, w.Params, w.Tables...)
	m, leader := proposal(w)
	source := layer(t, w, leader, nil)
	d, err := source.Disperse(t.Context(), 0, make([]byte, 10), m.Block.Namespaces)
	if err != nil {
		t.Fatal(err)
	}
	m.Block.Header.Payload = d.Claim.Commitment
	m.Sig = w.Keys[leader].Sign(w.Domain.Digest(types.Proposal{Slot: m.Block.Slot, Block: m.Block.Hash()}))
	cleared := make(chan struct{})
	close(cleared)
	for _, c := range []struct {
		direct, forged bool
		want           int
	}{{direct: true}, {forged: true}, {want: 1}} {
		taken, b := 0, *m.Block
		if c.forged {
			b.Namespaces = []types.Namespace{{ID: 6, End: 10, Count: 1}}
		}
		o := &currentSlot{due: true}
		sink := relaySink{data: layer(t, w, (leader+1)%4, singleLayerFetcher{source}), proposals: o, cleared: cleared,
			shareTimeout: time.Minute,
			verifier: verify.New(verify.Config{Domain: w.Domain, Genesis: w.Block.Hash(),
				Committees: tables, Crypto: verify.BLS{}, Params: w.Params}),
			deliver: func(context.Context, hotshot.Input) error {
				taken++
				return nil
			},
			awaitLeader: func(context.Context) error {
				if c.direct {
					o.NoteProposal(b.Slot)
				}
				return nil
			}}
		if err := sink.Proposal(t.Context(), types.EncodeMessage(&types.ProposalMsg{Block: &b,
			Sig: m.Sig})); err != nil {
			t.Fatal(err)
		}
		if taken != c.want {
			t.Errorf("%+v: %d taken from the relay", c, taken)
		}
	}
}

// The node may drop a stake table after it has verified a message, and before it checks the sender.
func TestIngressDoesNotBlameSenderForADroppedStakeTable(t *testing.T) {
	w := epochstest.NewGenesis(t, 4)
	in := newTestIngress(w)
	in.tables = epochs.NewTables(w.Members[0].Operator, w.Params) // Only the verifier still has the table.
	m, leader := proposal(w)
	_, err := in.decode(t.Context(), w.Members[leader].Operator, types.EncodeMessage(m))
	if verify.ReasonOf(err) != verify.UnknownEpoch {
		t.Errorf("got %v, want an unknown epoch, which does not disconnect the sender", err)
	}
}
