package slasher_test

import (
	"os"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// withReleasedSlasher deploys a network with the slasher contract of a release. That of 0.2.0 has no auditor.
func withReleasedSlasher(t *testing.T, version string, o avstest.Options) *avstest.Fixture {
	t.Helper()
	code, err := os.ReadFile("../../contracts/testdata/" + version + "/EquivocationSlasher.hex")
	if err != nil {
		t.Fatal(err)
	}
	meta := bindings.LinkedSlasherMetaData
	defer func(current string) { meta.Bin = current }(meta.Bin)
	meta.Bin = strings.TrimSpace(string(code))
	o.PlainCheckpoints = true
	return avstest.New(t, o)
}

// chainUpTo returns an operator that has decided a chain in which only the first epoch root names a stake table.
func (f *slasherFixture) chainUpTo(top types.Height, table types.Hash) *branchSource {
	chain, tree := &branchSource{name: "chain", blocks: []*types.Block{f.Start.Block}}, types.EmptyTree()
	for h := types.Height(1); h <= top+1; h++ {
		parent := chain.blocks[h-1].Hash()
		tree = tree.Append(parent)
		chain.blocks = append(chain.blocks, &types.Block{Words: types.Words{Height: h, Parent: parent,
			Slot: types.Slot{Epoch: f.Start.Params.EpochOf(h)}, Header: types.Header{TreeRoot: tree.Root()}}})
		if h == f.Start.Params.Root(0) {
			chain.blocks[h].Header.NextTable = table
		}
	}
	return chain
}

// resume restarts the light client at a block. Its tables must have expired.
func (f *slasherFixture) resume(at *types.Block) {
	f.t.Helper()
	light, err := bindings.NewLightClientTransactor(f.Deployment.LightClient, f.L1.Client())
	f.must(err)
	owner, err := f.L1.Signer(0)
	f.must(err)
	table, err := f.Start.Committee(0)
	f.must(err)
	head, err := f.L1.Client().HeaderByNumber(f.t.Context(), nil)
	f.must(err)
	r := types.Resume{Epoch: at.Slot.Epoch, Height: at.Height, Block: at.Hash(), TreeRoot: at.Header.TreeRoot,
		Table: table.Commitment(), NextTable: table.Commitment(),
		L1: types.L1Ref{Number: head.Number.Uint64(), Hash: types.Hash(head.Hash())}}
	var operators []common.Address
	var sigs []types.Signature
	for _, m := range f.Start.Table {
		operators = append(operators, common.Address(m.Operator))
		sigs = append(sigs, f.Keys[m.Operator].Sign(f.Start.Domain.Digest(r)))
	}
	sum, err := bls.Aggregate(sigs)
	f.must(err)
	call, err := calldata.Resume(f.Start.Domain, table, r, types.NewBitmap(0, 1, 2, 3), sum)
	f.must(err)
	mined := func(tx *gethtypes.Transaction, err error) {
		f.t.Helper()
		f.must(err)
		devl1test.Mined(f.t, f.L1, tx)
	}
	f.must(f.L1.Fast(true))
	mined(light.Snapshot(owner, operators))
	mined(light.Resume(owner, call.Resumption, call.Certificate))
	f.must(f.L1.Fast(false))
}

// A resume skips epochs 2 and 3. The released contract rejects their evidence, and its replacement slashes for it.
func TestSlasherKeepsEvidenceOfSkippedEpochsForNewContract(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, withReleasedSlasher(t, "0.2.0",
		avstest.Options{Operators: 4, EpochBlocks: 16, Window: 120}))
	chain := w.chainUpTo(66, w.laterTable().Commitment())
	other := w.chainUpTo(66, types.Hash{1}) // Its epoch roots are not final, and must be ignored.
	w.tables = []operatorapi.TableSource{fixedTable{w.laterTable()}}
	w.open(withoutReward, other, chain)
	defer w.kill()
	full := w.magnitude(0)
	w.finish(w.offerVotes(types.Slot{View: 5}, group{0, 1, 2}, group{1, 2, 3}))
	w.wantLeft(full, 100, 90, 90, 100)

	w.Mine(t, 120) // The new contract would count this offense as a fork until its deadline.
	w.resume(chain.blocks[66])
	sent := w.Nonce(t, w.payer)
	ids := []types.Hash{
		w.offer(w.votesIn(2, 0, 5)),
		w.offerVotes(types.Slot{Epoch: 3, View: 5}, group{0, 1, 2}, group{1, 2, 3}),
		w.offerVotes(types.Slot{Epoch: 3, View: 6}, group{0, 1, 2}, group{0}),
	}
	w.steps(int(w.L1.Finality()) + 2)
	for _, id := range ids {
		w.wantBlocked(id, "once the contract is replaced")
	}

	w.Deployment.Slasher = w.replaceContract("slasher").Slasher
	w.kill()
	w.open(withoutReward, other, chain)
	w.finish(ids...)
	w.wantLeft(full, 81, 0, 0, 100)
	if sent = w.Nonce(t, w.payer) - sent; sent != 9 {
		t.Errorf("%d transactions, want two recoveries, an audit, two proofs, an escalation and three slashes", sent)
	}
}
