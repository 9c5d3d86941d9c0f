package slasher_test

import (
	"context"
	"math/big"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// fixedTable serves one stake table for every epoch, or none if it is nil.
type fixedTable struct{ table *committee.Committee }

func (f fixedTable) Table(_ context.Context, e types.Epoch) (*committee.Committee, error) {
	if f.table == nil {
		return nil, operatorapi.ErrNothing
	}
	return f.table.WithEpoch(e, types.Hash{}), nil
}

// final returns the finality proof of a made-up block, which the given operators have certified.
func (f *slasherFixture) final(parent types.Words, signers ...types.OperatorIndex) types.Checkpoint {
	child := types.Words{Slot: parent.Slot, Height: parent.Height + 1, Parent: parent.Hash(), Justify: parent.Slot}
	child.Slot.View++
	vote := types.Vote{Slot: child.Slot, Block: child.Hash(), Justify: parent.Slot.Rank()}
	return types.Checkpoint{Parent: parent, Child: child, Cert: f.certificate(vote, signers...)}
}

// announce posts the root of epoch 0, which makes table the stake table of epoch 2.
func (f *slasherFixture) announce(table *committee.Committee) {
	f.t.Helper()
	chain, tree := make([]types.Words, f.Start.Params.Root(0)), types.EmptyTree()
	chain[0] = f.Start.Block.Words
	for i := range chain {
		tree = tree.Append(chain[i].Hash())
	}
	root := f.final(types.Words{Slot: types.Slot{View: 20}, Height: f.Start.Params.Root(0),
		Header: types.Header{L1: f.Start.Genesis.L1, NextTable: table.Commitment(), TreeRoot: tree.Root()}}, 0, 1, 2, 3)
	first, err := f.Start.Committee(0)
	f.must(err)
	call, err := calldata.Checkpoint(f.Start.Domain, first, &root)
	f.must(err)
	owner, err := f.L1.Signer(0)
	f.must(err)
	f.must(f.L1.Fast(true))
	tx, err := chaintest.Extend(f.t, f.L1.Client(), owner, f.Deployment.LightClient, call, chain)
	f.must(err)
	devl1test.Mined(f.t, f.L1, tx)
	f.must(f.L1.Fast(false))
}

// registerCrowd registers the keys from to to of avstest's Crowd in EigenLayer. One account registers each key in a
// different operator set of its own.
func (f *slasherFixture) registerCrowd(from, to int) {
	f.t.Helper()
	const bn254 = 2
	registrar, err := KeyRegistrar.NewKeyRegistrar(f.Deployment.KeyRegistrar, f.L1.Client())
	f.must(err)
	account, err := f.L1.Signer(f.Payer())
	f.must(err)
	account.GasLimit, account.GasPrice = 600_000, big.NewInt(50e9)
	for i := from; i <= to; i++ {
		key, err := bls.SecretKeyFromBytes(common.BigToHash(big.NewInt(int64(i))).Bytes())
		f.must(err)
		g1, g2 := key.Public().G1(), key.Public().G2()
		set, data := KeyRegistrar.OperatorSet{Avs: account.From, Id: uint32(i)}, append(g1[:], g2[:]...)
		digest, err := registrar.GetBN254KeyRegistrationMessageHash(nil, account.From, set, data)
		f.must(err)
		account.Nonce = big.NewInt(int64(2 * (i - from)))
		_, err = registrar.ConfigureOperatorSet(account, set, bn254)
		f.must(err)
		account.Nonce = big.NewInt(int64(2*(i-from) + 1))
		sig := key.Sign(digest)
		tx, err := registrar.RegisterKey(account, account.From, set, data, sig[:])
		f.must(err)
		if i%30 == 0 || i == to {
			f.must(f.L1.Fast(true))
			devl1test.Mined(f.t, f.L1, tx)
			f.must(f.L1.Fast(false))
		}
	}
}

// The two certificates of this fork do not fit into one transaction, and the audit of their table has two segments. The
// slasher sends nothing while the last key is not registered. After that, it is restarted after every block, and still
// sends each transaction once.
func TestSlasherProvesLargeForkInParts(t *testing.T) {
	testsize.Slow(t)
	const crowd = calldata.SegmentRows
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, EpochBlocks: 16, Window: 200}))
	table := w.Crowd(t, 2, crowd)
	w.tables = []operatorapi.TableSource{fixedTable{table}}
	w.announce(table)
	w.registerCrowd(1, crowd-1)
	var branches [2]evidence.Branch
	var certificates [2]evidence.SignedStatement
	for i, signers := range [][]types.OperatorIndex{{0, 1, 2}, {1, 2, 3}} {
		c := w.final(types.Words{Slot: types.Slot{Epoch: 2, View: 3}, Height: 35, Parent: types.Hash{byte(i)}},
			signers...)
		branches[i] = evidence.Branch{Checkpoint: c, Height: c.Parent.Height, Block: c.Parent.Hash()}
		certificates[i] = evidence.SignedStatement{Statement: c.Cert.Vote(), Signers: c.Cert.Signers, Sig: c.Cert.Sig}
	}
	fork := evidence.NewJoint(w.Start.Domain, certificates[0], certificates[1]).WithBranches(branches[0], branches[1])

	w.open(withoutReward)
	defer w.kill()
	if fresh, err := w.s.OfferJoint(t.Context(), fork); err != nil || !fresh {
		t.Fatalf("new evidence: fresh %v, %v", fresh, err)
	}
	w.steps(2)
	w.wantBlocked(fork.ID(w.Start.Domain), "KeyNotProven(1027)")
	if sent := w.Nonce(t, w.payer); sent != 0 {
		t.Fatalf("%d transactions for a table whose second segment fails the audit", sent)
	}
	w.registerCrowd(crowd, crowd)
	for i := 0; i < 12 && w.magnitude(1) > 0; i++ {
		w.steps(1)
		w.kill()
		w.open(withoutReward)
	}
	w.until(int(w.L1.Finality())+6, func() bool { return w.state(fork.ID(w.Start.Domain)) == cases.Final })
	for i := range types.OperatorIndex(4) {
		if left := w.magnitude(i); (i == 1 || i == 2) != (left == 0) {
			t.Errorf("operator %d has %d left", i, left)
		}
	}
	if sent := w.Nonce(t, w.payer); sent != 8 {
		t.Errorf("%d transactions, want two audits, three parts, the certificates, the fork and the slash", sent)
	}
}
