package registry_test

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
)

// geth only serves the state of recent blocks, even if the finalized block is older.
func TestGenesisAndAnchorAreReadWithoutTheFinalizedState(t *testing.T) {
	w := newTestChain(t, 100, 200)
	w.start()
	file := filepath.Join(t.TempDir(), "genesis.json")
	s, err := registry.LoadStart(t.Context(), w.chain, w.d, file)
	must(t, err)
	table, err := s.Committee(0)
	must(t, err)
	blocks, tree := []types.Words{s.Block.Words}, types.EmptyTree()
	for i := range 3 {
		parent, slot := &blocks[i], types.Slot{View: types.View(i + 1)}
		tree = tree.Append(parent.Hash())
		blocks = append(blocks, types.Words{Slot: slot, Height: parent.Height + 1, Parent: parent.Hash(),
			Justify: parent.Slot, Header: types.Header{Payload: s.Genesis.EmptyPayload, L1: s.Genesis.L1,
				TimestampMs: parent.Header.TimestampMs + 1, TreeRoot: tree.Root(), Proposer: table.Leader(slot)}})
	}
	for h := 1; h <= 2; h++ {
		call, err := calldata.Checkpoint(s.Domain, table, &types.Checkpoint{Child: blocks[h+1], Parent: blocks[h],
			Cert: w.certified(s, &blocks[h+1])})
		must(t, err)
		w.sent(chaintest.Extend(t, w.Client(), w.owner, w.d.LightClient, call, blocks))
		must(t, w.Mine(20))
	}
	stalled := func(finality uint64) *chain.Chain {
		return w.reader(rpctest.New(t, w.HTTP(), rpctest.Behaviour{Finality: finality, StateKept: 5}).URL)
	}
	for finality, height := range map[uint64]types.Height{10: 2, 30: 1} {
		again, err := registry.LoadStart(t.Context(), stalled(finality), w.d, file)
		if err != nil || again.Genesis != s.Genesis {
			t.Fatalf("finality %d: the genesis is %+v (%v)", finality, again, err)
		}
		a, err := registry.LatestAnchor(t.Context(), stalled(finality), w.d)
		if err != nil || a.Height != height || a.Block != blocks[height].Hash() || a.Table != table.Commitment() {
			t.Fatalf("finality %d: the checkpoint is %+v (%v), want height %d", finality, a, err, height)
		}
	}
	head, err := w.chain.Head(t.Context())
	must(t, err)
	_, err = registry.LoadStart(t.Context(), stalled(head.Number-s.Genesis.L1.Number), w.d, file)
	if !errors.Is(err, chain.ErrUnavailable) || !strings.Contains(err.Error(), "stopped finalizing") {
		t.Errorf("a start that is not finalized gives %v", err)
	}
}
