package viahubs

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

const testTau = 2 * time.Second

// authorWorld is a world whose leaf announces overdue batches. The mutex of the world guards its fields.
type authorWorld struct {
	*world
	batches   [][]payload.Transaction
	announced []types.Overdue
}

func runAuthor(t *testing.T, test func(w *authorWorld)) {
	runWorld(t, func(base *world) {
		w := &authorWorld{world: base}
		ctx, cancel := context.WithCancel(w.t.Context())
		var running sync.WaitGroup
		running.Go(func() {
			_ = w.leaf.RunOverdue(ctx, Overdue{ViewTimeout: testTau, MaxBytes: 2000, Store: w.store,
				Signer:   func(types.Epoch) (types.OperatorIndex, bool) { return 3, true },
				Sign:     func(types.Statement) (types.Signature, error) { return types.Signature{1}, nil },
				Announce: w.announce})
		})
		defer running.Wait()
		defer cancel()
		w.grow(1)
		test(w)
	})
}

func (w *authorWorld) store(_ context.Context, _ types.Epoch, data []byte,
	table []types.Namespace) (types.Hash, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.batches = append(w.batches, slices.Collect(payload.All(data, table)))
	params, _ := savoiardi.NewParams(testWeights)
	encoder, _ := savoiardi.NewEncoder(params)
	claim, err := encoder.Encode(data, payload.HashTable(table), params.KeepNone())
	return claim.Commitment, err
}

func (w *authorWorld) announce(_ context.Context, m *types.OverdueMsg, _ []types.Namespace) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.announced = append(w.announced, m.Body)
	return nil
}

// grow decides one block with other transactions per view timeout.
func (w *authorWorld) grow(taus int) {
	for range taus {
		w.change(testTau, func() { w.decide(testTx(1, 1000+len(w.blocks))) })
	}
}

// failEras stalls the chain several times, and ends each stall with the block of a lane.
func (w *authorWorld) failEras(count int) {
	for range count {
		w.change(time.Minute, func() {})
		w.change(testTau, func() {
			w.decide(testTx(1, 1000+len(w.blocks)))
			w.term.Draw++
			w.blocks[len(w.blocks)-1].Slot.Era = 1
		})
	}
}

func (w *authorWorld) expectBatches(sizes ...int) {
	w.t.Helper()
	var got []int
	w.change(0, func() {
		for _, txs := range w.batches {
			got = append(got, len(txs))
		}
	})
	if !slices.Equal(got, sizes) {
		w.t.Fatalf("the batches have %v transactions, want %v", got, sizes)
	}
}

func silent(int, []byte) []byte { return nil }

func TestAuthorGetsTransactionsOrderedWithoutHubs(t *testing.T) {
	for name, fault := range map[string]func(w *authorWorld){
		"drop":     func(*authorWorld) {},
		"reject":   func(w *authorWorld) { w.rejects = len(w.hubs) },
		"offline":  func(w *authorWorld) { w.offline = true },
		"withhold": func(w *authorWorld) { w.forge, w.withholds = silent, true },
		"lie": func(w *authorWorld) {
			w.forge = func(int, []byte) []byte {
				return (&locations{from: 1, through: 1 << 40, heights: []types.Height{1, 1 << 30, 2}}).encode()
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			runAuthor(t, func(w *authorWorld) {
				w.change(0, func() { fault(w) })
				for serial := range 3 {
					w.submit(testTx(1, serial), mempool.Lane{})
				}
				w.grow(30)
				w.expectBatches()
				w.grow(40)
				w.expectBatches(2)
				w.change(testTau, func() {
					first, last := w.announced[0], w.announced[len(w.announced)-1]
					if first.Payload != last.Payload || last.Round < first.Round+2 || len(w.announced) > 8 {
						t.Errorf("the announcements: %v", w.announced)
					}
					w.forge, w.withholds = silent, true
					w.decide(w.batches[0]...)
				})
				if count, _ := w.pool.Size(); count != 1 || !w.leaf.IsFinal(testTx(1, 0).Hash()) {
					t.Errorf("%d transactions are pending after the batch of two", count)
				}
				w.grow(20)
				w.expectBatches(2, 1)
			})
		})
	}
}

func TestAuthorOmitsATransactionThatASlowHubOrders(t *testing.T) {
	for _, forge := range []func(int, []byte) []byte{nil, silent} {
		runAuthor(t, func(w *authorWorld) {
			w.submit(testTx(1, 1), mempool.Lane{})
			w.submit(testTx(1, 2), mempool.Lane{})
			w.grow(withholdTaus + 2)
			w.change(0, func() { w.received = nil })
			w.grow(quietTaus - 5)
			w.change(0, func() {
				if w.forge = forge; len(w.received) > 0 {
					t.Error("the leaf has sent a withheld transaction to a hub")
				}
				w.decide(testTx(1, 1), testTx(1, 9))
			})
			w.grow(10)
			w.expectBatches(1)
		})
	}
}

