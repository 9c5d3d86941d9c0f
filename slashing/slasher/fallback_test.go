package slasher_test

import (
	"context"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// laneSource is an operator whose chain ends with the two blocks of an elected lane, so it has no checkpoint.
type laneSource struct{ *branchSource }

func (laneSource) Latest(context.Context) (*types.Checkpoint, error) {
	return nil, operatorapi.ErrNothing
}

func (laneSource) Final(context.Context, types.Height) (*types.Checkpoint, error) {
	return nil, operatorapi.ErrNothing
}

func (l laneSource) FallbackCommit(ctx context.Context) (*types.Checkpoint, []types.Message, error) {
	c, err := l.branchSource.Latest(ctx)
	return c, nil, err
}

// addGroup adds the timeouts of operators that report the same high QC to a timeout certificate.
func (f *slasherFixture) addGroup(tc *types.TC, high types.Rank, signers ...types.OperatorIndex) {
	g := types.TCGroup{High: high, Signers: types.NewBitmap(signers...)}
	var sigs []types.Signature
	for _, i := range signers {
		sigs = append(sigs, f.Key(i).Sign(f.Start.Domain.Digest(tc.Timeout(&g))))
	}
	var err error
	g.Sig, err = bls.Aggregate(sigs)
	f.must(err)
	tc.Groups = append(tc.Groups, g)
}

// Operators 1 and 2 help to commit the elected lane of era 3, and then hide it in two different groups of a timeout
// certificate. That certificate is 30 blocks above the height at which the branches diverge.
func TestSlasherSlashesForkOfFallbackBlock(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, Window: 300}))
	one := &branchSource{name: "one", blocks: []*types.Block{w.Start.Block}}
	w.extend(one, 1, 1, 0, 1, 2, 3)
	other := &branchSource{name: "other", blocks: slices.Clone(one.blocks), tip: one.tip}
	w.extendAt(one, types.Slot{Era: 3, View: 1, Lane: 2}, 1, 0, 1, 2)
	w.extendAt(one, types.Slot{Era: 3, View: 2, Lane: 2}, 1, 0, 1, 2)
	for view := types.View(3); view < 63; view += 2 { // None of these views commits a block.
		w.extend(other, view, 2, 1, 2, 3)
	}
	lanes := types.ElectedLanes{4, 2}
	tc := &types.TC{Era: 4, Highest: other.tip, Elected: lanes.Root(), Lanes: lanes}
	w.addGroup(tc, types.Rank{View: 59}, 1)
	w.addGroup(tc, types.Rank{View: 61}, 2, 3)
	w.extendAt(other, types.Slot{Era: 4, View: 1}, 2, 1, 2, 3)
	other.blocks[len(other.blocks)-1].TC = tc
	w.extendAt(other, types.Slot{Era: 4, View: 2}, 2, 1, 2, 3)

	w.open(withReward, laneSource{one}, other)
	defer w.kill()
	full := w.magnitude(0)
	timeout := &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: tc.Timeout(&tc.Groups[0]), Signer: 1,
		Sig: tc.Groups[0].Sig}}
	own, err := evidence.FromMessagesWithLanes(w.Start.Domain, w.vote(1, one.tip.Vote()), timeout, lanes)
	w.must(err)
	id := w.offer(own[0])
	contract, err := bindings.NewEquivocationSlasherCaller(w.Deployment.Slasher, w.L1.Client())
	w.must(err)
	w.until(12, func() bool {
		pot, err := contract.Pots(nil, id)
		return err == nil && pot.Reporter == w.poster.Address()
	})
	w.wantLeft(full, 100, 90, 100, 100)

	w.must(w.s.PollOperators(t.Context()))
	w.until(12, func() bool { return w.magnitude(1)+w.magnitude(2) == 0 })
	w.wantLeft(full, 100, 0, 0, 100)
}
