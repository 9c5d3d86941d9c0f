package operator

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// A slasher cannot prove the fork of a fallback block without these certificates.
func TestNodeServesCommitOfFallbackEra(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		w.runBribed(false)
		var served schema.FallbackCommit
		// An elected lane may be incomplete, and then commits nothing. Each censored transaction starts another era.
		for i := 0; served.TC == nil; i++ {
			if i == 20 {
				t.Fatal("no commit with a timeout certificate after 20 fallback eras")
			}
			w.await(0, w.awaitTransaction(0, w.submit(0, 1, fmt.Sprint("left out ", i)))+2)
			node := operatorapi.Node{URL: "http://" + w.nodes[0].API(), Client: http.DefaultClient}
			if body, err := node.Get(t.Context(), "/v0/evidence/fallback", 1<<20); err == nil {
				if err := json.Unmarshal(body, &served); err != nil {
					t.Fatal(err)
				}
			}
		}
		commit, messages, err := served.Decode()
		if err != nil || len(messages) != 2 {
			t.Fatalf("%d certificates: %v", len(messages), err)
		}
		w.await(0, commit.Parent.Height)
		b, _ := w.block(0, commit.Parent.Height)
		if b.Hash() != commit.Parent.Hash() || messages[0].(*types.QCMsg).Block != b.Hash() ||
			messages[1].(*types.TCMsg).Lanes.Of(b.Slot.Era) != b.Slot.Lane {
			t.Errorf("the certificates do not prove the block of slot %s", b.Slot)
		}
		node := &operatorapi.Node{URL: "http://" + w.nodes[0].API(), Client: http.DefaultClient}
		stored, err := branches.Fetch(t.Context(), node, commit.Child.Height, b.Slot)
		if err != nil || !slices.ContainsFunc(stored, certifies(b.Hash())) {
			t.Errorf("%d stored certificates lack the QC of the lane's first block: %v", len(stored), err)
		}
	})
}

func certifies(block types.Hash) func(types.Message) bool {
	return func(m types.Message) bool {
		q, ok := m.(*types.QCMsg)
		return ok && q.Block == block
	}
}

// The QC of an epoch's last block is in no decided block.
func TestNodeServesCertificatesThatEndAnEpoch(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		w.setGenesis(shortEpochs(), 4)
		w.l1 = newChangingL1(w, w.members)
		w.runAll()
		last := w.start.Params.Last(0)
		w.await(0, last+1)
		b, _ := w.block(0, last)
		node := &operatorapi.Node{URL: "http://" + w.nodes[0].API(), Client: http.DefaultClient}
		list, err := branches.Fetch(t.Context(), node, last, b.Slot)
		if err != nil || len(list) < 2 || list[len(list)-1].Kind() != types.KindHandOver ||
			!slices.ContainsFunc(list, certifies(b.Hash())) {
			t.Errorf("want the last block's QC and the handover, got %v: %v", list, err)
		}
	})
}