func TestAuthorReadsTheBlocksThatItMissedBeforeItAnnounces(t *testing.T) {
	runAuthor(t, func(w *authorWorld) {
		w.submit(testTx(1, 1), mempool.Lane{})
		w.change(time.Hour, func() { w.offline, w.withholds = true, true })
		w.change(0, func() { w.decide(testTx(1, 1)) })
		w.grow(100)
		w.change(0, func() { w.withholds = false })
		w.grow(2)
		if w.expectBatches(); w.pool.Waits(testTx(1, 1).Hash()) {
			t.Error("the final transaction is still pending")
		}
	})
}

func TestAuthorWaitsLongerAfterOneOutageButNotAfterSeveral(t *testing.T) {
	runAuthor(t, func(w *authorWorld) {
		w.submit(testTx(1, 1), mempool.Lane{})
		w.change(time.Minute, func() {})
		w.grow(graceTaus - 2)
		w.expectBatches()
		w.failEras(2)
		w.change(newHubsTaus*testTau, func() {})
		if w.expectBatches(1); len(w.announced) == 0 {
			t.Error("the next lanes do not have the batch")
		}
	})
	runAuthor(t, func(w *authorWorld) {
		w.submit(testTx(1, 1), mempool.Lane{})
		w.change(time.Minute, func() {})
		w.grow(graceTaus + withholdTaus)
		w.expectBatches()
	})
}

func TestAuthorReturnsToHubsThatLeadAfterSeveralOutages(t *testing.T) {
	for _, outages := range []int{2, 3} {
		runAuthor(t, func(w *authorWorld) {
			w.submit(testTx(1, 1), mempool.Lane{})
			w.failEras(outages)
			w.change(0, func() { w.received = nil })
			if w.grow(10); len(w.received) == 0 || len(w.announced) > 0 {
				t.Errorf("after %d outages, hubs received %v, and the leaf announced %v", outages, w.received,
					w.announced)
			}
		})
	}
}

func TestAuthorKeepsWithholdingACensoredTransactionAfterAnOutage(t *testing.T) {
	runAuthor(t, func(w *authorWorld) {
		w.submit(testTx(1, 1), mempool.Lane{})
		w.grow(withholdTaus + quietTaus - 2)
		w.failEras(1)
		if w.grow(graceTaus + 5); len(w.announced) == 0 {
			t.Error("the outage has restarted the wait")
		}
	})
}

// The hubs only order the oldest transaction each time.
func TestAuthorAnnouncesAlthoughHubsLeadBrieflyAfterEachOutage(t *testing.T) {
	runAuthor(t, func(w *authorWorld) {
		for serial := range 10 {
			w.submit(testTx(1, serial), mempool.Lane{})
		}
		for serial := range maxReturns + 3 {
			w.failEras(1)
			w.grow(2)
			w.change(testTau, func() { w.decide(testTx(1, serial)) })
		}
		if len(w.announced) == 0 {
			t.Error("the hubs can censor the transaction forever")
		}
	})
}

func TestAuthorBuildsItsBatchAgainForANewEpoch(t *testing.T) {
	runAuthor(t, func(w *authorWorld) {
		w.submit(testTx(1, 1), mempool.Lane{})
		w.grow(40)
		w.change(0, func() { w.term.Epoch = 1 })
		w.grow(2)
		if w.expectBatches(1, 1); w.announced[len(w.announced)-1].Epoch != 1 {
			t.Errorf("the announcements: %v", w.announced)
		}
	})
}

func TestAuthorStopsAnnouncingABatchWithAFinalTransaction(t *testing.T) {
	runAuthor(t, func(w *authorWorld) {
		w.submit(testTx(1, 1), mempool.Lane{})
		w.submit(testTx(1, 2), mempool.Lane{})
		w.grow(40)
		w.change(testTau, func() { w.decide(testTx(1, 1)) })
		w.change(0, func() { w.announced = nil })
		w.grow(70)
		if w.expectBatches(2); len(w.announced) > 0 {
			t.Errorf("the announcements: %v", w.announced)
		}
		w.grow(30)
		w.expectBatches(2, 1)
	})
}

func TestAuthorReturnsToItsHubsOnceItsBatchHasExpired(t *testing.T) {
	runAuthor(t, func(w *authorWorld) {
		w.submit(testTx(1, 1), mempool.Lane{})
		w.grow(withholdTaus + 2)
		w.change(0, func() { w.received = nil })
		w.grow(giveUpTaus + 70)
		w.expect(1, w.reads)
		w.grow(30)
		if w.expectBatches(1); len(w.received) == 0 {
			t.Error("the transaction is still withheld")
		}
	})
}

func TestHubAnnouncesItsTransactionsLaterThanALeaf(t *testing.T) {
	runAuthor(t, func(w *authorWorld) {
		w.change(0, func() { w.isHub = true })
		w.submit(testTx(1, 1), mempool.Lane{})
		w.grow(50)
		w.expectBatches()
		w.grow(10)
		w.expectBatches(1)
	})
}
