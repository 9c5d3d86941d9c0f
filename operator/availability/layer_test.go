package availability

import (
	"bytes"
	"errors"
	"slices"
	"sync"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

func TestAcceptStoresShareBeforeVote(t *testing.T) {
	w := newCluster(t, 1, 2, 3, 4)
	b, d, _ := w.propose(0, 20_000)
	if holds, err := w.layers[2].Holds(b); err != nil || holds {
		t.Fatalf("holds a share that was not accepted: %v", err)
	}
	w.accept(b, d)
	for i := range w.layers {
		if stored := w.stores[i].shares[key{testEpoch, b.Header.Payload}]; !bytes.Equal(stored,
			d.Share(types.OperatorIndex(i))) {
			t.Errorf("operator %d: the share is not on disk", i)
		}
		if holds, err := w.layers[i].Holds(b); err != nil || !holds {
			t.Errorf("operator %d does not hold its share: %v", i, err)
		}
	}
	w.stores[1].broken = errors.New("disk full")
	var refusal *Refusal
	if err := w.layers[1].Accept(t.Context(), b, d.Share(1)); err == nil || errors.As(err, &refusal) {
		t.Errorf("a broken disk is the node's own fault: %v", err)
	}
}

func TestAcceptRejectsInvalidShares(t *testing.T) {
	w := newCluster(t, 1, 1, 1, 1)
	b, d, _ := w.propose(0, 20_000)
	good := d.Share(1)
	flip := func(at int) []byte {
		bad := bytes.Clone(good)
		bad[at] ^= 1
		return bad
	}
	change := func(f func(*types.Block)) *types.Block {
		c := *b
		c.Namespaces = append([]types.Namespace(nil), b.Namespaces...)
		f(&c)
		return &c
	}
	for name, c := range map[string]struct {
		block *types.Block
		share []byte
		want  Reason
	}{
		"no share":         {b, nil, WrongLength},
		"cut":              {b, good[:len(good)-1], WrongLength},
		"longer":           {b, append(bytes.Clone(good), 0), WrongLength},
		"another's":        {b, d.Share(2), WrongIndex},
		"other version":    {b, flip(0), Malformed},
		"wrong byte":       {b, flip(100), BadProof},
		"wrong path":       {b, flip(len(good) - 1), BadProof},
		"other commitment": {change(func(b *types.Block) { b.Header.Payload[0] ^= 1 }), good, BadProof},
		"table changed":    {change(func(b *types.Block) { b.Namespaces[0].Count++ }), good, BadProof},
		"table gap":        {change(func(b *types.Block) { b.Namespaces[len(b.Namespaces)-1].End-- }), good, BadTable},
		"no table":         {change(func(b *types.Block) { b.Namespaces = nil }), good, BadTable},
		"oversize":         {change(func(b *types.Block) { b.Header.PayloadSize = 4<<20 + 1 }), good, Oversize},
		"size 0":           {change(func(b *types.Block) { b.Header.PayloadSize = 0 }), good, BadClaim},
		"empty with a size": {change(func(b *types.Block) { b.Header.Payload = savoiardi.EmptyCommitment }), good,
			BadClaim},
	} {
		wantReason(t, name, w.layers[1].Accept(t.Context(), c.block, c.share), c.want)
	}
	if len(w.stores[1].shares) != 0 {
		t.Error("a refused share was stored")
	}
	if err := w.layers[1].Accept(t.Context(), change(func(b *types.Block) { b.Slot.Epoch++ }), good); !errors.Is(err,
		ErrUnknownEpoch) {
		t.Errorf("unknown epoch: %v", err)
	}
	if err := w.layers[1].Accept(t.Context(), b, good); err != nil {
		t.Errorf("the good share: %v", err)
	}
}

func TestEmptyPayloadNeedsNoShare(t *testing.T) {
	w := newCluster(t, 1, 1, 1, 1)
	d, err := w.layers[0].Disperse(t.Context(), testEpoch, nil, nil)
	if err != nil || d.Claim.Commitment != savoiardi.EmptyCommitment || d.Share(0) != nil {
		t.Fatalf("%+v, %v", d, err)
	}
	b := blockOf(0, d)
	if err := w.layers[1].Accept(t.Context(), b, nil); err != nil {
		t.Error(err)
	}
	got, err := w.layers[1].Retrieve(t.Context(), b)
	if err != nil || len(got.Payload) != 0 || !got.Sound {
		t.Errorf("%+v, %v", got, err)
	}
	if len(w.asked) != 0 {
		t.Error("somebody was asked for nothing")
	}
	b.Namespaces = []types.Namespace{{ID: 1, End: 4, Count: 1}}
	wantReason(t, "a table without bytes", w.layers[1].Accept(t.Context(), b, nil), BadTable)
}

// A proposal can be resent after a restart (docs/internals/protocol.md, section 7), so its shares must be the same.
func TestDispersedReturnsSameSharesAfterRestart(t *testing.T) {
	w := newCluster(t, 1, 2, 3, 4)
	b, d, _ := w.propose(3, 30_000)
	w.restart(3)
	again, err := w.layers[3].Dispersed(t.Context(), b)
	if err != nil {
		t.Fatal(err)
	}
	for i := range w.layers {
		if !bytes.Equal(again.Share(types.OperatorIndex(i)), d.Share(types.OperatorIndex(i))) {
			t.Errorf("share %d differs", i)
		}
	}
	if _, err := w.layers[0].Dispersed(t.Context(), b); !errors.Is(err, ErrUnavailable) {
		t.Errorf("dispersal of somebody else: %v", err)
	}
}

// An operator serves its own share, and a proposer also serves those that it recently dispersed.
func TestServeReturnsOnlyRequestedShare(t *testing.T) {
	w := newCluster(t, 1, 1, 1, 1)
	b, d, _ := w.propose(0, 5_000)
	w.accept(b, d)
	for of := range types.OperatorIndex(5) {
		q := encodeRequest(request{kindShare, key{testEpoch, b.Header.Payload}, of})
		for i, l := range w.layers {
			response, err := l.Serve(t.Context(), q)
			want := notFound()
			if d.Share(of) != nil && (i == 0 || i == int(of)) {
				want = found(d.Share(of))
			}
			if err != nil || !bytes.Equal(response, want) {
				t.Errorf("operator %d, asked for share %d: %d bytes, want %d (%v)", i, of, len(response), len(want),
					err)
			}
		}
	}
}

func TestDisperseRejectsInvalidPayloads(t *testing.T) {
	w := newCluster(t, 1, 1, 1, 1)
	_, err := w.layers[0].Disperse(t.Context(), testEpoch, make([]byte, 4<<20+1), nil)
	wantReason(t, "oversize", err, Oversize)
	_, err = w.layers[0].Disperse(t.Context(), testEpoch, make([]byte, 9), []types.Namespace{{ID: 1, End: 8, Count: 1}})
	wantReason(t, "table", err, BadTable)
}

func TestObserverHoldsNoShareAndRetrieves(t *testing.T) {
	w := newCluster(t, 1, 1, 1, 1)
	b, d, data := w.propose(0, 5_000)
	w.accept(b, d)
	watcher, err := New(Config{}, newMemory(), w)
	if err != nil {
		t.Fatal(err)
	}
	if err := watcher.Open(testEpoch, w.weights, Membership{}); err != nil {
		t.Fatal(err)
	}
	if err := watcher.Accept(t.Context(), b, d.Share(0)); !errors.Is(err, ErrNotMember) {
		t.Errorf("accept: %v", err)
	}
	if err := watcher.Obtain(t.Context(), b); !errors.Is(err, ErrNotMember) {
		t.Errorf("obtain: %v", err)
	}
	if got, err := watcher.Retrieve(t.Context(), b); err != nil || !bytes.Equal(got.Payload, data) {
		t.Errorf("retrieve: %v", err)
	}
}

func TestReasonsAreExplainedOnce(t *testing.T) {
	seen := map[Reason]bool{}
	for _, e := range Reasons() {
		if seen[e.Reason] || e.Sentence == "" {
			t.Errorf("%s is explained twice or not at all", e.Reason)
		}
		seen[e.Reason] = true
	}
}

// If a node has stored a payload but not its share, it computes the share on request, while other goroutines read the
// payload.
func TestServeComputesOwnShareFromPayload(t *testing.T) {
	w := newCluster(t, 1, 1, 1, 1)
	b, d, _ := w.propose(0, 5_000)
	if _, err := w.layers[2].Retrieve(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	delete(w.stores[2].shares, key{testEpoch, b.Header.Payload})
	w.act(crashed, 0)
	var all sync.WaitGroup
	all.Go(func() {
		if _, _, err := w.layers[2].Namespace(t.Context(), b, 1); err != nil {
			t.Error(err)
		}
	})
	if err := w.layers[2].Obtain(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	w.asksForShare(2, b, d)
	all.Wait()
	if !bytes.Equal(w.stores[2].shares[key{testEpoch, b.Header.Payload}], d.Share(2)) {
		t.Error("another share was kept")
	}
}

// asksForShare requests an operator's own share, and another operator's share, from it.
func (c *cluster) asksForShare(i types.OperatorIndex, b *types.Block, d *Dispersal) {
	c.t.Helper()
	for of, want := range map[types.OperatorIndex][]byte{i: found(d.Share(i)), i + 1: notFound()} {
		q := encodeRequest(request{kindShare, key{testEpoch, b.Header.Payload}, of})
		if got, err := c.layers[i].Serve(c.t.Context(), q); err != nil || !bytes.Equal(got, want) {
			c.t.Errorf("share %d of operator %d: %d bytes, want %d (%v)", of, i, len(got), len(want), err)
		}
	}
}

// An operator that already has a payload's transactions on disk, in mempool batches, can vote without writing them
// again. It still serves its share, even after the epoch has ended.
func TestAdoptLinkedDoesNotRewritePayload(t *testing.T) {
	w := newCluster(t, 1, 1, 1, 1)
	b, d, data := w.propose(0, 50_000)
	l, disk, k := w.layers[2], w.stores[2], key{testEpoch, b.Header.Payload}
	parts := []store.Part{{File: "batches", At: 5, Size: len(data)}}
	if err := l.AdoptLinked(t.Context(), b, data, b.Namespaces, parts); err != nil {
		t.Fatal(err)
	}
	if holds, err := l.Holds(b); err != nil || !holds || !l.HasMatchingShare(t.Context(), b) {
		t.Errorf("no vote: holds %t, %v", holds, err)
	}
	if len(disk.shares) != 0 || !slices.Equal(disk.linked[k], parts) {
		t.Errorf("%d shares were written, the payload stands in %v", len(disk.shares), disk.linked[k])
	}
	other := *b
	other.Namespaces = slices.Clone(b.Namespaces)
	other.Namespaces[0].Count++
	if l.HasMatchingShare(t.Context(), &other) {
		t.Error("a share matches another table")
	}
	w.restart(2)
	l = w.layers[2]
	l.Close(testEpoch)
	l.cfg.Reopen = func(e types.Epoch) bool { return l.Open(e, w.weights, Membership{2, true}) == nil }
	w.asksForShare(2, b, d)
	if !bytes.Equal(disk.shares[k], d.Share(2)) {
		t.Error("the share was not kept for the next one who asks")
	}
}

// A leader does not write a payload again if its transactions are already on disk in mempool batches. It still serves
// shares to operators that lack a batch, even after a restart.
func TestDisperseLinkedComputesSharesOnRequest(t *testing.T) {
	w := newCluster(t, 1, 1, 1, 1)
	b, want, data := w.propose(0, 50_000)
	disk, k := w.stores[2], key{testEpoch, b.Header.Payload}
	parts := []store.Part{{File: "batches", At: 5, Size: len(data)}}
	d, err := w.layers[2].DisperseLinked(t.Context(), testEpoch, data, b.Namespaces, parts)
	if err != nil || d.Claim != want.Claim || len(disk.shares) != 0 || !slices.Equal(disk.linked[k], parts) {
		t.Fatalf("%v; %d shares were written, the payload stands in %v", err, len(disk.shares), disk.linked[k])
	}
	for range 2 {
		if _, err := w.layers[2].Dispersed(t.Context(), b); err != nil {
			t.Fatal(err)
		}
		for i := range types.OperatorIndex(4) {
			got, err := w.layers[2].Serve(t.Context(), encodeRequest(request{kindShare, k, i}))
			if err != nil || !bytes.Equal(got, found(want.Share(i))) {
				t.Errorf("share %d: %d bytes, %v", i, len(got), err)
			}
		}
		w.restart(2)
	}
	w.asksForShare(2, b, want)
}

// Only the most recent payloads stay in memory, and all of them are on disk.
func TestLayerEvictsOldPayloadsFromCache(t *testing.T) {
	w := newCluster(t, 1, 1, 1, 1)
	for i := range 10 {
		b, _, data := w.propose(0, 1000+i)
		if got, err := w.layers[0].Retrieve(t.Context(), b); err != nil || !bytes.Equal(got.Payload, data) {
			t.Fatal(err)
		}
	}
	l := w.layers[0]
	if len(l.recent) != l.cfg.Recent || len(l.dispersals) != l.cfg.Dispersals || len(w.stores[0].payloads) != 10 {
		t.Errorf("%d payloads and %d dispersals in memory, %d on disk", len(l.recent), len(l.dispersals),
			len(w.stores[0].payloads))
	}
}

// An operator that assembled the payload itself stores the same share and payload as the others. A wrong byte or table
// is rejected, and nothing is stored.
func TestAdoptProducesSameShare(t *testing.T) {
	w := newCluster(t, 1, 1, 1, 1)
	b, d, data := w.propose(0, 5_000)
	l, k := w.layers[2], key{testEpoch, b.Header.Payload}
	bad := bytes.Clone(data)
	bad[7]++
	wantReason(t, "a wrong byte", l.Adopt(t.Context(), b, bad, b.Namespaces), WrongData)
	wantReason(t, "too short", l.Adopt(t.Context(), b, data[1:], b.Namespaces), WrongData)
	wantReason(t, "another table", l.Adopt(t.Context(), b, data, b.Namespaces[1:]), WrongData)
	if len(w.stores[2].shares)+len(w.stores[2].payloads) != 0 {
		t.Fatal("kept what was refused")
	}
	if err := l.Adopt(t.Context(), b, data, b.Namespaces); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(w.stores[2].shares[k], d.Share(2)) {
		t.Error("another share was made")
	}
	w.act(crashed, 0, 1, 3)
	if got, err := l.Retrieve(t.Context(), b); err != nil || !bytes.Equal(got.Payload, data) {
		t.Errorf("retrieved without anybody: %v", err)
	}
	d.Annotate([]byte("note"), true)
	if p, err := DecodeProposal(d.EncodeProposal([]byte("proposal"), 1), 0); err != nil || string(p.Note) != "note" ||
		p.Share != nil {
		t.Errorf("share %+v, %v", p, err)
	}
}

// A small payload is sent in full with the proposal, so a voter needs no further request.
func TestEncodeProposalIncludesSmallPayload(t *testing.T) {
	w := newCluster(t, 1, 1, 1, 1)
	b, d, data := w.propose(0, 5_000)
	p, err := DecodeProposal(d.EncodeProposal([]byte("proposal"), 2), 1<<20)
	if err != nil || !p.Whole {
		t.Fatalf("%v, whole: %t", err, p.Whole)
	}
	l := w.layers[2]
	bad := bytes.Clone(p.Share)
	bad[len(bad)-1]++
	wantReason(t, "a wrong byte", l.AcceptWhole(t.Context(), b, bad), WrongData)
	wantReason(t, "no document", l.AcceptWhole(t.Context(), b, p.Share[:3]), Malformed)
	if err := l.AcceptWhole(t.Context(), b, p.Share); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(w.stores[2].shares[key{testEpoch, b.Header.Payload}], d.Share(2)) {
		t.Error("another share was made")
	}
	w.act(crashed, 0, 1, 3)
	if got, err := l.Retrieve(t.Context(), b); err != nil || !bytes.Equal(got.Payload, data) {
		t.Errorf("retrieved without anybody: %v", err)
	}
	_, d, _ = w.propose(0, 100_000)
	if p, err := DecodeProposal(d.EncodeProposal([]byte("proposal"), 2), 1<<20); err != nil || p.Whole ||
		!bytes.Equal(p.Share, d.Share(2)) {
		t.Errorf("a large payload: %v, whole: %t", err, p.Whole)
	}
}

// Transaction hashes are only accepted for the very bytes that were verified, not for other bytes with the same
// commitment.
func TestSetTransactionsIgnoresUnverifiedBytes(t *testing.T) {
	w := newCluster(t, 1, 1, 1, 1)
	b, _, data := w.propose(0, 5_000)
	l, want := w.layers[2], payload.HashAll(data, b.Namespaces)
	if err := l.Adopt(t.Context(), b, data, b.Namespaces); err != nil {
		t.Fatal(err)
	}
	l.SetTransactions(testEpoch, b.Header.Payload, bytes.Clone(data), []types.Hash{{1}})
	got, err := l.Retrieve(t.Context(), b)
	if err != nil || !slices.Equal(got.Transactions(), want) {
		t.Fatalf("%v, %v", got.Transactions(), err)
	}
	l.SetTransactions(testEpoch, b.Header.Payload, data, want)
	if known := got.Transactions(); &known[0] != &want[0] {
		t.Error("hashed again")
	}
}
