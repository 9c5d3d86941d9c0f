package proposer

import (
	"errors"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/knownfailures"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// resendRun is a resender whose transactions are all in a batch. Its chain has one view per second.
type resendRun struct {
	*resender
	t    *testing.T
	pool *Pool
	txs  []payload.Transaction
	view types.Rank
	now  time.Time
	lead types.View // Leaders reject a request unless their view is at least this far ahead.
	sent int        // The transactions that leaders have accepted.
}

func newResendRun(t *testing.T, count int) *resendRun {
	router := testRouter(t, 4, time.Second)
	r := &resendRun{t: t, pool: router.pool, txs: numbered(0, count, 100, false), now: time.Unix(1, 0)}
	leaders := collectorFunc(func(body []byte) ([]byte, error) {
		slot, txs, err := decodeForward(body)
		if slot.View < r.view.View+r.lead {
			return []byte{0}, err
		}
		r.sent += len(txs)
		return []byte{1}, err
	})
	com, _ := router.committee()
	tables := epochs.NewTables(router.self, types.DefaultParams(), com)
	r.resender = &resender{uncertifiedFor: func() time.Duration { return 0 },
		link:      capacity.Link{},
		forwarder: newForwarder(router.self, tables, r.pool, leaders, 1<<20, 0, func() time.Time { return r.now })}
	addAll(t, r.pool, r.txs)
	r.pool.setRoute(routeBatch)
	r.pool.Lend(1<<20, count)
	return r
}

// pass runs some views, and returns how many transactions their leaders accepted.
func (r *resendRun) pass(views int) int {
	r.sent = 0
	for range views {
		r.view.View, r.now = r.view.View+1, r.now.Add(time.Second)
		r.forwarder.enterView(hotshot.EnteredView{Rank: r.view, Leaders: []types.OperatorIndex{1, 2, 3, 1, 2, 3}})
		r.resend(r.t.Context())
	}
	return r.sent
}

func TestResenderRepeatsOverdueTransactionUntilFinal(t *testing.T) {
	for _, lead := range []types.View{0, 4} {
		r := newResendRun(t, 1)
		r.lead = lead
		early, overdue := r.pass(8), r.pass(8)
		lane, _ := r.pool.take(types.Slot{Era: 1, View: 1, Lane: 1}, 1000)
		r.pool.SettleSlots(payload.Hashes(r.txs), r.view)
		if final := r.pass(8); early != 0 || overdue < 2 || len(lane) != 1 || final != 0 {
			t.Errorf("lead %d: sent %d times before it was overdue, %d while it was, and %d afterward; %d in a lane",
				lead, early, overdue, final, len(lane))
		}
	}
}

func TestResenderWaitsForUploadOfBatch(t *testing.T) {
	r := newResendRun(t, 10)
	r.link = capacity.Link{Speed: 1000}
	if early, late := r.pass(16), r.pass(10); early != 0 || late == 0 {
		t.Errorf("resent %d transactions during the upload, and %d afterward", early, late)
	}
}

func TestResenderCopiesOnlyASmallBacklogEarly(t *testing.T) {
	for _, c := range []struct {
		count       int
		uncertified time.Duration
		want        bool
	}{
		{10, 3 * time.Second, false},
		{10, 5 * time.Second, true},
		{200, 5 * time.Second, false},
		{200, 9 * time.Second, true},
	} {
		r := newResendRun(t, c.count)
		r.uncertifiedFor = func() time.Duration { return c.uncertified }
		if sent := r.pass(1); (sent > 0) != c.want {
			t.Errorf("after %v without a certificate, %d of %d transactions were resent", c.uncertified, sent, c.count)
		}
	}
}

func TestResenderCopiesReservedDataEarlyDespiteAFreeBacklog(t *testing.T) {
	r := newResendRun(t, 200)
	tx := payload.Transaction{Namespace: 5, Data: []byte("reserved")}
	err := r.pool.AddReserved(tx, tx.Hash(), mempool.Lane{Rate: 1000})
	r.uncertifiedFor = func() time.Duration { return 5 * time.Second }
	if err == nil && r.pass(1) == 0 {
		err = errors.New("nothing was resent after 5 s")
	}
	knownfailures.Expect(t, "reserved-without-certificates", "nothing was resent", err)
}

func TestResenderIgnoresBacklogThatMoves(t *testing.T) {
	r := newResendRun(t, 10)
	for i := range r.txs {
		if r.pass(5) > 0 {
			t.Fatalf("transaction %d was resent", i)
		}
		r.pool.SettleSlots(payload.Hashes(r.txs[i:i+1]), r.view)
	}
}

// The transaction may have been final for longer than a new leader can detect duplicates.
func TestResenderHoldsOldTransactionUntilBlocksAreIndexed(t *testing.T) {
	r := newResendRun(t, 1)
	r.view.View = 1000
	young, old := r.pass(30), r.pass(10)
	r.pool.SettleSlots(nil, r.view)
	if indexed := r.pass(4); young == 0 || old != 0 || indexed == 0 {
		t.Errorf("sent %d times while it was young, %d when it was old, and %d after indexing", young, old, indexed)
	}
}
