package proposer

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// recordingDisperser records the payload instead of encoding and distributing it.
type recordingDisperser struct{ data []byte }

func (r *recordingDisperser) Disperse(_ context.Context, _ types.Slot,
	d *Payload) (types.Hash, certificateFunc, error) {
	r.data = d.data
	return types.Hash{1}, nil, nil
}

// noBatches is a reliableMempool without any transactions.
type noBatches struct{}

func (noBatches) ProposeIn(types.View, []types.Hash, int) (*batches.Resolved, []types.Hash, error) {
	return nil, nil, nil
}
func (noBatches) Bytes() int                                  { return 0 }
func (noBatches) Ordered(_, txs []types.Hash) ([]bool, error) { return make([]bool, len(txs)), nil }

// requestFunc observes the body of a request, and responds that it was accepted.
type requestFunc func(body []byte)

func (f requestFunc) Request(_ context.Context, _ types.Address, _ p2p.Protocol, body []byte) ([]byte, error) {
	f(body)
	return []byte{1}, nil
}

func testPool() *Pool {
	return NewPool(mempool.Limits{Bytes: 64 << 20, NamespaceBytes: 64 << 20, TxBytes: 1 << 20},
		chainFunc(func([]types.Hash) []types.Hash { return nil }))
}

// numbered returns n distinct transactions. If apart is set, each has its own namespace. Otherwise all use namespace 7.
func numbered(from, n, size int, apart bool) []payload.Transaction {
	out := make([]payload.Transaction, n)
	for i := range out {
		out[i] = payload.Transaction{Namespace: 7, Data: make([]byte, size)}
		binary.BigEndian.PutUint32(out[i].Data, uint32(from+i))
		if apart {
			out[i].Namespace = types.NamespaceID(from + i)
		}
	}
	return out
}

// No input from peers or clients may make the payload build fail, because that would stop the node.
func TestBuilderAcceptsAnyForwardedTransactions(t *testing.T) {
	const limit = 4 << 20
	for _, c := range []struct {
		name   string
		offers [][]payload.Transaction
		own    []payload.Transaction
	}{
		{"more bytes than a block", [][]payload.Transaction{numbered(0, 2, 1<<20-8, false),
			numbered(2, 2, 1<<20-8, false), numbered(4, 2, 1<<20-8, false)}, nil},
		{"more namespaces than a block", [][]payload.Transaction{numbered(0, 16_000, 4, true),
			numbered(16_000, 16_000, 4, true)}, nil},
		{"own namespaces", nil, numbered(0, 20_000, 4, true)},
		{"both", [][]payload.Transaction{numbered(0, 16_000, 4, true)}, numbered(15_000, 5_000, 4, true)},
	} {
		t.Run(c.name, func(t *testing.T) {
			slot, p, s := types.Slot{View: 5}, testPool(), &recordingDisperser{}
			g := newForwardedTransactions()
			b := newPayloadBuilder(p, nil, g, plainComposer(limit, p, g), s, 0, time.Now)
			for _, txs := range c.offers {
				if !b.forwarded.add(slot, txs) {
					t.Fatal("an offer was refused")
				}
			}
			for _, tx := range c.own {
				if err := p.Add(tx, tx.Hash()); err != nil {
					t.Fatal(err)
				}
			}
			b.requestPayload(hotshot.BuildPayload{Slot: slot})
			var made hotshot.Payload
			r := b.request.Load()
			err := b.fulfillRequest(t.Context(), r, true, func(_ context.Context, e hotshot.Event) error {
				made = e.(hotshot.Payload)
				return nil
			})
			if err != nil {
				t.Fatal(err)
			}
			if err := payload.CheckTable(made.Namespaces, made.Size); err != nil || made.Size == 0 ||
				made.Size > limit || made.Size != uint64(len(s.data)) {
				t.Fatalf("%d bytes, %v", made.Size, err)
			}
		})
	}
}

