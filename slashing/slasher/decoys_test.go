package slasher_test

import (
	"context"
	"errors"
	"math/big"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

type countingL1 struct {
	*ethclient.Client
	calls *atomic.Int64
}

func (c countingL1) CallContract(ctx context.Context, m ethereum.CallMsg, at *big.Int) ([]byte, error) {
	c.calls.Add(1)
	return c.Client.CallContract(ctx, m, at)
}

// The evidence that completes the third arrives after the deadline.
func TestSlasherEndsForkWhosePieceHasExpired(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 7, Window: 60}))
	var calls atomic.Int64
	w.l1 = countingL1{w.L1.Client(), &calls}
	w.open(withoutReward)
	defer w.kill()
	qc := w.qcAt(0, 9, 0, 1, 2, 3, 4)
	w.finish(w.offerJoint(w.hiding(qc, 3, 0, 1)))
	w.Mine(t, 70)
	w.offerJoint(w.hiding(qc, 4, 2))
	w.steps(16)
	calls.Store(0)
	w.must(w.s.Step(t.Context()))
	for _, c := range w.stored.Cases() {
		if !c.State.Ended() {
			t.Errorf("case %s is still %s, and costs %d calls per poll", c.ID.Short(), c.State, calls.Load())
		}
	}
}

// A file for `slasher submit` can call one double vote a fork.
func TestSlasherIgnoresClaimThatEvidenceIsAFork(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 7, Window: 120}))
	w.open(withoutReward)
	defer w.kill()
	full, j := w.magnitude(0), w.against(w.qcAt(0, 9, 0, 1, 2, 3, 4), 0)
	table, err := w.Start.Committee(0)
	w.must(err)
	claimed := *j
	claimed.ForkTable = table.Commitment()
	w.offerJoint(&claimed)
	w.finish(j.ID(w.Start.Domain))
	w.wantLeft(full, 90)
}

// An offender's node names the fork's table through a losing root. The light client then learns the winning root.
func TestSlasherDropsChainThroughLosingRoot(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, EpochBlocks: 16, Window: 120}))
	won, lost, used := w.reweighed(10, 10, 10, 10), w.reweighed(11, 10, 10, 10), w.reweighed(12, 12, 12, 12)
	w.tables = []operatorapi.TableSource{fixedTable{won}, fixedTable{lost}, fixedTable{used}}
	w.open(withoutReward, w.roots("offender", group{0, 1, 2}, lost, nil, used),
		w.roots("honest", group{0, 1, 2}, won, nil, used))
	defer w.kill()
	full := w.magnitude(0)
	w.offerVotes(types.Slot{Epoch: 4, View: 9}, group{0, 1, 2}, group{1, 2, 3})
	w.announce(won)
	w.until(20, func() bool { return w.magnitude(1)+w.magnitude(2) == 0 })
	w.wantLeft(full, 100, 0, 0, 100)
}

type flakyRoots struct {
	*rootSource
	down bool
}

func (f *flakyRoots) Block(ctx context.Context, h types.Height) (*types.Block, error) {
	if f.down {
		return nil, errors.New("503")
	}
	return f.rootSource.Block(ctx, h)
}

// As TestSlasherWeighsOffendersInEveryCertifiedTable, but the honest node fails once.
func TestSlasherWeighsAgainInTableThatItGetsLater(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, EpochBlocks: 16, Window: 120}))
	used, decoy := w.reweighed(10, 10, 10, 10), w.reweighed(100, 10, 10, 10)
	w.tables = []operatorapi.TableSource{fixedTable{decoy}, fixedTable{used}}
	honest := &flakyRoots{w.roots("honest", group{0, 1, 2}, used), true}
	w.open(withoutReward, w.roots("offender", group{0, 1, 2}, decoy), honest)
	defer w.kill()
	full, qc := w.magnitude(0), w.qcAt(2, 9, 0, 1, 2)
	j := w.against(qc, 1, 2, 3)
	w.offerJoint(j)
	honest.down = false
	w.until(16, func() bool { return w.magnitude(1)+w.magnitude(2) == 0 })
	w.wantLeft(full, 100, 0, 0, 100)
}

// One node serves unsigned blocks whose TCs have many groups in an invented epoch.
func TestSlasherMakesFewRequestsForInventedFork(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, Window: 120}))
	var calls atomic.Int64
	w.l1 = countingL1{w.L1.Client(), &calls}
	one := &branchSource{name: "honest", blocks: []*types.Block{w.Start.Block}}
	w.extend(one, 1, 1, 0, 1, 2, 3)
	liar := &branchSource{name: "liar", blocks: slices.Clone(one.blocks), tip: one.tip}
	tc := &types.TC{Epoch: 1 << 40, View: 999}
	for i := range types.View(256) {
		tc.Groups = append(tc.Groups, types.TCGroup{High: types.Rank{Epoch: tc.Epoch, View: i},
			Signers: types.NewBitmap(3)})
	}
	for view := types.View(2); view <= 6; view++ {
		w.extend(one, view, 1, 0, 1, 2)
		w.extend(liar, view, 2, 3)
		liar.blocks[len(liar.blocks)-1].TC = tc
	}
	w.open(withoutReward, one, liar)
	defer w.kill()
	w.must(w.s.PollOperators(t.Context()))
	if n := calls.Load(); n > 50 {
		t.Errorf("%d calls to Ethereum in one poll", n)
	}
}

// The offenders first report themselves one by one against another QC. The fork's two QCs need only one proof.
func TestSlasherPrefersForkWithFewerPieces(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 7, Window: 120}))
	w.open(withoutReward)
	defer w.kill()
	decoy := w.qcAt(0, 5, 0, 1, 2, 3, 4)
	for i := range types.OperatorIndex(3) {
		w.offerJoint(w.against(decoy, i))
	}
	full := w.magnitude(0)
	w.finish(w.offerJoint(w.against(w.qcAt(0, 9, 0, 1, 2, 3, 4), 0, 1, 2, 5, 6)))
	w.wantLeft(full, 0, 0, 0, 100, 100, 100, 100)
	if sent := w.Nonce(t, w.payer); sent != 3 {
		t.Errorf("%d transactions, want the proof, the escalation and the slash", sent)
	}
}

// Two QCs belong to the groups of both votes, and must not wait for the smaller of those.
func TestSlasherSlashesTwoQuorumsAfterSmallerForkAgainstOne(t *testing.T) {
	for name, side := range map[string]int{"first": 0, "second": 1} {
		t.Run(name, func(t *testing.T) {
			testsize.Slow(t)
			w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 7, Window: 120}))
			w.open(withoutReward)
			defer w.kill()
			full, qc := w.magnitude(0), w.qcAt(0, 9, 0, 1, 2, 3, 4)
			vote := qc.Vote()
			vote.Block[0]++
			both := []types.QC{qc, w.certificate(vote, 0, 1, 2, 3, 5)}
			w.offerJoint(w.hiding(both[side], 3, 0, 1, 2))
			w.finish(w.offerJoint(w.against(qc, 0, 1, 2, 3, 5)))
			w.wantLeft(full, 0, 0, 0, 0, 100, 100, 100)
		})
	}
}
