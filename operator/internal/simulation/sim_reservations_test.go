package simulation

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/reservation"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

const (
	simReservedKB    = 8
	simPricePerMB    = 1_000_000 // In gwei. A kB/s thus costs one gwei per millisecond.
	simTerm          = 20 * time.Second
	simReservedLimit = 10 * time.Second // From acceptance to delivery, even during a flood.
)

// simBuyer is a rollup that buys a rate from the first and the last operator.
type simBuyer struct {
	*reservation.Buyer
	s       *sim
	sellers []*simOperator
	stop    func()
	ready   bool   // Set once it has had time to buy the rate.
	tx      *simTx // The transaction that is being sent.
	err     error  // Why no seller accepted it.
}

// startReservedTraffic submits within the reserved rate, and restarts the buyer now and then.
func (s *sim) startReservedTraffic() {
	b := &simBuyer{s: s, sellers: []*simOperator{s.operators[0], s.operators[len(s.operators)-1]}}
	if s.buyer = b; s.setup.closed > 0 {
		slices.Reverse(b.sellers) // The buyer prefers its first seller, which is then a leaf.
	}
	// No server has this address, so a submission cannot succeed as free data.
	nodes, err := client.New([]string{"http://" + s.userAddress(1)}, client.WithReservation(b))
	s.must(err)
	s.spawn(func() {
		for !s.supports(simReserved) && !s.quiet {
			s.sleep(time.Second)
		}
		for b.start(); !s.quiet; b.pause(nodes) {
			b.submit(nodes, pickOne(s.random, simReserved, simFair, simBlobs), 16+s.random.IntN(2000))
			if b.tx.kind == simFair {
				s.sleep(time.Second) // The padding of its list uses the rate for this long.
			}
			if s.random.IntN(10) == 0 && s.active["flood"] == 0 {
				s.counts["buyer restarts"]++
				b.ready = false
				s.withoutTurn(b.stop)
				b.start()
			}
			b.checkSpending()
		}
	})
}

// pause waits for a few seconds. During a flood it keeps submitting, because a few transactions could pass by chance.
func (b *simBuyer) pause(nodes *client.Client) {
	for range 8 + b.s.random.IntN(20) {
		if b.s.sleep(time.Second / 4); b.s.active["flood"] > 0 {
			b.submit(nodes, simReserved, 300)
		}
	}
}

func (b *simBuyer) start() {
	s := b.s
	key, err := crypto.ToECDSA(append(make([]byte, 31), 2))
	s.must(err)
	b.Buyer, err = reservation.Open(reservation.Config{
		Settings: reservation.Settings{Operators: []string{b.sellers[0].url(), b.sellers[1].url()},
			KBPerSecond: simReservedKB, Term: simTerm, MaxPricePerMBGwei: simPricePerMB, LimitGwei: 1e9},
		Account: vouchers.Key(key), Domain: s.start.Domain, Vouchers: operatortest.RichPayers{}.Contract().Address,
		Dir: s.path("buyer")})
	s.must(err)
	var running sync.WaitGroup
	ctx, cancel := context.WithCancel(s.t.Context())
	running.Go(func() { _ = b.Run(ctx) }) // It only returns the context's error.
	b.stop = func() {
		cancel()
		running.Wait()
		s.must(b.Close())
	}
	s.sleep(simReservedLimit)
	b.ready = true
}

// Send implements client.Reservation, and records where the transaction went.
func (b *simBuyer) Send(ctx context.Context, hash types.Hash, size int, request client.ReservedRequest) error {
	b.err = b.Buyer.Send(ctx, hash, size, func(ctx context.Context, url string, header http.Header) error {
		b.s.withTurn(func() {
			b.tx.mayRepeat = b.tx.entry != nil && b.tx.kind != simReserved
			b.tx.entry = b.sellers[slices.IndexFunc(b.sellers, func(o *simOperator) bool { return o.url() == url })]
		})
		return request(ctx, url, header)
	})
	return b.err
}

// submit sends an ordinary transaction, a fair one or a blob. It must succeed if a seller is undisturbed.
func (b *simBuyer) submit(nodes *client.Client, kind string, size int) {
	s := b.s
	if !s.hasTraffic(kind) || !s.supports(kind) {
		kind = simReserved
	}
	tx, sent, err := s.newTx(kind, simNamespaces[kind], size), time.Now(), error(nil)
	b.tx, tx.reserved = tx, kind != simBlobs
	s.withoutTurn(func() {
		switch kind {
		case simBlobs:
			_, err = nodes.SubmitBlob(s.t.Context(), nil, tx.Namespace, [][]byte{tx.Data})
		case simFair:
			_, err = nodes.Submit(s.t.Context(), tx.Namespace, fair.Submission(tx.Data))
		default:
			_, err = nodes.Submit(s.t.Context(), tx.Namespace, tx.Data)
		}
	})
	switch {
	case err != nil && slices.ContainsFunc(b.sellers, func(o *simOperator) bool { return o.mustAccept(sent) }):
		s.failf("no seller accepts a %s transaction within the reserved rate: %v; %v", kind, b.err, b.Err())
	case err != nil:
	case kind == simBlobs:
		tx.entry = nil // The blob is final.
		s.accept(tx)
	case tx.entry.serving() != nil:
		tx.process = tx.entry.serving()
		s.accept(tx)
		if tx.entry.isLeaf(s.withNewestHubs(s.currentTable())) {
			s.counts[simReservedAtLeaves]++
		}
		if s.active["flood"] > 0 && tx.entry.isUndisturbed() {
			s.counts[simReservedInFlood]++
		}
	}
}

// checkSpending fails if the buyer has paid for more than the time until the end of its latest possible term.
func (b *simBuyer) checkSpending() {
	limit := uint64(len(b.sellers)) * simReservedKB * uint64((time.Since(b.s.began) + simTerm).Milliseconds())
	if spent := b.SpentGwei(); spent > limit {
		b.s.failf("the buyer has paid %d gwei, want at most %d", spent, limit)
	}
}

// reservedLimit returns the time for delivering a reserved transaction. It cannot overtake a large transaction that is
// already being uploaded, or one that is in the same batch.
func (s *sim) reservedLimit() time.Duration {
	return simReservedLimit + 2*capacity.For(capacity.HomeLink(s.setup.mbit), 1).TwoHopTime(s.largestRecentLoad())
}

// flood repeats a flood until the rollup with the reservation has competed with one. Another fault can prevent that.
func (s *sim) flood(e simEvent) {
	for s.floodOnce(e); s.buyer != nil && s.counts[simReservedInFlood] < simMinReservedInFlood; s.floodOnce(e) {
		s.active[e.Do]--
		s.awaitOccasion(e)
		s.active[e.Do]++
	}
}

// floodOnce sends free data to all nodes. With one namespace, it uses that of the rollup with the reservation.
func (s *sim) floodOnce(e simEvent) {
	for i := range e.Rate * e.For {
		s.noteLoad(e)
		o, ns := s.operators[i%len(s.operators)], simNamespaces[simReserved]
		if e.Namespaces > 1 {
			ns = types.NamespaceID(1000 + i%e.Namespaces)
		}
		if !e.Fair {
			_ = s.submitTo(o, s.newTx(simOrdinary, ns, e.Bytes))
		} else if p := o.serving(); p != nil { // No reader follows these submissions.
			data := fair.Submission(fmt.Appendf(nil, "%*d", e.Bytes, i))
			_, _ = p.view.Submit(s.t.Context(), payload.Transaction{Namespace: ns, Data: data})
		}
		s.sleep(time.Second / time.Duration(e.Rate))
	}
}
