package slasher_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// restNode serves a branch as an operator's REST API does. It has no evidence.
type restNode struct {
	chain    *branchSource
	voted    []*types.Block // The blocks of other branches that it has stored.
	conflict branches.Conflict
	handOver *types.HandOverMsg
}

func (n restNode) serve(t *testing.T) slasher.Node {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if answer, err := n.answer(r); err != nil {
			http.NotFound(w, r)
		} else if err := json.NewEncoder(w).Encode(answer); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(server.Close)
	return slasher.Node{Node: &operatorapi.Node{URL: server.URL, Client: server.Client()}}
}

func (n restNode) answer(r *http.Request) (any, error) {
	var h types.Height
	var slot types.Slot
	is := func(format string, args ...any) bool {
		_, err := fmt.Sscanf(r.URL.Path, format, args...)
		return err == nil
	}
	switch {
	case is("/v0/evidence/conflict") && n.conflict != nil:
		return n.conflict, nil
	case is("/v0/evidence/certificates/%d/%d/%d/%d", &h, &slot.Era, &slot.View, &slot.Lane):
		list := []schema.Hex{}
		if n.handOver != nil && n.handOver.HandOver.Last.Height != h {
			n.handOver = nil
		}
		for _, m := range branches.Select(slices.DeleteFunc(slices.Concat(n.chain.blocks, n.voted),
			func(b *types.Block) bool { return b.Height != h }), n.handOver, slot) {
			list = append(list, types.EncodeMessage(m))
		}
		return list, nil
	case is("/v0/availability/leaf/%d", &h):
		b, err := n.chain.Block(r.Context(), h)
		if err != nil {
			return nil, err
		}
		return map[string]schema.Hex{"bytes": types.EncodeBlock(b)}, nil
	case is("/v0/checkpoint/latest") && len(n.chain.blocks) > 0:
		return finality(n.chain.Latest(r.Context()))
	case is("/v0/checkpoint/%d", &h):
		return finality(n.chain.Final(r.Context(), h))
	}
	return nil, errors.ErrUnsupported
}

func finality(c *types.Checkpoint, err error) (any, error) {
	if err != nil {
		return nil, err
	}
	return schema.Finality{Height: uint64(c.Parent.Height), Header: schema.NewHeader(&c.Parent),
		Checkpoint: schema.NewCheckpoint(c)}, nil
}

// lowAndHigh returns two branches that each commit a block at height 2. Operators 1 and 2 vote on both, and hide the
// commit of the lower one in two groups of a TC. Operator 0 only votes on the lower one, and 3 on the higher one.
func (f *slasherFixture) lowAndHigh() (low, high *branchSource) {
	low = &branchSource{name: "low", blocks: []*types.Block{f.Start.Block}}
	f.extend(low, 1, 1, 0, 1, 2, 3)
	high = &branchSource{name: "high", blocks: slices.Clone(low.blocks), tip: low.tip}
	tc := &types.TC{View: 3, Highest: low.tip}
	f.addGroup(tc, types.Rank{}, 1)
	f.addGroup(tc, types.Rank{View: 1}, 2, 3)
	for i := range types.View(2) {
		f.extend(low, 2+i, 1, 0, 1, 2)
		f.extend(high, 4+i, 2, 1, 2, 3)
	}
	high.blocks[2].TC = tc
	return low, high
}

// stoppedBy is the error of a node that has seen the last commit of a branch.
type stoppedBy struct{ *branchSource }

func (stoppedBy) Error() string { return "stopped" }

func (s stoppedBy) Conflict(visit func(types.Height, [2]types.QC)) []*types.Block {
	child := s.blocks[len(s.blocks)-1]
	visit(child.Height-1, [2]types.QC{child.Cert, s.tip})
	return s.blocks
}

// The slasher only has one node, so no chains differ.
func TestSlasherSlashesForkThatOnlyStopsANode(t *testing.T) {
	for name, followsLow := range map[string]bool{"higher commit": true, "lower commit": false} {
		t.Run(name, func(t *testing.T) {
			testsize.Slow(t)
			w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, Window: 120}))
			hidden, own := w.lowAndHigh()
			if followsLow {
				hidden, own = own, hidden
			}
			node := restNode{chain: own}
			node.conflict, node.voted = branches.ConflictOf(stoppedBy{hidden})
			w.open(withoutReward, node.serve(t))
			defer w.kill()
			full := w.magnitude(0)
			w.must(w.s.PollOperators(t.Context()))
			w.until(20, func() bool { return w.magnitude(1)+w.magnitude(2) == 0 })
			w.wantLeft(full, 100, 0, 0, 100)
		})
	}
}
