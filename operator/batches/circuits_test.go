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

// relayFrom makes operator 0 reach the operators with an index of at least first through circuits.
func (cl *cluster) relayFrom(first byte) {
	synctest.Wait()
	cl.nodes[0].x.cfg.IsRelayed = func(a types.Address) bool { return a[1] >= first }
}

func TestBusyForwarderSparesAFewCircuits(t *testing.T) {
	for name, c := range map[string]struct {
		firstRelayed byte
		queued       time.Duration
		recipients   int32
	}{
		"busy":          {8, time.Millisecond, 6},
		"idle":          {8, 0, 8},
		"many circuits": {7, time.Millisecond, 8},
	} {
		synctest.Test(t, func(t *testing.T) {
			var pieces atomic.Int32
			w := newSlowCluster(t, 1, equalStakes(10), func(from, _ types.OperatorIndex, m *twohop.Message) bool {
				if from == 0 && m.Kind == twohop.KindPiece {
					pieces.Add(1)
				}
				return true
			})
			w.relayFrom(c.firstRelayed)
			w.links.queued.Store(int64(c.queued))
			must(t, w.nodes[1].submit(tx(1, strings.Repeat("large", 12_000))))
			w.nodes[9].certified(1)
			if got := pieces.Load(); got != c.recipients {
				t.Errorf("%s: the piece was forwarded to %d operators, want %d", name, got, c.recipients)
			}
		})
	}
}

func TestFetchTriesDirectPeersBeforeARelayedProposer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newSlowCluster(t, 1, equalStakes(6), nil)
		w.relayFrom(5)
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
