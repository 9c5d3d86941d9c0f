package contracts_test

import (
	"math/big"
	"testing"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func TestLightClientAcceptsQuorumCheckpoints(t *testing.T) {
	w, c := plainChain(t, 100, 100, 100, 100, 100)
	if got, err := w.light.TableOf(w.call(), 0); err != nil || got != c.table.Commitment() {
		t.Fatalf("table on chain %x, %v, want %s", got, err, c.table.Commitment())
	}
	c.next()
	for _, absent := range [][]avs.OperatorIndex{nil, nil, {2}, {4}, {0}} {
		call := c.commit(absent...)
		tx, err := w.post(call)
		r := w.sent("checkpoint", tx, err)
		t.Logf("gas: checkpoint with %d non-signers %d (calldata %d bytes)", len(absent), r.GasUsed, len(tx.Data()))
		// Hash-to-curve takes two attempts on average, and each further attempt adds one word of calldata.
		tries := uint64(len(call.Certificate.Roots))
		if limit := 192_000 + 20_000*uint64(len(absent)) + 800*max(tries, 2) - 1_600; r.GasUsed > limit {
			t.Errorf("checkpoint with %d non-signers and %d tries costs %d, limit %d", len(absent), tries, r.GasUsed,
				limit)
		}
		final, err := w.light.Finalized(w.call())
		parent := c.blocks[len(c.blocks)-2]
		if err != nil || final.Height != uint64(parent.Height) || final.BlockHash != parent.Hash() {
			t.Fatalf("finalized %+v, %v, want height %d", final, err, parent.Height)
		}
	}
	checkHistory(t, w, c)
	if lagging, err := w.light.IsLagging(w.call(), big.NewInt(3)); err != nil || lagging {
		t.Fatalf("lagging %v, %v right after a checkpoint", lagging, err)
	}
	must(t, w.l1.Mine(4))
	if lagging, err := w.light.IsLagging(w.call(), big.NewInt(3)); err != nil || !lagging {
		t.Fatalf("not lagging (%v, %v) after four silent blocks", lagging, err)
	}
}

// checkHistory checks that every final block verifies against the latest one, and that other blocks do not.
func checkHistory(t testing.TB, w *fixture, c *chain) {
	t.Helper()
	anchor := c.blocks[len(c.blocks)-2]
	for h := range anchor.Height + 1 {
		proof := bindings.ILightClientBlockProof{Entry: entryOf(t, w, anchor.Hash()), Anchor: calldata.Words(&anchor),
			Path: [][32]byte{}}
		if h < anchor.Height {
			for _, p := range avs.TreeProof(c.leaves[:anchor.Height], uint64(h)) {
				proof.Path = append(proof.Path, p)
			}
		}
		if ok, err := w.light.VerifyBlock(w.call(), uint64(h), c.leaves[h], proof); err != nil || !ok {
			t.Errorf("height %d is final, but its proof gives %v, %v", h, ok, err)
		}
		if ok, err := w.light.VerifyBlock(w.call(), uint64(h), avs.Keccak([]byte("another block")),
			proof); err != nil || ok {
			t.Errorf("another block at height %d: %v, %v", h, ok, err)
		}
		proof.Entry = new(big.Int).Add(proof.Entry, big.NewInt(1))
		if ok, err := w.light.VerifyBlock(w.call(), uint64(h), c.leaves[h], proof); err != nil || ok {
			t.Errorf("height %d against a wrong entry: %v, %v", h, ok, err)
		}
	}
}

func entryOf(t testing.TB, w *fixture, hash avs.Hash) *big.Int {
	t.Helper()
	for i := range int64(64) {
		got, err := w.light.HistoryEntry(w.call(), big.NewInt(i))
		must(t, err)
		if got == hash {
			return big.NewInt(i)
		}
	}
	t.Fatalf("block %s is not in the history", hash)
	return nil
}

func TestLightClientCountsStakeNotSigners(t *testing.T) {
	w, c := startedChain(t, 1000, 20, 20, 20)
	c.next()
	call := c.commit(1, 2, 3) // One signer of four, with 94% of the stake.
	tx, err := w.post(call)
	w.sent("checkpoint by one large operator", tx, err)
	call = c.commit(0) // Three signers of four, with 6% of the stake.
	tx, err = w.post(call)
	w.wantRevert("QuorumMissing", tx, err)
}

// checkpointForgeries lists ways to corrupt a finality proof for the light client that all operators but one have
// signed.
var checkpointForgeries = map[string]struct {
	change func(*calldata.CheckpointCall)
	want   string
}{
	"other child": {func(k *calldata.CheckpointCall) { k.Child.TimestampMs++; k.Certificate.Roots = nil },
		"InvalidSignature"},
	"other table":           {func(k *calldata.CheckpointCall) { k.Certificate.Table.Total-- }, "WrongTable"},
	"other child, old hint": {func(k *calldata.CheckpointCall) { k.Child.TimestampMs++ }, "InvalidHint"},
	"other parent":          {func(k *calldata.CheckpointCall) { k.Parent.TimestampMs++ }, "ParentMismatch"},
	"other justify view":    {func(k *calldata.CheckpointCall) { k.Child.Justify.View-- }, "JustifyMismatch"},
	"child one view later":  {func(k *calldata.CheckpointCall) { k.Child.Slot.View++ }, "ViewNotConsecutive"},
	"child of view 0":       {func(k *calldata.CheckpointCall) { k.Child.Slot.View = 0 }, "ViewNotConsecutive"},
	"child in a lane":       {func(k *calldata.CheckpointCall) { k.Child.Slot.Lane = 1 }, "NotSteady"},
	"child's era":           {func(k *calldata.CheckpointCall) { k.Child.Slot.Era = 2 }, "NotSteady"},
	"child's epoch":         {func(k *calldata.CheckpointCall) { k.Child.Slot.Epoch = 1 }, "EpochMismatch"},
	"signature off curve": {func(k *calldata.CheckpointCall) { k.Certificate.Sigma.X = big.NewInt(5) },
		"InvalidPoint"},
	"no signature": {func(k *calldata.CheckpointCall) {
		k.Certificate.Sigma.X, k.Certificate.Sigma.Y = big.NewInt(0), big.NewInt(0)
	}, "InvalidPoint"},
	"G2 off curve": {func(k *calldata.CheckpointCall) { k.Certificate.Key.X[0] = big.NewInt(1) }, "InvalidPoint"},
	"hint too long": {func(k *calldata.CheckpointCall) {
		k.Certificate.Roots = append(append([]*big.Int{}, k.Certificate.Roots...), big.NewInt(1))
	}, "InvalidHint"},
	"wrong hint": {func(k *calldata.CheckpointCall) { k.Certificate.Roots = []*big.Int{big.NewInt(3)} },
		"InvalidHint"},
	"non-signer hidden": {func(k *calldata.CheckpointCall) {
		k.Certificate.NonSigners, k.Certificate.Proof = nil,
			nil
	}, "InvalidSignature"},
	"non-signer lighter": {func(k *calldata.CheckpointCall) {
		k.Certificate.NonSigners = lighter(k.Certificate.NonSigners)
	}, "InvalidMultiproof"},
	"non-signer twice": {func(k *calldata.CheckpointCall) {
		k.Certificate.NonSigners = append(append([]bindings.StakeTableRow{}, k.Certificate.NonSigners...),
			k.Certificate.NonSigners...)
	}, "InvalidMultiproof"},
	"proof too short": {func(k *calldata.CheckpointCall) { k.Certificate.Proof = k.Certificate.Proof[1:] },
		"InvalidMultiproof"},
}

func TestLightClientRejectsForgedCheckpoints(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100, 100)
	c.next()
	c.next()
	good := c.commit(1)
	wantRevert := func(name, want string, change func(*calldata.CheckpointCall)) {
		t.Run(name, func(t *testing.T) {
			w.t = t
			call := copyOf(good)
			change(&call)
			tx, err := w.post(call)
			w.wantRevert(want, tx, err)
		})
	}
	for name, forge := range checkpointForgeries {
		wantRevert(name, forge.want, forge.change)
	}
	wantRevert("wrong G2", "InvalidSignature", func(k *calldata.CheckpointCall) {
		k.Certificate.Key = calldata.G2(c.operator(0).key.Public().G2())
	})
	w.t = t
	tx, err := w.post(good)
	w.sent("the checkpoint they were forged from", tx, err)
	tx, err = w.post(good)
	w.wantRevert("NotNewer", tx, err)
}

