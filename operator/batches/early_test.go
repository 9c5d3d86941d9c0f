package batches

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
)

// deliver sends a batch with one transaction to this node alone, and returns its digest.
func (r *replica) deliver(from types.OperatorIndex, data string) types.Hash {
	t, txs := r.w.t, []payload.Transaction{tx(1, data)}
	t.Helper()
	b, err := batch.MakeHashed(types.ProtocolLatest, batch.Author{Epoch: 1, Operator: from}, 1, txs,
		payload.Hashes(txs))
	must(t, err)
	plan := &twohop.Plan{Needed: 1, Total: 1}
	if len(data) > smallBatch {
		plan = &twohop.Plan{Needed: 2, Total: 3}
	}
	e, err := twohop.Encode(b.Author, b.Digest(), b.Encode(), plan)
	must(t, err)
	for i := range plan.Needed {
		m := twohop.Message{Kind: twohop.KindRequest, Header: e.Header, Piece: e.Piece(i)}
		must(t, r.x.Receive(address(from), m.Encode()))
	}
	synctest.Wait()
	return b.Digest()
}

func (r *replica) nextPayload() *Resolved {
	got, _, err := r.x.Propose(nil, 4<<20)
	must(r.w.t, err)
	return got
}

// proposesEarly reports whether the node would propose a new uncertified batch of an author, in a view that is timely.
func (r *replica) proposesEarly(from types.OperatorIndex) bool {
	time.Sleep(time.Millisecond)
	data := time.Now().String()
	r.deliver(from, data)
	got := r.nextPayload()
	r.x.EnterView()
	r.w.decide(types.Hash{1}, []types.Hash{tx(1, data).Hash()})
	return got != nil
}

func TestProposeTakesUncertifiedBatchesOnlyWhileFreshAndFew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leader := newSlowCluster(t, 1, equalStakes(4), nil).nodes[0]
		for i := range 20 {
			leader.deliver(1, strings.Repeat("a", 60_000+i))
		}
		want := capacity.For(capacity.HomeLink(0), 4).EarlyBytes() / 60_000
		if got := leader.nextPayload(); got == nil || len(got.Refs) != want {
			t.Fatal("want as many batches as fit into the budget")
		}
		leader.x.EnterView()
		if time.Sleep(freshRoundTrips * 2 * linkDelay); leader.nextPayload() != nil {
			t.Error("an abandoned batch was proposed again")
		}
	})
}

func TestDelayedViewPausesAllAuthorsAndSuspendsItsCause(t *testing.T) {
	for _, forged := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			w := newSlowCluster(t, 1, equalStakes(4), nil)
			leader := w.nodes[0]
			expect := func(after time.Duration, faulty, honest bool) {
				t.Helper()
				time.Sleep(after)
				if f, h := leader.proposesEarly(1), leader.proposesEarly(2); f != faulty || h != honest {
					t.Errorf("forged certificate %t: proposes the faulty author %t, and another %t", forged, f, h)
				}
			}
			expect(0, true, true)
			expect(time.Second, true, true)
			digest, got := leader.deliver(1, "late"), leader.nextPayload()
			if forged {
				cert := &types.AvailabilityCert{Epoch: 1, Payload: digest, Signers: types.NewBitmap(0, 1, 2, 3)}
				must(t, leader.x.receiveCertificate(address(1), batch.EncodeCertificate(cert)))
			}
			time.Sleep(5 * linkDelay)
			leader.x.EnterView()
			w.decide(types.Hash{1}, got.Txs)
			expect(0, false, false)
			expect(pauseFactor*5*linkDelay, false, true)
			expect(suspension, true, true)
		})
	}
}

func TestSlowViewIsNotBlamedOnBatchThatIsCertifiedInTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newSlowCluster(t, 1, equalStakes(4), nil)
		must(t, w.nodes[1].submit(tx(1, "timely")))
		time.Sleep(3 * linkDelay / 2)
		got := w.nodes[0].nextPayload()
		time.Sleep(time.Second)
		w.nodes[0].x.EnterView()
		if w.decide(types.Hash{1}, got.Txs); !w.nodes[0].proposesEarly(1) {
			t.Error("the author's batches now need certificates")
		}
	})
}

func TestLeaderDeclinesLargeBatchesUntilQuorumHasVoted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newSlowCluster(t, 1, equalStakes(4), nil)
		leader := w.nodes[0]
		for i := range 3 {
			leader.deliver(1, strings.Repeat("a", 60_000+i))
		}
		got := leader.nextPayload()
		if _, err := w.nodes[2].x.Resolve(t.Context(), 1, 0, got.Refs, 1<<20); !errors.Is(err, errDeclined) {
			t.Errorf("during the view: %v", err)
		}
		leader.x.EnterView()
		w.decide(types.Hash{1}, got.Txs)
		if _, err := w.nodes[3].x.Resolve(t.Context(), 1, 0, got.Refs, 1<<20); err != nil {
			t.Errorf("after the view: %v", err)
		}
		for _, voter := range w.nodes[2:] {
			if voter.proposesEarly(1) || !voter.proposesEarly(0) {
				t.Errorf("voter %d has not suspended exactly the author of the missing batches", voter.i)
			}
		}
	})
}

// Only a proposer may end the search for a batch, and the author that it names need not exist.
func TestResolveAcceptsDeclineOnlyFromProposer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newSlowCluster(t, 1, equalStakes(5), nil)
		w.nodes[1].deliver(0, "a")
		refs := []batch.Ref{{Digest: w.nodes[2].deliver(0, "a")}}
		w.faults(func(_ Kind, _, to types.OperatorIndex, response []byte) ([]byte, error) {
			if to == 1 {
				return encodeDecline(batch.Author{Epoch: 1, Operator: 99}), nil
			}
			return response, nil
		})
		if _, err := w.nodes[3].x.Resolve(t.Context(), 1, 0, refs, 100); err != nil {
			t.Errorf("another operator declines: %v", err)
		}
		if _, err := w.nodes[4].x.Resolve(t.Context(), 1, 1, refs, 100); !errors.Is(err, errDeclined) {
			t.Errorf("the proposer declines: %v", err)
		}
	})
}
