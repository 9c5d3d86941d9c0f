package contracts_test

import (
	"fmt"
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// tableFor creates an epoch's stake table from n fictitious operators whose keys the chain knows. They need no stake,
// because the light client accepts any table that a final block commits to.
func (c *chain) tableFor(epoch avs.Epoch, n int) *committee.Committee {
	c.w.t.Helper()
	members := make([]committee.Member, n)
	for i := range members {
		name := fmt.Sprintf("epoch %d operator %d", epoch, i)
		key := secretOf(c.w.t, name)
		members[i] = committee.Member{Operator: addressOf(name), Key: key.Public(), Weight: avs.Weight(1000 + i)}
		c.signer[members[i].Operator] = key
	}
	table, err := committee.New(epoch, avs.Keccak([]byte{byte(epoch)}), members)
	must(c.w.t, err)
	c.later[epoch] = table
	return table
}

func secretOf(t testing.TB, name string) *bls.SecretKey {
	t.Helper()
	scalar := avs.Keccak([]byte(name))
	scalar[0] = 0
	key, err := bls.SecretKeyFromBytes(scalar[:])
	must(t, err)
	return key
}

// The light client follows five epochs. It learns the stake tables of epochs 2 to 4 only from the blocks that commit to
// them (the epoch roots).
func TestLightClientFollowsEpochs(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	for e := avs.Epoch(2); e <= 4; e++ {
		c.tableFor(e, int(3+e))
	}
	root := params.Root(0)
	tx, err := w.post(c.at(root - 1))
	w.sent("checkpoint below the root", tx, err)
	tx, err = w.post(c.at(root + 1))
	w.wantRevert("RootSkipped", tx, err)
	tx, err = w.post(c.at(root))
	r := w.sent("root of epoch 0", tx, err)
	t.Logf("gas: epoch root %d", r.GasUsed)
	w.wantTable(2, c.later[2], c.blocks[root].Header.L1.Number)

	// Cross the boundary from epoch 0 to epoch 1.
	tx, err = w.post(c.at(params.Last(0) + 1))
	w.sent("first block of epoch 1", tx, err)
	w.wantNextRoot(1)

	// Epoch 1's root, the block that fixes a later stake table, gets a child that skips a view, so it cannot be
	// finalized directly.
	c.to(params.Root(1))
	c.nextAt(2)
	skipped := c.prepare(&c.blocks[params.Root(1)+1], &c.blocks[params.Root(1)])
	tx, err = w.post(skipped)
	w.wantRevert("ViewNotConsecutive", tx, err)
	above := c.at(params.Root(1) + 1)
	tx, err = w.post(above)
	w.wantRevert("RootSkipped", tx, err)
	rootWords := &c.blocks[params.Root(1)]
	tx, err = w.postAll(above.Commit(calldata.RootByHeaders(&c.blocks[params.Root(1)-1])))
	w.wantRevert("NotTheRoot", tx, err)
	later := c.at(params.Root(1) + 3)
	tx, err = w.postAll(later.Commit(calldata.RootByHeaders(rootWords)))
	w.wantRevert("NotAnAncestor", tx, err)
	tx, err = w.postAll(later.Commit(calldata.RootByHeaders(rootWords, &c.blocks[params.Root(1)+2],
		&c.blocks[params.Root(1)+1])))
	t.Logf("gas: epoch root below a final block, by headers %d", w.sent("root by headers", tx, err).GasUsed)
	w.wantTable(3, c.later[3], rootWords.Header.L1.Number)

	// The stake table of epoch 2 is known only from the block that commits to it (an epoch root). Post two finality
	// proofs in one transaction, of which the second also proves the preceding root with a Merkle proof.
	first, second := c.at(params.Last(1)+2), c.at(params.Last(2)+1)
	path := avs.TreeProof(c.leaves[:params.Last(2)+1], uint64(params.Root(2)))
	tx, err = w.postAll(first.Commit(), second.Commit(calldata.RootByTree(&c.blocks[params.Root(2)], path)))
	t.Logf("gas: two checkpoints and a root by the tree %d", w.sent("two checkpoints", tx, err).GasUsed)
	w.wantTable(4, c.later[4], c.blocks[params.Root(2)].Header.L1.Number)
	final, err := w.light.Finalized(w.call())
	if err != nil || final.Height != uint64(params.Last(2)+1) || final.Epoch != 3 {
		t.Fatalf("finalized %+v, %v", final, err)
	}
	if got, err := w.light.CurrentEpoch(w.call()); err != nil || got != 3 {
		t.Fatalf("current epoch %d, %v", got, err)
	}
	tx, err = w.postAll()
	w.wantRevert("NothingToPost", tx, err)
}

func (w *fixture) wantTable(epoch avs.Epoch, table *committee.Committee, readAt uint64) {
	w.t.Helper()
	got, err := w.light.TableOf(w.call(), uint64(epoch))
	if err != nil || got != table.Commitment() {
		w.t.Fatalf("table of epoch %d is %x, %v, want %s", epoch, got, err, table.Commitment())
	}
	age, err := w.light.EpochAge(w.call(), uint64(epoch))
	if err != nil || !age.Known || age.L1Block != readAt || age.Expires != readAt+delay/2 {
		w.t.Fatalf("age of epoch %d is %+v, %v, want read at %d and half of %d blocks", epoch, age, err, readAt, delay)
	}
}

func (w *fixture) wantNextRoot(epoch avs.Epoch) {
	w.t.Helper()
	next, err := w.light.NextRoot(w.call())
	if err != nil || next.Epoch != uint64(epoch) || next.Height != uint64(params.Root(epoch)) {
		w.t.Fatalf("next root %+v, %v, want that of epoch %d", next, err, epoch)
	}
}

// A single finality proof can also deliver two earlier blocks that fix future stake tables (epoch roots).
func TestLightClientAcceptsTwoRootsInOneCheckpoint(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	c.tableFor(2, 5)
	c.tableFor(3, 6)
	top := params.Root(1) + 2
	call := c.at(top)
	proofs := func(e avs.Epoch) []avs.Hash { return avs.TreeProof(c.leaves[:top], uint64(params.Root(e))) }
	one, two := calldata.RootByTree(&c.blocks[params.Root(0)], proofs(0)),
		calldata.RootByTree(&c.blocks[params.Root(1)], proofs(1))
	tx, err := w.postAll(call.Commit(one))
	w.wantRevert("RootSkipped", tx, err)
	tx, err = w.postAll(call.Commit(two, one))
	w.wantRevert("NotTheRoot", tx, err)
	tx, err = w.postAll(call.Commit(one, two))
	w.sent("a block above two roots", tx, err)
	w.wantTable(3, c.later[3], c.blocks[params.Root(1)].Header.L1.Number)
	w.wantNextRoot(2)
}

// An epoch root, the block that fixes a future stake table, is rejected if it has a wrong L1 block hash, whether that
// L1 block is recent or older. A root without a stake table reuses the previous table and its expiry.
func TestLightClientChecksL1HashOfRoots(t *testing.T) {
	w, c := startedChainOf(t, withoutSlashing(1200), 100, 100, 100, 100)
	c.tableFor(2, 5)
	root := c.to(params.Root(0))
	honest := root.Header.L1
	try := func(l1 avs.L1Ref) (*types.Transaction, error) {
		twin := c.fork()
		twin.blocks[params.Root(0)].Header.L1 = l1
		child := twin.blocks[params.Root(0)]
		child.Height++
		child.Slot.View++
		child.Justify, child.Parent = twin.blocks[params.Root(0)].Slot, twin.blocks[params.Root(0)].Hash()
		return w.post(twin.prepare(&child, &twin.blocks[params.Root(0)]))
	}
	for name, l1 := range map[string]avs.L1Ref{
		"another hash": {Number: honest.Number, Hash: avs.Hash{1}},
		"no hash":      {Number: honest.Number},
		"to come":      {Number: honest.Number + 1000, Hash: honest.Hash},
	} {
		if _, err := try(l1); err == nil || revertName(err) != "WrongL1Block" {
			t.Errorf("%s: %v", name, err)
		}
	}
	must(t, w.l1.Mine(300)) // This is too old for BLOCKHASH, but not for EIP-2935.
	tx, err := try(avs.L1Ref{Number: honest.Number, Hash: avs.Hash{1}})
	w.wantRevert("WrongL1Block", tx, err)
	tx, err = try(honest)
	w.sent("root, 300 blocks later", tx, err)
	if age, err := w.light.EpochAge(w.call(), 2); err != nil || age.L1Block != honest.Number ||
		age.Expires != honest.Number+600 {
		t.Errorf("age %+v, %v", age, err)
	}

	// The block that should fix the stake table of epoch 3 names none, as if the total stake were below the minimum.
	tx, err = w.post(c.at(params.Root(1)))
	w.sent("root without a table", tx, err)
	kept, err := w.light.TableOf(w.call(), 3)
	if err != nil || kept != c.later[2].Commitment() {
		t.Errorf("table of epoch 3 is %x, %v, want that of epoch 2", kept, err)
	}
	if age, err := w.light.EpochAge(w.call(), 3); err != nil || age.L1Block != honest.Number {
		t.Errorf("age of a kept table %+v, %v: it must be the old one's", age, err)
	}
}

// A vote must not be accepted after the stake behind it may have been withdrawn.
func TestLightClientRejectsExpiredTables(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	age, err := w.light.EpochAge(w.call(), 0)
	must(t, err)
	started := w.startedEvent()
	if sealed, err := w.light.SealedSnapshot(w.call()); err != nil || age.Expires != sealed.L1Block+delay/2 ||
		age.L1Block != sealed.L1Block {
		t.Fatalf("genesis table %+v, snapshot opened at %d, started at %d, %v", age, sealed.L1Block, started.L1Number,
			err)
	}
	call := c.at(1)
	head, err := w.client.BlockNumber(t.Context())
	must(t, err)
	must(t, w.l1.Mine(int(age.Expires-head)-1)) // The next transaction is in the last valid block.
	tx, err := w.post(call)
	w.sent("checkpoint in the last block of the table", tx, err)
	must(t, w.l1.Mine(1)) // Gas estimation runs in the head block.
	tx, err = w.post(c.at(2))
	w.wantRevert("TableExpired", tx, err)
	if tx, err := w.light.Finalized(w.call()); err != nil || tx.Height != 1 {
		t.Fatalf("finalized %+v, %v", tx, err)
	}
}

// The light client's history of final blocks is overwritten in order. An ancestry proof can only start from a block
// that is still in it.
func TestLightClientHistoryIsRingBuffer(t *testing.T) {
	testsize.Slow(t)
	w, c := startedChain(t, 100, 100, 100, 100)
	entries := map[int64]avs.Hash{0: c.leaves[0]}
	first := bindings.ILightClientBlockProof{Entry: big.NewInt(1), Path: [][32]byte{}}
	for h, posted := avs.Height(1), int64(0); posted < 66; h++ {
		epoch := params.EpochOf(h)
		if c.later[epoch+2] == nil {
			c.tableFor(epoch+2, 4)
		}
		if h == params.Last(epoch) {
			continue // This block is finalized through the first block of the next epoch.
		}
		tx, err := w.post(c.at(h))
		w.sent("checkpoint", tx, err)
		posted++
		entries[posted%64] = c.leaves[h]
		if posted == 1 {
			first.Anchor = calldata.Words(&c.blocks[h])
			w.wantVerified(first, h, c.leaves[h], true)
		}
	}
	for entry, want := range entries {
		got, err := w.light.HistoryEntry(w.call(), big.NewInt(entry))
		if err != nil || got != want {
			t.Errorf("entry %d is %x, %v, want %s", entry, got, err, want)
		}
	}
	w.wantVerified(first, 1, c.leaves[1], false) // This entry has been overwritten.
}

func (w *fixture) wantVerified(p bindings.ILightClientBlockProof, h avs.Height, block avs.Hash, want bool) {
	w.t.Helper()
	if ok, err := w.light.VerifyBlock(w.call(), uint64(h), block, p); err != nil || ok != want {
		w.t.Errorf("block %d: %v, %v", h, ok, err)
	}
}

// A closing block, which is an empty child of an epoch's last block, can finalize that block but is never final itself.
func TestLightClientFinalizesLastBlockThroughClosingChild(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	c.tableFor(2, 4)
	tx, err := w.post(c.at(params.Root(0)))
	w.sent("root", tx, err)
	last := c.to(params.Last(0))
	closing := *last
	closing.Slot.View++
	closing.Parent, closing.Justify, closing.Header.Flags = last.Hash(), last.Slot, avs.FlagClosing
	second := closing
	second.Slot.View++
	second.Parent, second.Justify = closing.Hash(), closing.Slot
	tx, err = w.post(c.prepare(&second, &closing))
	w.wantRevert("ClosingParent", tx, err)
	tx, err = w.post(c.prepare(&closing, last))
	w.sent("the last block by its closing child", tx, err)
}

func addressOf(name string) (a avs.Address) {
	h := avs.Keccak([]byte(name))
	copy(a[:], h[:])
	return a
}