func lighter(rows []bindings.StakeTableRow) []bindings.StakeTableRow {
	out := append([]bindings.StakeTableRow{}, rows...)
	out[0].Member[31]-- // This is the last byte of the weight.
	return out
}

// copyOf copies a checkpoint deeply enough that a forgery does not modify the original.
func copyOf(k calldata.CheckpointCall) calldata.CheckpointCall {
	k.Certificate.Key.X, k.Certificate.Key.Y = [2]*big.Int{k.Certificate.Key.X[0], k.Certificate.Key.X[1]},
		[2]*big.Int{k.Certificate.Key.Y[0], k.Certificate.Key.Y[1]}
	return k
}

func TestLightClientRejectsClosingBlocksAndWrongEpochs(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	parent := c.next()
	parent.Header.Flags = avs.FlagClosing
	child := *c.next()
	child.Parent = parent.Hash()
	tx, err := w.post(c.prepare(&child, parent))
	w.wantRevert("ClosingParent", tx, err)

	// A block's epoch must match its height.
	elsewhere := c.blocks[1]
	elsewhere.Header.Flags, elsewhere.Slot.Epoch = 0, 1
	child.Parent, child.Slot.Epoch, child.Justify = elsewhere.Hash(), 1, elsewhere.Slot
	tx, err = w.post(c.prepare(&child, &elsewhere))
	w.wantRevert("HeightOutsideEpoch", tx, err)
}

func TestLightClientRejectsCheckpointOfGenesis(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	child := c.next()
	tx, err := w.post(c.prepare(child, &c.blocks[0]))
	w.wantRevert("NotNewer", tx, err)
}

// With 10 or more operators missing from its certificate, each one must add at most 9,000 gas to the cost of a finality
// proof.
func TestCheckpointGasGrowsSlowlyWithNonSigners(t *testing.T) {
	testsize.Slow(t)
	stakes := make([]int64, 40)
	for i := range stakes {
		stakes[i] = 100
	}
	w, c := startedChain(t, stakes...)
	c.next()
	gas, counts := map[int]uint64{}, []int{0, 1, 5, 10, 13}
	for _, count := range counts {
		var absent []avs.OperatorIndex
		for i := range count {
			absent = append(absent, avs.OperatorIndex(3*i))
		}
		tx, err := w.post(c.commit(absent...))
		gas[count] = w.sent("checkpoint", tx, err).GasUsed
		t.Logf("gas: checkpoint of 40 operators with %d non-signers %d", count, gas[count])
	}
	if each := (gas[13] - gas[10]) / 3; each > 9_000 {
		t.Errorf("a non-signer costs %d", each)
	}
}
