package aggregator_test

import (
	"context"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func (o *honestOperator) Height(context.Context) (types.Height, error) { return o.w.height(), nil }

func (o *honestOperator) Block(_ context.Context, h types.Height) (*types.Block, error) {
	if h > o.w.height() {
		return nil, aggregator.ErrNotFound
	}
	return &types.Block{Words: o.w.blocks[h], Cert: o.w.certify(o.t, &o.w.blocks[h-1], o.without...)}, nil
}

// skipTo appends blocks without a steady commit.
func (tc *testChain) skipTo(t testing.TB, h types.Height) {
	for tc.grow(t, 0); tc.height() < h; {
		tc.skip()
	}
}

func TestAggregatorPassesEpochsWithoutASteadyCommit(t *testing.T) {
	onBothLightClients(t, func(t *testing.T, w *testChain) {
		honest := &honestOperator{t: t, w: w}
		p := w.newProcess(t, &honestOperator{t: t, w: w, without: []types.OperatorIndex{0, 1}}, honest)
		p.start()
		defer p.kill()
		w.growTo(t, 3)
		for _, e := range []types.Epoch{0, 3} { // One epoch, and then three at once.
			w.skipTo(t, params.Last(e)+2)
			p.steps(4)
			w.wantFinal(t, params.Last(e))
		}
		// The first steady commit after the next root is in the following epoch, at its root or after it.
		for _, commit := range []types.Height{params.Root(5), params.Root(7) + 1} {
			w.skipTo(t, commit-1)
			w.grow(t, 1)
			p.steps(4)
			w.wantFinal(t, commit)
		}
		if s := p.aggregator.Stats(); s.Failed > 0 || s.Error != "" {
			t.Errorf("%+v", s)
		}
	})
}

func TestAggregatorPostsNoOpeningToAReleasedLightClient(t *testing.T) {
	var w *testChain
	avstest.WithoutOpenings(func() { w = newTestChain(t) })
	p := w.newProcess(t)
	p.start()
	defer p.kill()
	w.skipTo(t, params.First(1)+2)
	p.steps(2)
	w.grow(t, 1)
	p.steps(3)
	posted := w.height()
	w.skipTo(t, params.First(3))
	w.grow(t, 1)
	p.steps(3)
	w.wantFinal(t, posted)
	if s := p.aggregator.Stats(); s.Failed > 0 || !strings.Contains(s.Error, "if epoch 2 had no steady commit") {
		t.Errorf("%+v", s)
	}
}

// The root has a steady commit, but only the next epoch's table is still valid.
func TestAggregatorPassesAnExpiredTableWithAnOpening(t *testing.T) {
	w := newTestChainWith(t, 120)
	p := w.newProcess(t)
	p.start()
	defer p.kill()
	w.Mine(t, 30)
	w.growTo(t, params.Root(0))
	p.steps(3)
	w.growTo(t, params.Root(1))
	w.skipTo(t, params.Last(1)+2)
	w.Mine(t, int(w.tableExpiry(t, 1)-w.head(t))+1)
	p.steps(3)
	w.wantFinal(t, params.Last(1))
}

// The 200 headers between the root and its checkpoint would exceed the size limit of a transaction.
func TestAggregatorProvesARootWithAMerklePath(t *testing.T) {
	w := newTestChainOf(t, avstest.Options{EpochBlocks: 220})
	w.skipTo(t, w.Start.Params.Root(0)+200)
	w.grow(t, 1)
	p := w.newProcess(t)
	p.start()
	defer p.kill()
	p.steps(3)
	w.wantFinal(t, w.height())
}

func TestAggregatorPostsALargeOpeningToBothChains(t *testing.T) {
	testsize.Slow(t)
	w := newTestChain(t)
	w.later = w.Crowd(t, 2, 1300)
	w.next = w.later.Commitment()
	p, second := w.newProcess(t), w.startSecondChain(t)
	p.start()
	defer p.kill()
	w.skipTo(t, params.Last(1)+2)
	p.steps(12)
	w.wantFinal(t, params.Last(1))
	second.settle()
	second.settle()
	if status := second.settle(); status.Height != uint64(params.Last(1)) || p.wire.sent != 4 {
		t.Errorf("%d transactions, want two parts and two openings; the second chain has %+v", p.wire.sent, status)
	}
}

// distantOperator proves every block with the steady commit at one height.
type distantOperator struct {
	*honestOperator
	top types.Height
}

// Latest stays below the first root, so that the errors of the search for its proof count against other operators.
func (o distantOperator) Latest(context.Context) (*types.Checkpoint, error) {
	c, _ := o.w.checkpoint(o.t, params.Root(0)-1)
	return c, nil
}

func (o distantOperator) Final(ctx context.Context, h types.Height) (*aggregator.Proof, error) {
	c, _ := o.w.checkpoint(o.t, o.top)
	path, err := o.Path(ctx, h, o.top)
	return &aggregator.Proof{Block: o.w.blocks[h], Path: path, Checkpoint: c}, err
}

// The first operator's proof of the root of epoch 0 is valid, but the light client would reject it.
func TestAggregatorIgnoresAProofThatSkipsTheNextRoot(t *testing.T) {
	var w *testChain
	avstest.WithoutOpenings(func() { w = newTestChain(t) })
	w.growTo(t, params.Root(1)+1)
	honest := &honestOperator{t: t, w: w}
	p := w.newProcess(t, distantOperator{honest, w.height()}, honest)
	p.start()
	defer p.kill()
	p.steps(6)
	w.wantFinal(t, w.height())
}
