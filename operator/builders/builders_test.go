package builders_test

import (
	"context"
	"encoding/json"
	"errors"
	"math"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/builders"
)

func tx(ns types.NamespaceID, text string) payload.Transaction {
	return payload.Transaction{Namespace: ns, Data: []byte(text)}
}

func add(t *testing.T, b *builders.Builder, txs ...payload.Transaction) {
	t.Helper()
	for _, tx := range txs {
		if _, err := b.Add(tx); err != nil {
			t.Fatal(err)
		}
	}
}

// words returns the hashed fields of the block that a leader builds from a purchase.
func words(slot types.Slot, parent types.Hash, p *builders.Purchase) *types.Words {
	return &types.Words{Slot: slot, Parent: parent, Header: types.Header{Payload: p.Offer.Payload,
		PayloadSize: p.Offer.Size, FeeAccount: p.Offer.Account, FeeGwei: p.Offer.FeeGwei}}
}

func TestBuyerTakesHighestFundedOffer(t *testing.T) {
	w := newFixture(t)
	cheap, a := w.builder(1, builders.Price{BaseGwei: 10}, 1000)
	expensive, b := w.builder(2, builders.Price{BaseGwei: 20, PerKiBGwei: 5}, 1000)
	poor, c := w.builder(3, builders.Price{BaseGwei: 900}, 899)
	for _, builder := range []*builders.Builder{a, b, c} {
		add(t, builder, tx(7, "hello"), tx(9, "world"))
	}
	slot, parent := types.Slot{View: 5}, types.Hash{4}
	broken := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		panic(http.ErrAbortHandler)
	}))
	defer broken.Close()
	p, err := w.leader(slot, cheap, expensive, poor, broken.URL).Buy(t.Context(), slot, parent, 3, 1000)
	if err != nil {
		t.Fatal(err)
	}
	if p.Offer.Account != account(2).Address() || p.Offer.FeeGwei != 25 {
		t.Fatalf("took %d gwei of %s", p.Offer.FeeGwei, p.Offer.Account)
	}
	// Voters must accept the fee, and the payload must match its commitment.
	block := &types.Block{Words: *words(slot, parent, p), Builder: &p.Offer.Signature}
	if err := market.CheckFee(domain, block, w.table.Operator(w.table.Leader(slot))); err != nil {
		t.Fatal(err)
	}
	params, err := savoiardi.NewParams(w.table.Weights())
	if err != nil {
		t.Fatal(err)
	}
	enc, err := savoiardi.NewEncoder(params)
	if err != nil {
		t.Fatal(err)
	}
	claim, err := enc.Encode(p.Payload, payload.HashTable(p.Namespaces), params.KeepNone())
	if err != nil || claim.Commitment != p.Offer.Payload {
		t.Fatalf("commitment %s, %v, offered %s", claim.Commitment, err, p.Offer.Payload)
	}
}

// passed returns a block for the given view whose leader did not use the builder's payload.
func (f *fixture) passed(slot types.Slot) *types.Words {
	return &types.Words{Slot: slot, Header: types.Header{Proposer: f.table.Leader(slot)}}
}

func TestBuilderServesReplacementOfSuspendedLeader(t *testing.T) {
	w := newFixture(t)
	url, b := w.builder(1, builders.Price{BaseGwei: 10}, 1000)
	add(t, b, tx(7, "a"))
	slot, next := types.Slot{View: 5}, types.Slot{View: 6}
	for w.table.Leader(next) != w.table.Leader(slot) || w.table.Redraw(slot, 1) == w.table.Leader(slot) ||
		w.table.Redraw(next, 1) == w.table.Leader(next) {
		if next.View++; next.View == 30 {
			slot, next = types.Slot{View: slot.View + 1}, types.Slot{View: slot.View + 2}
		}
	}
	second := w.buyer(w.table.Operator(w.table.Redraw(next, 1)), url)
	if _, err := second.Buy(t.Context(), next, types.Hash{}, 3, 1000); err == nil {
		t.Fatal("sold to somebody else than the leader")
	}
	b.NoteDecided(&types.Words{Slot: slot, Header: types.Header{Proposer: w.table.Redraw(slot, 1)}})
	if _, err := second.Buy(t.Context(), next, types.Hash{}, 3, 1000); err != nil {
		t.Fatal(err)
	}
}

func TestBuilderServesOnlyTheLeader(t *testing.T) {
	w := newFixture(t)
	url, b := w.builder(1, builders.Price{BaseGwei: 10}, 1000)
	add(t, b, tx(7, "secret order"))
	slot := types.Slot{View: 5}
	leader := w.table.Operator(w.table.Leader(slot))
	for at := range w.keys {
		_, err := w.buyer(at, url).Buy(t.Context(), slot, types.Hash{}, 3, 1000)
		if (err == nil) != (at == leader) {
			t.Errorf("%s, leader %s: %v", at, leader, err)
		}
	}
}

