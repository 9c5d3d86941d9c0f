package rollup

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

// droppingOperators is a transport to the operators "first" and "second", which accept every submission and order none.
type droppingOperators struct {
	mu       sync.Mutex // guards received
	received map[string][][]byte
}

func newDroppingOperators(t *testing.T) (*droppingOperators, *client.Client) {
	o := &droppingOperators{received: map[string][][]byte{}}
	nodes, err := client.New([]string{"http://first", "http://second"}, client.WithHTTP(&http.Client{Transport: o}))
	ok(t, err)
	return o, nodes
}

func (o *droppingOperators) RoundTrip(r *http.Request) (*http.Response, error) {
	var tx schema.Transaction
	w := httptest.NewRecorder()
	if r.Method != http.MethodPost || json.NewDecoder(r.Body).Decode(&tx) != nil {
		http.NotFound(w, r)
		return w.Result(), nil
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.received[r.URL.Host] = append(o.received[r.URL.Host], tx.Payload)
	hash := payload.Transaction{Namespace: types.NamespaceID(tx.Namespace), Data: tx.Payload}.Hash()
	err := json.NewEncoder(w).Encode(schema.TxHash(hash))
	return w.Result(), err
}

// bothHave reports whether the operators have received the same transaction, and it contains the message.
func (o *droppingOperators) bothHave(message []byte) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.ContainsFunc(o.received["first"], func(tx []byte) bool {
		return bytes.Contains(tx, message) &&
			slices.ContainsFunc(o.received["second"], func(other []byte) bool { return bytes.Equal(tx, other) })
	})
}

// runWithDroppingOperators runs the preconfer until the test ends. Its clock advances by at most the grace period.
func (s *soldSimulation) runWithDroppingOperators() *droppingOperators {
	operators, nodes := newDroppingOperators(s.t)
	s.preconfer.nodes = []*Node{{}}
	s.preconfer.nodes[0].from.Nodes = nodes
	var mu sync.Mutex
	base, passed := s.now(), time.Duration(0)
	s.preconfer.settings.Now = func() time.Time {
		mu.Lock()
		defer mu.Unlock()
		passed = min(passed+overdueInterval/2, market.Grace*time.Second)
		return base.Add(passed)
	}
	var running sync.WaitGroup
	running.Go(func() { _ = s.preconfer.Run(s.t.Context()) })
	s.t.Cleanup(running.Wait)
	return operators
}

func TestPendingPromiseReachesASecondOperator(t *testing.T) {
	s := newOpenRound(t)
	promise, err := s.try(s.transfer(0, 21_000))
	ok(t, err)
	operators := s.runWithDroppingOperators()
	avstest.Until(t, func() bool { return operators.bothHave(promise.Encode()) })
}

func TestLateAnnouncementReachesASecondOperator(t *testing.T) {
	s := newOpenRound(t)
	for i := 0; len(s.preconfer.repeated) == 0; i++ {
		if s.preconfer.takeOutbox(); i == 200 {
			t.Fatal("no announcement was repeated")
		}
		s.quietBlock()
	}
	announcement := s.preconfer.repeated[0]
	operators := s.runWithDroppingOperators()
	avstest.Until(t, func() bool { return operators.bothHave(announcement) })
}

func TestNodeSendsABrokenPromiseToASecondOperator(t *testing.T) {
	w := newWalletWorld(t)
	promise, err := w.try(w.transfer(0, 21_000))
	ok(t, err)
	operators, nodes := newDroppingOperators(t)
	w.node.from.Nodes, w.node.sold.broken = nodes, []*market.Preconfirmation{promise}
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	running.Go(func() { _ = w.node.seller.resubmit(ctx) })
	avstest.Until(t, func() bool { return operators.bothHave(promise.Encode()) })
}

func TestSubmitterOnlySendsAnOverdueBatchToASecondOperator(t *testing.T) {
	w := newWalletWorld(t)
	operators, nodes := newDroppingOperators(t)
	w.node.from.Nodes = nodes
	ok(t, w.first.Call(nil, "eth_sendRawTransaction", w.payment(w.wallet, 0, 1)))
	s := w.node.newSubmitter()
	ok(t, s.pool.Sync())
	batch := s.batches(time.Now())[0]
	if ok(t, s.submit(t.Context(), batch)); len(operators.received) != 1 {
		t.Errorf("a new batch went to %d operators", len(operators.received))
	}
	ok(t, s.submit(t.Context(), s.batches(time.Now().Add(resubmitAfter))[0]))
	avstest.Until(t, func() bool { return operators.bothHave(batch[0].raw) })
}
