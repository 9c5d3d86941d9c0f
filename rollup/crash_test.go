package rollup

import (
	"math"
	"os"
	"path/filepath"
	"testing"

	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// A node derives its own rollup and a partner rollup in lockstep. They have separate databases, and each buffers its
// newest writes. A crash must not leave the partner behind the rollup's finalized block, because the node could not
// bring the two chains to the same block again.
func TestNodeWithPartnerOpensAfterACrash(t *testing.T) {
	fixture := released.All[1].Unpack(t, "rollup") // this release's data includes a partner rollup
	genesis, err := LoadGenesis(filepath.Join(fixture, "genesis.json"))
	ok(t, err)
	open := func(dir string) *Node {
		n, err := Open(Config{DataDir: dir, Listen: "127.0.0.1:0"}, genesis, Sources{Log: zerolog.Nop()})
		ok(t, err)
		t.Cleanup(func() { n.close() })
		return n
	}
	dir, crashed := t.TempDir(), t.TempDir()
	source, n := open(filepath.Join(fixture, "data")), open(dir)
	for i, s := range n.sides {
		ok(t, s.chain.ChainDb().SyncKeyValue())
		_, err := s.chain.BlockChain().InsertChain(
			gethtypes.Blocks{source.sides[i].chain.BlockChain().GetBlockByNumber(1)})
		ok(t, err)
	}
	ok(t, n.finalize(math.MaxUint64))
	ok(t, n.chain.ChainDb().SyncKeyValue()) // flush the rollup's database, but not the partner's

	ok(t, os.CopyFS(crashed, os.DirFS(dir))) // the files as a killed process leaves them
	if final := number(open(crashed).chain.BlockChain().CurrentFinalBlock()); final != 1 {
		t.Errorf("block %d is finalized, want 1", final)
	}
}