// A payload that was built in advance must only be used on top of the blocks that it was built for.
func TestBuilderPreparesLargePayloadInAdvance(t *testing.T) {
	below, stranger := hotshot.Store{Hash: types.Hash{1}}, hotshot.Store{Hash: types.Hash{2}}
	for name, c := range map[string]struct {
		on   []hotshot.Store
		size int
		want bool
	}{
		"as expected":           {[]hotshot.Store{below}, 1 << 18, true},
		"the block was lost":    {nil, 1 << 18, true},
		"another block":         {[]hotshot.Store{stranger}, 1 << 18, false},
		"too little to prepare": {[]hotshot.Store{below}, 100, false},
	} {
		t.Run(name, func(t *testing.T) {
			p, s, g := testPool(), &recordingDisperser{}, newForwardedTransactions()
			b := newPayloadBuilder(p, nil, g, plainComposer(4<<20, p, g), s, 0, time.Now)
			tx := numbered(0, 1, c.size, false)[0]
			if err := p.Add(tx, tx.Hash()); err != nil {
				t.Fatal(err)
			}
			slot := types.Slot{View: 7}
			b.expectSlot(hotshot.PreparePayload{Request: hotshot.BuildPayload{Slot: slot,
				Undecided: []hotshot.Store{below}}})
			if err := b.preparePayload(t.Context(), b.expected.Swap(nil)); err != nil {
				t.Fatal(err)
			}
			r := &hotshot.BuildPayload{Slot: slot, Parent: types.Hash{9}, Undecided: c.on, Urgent: true}
			if got := b.prepared.fits(r); got != c.want {
				t.Fatalf("ready: %t", got)
			}
			b.requestPayload(*r)
			if err := b.fulfillRequest(t.Context(), b.request.Load(), false,
				func(_ context.Context, e hotshot.Event) error {
					if made := e.(hotshot.Payload); made.Parent != r.Parent || made.Slot != slot ||
						made.Size > 0 != c.want {
						t.Errorf("answered %+v", made)
					}
					return nil
				}); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// A forwarding request must stay within the protocol's size limit, whatever the size of its transactions.
func TestForwardRequestFitsProtocolLimit(t *testing.T) {
	for _, size := range []int{4, 60, 1000, 1 << 18} {
		p := testPool()
		for _, tx := range numbered(0, min(40_000, 2<<20/size), size, false) {
			if err := p.Add(tx, tx.Hash()); err != nil {
				t.Fatal(err)
			}
		}
		body, asked := []byte(nil), 0
		o := newForwarder(types.Address{1}, nil, p, requestFunc(func(b []byte) { body = b; asked++ }), maxForwardBytes,
			0, time.Now)
		o.forward(t.Context(), types.Slot{View: 3}, types.Address{2})
		if asked != 1 || len(body) > protoForward.MaxRequest {
			t.Fatalf("transactions of %d bytes: %d requests, %d bytes, limit %d", size, asked, len(body),
				protoForward.MaxRequest)
		}
		if _, txs, err := decodeForward(body); err != nil || len(txs) == 0 {
			t.Fatalf("transactions of %d bytes: %d offered, %v", size, len(txs), err)
		}
	}
}

// Transactions forwarded for distant views must not use up the capacity for the next view.
func TestForwardedTransactionsRejectDistantViews(t *testing.T) {
	g := newForwardedTransactions()
	g.dropBelow(types.Rank{View: 100})
	txs := numbered(0, 1, 4, false)
	for i := range types.View(100) {
		if g.add(types.Slot{View: 1000 + i}, txs) {
			t.Fatalf("view %d was taken in view 100", 1000+i)
		}
	}
	if !g.add(types.Slot{View: 100}, txs) || !g.add(types.Slot{View: 101}, txs) {
		t.Fatal("the current and the next view were refused")
	}
	if g.add(types.Slot{View: 99}, txs) || g.add(types.Slot{Epoch: 1, View: 101}, txs) ||
		g.add(types.Slot{Era: 2, View: 101}, txs) {
		t.Fatal("a view that is over, or of another era, was taken")
	}
}

// entered returns the EnteredView effect for a view in which no operator is excluded from leading.
func entered(com *committee.Committee, r types.Rank) hotshot.EnteredView {
	e := hotshot.EnteredView{Rank: r}
	for v := range types.View(9) {
		e.Leaders = append(e.Leaders, com.Leader(types.Slot{Epoch: r.Epoch, Era: r.Era, View: r.View + v}))
	}
	return e
}

// leaderAnswers decides whether the leader of a view accepts forwarded transactions.
type leaderAnswers func(slot types.Slot) (taken bool)

func (a leaderAnswers) Request(_ context.Context, _ types.Address, _ p2p.Protocol, body []byte) ([]byte, error) {
	slot, _, err := decodeForward(body)
	if taken := a(slot); err != nil || taken {
		return []byte{1}, err
	}
	return []byte{0}, nil
}

// On high-latency links, the next leader has often proposed before the transactions arrive. The forwarder must then try
// the following leader, instead of retrying the same one.
func TestForwarderMovesToNextLeaderAfterRejection(t *testing.T) {
	com, err := committee.New(0, types.Hash{7}, epochstest.Members(t, 4))
	if err != nil {
		t.Fatal(err)
	}
	com = com.WithTerms(committee.Terms{Expires: com.Expires(), Protocol: types.ProtocolLatest})
	var asked []types.View
	p := testPool()
	o := newForwarder(types.Address{99}, epochs.NewTables(types.Address{99}, types.DefaultParams(), com), p,
		leaderAnswers(func(s types.Slot) bool {
			asked = append(asked, s.View)
			return s.View > 12
		}), maxForwardBytes, 0, time.Now)
	o.enterView(entered(com, types.Rank{View: 10}))
	o.noteProposal(types.Slot{View: 10})
	for _, tx := range numbered(0, 1, 10, false) {
		if err := p.Add(tx, tx.Hash()); err != nil {
			t.Fatal(err)
		}
	}
	for range 5 {
		if slot, leader, ok := o.nextLeader(); ok {
			o.forward(t.Context(), slot, leader)
		}
	}
	if !slices.Equal(asked, []types.View{11, 12, 13}) {
		t.Errorf("offered for %v", asked)
	}
	for v := range types.View(20) {
		o.closeSlot(types.Slot{View: v})
	}
	if slot, _, ok := o.nextLeader(); ok {
		t.Errorf("offers for %s in view 10", slot)
	}
	o.enterView(entered(com, types.Rank{Era: 2, View: 1}))
	if slot, _, ok := o.nextLeader(); !ok || slot.View > 2 {
		t.Errorf("%s, %t after the era", slot, ok)
	}
}

// A leader must reject forwarded transactions for a view in which it has already proposed. Otherwise they would stay
// reserved for a block that cannot include them.
func TestForwardedTransactionsRejectProposedSlot(t *testing.T) {
	p, g, slot := testPool(), newForwardedTransactions(), types.Slot{View: 5}
	b := newPayloadBuilder(p, nil, g, &payloadComposer{pool: p, forwarded: g}, &recordingDisperser{}, 0, time.Now)
	b.requestPayload(hotshot.BuildPayload{Slot: slot, Urgent: true})
	if err := b.fulfillRequest(t.Context(), b.request.Load(), false, func(context.Context, hotshot.Event) error {
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	if txs := numbered(0, 1, 4, false); g.add(slot, txs) || !g.add(types.Slot{View: 6}, txs) {
		t.Error("an offer for the slot was taken, or one for the next slot was not")
	}
}

// A peer that forwards more than a block can hold must not crowd out the leader's own users.
func TestForwardedTransactionsLeaveRoomForTheLeadersOwn(t *testing.T) {
	const limit = 1 << 20
	slot, p, s := types.Slot{View: 5}, testPool(), &recordingDisperser{}
	g := newForwardedTransactions()
	b := newPayloadBuilder(p, nil, g, plainComposer(limit, p, g), s, 0, time.Now)
	for from := range 4 {
		if !g.add(slot, numbered(4*from, 4, 1<<18, true)) {
			t.Fatal("an offer was refused")
		}
	}
	own := payload.Transaction{Namespace: 1 << 20, Data: []byte("a user of the leader")}
	if err := p.Add(own, own.Hash()); err != nil {
		t.Fatal(err)
	}
	b.requestPayload(hotshot.BuildPayload{Slot: slot})
	if err := b.fulfillRequest(t.Context(), b.request.Load(), true, func(_ context.Context, e hotshot.Event) error {
		made := e.(hotshot.Payload)
		if _, _, ok := payload.Find(made.Namespaces, own.Namespace); !ok || made.Size < limit/2 {
			t.Errorf("own transaction: %t, %d bytes", ok, made.Size)
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}

// While transaction batches that a quorum has stored fill the payloads, the next leaders would leave forwarded
// transactions out, so forwarding must pause. It must resume when the batches no longer fill a payload.
func TestForwarderPausesWhileBatchesFillPayloads(t *testing.T) {
	com, err := committee.New(0, types.Hash{7}, epochstest.Members(t, 4))
	if err != nil {
		t.Fatal(err)
	}
	com = com.WithTerms(committee.Terms{Expires: com.Expires(), Protocol: types.ProtocolLatest})
	p, asked := testPool(), make(chan bool, 1)
	var full atomic.Int32 // How many more calls report that batches fill the next payload.
	full.Store(5)
	o := newForwarder(types.Address{99}, epochs.NewTables(types.Address{99}, types.DefaultParams(), com), p,
		requestFunc(func([]byte) { asked <- full.Load() < 0 }), maxForwardBytes, 0, time.Now)
	o.isFull = func() bool { return full.Add(-1) >= 0 }
	o.enterView(entered(com, types.Rank{View: 10}))
	tx := numbered(0, 1, 10, false)[0]
	if err := p.Add(tx, tx.Hash()); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- o.run(ctx) }()
	if !<-asked {
		t.Error("forwarded to a full payload")
	}
	stop()
	if err := <-done; !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}
