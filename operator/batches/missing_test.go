package batches

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// In a large committee, more voters request a missing batch than the leader serves at once.
func TestResolveRetriesBusyProposerOfUncertifiedBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newSlowCluster(t, 1, equalStakes(4), nil)
		for i := range 3 {
			w.nodes[0].deliver(1, strings.Repeat("a", 60_000+i))
		}
		refs, requests := w.nodes[0].nextPayload().Refs[:1], 0
		w.faults(func(_ Kind, _, _ types.OperatorIndex, response []byte) ([]byte, error) {
			if requests++; requests <= 2 {
				return nil, p2p.ErrBusy
			}
			return response, nil
		})
		if _, err := w.nodes[2].x.Resolve(t.Context(), 1, 0, refs, 1<<20); !errors.Is(err, errDeclined) {
			t.Errorf("got %v, want the leader's response", err)
		}
	})
}

// The author gets its certificates from a quorum, and sends the last operator requests without pieces.
func TestResolveWaitsOnlyOnceForWithheldPieces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newSlowCluster(t, 1, equalStakes(4), func(_, to types.OperatorIndex, m *twohop.Message) bool {
			if to == 3 && m.Kind == twohop.KindRequest {
				m.Piece = twohop.Piece{}
			}
			return to != 3 || m.Kind != twohop.KindPiece
		})
		rounds := []struct{ after, want time.Duration }{{0, awaitPieces}, {0, 0}, {suspension, awaitPieces}}
		for round, c := range rounds {
			time.Sleep(c.after)
			for i := range 3 * fetchesPerProposal {
				must(t, w.nodes[1].submit(tx(1, fmt.Sprint(round, i, strings.Repeat("a", 11_000)))))
				time.Sleep(linkDelay)
			}
			time.Sleep(time.Second)
			got, began := w.nodes[0].nextPayload(), time.Now()
			_, err := w.nodes[3].x.Resolve(t.Context(), 1, 0, got.Refs, 1<<20)
			must(t, err)
			if waited := time.Since(began); waited != c.want {
				t.Errorf("round %d: waited %v for %d batches, want %v", round, waited, len(got.Refs), c.want)
			}
			w.decide(types.Hash{1}, got.Txs)
		}
	})
}
