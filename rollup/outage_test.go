package rollup

import (
	"fmt"
	"net/http/httptest"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// A checkpoint arrives two L1 blocks late, and then all operators go offline. One node has to roll back blocks and
// derive them again without the operators, and restarts in between. Another node joins after both outages.
func TestNodesAgreeAfterTwoOutages(t *testing.T) {
	for _, version := range []uint64{1, derive.Version2} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			const lag = 12 // L1 blocks between the head and the finalized block
			w, dir := newWorld(t), t.TempDir()
			if version == derive.Version2 {
				w.useVersion2()
			}
			w.deposit()
			url := rpctest.New(t, w.L1.HTTP(), rpctest.Behaviour{Finality: lag}).URL
			early := w.run(dir, url)
			for i := 1; i <= 10; i++ {
				w.tick(i == 2 || i == 10)
			}
			avstest.Until(t, func() bool { return early.passed.Load() == uint64(w.seq.Tip()) })
			before := early.own().CurrentBlock()
			early.stop()
			w.server.Close()

			early = w.run(dir, url)
			w.Mine(t, lag+testSilence+3)
			last := w.head().Number.Uint64() - lag
			finalized := func(n running) common.Hash {
				avstest.Until(t, func() bool {
					at, err := derive.CursorOf(n.own().CurrentFinalBlock())
					return err == nil && at.Silent == last
				})
				return n.own().CurrentFinalBlock().Hash()
			}
			got := finalized(early)
			if early.own().GetCanonicalHash(number(before)) == before.Hash() || early.cursor().Entry != 1 {
				t.Errorf("the node did not roll back, or did not include the deposit: %+v", early.cursor())
			}

			w.server = httptest.NewServer(w.server.Config.Handler)
			t.Cleanup(w.server.Close)
			if want := finalized(w.run(t.TempDir(), url)); got != want {
				t.Errorf("the nodes finalized %s and %s", got, want)
			}
		})
	}
}

func (w *world) useVersion2() {
	start, err := w.genesis.start()
	ok(w.t, err)
	terms, user := w.genesis.Terms, w.L1.Account(2).Address
	terms.FeeRecipient = common.Address{0xfe}
	g, err := BuildGenesis(GenesisParams{ChainID: w.genesis.chainID(), Terms: terms, StartL1Block: start.L1})
	ok(w.t, err)
	g.Ethereum.Alloc[user] = w.genesis.Ethereum.Alloc[user]
	w.genesis = g
}

// The sequencer halts, and the rollup's genesis disables the fallback to blocks from L1, so no further block is derived
// after the last checkpoint. The blocks that the checkpoint covers must still be finalized.
func TestDeriverFinalizesWithoutANewBlock(t *testing.T) {
	s := newSimulation(t, 0)
	s.rollups[0].Terms.Silence, s.rollups[0].Terms.Deadline = 0, 0
	n := s.newNode(s.rollups[0])
	for range 2 * derive.RetryWindow {
		s.l1.head++
		s.sequence(1, 0)
	}
	n.run(100, 100)
	s.postCheckpoint(s.sequencer.tip())
	n.readL1(s.l1.head)
	n.run(1, 0)
	if final := number(n.own().CurrentFinalBlock()); final != 2*derive.RetryWindow {
		t.Errorf("block %d is finalized, want %d", final, 2*derive.RetryWindow)
	}
	if _, err := n.blocks.get(derive.RetryWindow, s.rollups[0].Terms.Namespace); err == nil {
		t.Error("a sequencer block before the retry window is still stored")
	}
}