// Finalized transactions leave the pool. Those of a slot that the chain skipped become pending again.
func TestBuilderSellsEachTransactionOnce(t *testing.T) {
	w := newFixture(t)
	url, b := w.builder(1, builders.Price{BaseGwei: 10}, 1000)
	add(t, b, tx(7, "a"), tx(7, "b"))
	buy := func(v types.View) *builders.Purchase {
		t.Helper()
		slot := types.Slot{View: v}
		p, err := w.leader(slot, url).Buy(t.Context(), slot, types.Hash{byte(v)}, 3, 1000)
		if err != nil && !errors.Is(err, builders.ErrNoOffer) {
			t.Fatal(err)
		}
		return p
	}
	first := buy(5)
	if first == nil || buy(6) != nil {
		t.Fatal("sold nothing, or the same twice")
	}
	b.NoteDecided(w.passed(types.Slot{View: 6})) // the leader of view 5 failed
	again := buy(7)
	if again == nil || again.Offer.Payload != first.Offer.Payload {
		t.Fatal("what was not decided is not for sale again")
	}
	b.NoteDecided(words(types.Slot{View: 7}, types.Hash{7}, again))
	if buy(8) != nil {
		t.Fatal("decided transactions are for sale")
	}
	if txs, bundles := b.Waiting(); txs+bundles != 0 {
		t.Fatalf("%d transactions, %d bundles wait", txs, bundles)
	}
}

func TestBuilderIncludesBundlesAtomically(t *testing.T) {
	w := newFixture(t)
	url, b := w.builder(1, builders.Price{BaseGwei: 10}, 1000)
	swap := &market.Bundle{Transactions: []payload.Transaction{tx(1, "sell on one rollup"), tx(2, "buy on the other")}}
	if _, err := b.AddBundle(swap); err != nil {
		t.Fatal(err)
	}
	add(t, b, tx(1, "small"), swap.Transactions[1])
	buy := func(v types.View, room int) string {
		t.Helper()
		slot := types.Slot{View: v}
		p, err := w.leader(slot, url).Buy(t.Context(), slot, types.Hash{byte(v)}, 3, room)
		if err != nil {
			t.Fatal(err)
		}
		b.NoteDecided(words(slot, types.Hash{byte(v)}, p))
		out := ""
		for tx := range payload.All(p.Payload, p.Namespaces) {
			out += string(tx.Data) + "|"
		}
		return out
	}
	if got := buy(5, 12); got != "small|" {
		t.Fatalf("no room for the bundle, and yet %q", got)
	}
	if got := buy(6, 1000); got != "sell on one rollup|buy on the other|" {
		t.Fatalf("payload %q", got)
	}
}

func TestBuyerCountsUnsettledFeesAgainstEscrow(t *testing.T) {
	w := newFixture(t)
	url, b := w.builder(1, builders.Price{BaseGwei: 10}, 15)
	slot := types.Slot{View: 5}
	buyer := w.leader(slot, url)
	next := slot
	for next.View++; w.table.Leader(next) != w.table.Leader(slot); next.View++ {
	}
	add(t, b, tx(7, "a"))
	if _, err := buyer.Buy(t.Context(), slot, types.Hash{}, 3, 1000); err != nil {
		t.Fatal(err)
	}
	add(t, b, tx(7, "b"))
	if _, err := buyer.Buy(t.Context(), next, types.Hash{}, 4, 1000); !errors.Is(err, builders.ErrNoOffer) {
		t.Fatalf("took an offer of a builder in debt: %v", err)
	}
}

// A builder that wins and does not deliver is banned for a while.
func TestBuyerBansBuilderThatDoesNotDeliver(t *testing.T) {
	w := newFixture(t)
	honest, b := w.builder(1, builders.Price{BaseGwei: 10}, 1000)
	add(t, b, tx(7, "a"))
	var empty *builders.Builder
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		var ask builders.Ask
		if err := json.NewDecoder(r.Body).Decode(&ask); err != nil || r.URL.Path != builders.PathOffers {
			http.Error(out, "no", http.StatusTeapot)
			return
		}
		offer, err := empty.Offer(&ask)
		if err == nil {
			err = json.NewEncoder(out).Encode(offer)
		}
		if err != nil {
			t.Error(err)
		}
	}))
	defer server.Close()
	w.funds[account(2).Address()] = 1e9
	empty = builders.NewBuilder(builders.BuilderConfig{URL: server.URL, Domain: domain, Tables: w, Account: account(2),
		Price: builders.Price{BaseGwei: 1e9}, MaxBytes: 1000,
		Pool: mempool.DefaultLimits(), Now: w.clock})
	add(t, empty, tx(8, "never seen"))
	slot := types.Slot{View: 5}
	buyer := w.leader(slot, honest, server.URL)
	if _, err := buyer.Buy(t.Context(), slot, types.Hash{}, 3, 1000); !errors.Is(err, builders.ErrNoOffer) {
		t.Fatalf("bought of who does not deliver: %v", err)
	}
	if p, err := buyer.Buy(t.Context(), slot, types.Hash{}, 3, 1000); err != nil || p.Offer.Account != account(1).
		Address() {
		t.Fatalf("the honest builder is outbid for ever: %v", err)
	}
}

