package aggregator_test

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// renewingOperator signs a statement of the first block, with a recent L1 block.
type renewingOperator struct {
	*honestOperator
	l1 types.L1Ref
}

func (o renewingOperator) Resumption(context.Context) (types.Resume, map[types.Address]types.Signature, error) {
	first := &o.w.blocks[1]
	s := types.Resume{Height: first.Height, Block: first.Hash(), TreeRoot: first.Header.TreeRoot, Table: o.w.next,
		NextTable: o.w.next, L1: o.l1}
	sigs := map[types.Address]types.Signature{}
	for i, m := range o.w.Start.Table {
		sigs[m.Operator] = o.w.Key(types.OperatorIndex(i)).Sign(o.w.Start.Domain.Digest(s))
	}
	return s, sigs, nil
}

// renewal lets the tables of a halted chain expire, and returns the recovery that renews them.
func (tc *testChain) renewal(t *testing.T, window int) *aggregator.Recovery {
	tc.Mine(t, window/2+int(tc.L1.Finality()))
	recent, err := tc.Chain.Finalized(t.Context())
	must(t, err)
	return &aggregator.Recovery{Deployment: tc.Deployment, L1: tc.L1.Client(),
		Sources: []aggregator.Endorser{renewingOperator{&honestOperator{t: t, w: tc}, recent}},
		Now:     func(context.Context) (*committee.Committee, error) { return tc.Start.Committee(0) }}
}

func TestRecoveryWarnsOfAnUnpostedRootThatARenewalBlocks(t *testing.T) {
	const window = 60
	w := newTestChainWith(t, window)
	w.growTo(t, params.Root(0)+1)
	withRoot, log := w.blocks, new(bytes.Buffer)
	r := w.renewal(t, window)
	r.Log = zerolog.New(log)
	warns := func() bool {
		log.Reset()
		_, err := r.Look(t.Context())
		must(t, err)
		return strings.Contains(log.String(), "cannot pass the epoch root")
	}
	if !warns() {
		t.Error("no warning, although the root names an older L1 block")
	}
	if w.blocks = withRoot[:params.Root(0)]; warns() {
		t.Error("a warning, although the chain has halted before the root")
	}
	if w.growTo(t, params.Root(0)+1); warns() {
		t.Error("a warning, although the root names the same L1 block as the statement")
	}
}

// A renewal changes neither the light client's epoch nor its tables.
func TestTableCheckOfARunningServiceSeesARenewal(t *testing.T) {
	testsize.Slow(t)
	const window = 60
	w, dir := newTestChainWith(t, window), t.TempDir()
	w.growTo(t, 3)
	checker := w.newChecker(t, dir, 0)
	checked := func() int {
		must(t, checker.Poll(t.Context()))
		stored, err := os.ReadFile(filepath.Join(dir, "tables.json"))
		must(t, err)
		return bytes.Count(stored, []byte(`"commitment"`))
	}
	before := checked()
	p := w.newProcess(t)
	p.start()
	defer p.kill()
	r := w.renewal(t, window)
	r.Poster = p.poster
	w.recover(t, p, r)
	if after := checked(); before != 2 || after != 4 {
		t.Errorf("%d tables were compared before the renewal and %d after it, want 2 and 4", before, after)
	}
}
