package batches

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
)

func TestBusyForwarderSparesAFewCircuits(t *testing.T) {
	for name, c := range map[string]struct {
		firstRelayed byte
		queued       time.Duration
		lostPieces   int
		recipients   int32
	}{
		"busy":          {8, time.Millisecond, 0, 6},
		"idle":          {8, 0, 0, 8},
		"many circuits": {7, time.Millisecond, 0, 8},
		"retry round":   {8, time.Millisecond, 9, 6 + 8},
	} {
		synctest.Test(t, func(t *testing.T) {
			var pieces atomic.Int32
			w := newSlowCluster(t, 1, equalStakes(10), func(from, _ types.OperatorIndex, m *twohop.Message) bool {
				if from == 0 && m.Kind == twohop.KindPiece {
					pieces.Add(1)
				}
				return m.Kind != twohop.KindPiece || m.Piece.Index >= c.lostPieces
			})
			synctest.Wait()
			w.nodes[0].x.cfg.IsRelayed = func(a types.Address) bool { return a[1] >= c.firstRelayed }
			w.links.queued.Store(int64(c.queued))
			must(t, w.nodes[1].submit(tx(1, strings.Repeat("large", 12_000))))
			w.nodes[9].certified(1)
			if got := pieces.Load(); got != c.recipients {
				t.Errorf("%s: %d pieces were forwarded, want %d", name, got, c.recipients)
			}
		})
	}
}

func TestFetchTriesDirectPeersBeforeARelayedProposer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newSlowCluster(t, 1, equalStakes(6), nil)
		synctest.Wait()
		w.nodes[0].x.cfg.IsRelayed = func(a types.Address) bool { return a[1] == 5 }
		var asked []types.OperatorIndex
		w.faults(func(_ Kind, _, to types.OperatorIndex, _ []byte) ([]byte, error) {
			asked = append(asked, to)
			return nil, ErrNotHere
		})
		for _, r := range w.nodes[1:] {
			r.deliver(1, "a")
		}
		digest := w.nodes[5].nextPayload().Refs[0].Digest
		_, _, err := w.nodes[0].x.fetch(t.Context(), 1, digest, []types.OperatorIndex{5, 1, 2, 3, 4}, true)
		if slices.Index(asked, 5) != directTries {
			t.Errorf("the node asked the operators %v, and got %v", asked, err)
		}
	})
}