// Fees that a builder owes for other leaders' blocks count against its escrow balance until L1 shows that they were
// paid.
func TestBuyerCountsFeesOwedToOtherLeaders(t *testing.T) {
	w := newFixture(t)
	url, b := w.builder(1, builders.Price{BaseGwei: 10}, 15)
	add(t, b, tx(7, "a"))
	slot := types.Slot{View: 5}
	buyer := w.leader(slot, url)
	block := &types.Words{Header: types.Header{Payload: types.Hash{1}, FeeAccount: account(1).Address(), FeeGwei: 10,
		TimestampMs: uint64(w.now.UnixMilli())}}
	buyer.NoteProposed(&block.Header)
	buyer.NoteDecided(block)
	for range 3 {
		if _, err := buyer.Buy(t.Context(), slot, types.Hash{}, 3, 1000); !errors.Is(err, builders.ErrNoOffer) {
			t.Fatalf("took what another operator is owed: %v", err)
		}
		w.now = w.now.Add(time.Hour)
		if err := buyer.Audit(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	w.paid[block.Hash()] = true // the fee is settled, and the builder has refilled its escrow
	w.now = w.now.Add(time.Hour)
	if err := buyer.Audit(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := buyer.Buy(t.Context(), slot, types.Hash{}, 3, 1000); err != nil {
		t.Fatal(err)
	}
}

func TestBuyerForgetsFeeOfUnfinalizedProposal(t *testing.T) {
	w := newFixture(t)
	url, b := w.builder(1, builders.Price{BaseGwei: 10}, 15)
	add(t, b, tx(7, "a"))
	slot := types.Slot{View: 5}
	buyer := w.leader(slot, url)
	buyer.NoteProposed(&types.Header{Payload: types.Hash{1}, FeeAccount: account(1).Address(), FeeGwei: 10})
	w.now = w.now.Add(time.Hour)
	if _, err := buyer.Buy(t.Context(), slot, types.Hash{}, 3, 1000); err != nil {
		t.Fatal(err)
	}
}

func TestBuyerEscrowCheckDoesNotOverflow(t *testing.T) {
	w := newFixture(t)
	small, a := w.builder(1, builders.Price{BaseGwei: 10}, 100)
	huge, b := w.builder(1, builders.Price{BaseGwei: math.MaxUint64 - 5}, 100)
	add(t, a, tx(7, "a"))
	add(t, b, tx(7, "b"))
	slot := types.Slot{View: 5}
	buyer := w.leader(slot, small, huge)
	for range 2 { // the second time, the builder already owes 10 gwei
		if p, err := buyer.Buy(t.Context(), slot, types.Hash{}, 3, 1000); err != nil || p.Offer.FeeGwei != 10 {
			t.Fatalf("took %+v, %v", p, err)
		}
	}
}

// A leader rejects a payload that repeats a finalized transaction, so one that was also submitted to an operator must
// not be offered.
func TestBuilderDropsTransactionsFinalizedElsewhere(t *testing.T) {
	w := newFixture(t)
	url, b := w.builder(1, builders.Price{BaseGwei: 10}, 1000)
	both, alone := tx(1, "given to both"), tx(1, "given to the builder")
	torn := &market.Bundle{Transactions: []payload.Transaction{tx(2, "half"), both}}
	if _, err := b.AddBundle(torn); err != nil {
		t.Fatal(err)
	}
	add(t, b, both, alone)
	b.DropOrdered([]types.Hash{both.Hash()})
	slot := types.Slot{View: 5}
	p, err := w.leader(slot, url).Buy(t.Context(), slot, types.Hash{}, 3, 1000)
	if err != nil {
		t.Fatal(err)
	}
	if got := payload.HashAll(p.Payload, p.Namespaces); len(got) != 1 || got[0] != alone.Hash() {
		t.Fatalf("%d transactions are for sale", len(got))
	}
	if _, err := b.AddBundle(&market.Bundle{Transactions: torn.Transactions}); !errors.Is(err, market.ErrBundle) {
		t.Fatalf("a bundle whose half was decided: %v", err)
	}
}

// Every operator leads some slot in the far future, and must not use it to see or reserve pending transactions.
func TestBuilderRejectsDistantSlots(t *testing.T) {
	w := newFixture(t)
	url, b := w.builder(1, builders.Price{BaseGwei: 10}, 1000)
	add(t, b, tx(7, "secret order"))
	b.NoteDecided(w.passed(types.Slot{View: 100}))
	for slot, want := range map[types.Slot]bool{{View: 100}: false, {View: 1 << 40}: false,
		{Epoch: 0, Era: 1 << 20, View: 1}: false, {View: 101}: true} {
		if _, err := w.leader(slot, url).Buy(t.Context(), slot, types.Hash{}, 3, 1000); (err == nil) != want {
			t.Errorf("slot %s: %v", slot, err)
		}
	}
}

// The height in a leader's request is unverified, so it must not remove a bundle from the pool.
func TestBuilderKeepsBundleDespiteRequestedHeight(t *testing.T) {
	w := newFixture(t)
	url, b := w.builder(1, builders.Price{BaseGwei: 10}, 1000)
	if _, err := b.AddBundle(&market.Bundle{Transactions: []payload.Transaction{tx(1, "until 9")},
		Until: 9}); err != nil {
		t.Fatal(err)
	}
	for v, height := range []types.Height{1 << 60, 9} {
		slot := types.Slot{View: types.View(v) + 1}
		if _, err := w.leader(slot, url).Buy(t.Context(), slot, types.Hash{}, height,
			1000); (err == nil) != (height == 9) {
			t.Fatalf("height %d: %v", height, err)
		}
	}
}

func TestBuilderRespectsNamespaceLimit(t *testing.T) {
	w := newFixture(t)
	url, b := w.builder(1, builders.Price{BaseGwei: 10}, 1000)
	for ns := range types.NamespaceID(types.MaxNamespaces + 1) {
		add(t, b, tx(ns, ""))
	}
	slot := types.Slot{View: 5}
	p, err := w.leader(slot, url).Buy(t.Context(), slot, types.Hash{}, 3, 1<<20)
	if err != nil || len(p.Namespaces) != types.MaxNamespaces {
		t.Fatal(err)
	}
	if txs, _ := b.Waiting(); txs != 1 {
		t.Fatalf("%d transactions wait", txs)
	}
}

// A leader may retry with a new parent, but unlimited retries would block the builder.
func TestBuilderLimitsPayloadsPerSlot(t *testing.T) {
	w := newFixture(t)
	url, b := w.builder(1, builders.Price{BaseGwei: 10}, 1e6)
	add(t, b, tx(7, "a"))
	slot := types.Slot{View: 5}
	buyer, bought := w.leader(slot, url), 0
	for parent := range byte(20) {
		if _, err := buyer.Buy(t.Context(), slot, types.Hash{parent}, 3, 1000); err == nil {
			bought++
		}
	}
	if bought < 2 || bought > 8 {
		t.Fatalf("%d payloads were made for one slot", bought)
	}
}

// Leaders reject a payload that repeats any finalized transaction. Anyone can submit an old one that the builder does
// not remember.
func TestReviewUnsoldDropsOldTransactions(t *testing.T) {
	w := newFixture(t)
	url, b := w.builder(1, builders.Price{BaseGwei: 10}, 1000)
	old, fresh := tx(1, "decided a year ago"), tx(2, "fresh")
	torn := &market.Bundle{Transactions: []payload.Transaction{old, tx(2, "other half")}}
	if _, err := b.AddBundle(torn); err != nil {
		t.Fatal(err)
	}
	add(t, b, old, fresh)
	round := func(v types.View) (out []types.Hash) {
		t.Helper()
		slot := types.Slot{View: v}
		p, err := w.leader(slot, url).Buy(t.Context(), slot, types.Hash{byte(v)}, 3, 1000)
		if err != nil {
			t.Fatal(err)
		}
		b.NoteDecided(w.passed(slot)) // the leader used its own payload
		return payload.HashAll(p.Payload, p.Namespaces)
	}
	for v := range types.View(2) {
		if got := round(v + 1); len(got) != 3 {
			t.Fatalf("%d transactions are for sale", len(got))
		}
	}
	asked := 0
	if err := b.ReviewUnsold(t.Context(), func(_ context.Context, h types.Hash) (bool, error) {
		asked++
		return h == old.Hash(), nil
	}); err != nil || asked != 3 {
		t.Fatalf("asked for %d transactions, %v", asked, err)
	}
	if got := round(3); len(got) != 1 || got[0] != fresh.Hash() {
		t.Fatalf("%d transactions are for sale", len(got))
	}
	if txs, bundles := b.Waiting(); txs != 1 || bundles != 0 {
		t.Fatalf("%d transactions, %d bundles wait", txs, bundles)
	}
}
