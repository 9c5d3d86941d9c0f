package operator

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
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
	})
}
