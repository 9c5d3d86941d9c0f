package registry_test

import (
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyManager"
	geth "github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// replay computes the stake table independently. It takes members, keys and sockets from EspressoAVS's events, and
// weights from one direct call.
func (t *testChain) replay(at types.L1Ref) string {
	t.t.Helper()
	avs, err := bindings.NewEspressoAVS(t.d.EspressoAVS, t.Client())
	must(t.t, err)
	logs, err := t.Client().FilterLogs(t.t.Context(), geth.FilterQuery{Addresses: []common.Address{t.d.EspressoAVS},
		ToBlock: new(big.Int).SetUint64(at.Number)})
	must(t.t, err)
	type joined struct {
		key    *bls.PublicKey
		socket string
	}
	operators := make(map[common.Address]joined)
	for _, l := range logs {
		if e, err := avs.ParseOperatorJoined(l); err == nil {
			operators[e.Operator] = joined{t.keys[types.Address(e.Operator)].Public(), e.Socket}
		}
		if e, err := avs.ParseOperatorLeft(l); err == nil && slices.Contains(e.OperatorSetIds, 0) {
			delete(operators, e.Operator)
		}
		if e, err := avs.ParseSocketUpdated(l); err == nil {
			if s, member := operators[e.Operator]; member {
				operators[e.Operator] = joined{s.key, e.Socket}
			}
		}
	}
	var members []committee.Member
	var sockets []string
	for o, s := range operators {
		weight, err := avs.Weights(&bind.CallOpts{Context: t.t.Context(), BlockHash: common.Hash(at.Hash)},
			[]common.Address{o})
		must(t.t, err)
		if weight[0] > 0 {
			members = append(members, committee.Member{Operator: types.Address(o), Key: s.key,
				Weight: types.Weight(weight[0])})
		}
	}
	slices.SortFunc(members, func(a, b committee.Member) int { return slices.Compare(a.Operator[:], b.Operator[:]) })
	for _, m := range members {
		sockets = append(sockets, operators[common.Address(m.Operator)].socket)
	}
	return bytesOf(at, uint64(shortDelays.Withdrawal), members, sockets)
}

// With EigenLayer's real bytecode, operators join, leave, deposit, allocate, deallocate, change sockets and are slashed
// during reorgs of up to 64 blocks. REGISTRY_REAL_REORGS sets the number of reorgs.
func TestReadTableSurvivesReorgsOnEigenLayer(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	n := int(testsize.Of(t, "REGISTRY_REAL_REORGS", 16, 2))
	rng := rand.New(rand.NewPCG(18, 0)) // A fixed seed makes the test reproducible.
	w := newTestChainWith(t, 64, shortDelays, 100, 200, 300, 400)
	must(t, w.Mine(int(shortDelays.Withdrawal)))
	w.start()
	s, err := registry.Genesis(t.Context(), w.chain, w.d)
	must(t, err)
	reader, seen := registry.NewReader(w.chain, w.d), make(map[string]bool)
	next := 5
	for i := range n {
		w.changeSomething(i, &next, s)
		must(t, w.Reorg(1+rng.IntN(64)))
		must(t, w.Mine(20+rng.IntN(60)))
		at, err := w.chain.Finalized(t.Context())
		must(t, err)
		kept, err := reader.Table(t.Context(), at)
		must(t, err)
		fresh, err := registry.ReadTable(t.Context(), w.reader(w.HTTP(), w.WS()), w.d, at)
		must(t, err)
		if want := w.replay(at); tableBytes(kept) != want || tableBytes(fresh) != want {
			t.Fatalf("reorganisation %d: read\n%s\nafresh\n%s\nreplayed\n%s", i, tableBytes(kept), tableBytes(fresh),
				want)
		}
		seen[bytesOf(types.L1Ref{}, 0, kept.Members, kept.Sockets)] = true
	}
	if len(seen) < n/3 {
		t.Errorf("%d different tables in %d reorganisations: the test shows too little", len(seen), n)
	}
	t.Logf("%d different tables", len(seen))
}

// changeSomething makes the ith change to the state of the operators.
func (t *testChain) changeSomething(i int, next *int, s *registry.Start) {
	t.t.Helper()
	who := 1 + i%4
	signer, err := t.Signer(who)
	must(t.t, err)
	am, err := AllocationManager.NewAllocationManager(t.d.AllocationManager, t.Client())
	must(t.t, err)
	switch i % 6 {
	case 0:
		t.slash(s.Table[i%len(s.Table)].Operator, types.View(i+1), s)
	case 1:
		t.register(*next, int64(50+*next))
		*next++
	case 2:
		token, err := bindings.NewDevToken(t.d.Token, t.Client())
		must(t.t, err)
		manager, err := StrategyManager.NewStrategyManager(t.d.StrategyManager, t.Client())
		must(t.t, err)
		t.sent(token.Mint(signer, signer.From, big.NewInt(7e18)))
		t.sent(token.Approve(signer, t.d.StrategyManager, big.NewInt(7e18)))
		t.sent(manager.DepositIntoStrategy(signer, t.staked()[0], t.d.Token, big.NewInt(7e18)))
	case 3:
		// This lowers some allocations and raises others. It may revert because of a pending change, which is fine.
		magnitude := uint64(3e17 + i*1e15)
		if tx, err := am.ModifyAllocations(signer, signer.From,
			[]AllocationManager.IAllocationManagerTypesAllocateParams{{
				OperatorSet: AllocationManager.OperatorSet{Avs: t.d.EspressoAVS}, Strategies: t.staked(),
				NewMagnitudes: []uint64{magnitude},
			}}); err == nil {
			t.sent(tx, nil)
		}
	case 4:
		last, err := t.Signer(*next - 1)
		must(t.t, err)
		if tx, err := am.DeregisterFromOperatorSets(last, AllocationManager.IAllocationManagerTypesDeregisterParams{
			Operator: last.From, Avs: t.d.EspressoAVS, OperatorSetIds: []uint32{0},
		}); err == nil {
			t.sent(tx, nil)
		}
	case 5:
		avs, err := bindings.NewEspressoAVS(t.d.EspressoAVS, t.Client())
		must(t.t, err)
		t.sent(avs.UpdateSocket(signer, signer.From, socket(100+i)))
	}
}

// slash slashes an operator for two conflicting votes. It has no effect if the evidence has expired.
func (t *testChain) slash(guilty types.Address, view types.View, s *registry.Start) {
	t.t.Helper()
	slot := types.Slot{View: view}
	a, b := types.Vote{Slot: slot, Block: types.Hash{1}}, types.Vote{Slot: slot, Block: types.Hash{2}}
	key := t.keys[guilty]
	call := calldata.TwoVotes(s.Domain, guilty, key.Public(), a, b, key.Sign(s.Domain.Digest(a)),
		key.Sign(s.Domain.Digest(b)))
	slasher, err := bindings.NewEquivocationSlasher(t.d.Slasher, t.Client())
	must(t.t, err)
	stranger, err := t.Signer(40)
	must(t.t, err)
	if tx, err := slasher.ProveVotes(stranger, call.Operator, call.Slot, call.A, call.B, call.Proof); err == nil {
		t.sent(tx, nil)
	}
}

// The light client's genesis snapshot must have the same entries, order and root as the table that nodes read at that
// block.
func TestReadTableMatchesLightClientSnapshot(t *testing.T) {
	w := newTestChain(t, 100, 300, 200, 50, 70)
	w.start()
	s, err := registry.Genesis(t.Context(), w.chain, w.d)
	must(t, err)
	first, err := s.Committee(0)
	must(t, err)
	light, err := bindings.NewLightClientCaller(w.d.LightClient, w.Client())
	must(t, err)
	sealed, err := light.SealedSnapshot(&bind.CallOpts{Context: t.Context()})
	must(t, err)
	at, err := w.chain.Number(t.Context(), sealed.L1Block)
	must(t, err)
	table, err := registry.ReadTable(t.Context(), w.chain, w.d, at)
	must(t, err)
	read, err := committee.New(0, types.Hash{}, table.Members)
	must(t, err)
	if read.Commitment() != first.Commitment() || read.Root() != types.Hash(sealed.Table.Root) ||
		uint64(read.Total()) != sealed.Table.Total {
		t.Errorf("read %s with root %s, the light client has %x", read.Commitment(), read.Root(), sealed.Table.Root)
	}
	if first.ReadAt() != at || first.Expires() != at.Number+table.Window/2 ||
		table.Window != uint64(shortDelays.Withdrawal) || s.Window != table.Window {
		t.Errorf("the first table counts from %v to %d with window %d, want from %v", first.ReadAt(), first.Expires(),
			s.Window, at)
	}
	if s.Params != types.DefaultParams() {
		t.Errorf("parameters %+v", s.Params)
	}
}
