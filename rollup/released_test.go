package rollup

import (
	"path/filepath"
	"testing"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// In the data of each release, the nodes of the rollup and of its partner rollup each store both chains, and their
// copies must have the same blocks. The first start reads the L1 events that version 0.2.0 did not store, and the
// second start finds them on disk.
func TestRollupsOfEveryReleaseOpenIntact(t *testing.T) {
	for _, r := range released.All {
		if !r.Rollups {
			continue
		}
		dir := r.Unpack(t, ".")
		cfg := devl1.Config{BlockTime: -1, Accounts: 12, DataDir: filepath.Join(dir, "l1")}
		l1, err := devl1.Start(t.Context(), cfg)
		ok(t, err)
		t.Cleanup(func() { l1.Close() })
		reader, err := chain.New(chain.Config{URLs: []string{l1.HTTP()}, ChainID: l1.ChainID()})
		ok(t, err)
		t.Cleanup(reader.Close)
		final, err := reader.Finalized(t.Context())
		ok(t, err)

		n := openReleased(t, reader, dir, "rollup")
		ok(t, n.from.Ethereum.read(t.Context(), final))
		ok(t, n.close())
		n, partner := openReleased(t, reader, dir, "rollup"), openReleased(t, reader, dir, "partner")
		finalized := n.chain.BlockChain().CurrentFinalBlock()
		if number(finalized) == 0 {
			t.Fatalf("%s: no block is finalized", r.Release)
		}
		for i, s := range n.sides {
			ours := s.chain.BlockChain().GetBlockByNumber(number(finalized))
			theirs := partner.sides[1-i].chain.BlockChain().GetCanonicalHash(ours.NumberU64())
			if theirs != ours.Hash() || !s.chain.BlockChain().HasState(ours.Root()) {
				t.Errorf("%s: the block of chain %d differs or has no state", r.Release, s.genesis.chainID())
			}
		}
		at, err := derive.CursorOf(finalized)
		ok(t, err)
		e := n.from.Ethereum
		box := e.inboxes[n.genesis.Terms.Contract]
		if len(box.entries) > 0 && box.entries[0].Number < at.Entry {
			t.Errorf("%s: entry %d is finalized, but still in memory", r.Release, box.entries[0].Number)
		}
		if e.Final().Number != final.Number || e.Checkpoint() < at.Height || at.Entry == 0 ||
			box.hash == [32]byte{} {
			t.Errorf("%s: the finalized block is at %+v, but L1 block %d, checkpoint %d and inbox %s are stored",
				r.Release, at, e.Final().Number, e.Checkpoint(), box.hash)
		}
	}
}

func openReleased(t *testing.T, l1 *chain.Chain, dir, name string) *Node {
	t.Helper()
	deployment, err := deploy.Load(filepath.Join(dir, "deployment.json"))
	ok(t, err)
	file := map[string]string{"rollup": "genesis.json", "partner": "partner.json"}[name]
	genesis, err := LoadGenesis(filepath.Join(dir, "rollup", file))
	ok(t, err)
	ethereum, err := NewEthereum(l1, deployment, genesis, zerolog.Nop())
	ok(t, err)
	n, err := Open(Config{DataDir: filepath.Join(dir, name, "data"), Listen: "127.0.0.1:0"}, genesis,
		Sources{Ethereum: ethereum, Log: zerolog.Nop()})
	ok(t, err)
	t.Cleanup(func() { n.close() })
	return n
}
