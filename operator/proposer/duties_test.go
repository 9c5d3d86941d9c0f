package proposer

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// proposerWithFullPool returns a proposer whose pool rejects every further transaction of at least 100 bytes.
func proposerWithFullPool(self types.Address, duties *dutyQueues) *Proposer {
	pool := NewPool(mempool.Limits{Bytes: 4096, NamespaceBytes: 4096, TxBytes: 1 << 20},
		chainFunc(func([]types.Hash) []types.Hash { return nil }))
	for ns := range types.NamespaceID(100) {
		spam := sized(100+ns, 1, 100)[0]
		_ = pool.Add(spam, spam.Hash())
	}
	return &Proposer{cfg: Config{Self: self, Pool: pool}, duties: duties, builder: new(payloadBuilder),
		resender: resenderAfter(0)}
}

// resenderAfter returns a resender whose node has had no certificate for the given time.
func resenderAfter(uncertified time.Duration) *resender {
	return &resender{uncertifiedFor: func() time.Duration { return uncertified }}
}

func TestSubmitDutyReachesLeaderWhilePoolsAreFull(t *testing.T) {
	composer := testSpaceComposer(sized(nsCertified, 100, 100), nil, false)
	sender := proposerWithFullPool(types.Address{1}, newDutyQueues(time.Now))
	leader := proposerWithFullPool(types.Address{2}, composer.duties)
	key := sized(nsDuty, 1, 500)[0]
	if err := sender.SubmitDuty(key); err != nil || sender.cfg.Pool.Waits(key.Hash()) {
		t.Fatalf("got %v; want no error, although the pool has rejected the transaction", err)
	}
	request := encodeForward(types.Slot{}, sender.duties.unsent(sender.cfg.Self, leader.cfg.Self, sender.isUndecided))
	if _, err := leader.serveDuties(t.Context(), p2p.Caller{Operator: sender.cfg.Self}, request); err != nil {
		t.Fatal(err)
	}
	if _, got := composeView(t, composer, 2); got[nsDuty] != 500 {
		t.Errorf("the leader's payload has the sizes %v, want 500 bytes of duty transactions", got)
	}
}

func TestSubmitDutyFailsIfNeitherPoolNorQueueHasSpace(t *testing.T) {
	p := proposerWithFullPool(types.Address{1}, newDutyQueues(time.Now))
	txs := sized(nsDuty, 2, maxOperatorDuties*2/3)
	if err := errors.Join(p.SubmitDuty(txs[0]), p.SubmitDuty(txs[0])); err != nil {
		t.Fatal(err)
	}
	var refusal *mempool.Refusal
	if err := p.SubmitDuty(txs[1]); !errors.As(err, &refusal) {
		t.Errorf("got %v for a transaction that was dropped", err)
	}
}

func TestSubmitDutyBatchesKeysAndReservedListsBeforeABacklog(t *testing.T) {
	list := func(salt uint64) payload.Transaction {
		return payload.Transaction{Namespace: nsDuty, Data: (&fair.List{}).Encode(salt)}
	}
	for _, quarters := range []int{3, 8} {
		pool := NewPool(mempool.DefaultLimits(), chainFunc(func([]types.Hash) []types.Hash { return nil }))
		pool.setRoute(routeBatch)
		for _, spam := range sized(nsDuty, quarters, busyBytes/4) {
			pool.Add(spam, spam.Hash())
		}
		p := &Proposer{cfg: Config{Pool: pool}, resender: resenderAfter(0)}
		if err := errors.Join(p.SubmitDuty(list(0)), p.SubmitDuty(sized(nsDuty, 1, 500)[0]),
			p.SubmitReservedDuty(list(1), mempool.Lane{Account: types.Address{1}, Rate: 1000})); err != nil {
			t.Fatal(err)
		}
		if _, got := pool.Lend(busyBytes/8, 10); len(got) != 2 || slices.Contains(got, list(0).Hash()) {
			t.Errorf("%d transactions passed a backlog of %d bytes, want the key and the reserved list", len(got),
				quarters*busyBytes/4)
		}
	}
}

func TestSubmitDutySendsLeadersNoCopyOfWhatGoesIntoABatch(t *testing.T) {
	key, list := sized(nsDuty, 1, 500)[0], payload.Transaction{Namespace: nsDuty, Data: (&fair.List{}).Encode(0)}
	for name, c := range map[string]struct {
		tx          payload.Transaction
		route       route
		full        bool
		uncertified time.Duration
		copies      int
	}{
		"Batch":                   {key, routeBatch, false, 0, 0},
		"FullPool":                {list, routeBatch, true, 0, 1},
		"Leader":                  {key, routeLeader, false, 0, 1},
		"Collector":               {key, routeCollector, false, 0, 1},
		"KeyWithoutCertificates":  {key, routeBatch, false, overdueAfter / 2, 1},
		"ListWithoutCertificates": {list, routeBatch, false, overdueAfter / 2, 0},
	} {
		p := proposerWithFullPool(types.Address{1}, newDutyQueues(time.Now))
		if p.resender = resenderAfter(c.uncertified); !c.full {
			p.cfg.Pool = NewPool(mempool.DefaultLimits(), p.cfg.Pool.chain)
		}
		p.cfg.Pool.setRoute(c.route)
		err := p.SubmitDuty(c.tx)
		if got := p.duties.unsent(p.cfg.Self, types.Address{2}, p.isUndecided); err != nil || len(got) != c.copies {
			t.Errorf("%s: a leader gets %d copies (%v), want %d", name, len(got), err, c.copies)
		}
	}
}
