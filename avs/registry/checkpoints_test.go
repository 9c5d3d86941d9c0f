package registry_test

import (
	"math"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
)

// certified returns a certificate for a block that all members of the table have signed.
func (t *testChain) certified(s *registry.Start, b *types.Words) types.QC {
	t.t.Helper()
	vote := types.Vote{Slot: b.Slot, Block: b.Hash(), Justify: b.Justify.Rank()}
	var signers types.Bitmap
	var sigs []types.Signature
	for i, m := range s.Table {
		signers = signers.With(types.OperatorIndex(i))
		sigs = append(sigs, t.keys[m.Operator].Sign(s.Domain.Digest(vote)))
	}
	sig, err := bls.Aggregate(sigs)
	must(t.t, err)
	return types.QC{Slot: b.Slot, Block: vote.Block, Justify: vote.Justify, Signers: signers, Sig: sig}
}

// The light client must accept checkpoints signed by the genesis committee that this package rebuilds from L1, and this
// package must report them.
func TestCheckpointsOfTheRebuiltCommitteeAreAccepted(t *testing.T) {
	w := newTestChain(t, 100, 200, 300)
	w.start()
	s, err := registry.Genesis(t.Context(), w.chain, w.d)
	must(t, err)
	table, err := s.Committee(0)
	must(t, err)

	tree := types.EmptyTree().Append(s.Block.Hash())
	next := func(parent *types.Words) *types.Words {
		slot := parent.Slot
		slot.View++
		b := &types.Words{Slot: slot, Height: parent.Height + 1, Parent: parent.Hash(), Justify: parent.Slot,
			Header: types.Header{
				Payload: s.Genesis.EmptyPayload, L1: s.Genesis.L1, TimestampMs: parent.Header.TimestampMs + 1,
				TreeRoot: tree.Root(), Proposer: table.Leader(slot),
			}}
		tree = tree.Append(b.Hash())
		return b
	}
	first := next(&s.Block.Words)
	second := next(first)
	call, err := calldata.Checkpoint(s.Domain, table, &types.Checkpoint{Child: *second, Parent: *first,
		Cert: w.certified(s, second)})
	must(t, err)
	tx, err := chaintest.Extend(t, w.Client(), w.owner, w.d.LightClient, call, []types.Words{s.Block.Words})
	w.sent(tx, err)

	at := w.head()
	f, err := registry.LightClient(t.Context(), w.chain, w.d, at)
	if err != nil || f.Height != 1 || f.Block != first.Hash() {
		t.Errorf("light client %+v, %v, want height 1, %s", f, err, first.Hash())
	}
	points, err := registry.Checkpoints(t.Context(), w.chain, w.d, 0, at)
	if err != nil || len(points) != 1 || points[0].Height != 1 || points[0].Block != first.Hash() ||
		points[0].Tx != types.Hash(tx.Hash()) || points[0].L1.Number != f.L1Block {
		t.Errorf("checkpoints %+v, %v", points, err)
	}
	news, err := registry.ReadNews(t.Context(), w.chain, w.d, s.Table[0].Operator, 0, at)
	if err != nil || !slices.Equal(news.Checkpoints, points) || len(news.Slashes) != 0 || news.Ejection != nil {
		t.Errorf("news %+v, %v", news, err)
	}
}

// A slash must change the operator's allocation, stake and weight, and nothing else.
func TestOperatorsReflectsSlash(t *testing.T) {
	w := newTestChain(t, 100, 200)
	must(t, w.Mine(int(shortDelays.Withdrawal))) // EigenLayer can only slash above this block number.
	w.start()
	s, err := registry.Genesis(t.Context(), w.chain, w.d)
	must(t, err)
	guilty := s.Table[0].Operator
	before, err := registry.Operators(t.Context(), w.chain, w.d, w.head())
	must(t, err)

	slot := types.Slot{View: 7}
	a, b := types.Vote{Slot: slot, Block: types.Hash{1}}, types.Vote{Slot: slot, Block: types.Hash{2}}
	key := w.keys[guilty]
	call := calldata.TwoVotes(s.Domain, guilty, key.Public(), a, b, key.Sign(s.Domain.Digest(a)),
		key.Sign(s.Domain.Digest(b)))
	slasher, err := bindings.NewEquivocationSlasher(w.d.Slasher, w.Client())
	must(t, err)
	stranger, err := w.Signer(40)
	must(t, err)
	w.sent(slasher.ProveVotes(stranger, call.Operator, call.Slot, call.A, call.B, call.Proof))

	after, err := registry.Operators(t.Context(), w.chain, w.d, w.head())
	must(t, err)
	for i, o := range after {
		was := before[i]
		part, err := registry.SlashedPart(t.Context(), w.chain, w.d, o.Address, w.head())
		if want := float64(o.Stakes[tokenStake].Slashed) / 1e18; err != nil || part != want {
			t.Errorf("%s lost %v, %v, want %v", o.Address, part, err, want)
		}
		if o.Address != guilty {
			if o.Weight != was.Weight || o.Stakes[tokenStake].Slashed != 0 {
				t.Errorf("innocent %s: %+v, was %+v", o.Address, o, was)
			}
			continue
		}
		// The penalty is 10% of the allocated half. EigenLayer rounds shares down, so the result may be 1 gwei less.
		got, want := o.Stakes[tokenStake], was.Weight/10*9
		if got.Allocated != 45e16 || got.Slashed != 5e16 || o.Weight > want || o.Weight < want-1 {
			t.Errorf("guilty: %+v, was %+v", o, was)
		}
	}
	avs, err := bindings.NewEspressoAVS(w.d.EspressoAVS, w.Client())
	must(t, err)
	w.sent(avs.StartEjection(w.owner, common.Address(guilty), "signs twice"))
	at := w.head()
	news, err := registry.ReadNews(t.Context(), w.chain, w.d, guilty, 0, at)
	must(t, err)
	if n := news.Slashes; len(n) != 1 || n[0].Case == (types.Hash{}) || math.Abs(n[0].Part-0.1) > 1e-9 ||
		n[0].L1.Number >= at.Number {
		t.Errorf("slashes %+v", n)
	}
	if e := news.Ejection; e == nil || e.After <= at.Number || e.ForStake {
		t.Errorf("ejection %+v at L1 block %d", e, at.Number)
	}
}
