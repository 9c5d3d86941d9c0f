package slasher_test

import (
	"encoding/json"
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

// voterOf returns an operator that has stored a block, and has decided nothing.
func voterOf(t *testing.T, b *types.Block) slasher.Source {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var height types.Height
		var slot types.Slot
		_, err := fmt.Sscanf(r.URL.Path, "/v0/evidence/certificates/%d/%d/%d/%d", &height, &slot.Era, &slot.View,
			&slot.Lane)
		if err != nil {
			http.NotFound(w, r)
			return
		}
		list := []schema.Hex{}
		if height == b.Height {
			for _, m := range branches.Select([]*types.Block{b}, nil, slot) {
				list = append(list, types.EncodeMessage(m))
			}
		}
		if err := json.NewEncoder(w).Encode(list); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(server.Close)
	return slasher.Node{Node: &operatorapi.Node{URL: server.URL, Client: server.Client()}}
}

// A block's hash does not cover its TC, so the offenders can remove it from the copy that a branch's nodes decide.
func TestSlasherGetsRemovedTCFromVoter(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, Window: 300}))
	one := &branchSource{name: "one", blocks: []*types.Block{w.Start.Block}}
	w.extend(one, 1, 1, 0, 1, 2, 3)
	other := &branchSource{name: "other", blocks: slices.Clone(one.blocks), tip: one.tip}
	tc := &types.TC{View: 3, Highest: one.tip}
	w.addGroup(tc, types.Rank{View: 1}, 1, 2, 3)
	for i := range types.View(2) {
		w.extend(one, 2+i, 1, 0, 1, 2)
		w.extend(other, 4+i, 2, 1, 2, 3)
	}
	voted := *other.blocks[2]
	voted.TC = tc

	w.open(withoutReward, one, other, voterOf(t, &voted))
	defer w.kill()
	full := w.magnitude(0)
	w.must(w.s.PollOperators(t.Context()))
	w.until(12, func() bool { return w.magnitude(1)+w.magnitude(2) == 0 })
	w.wantLeft(full, 100, 0, 0, 100)
}
