package proposer

import (
	"context"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/builders"
)

// lyingBuyer delivers a payload that does not match its offer, until the mismatch is reported.
type lyingBuyer struct {
	sold     builders.Purchase
	reported bool
}

func (l *lyingBuyer) Buy(context.Context, types.Slot, types.Hash, types.Height, int) (*builders.Purchase, error) {
	if l.reported {
		return nil, builders.ErrNoOffer
	}
	return &l.sold, nil
}

func (*lyingBuyer) NoteProposed(*types.Header) {}

func (*lyingBuyer) NoteDecided(*types.Words) {}

func (*lyingBuyer) Run(context.Context) error { return nil }

func (l *lyingBuyer) ReportMismatch(*builders.Purchase) { l.reported = true }

// If a builder delivers a different payload than it offered, the leader must propose its own payload instead.
func TestBuilderRejectsPayloadThatDiffersFromOffer(t *testing.T) {
	data, table, err := payload.Build([]payload.Transaction{{Namespace: 9, Data: []byte("for nothing")}}, 1000)
	if err != nil {
		t.Fatal(err)
	}
	l := &lyingBuyer{}
	// The offer names a different commitment than the leader computes from the payload.
	l.sold.Payload, l.sold.Namespaces, l.sold.Offer.Payload, l.sold.Offer.FeeGwei = data, table, types.Hash{2}, 5
	p, s, g := testPool(), &recordingDisperser{}, newForwardedTransactions()
	own := payload.Transaction{Namespace: 7, Data: []byte("own")}
	if err := p.Add(own, own.Hash()); err != nil {
		t.Fatal(err)
	}
	c := plainComposer(1000, p, g)
	c.buyer = l
	b := newPayloadBuilder(p, nil, g, c, s, 0, time.Now)
	b.requestPayload(hotshot.BuildPayload{Slot: types.Slot{View: 5}})
	var made hotshot.Payload
	if err := b.fulfillRequest(t.Context(), b.request.Load(), true, func(_ context.Context, e hotshot.Event) error {
		made = e.(hotshot.Payload)
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	if !l.reported || made.Fee.Signature != nil || len(made.Namespaces) != 1 || made.Namespaces[0].ID != own.Namespace {
		t.Fatalf("caught: %t, proposed %+v", l.reported, made)
	}
}

func FuzzDecodeForward(f *testing.F) {
	f.Add(encodeForward(types.Slot{View: 3}, nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		slot, txs, err := decodeForward(b)
		if err == nil && string(encodeForward(slot, txs)) != string(b) {
			t.Fatalf("two encodings of one offer: %x", b)
		}
	})
}
