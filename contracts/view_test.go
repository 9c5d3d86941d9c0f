package contracts_test

import (
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	avs "github.com/espresso-avs/espresso/core/types"
)

// Existing integrations read these functions from the Espresso network's light client.
func TestLightClientViewMatchesEspressoInterface(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	_, tx, view, err := bindings.DeployLightClientView(w.owner, w.client, w.lightClientAt)
	w.sent("deploy view", tx, err)
	state := func() (viewNum uint64, height avs.Height, root avs.Hash) {
		t.Helper()
		s, err := view.FinalizedState(w.call())
		must(t, err)
		return s.ViewNum, avs.Height(s.BlockHeight), avs.Hash(common.BigToHash(s.BlockCommRoot))
	}
	genesis, err := view.GenesisState(w.call())
	must(t, err)
	if common.BigToHash(genesis.BlockCommRoot) != common.Hash(c.blocks[0].Header.TreeRoot) {
		t.Errorf("genesis %+v, block 0 has %s", genesis, c.blocks[0].Header.TreeRoot)
	}
	final := checkpointed(w, c)
	if v, h, root := state(); v != 0 || h != final.Height || !root.IsZero() {
		t.Errorf("unrecorded: view %d, height %d, root %s; height %d is final", v, h, root, final.Height)
	}
	_, err = view.GetHotShotCommitment(w.call(), big.NewInt(0))
	w.wantRevert("InvalidHotShotBlockForCommitmentCheck", nil, err)

	tx, err = view.Record(w.owner, calldata.Words(&c.blocks[0]))
	w.wantRevert("NotTheLastFinalBlock", tx, err)
	for range 3 {
		final = checkpointed(w, c)
		tx, err = view.Record(w.owner, calldata.Words(final))
		w.sent("record", tx, err)
		if v, h, root := state(); v != uint64(final.Slot.View) || h != final.Height || root != final.Header.TreeRoot {
			t.Errorf("view %d, height %d, root %s; final is %+v", v, h, root, final)
		}
	}
	tx, err = view.Record(w.owner, calldata.Words(final))
	w.wantRevert("OutdatedState", tx, err)
	for h := range final.Height {
		got, err := view.GetHotShotCommitment(w.call(), new(big.Int).SetUint64(uint64(h)))
		must(t, err)
		top := avs.Height(got.HotshotBlockHeight)
		if top <= h || !avs.VerifyTree(avs.Hash(common.BigToHash(got.HotShotBlockCommRoot)), uint64(top), uint64(h),
			c.leaves[h], avs.TreeProof(c.leaves[:top], uint64(h))) {
			t.Errorf("height %d is not under the root of height %d", h, top)
		}
	}
	_, err = view.GetHotShotCommitment(w.call(), new(big.Int).SetUint64(uint64(final.Height)))
	w.wantRevert("InvalidHotShotBlockForCommitmentCheck", nil, err)
}

// If LightClientView reports that the light client lags, rollups bypass the sequencer (their escape hatch). The report
// must therefore never be a false positive.
func TestLightClientViewNeverReportsFalseLag(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	_, tx, view, err := bindings.DeployLightClientView(w.owner, w.client, w.lightClientAt)
	w.sent("deploy view", tx, err)
	first := checkpointed(w, c)
	tx, err = view.Record(w.owner, calldata.Words(first))
	w.sent("record", tx, err)
	recorded, err := view.StateHistoryCommitments(w.call(), big.NewInt(0))
	must(t, err)
	must(t, w.l1.Mine(6))
	checkpointed(w, c) // LightClientView does not record this final block.
	now, err := view.CurrentBlockNumber(w.call())
	must(t, err)
	lag := func(at uint64, threshold int64) (bool, error) {
		return view.LagOverEscapeHatchThreshold(w.call(), new(big.Int).SetUint64(at), big.NewInt(threshold))
	}
	past := recorded.L1BlockHeight + 4
	if late, err := lag(past, 4); err != nil || late {
		t.Errorf("four blocks after a checkpoint: %v, %v", late, err)
	}
	// LightClientView cannot tell whether the light client lagged, because it may have missed one of its updates.
	_, err = lag(past, 3)
	w.wantRevert("InsufficientSnapshotHistory", nil, err)
	_, err = lag(recorded.L1BlockHeight-1, 1000)
	w.wantRevert("InsufficientSnapshotHistory", nil, err)
	_, err = lag(now.Uint64()+100, 1000)
	w.wantRevert("InsufficientSnapshotHistory", nil, err)
	must(t, w.l1.Mine(5))
	now, err = view.CurrentBlockNumber(w.call())
	must(t, err)
	for threshold, want := range map[int64]bool{3: true, 100: false} {
		if late, err := lag(now.Uint64(), threshold); err != nil || late != want {
			t.Errorf("more than %d blocks late: %v, %v, want %v", threshold, late, err, want)
		}
	}
}

// checkpointed makes the next block final on L1.
func checkpointed(w *fixture, c *chain) *avs.Words {
	w.t.Helper()
	c.next()
	tx, err := w.post(c.commit())
	w.sent("checkpoint", tx, err)
	return &c.blocks[len(c.blocks)-2]
}
