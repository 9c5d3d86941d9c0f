package batches

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
)

// The author gets its certificates from a quorum, and sends the last operator nothing.
func TestLeaderSuppliesBatchesAfterFetch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newSlowCluster(t, 1, equalStakes(4), func(_, to types.OperatorIndex, _ *twohop.Message) bool {
			return to != 3
		})
		var fetches atomic.Int32
		w.faults(func(k Kind, _, _ types.OperatorIndex, response []byte) ([]byte, error) {
			if k == Fetch {
				fetches.Add(1)
			}
			return response, nil
		})
		for round, c := range []struct {
			after time.Duration
			want  int32
		}{{0, 1}, {0, 0}, {suspension, 1}} {
			time.Sleep(c.after)
			must(t, w.nodes[1].submit(tx(1, fmt.Sprint(round))))
			time.Sleep(4 * linkDelay)
			got := w.nodes[0].nextPayload()
			_, err := w.nodes[3].x.Resolve(t.Context(), 1, 0, got.Refs, 1<<20)
			must(t, err)
			if count := fetches.Swap(0); count != c.want {
				t.Errorf("round %d: %d fetches, want %d", round, count, c.want)
			}
			w.decide(types.Hash{1}, got.Txs)
		}
		_, err := w.nodes[3].x.Serve(t.Context(), supply, address(0), []byte{0, 0, 0, 1, 0, 0, 0, 1, 0})
		if !errors.Is(err, ErrOffence) {
			t.Errorf("a malformed batch: got %v, want an offense", err)
		}
	})
}

func TestSuppliedBatchesAreLimitedPerSender(t *testing.T) {
	var s suppliedBatches
	for i := range 10 {
		from := address(types.OperatorIndex(min(i, 1)))
		s.add(from, []suppliedBatch{{digest: types.Hash{byte(i)}, size: supplyBytes}})
	}
	if first, second := len(s.from[address(0)]), len(s.from[address(1)]); first != 1 || second != 2 {
		t.Errorf("the senders have %d and %d batches, want 1 and 2", first, second)
	}
	if s.expire(); len(s.from) != 0 {
		t.Error("expired batches are kept")
	}
}

// Any registered operator can connect, but only members can lead a view.
func TestVoterKeepsFewSuppliedBatchesAndOnlyFromMembers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		voter := newSlowCluster(t, 1, equalStakes(4), nil).nodes[3].x
		b, err := makeBatch(batch.Author{Epoch: 1, Operator: 1}, 1, []payload.Transaction{tx(1, "a")})
		must(t, err)
		request := types.Writer{}
		request.U32(supplyBatches)
		for range supplyBatches {
			request.Var(b.Encode())
		}
		for from, want := range map[types.Address]int{address(0): 2 * supplyBatches, address(4): 0} {
			for range 5 {
				_, err := voter.Serve(t.Context(), supply, from, request.Bytes())
				must(t, err)
			}
			voter.supplied.mu.Lock()
			if got := len(voter.supplied.from[from]); got != want {
				t.Errorf("kept %d batches from %s, want %d", got, from, want)
			}
			voter.supplied.mu.Unlock()
		}
	})
}
