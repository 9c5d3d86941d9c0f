package batches

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// A transaction is certified, its operator goes offline, and another operator proposes it. A third one rebuilds the
// payload from its own batches, without any download.
func TestCertifiedTransactionSurvivesItsOperator(t *testing.T) {
	w := newCluster(t, 4)
	want := []payload.Transaction{tx(5, "five"), tx(1, "one")}
	for _, x := range want {
		must(t, w.nodes[0].submit(x))
	}
	for _, a := range w.nodes {
		a.certified(2)
	}
	w.nodes[0].stop() // permanently
	r, unseen, err := w.nodes[1].x.Propose(nil, 1<<20)
	if err != nil || len(unseen) != 0 || r == nil {
		t.Fatalf("%+v, %v, %v", r, unseen, err)
	}
	data, _, err := payload.Build(want, 1<<20)
	must(t, err)
	if !bytes.Equal(r.Data, data) || len(r.Txs) != 2 {
		t.Errorf("proposed %q, want %q", r.Data, data)
	}
	w.faults(func(k Kind, _, _ types.OperatorIndex, _ []byte) ([]byte, error) {
		t.Errorf("a voter that holds the batches asks for them (%d)", k)
		return nil, errors.New("asked")
	})
	refs, err := batch.DecodeRefs(batch.EncodeRefs(r.Refs))
	must(t, err)
	again, err := w.nodes[2].x.Resolve(t.Context(), 0, 1, refs, 1<<20)
	if err != nil || !bytes.Equal(again.Data, r.Data) || payload.HashTable(again.Table) != payload.HashTable(r.Table) ||
		!slices.Equal(again.Txs, r.Txs) {
		t.Errorf("resolved: %+v, %v", again, err)
	}
	w.faults(nil)

	// The certified transaction also survives a restart of the other operators.
	for _, a := range w.nodes[1:] {
		a.stop()
		a.start(0)
		if got, err := a.x.Waiting(10); len(got) != 2 || err != nil {
			t.Errorf("operator %d knows %d waiting transactions after a restart", a.i, len(got))
		}
	}
	w.nodes[1].x.NoteBlock(types.Hash{1}, batch.Tags(r.Txs))
	w.decide(types.Hash{1}, r.Txs)
	for _, a := range w.nodes[1:] {
		if n, _, _ := a.x.Size(); n != 0 {
			t.Errorf("operator %d: %d batches after the decision", a.i, n)
		}
		if files, err := os.ReadDir(a.dir); err != nil || len(files) > 1 {
			t.Errorf("operator %d: %d files after the decision, %v", a.i, len(files), err)
		}
	}
}

// A transaction that is submitted to two operators appears once within a payload, across payloads, and after all nodes
// restart.
func TestDuplicateSubmissionIsOrderedOnce(t *testing.T) {
	w := newCluster(t, 4)
	both := tx(1, "both")
	w.faults(func(k Kind, _, _ types.OperatorIndex, response []byte) ([]byte, error) {
		if k == Announce {
			return nil, errors.New("lost") // drop announcements, so that no operator learns of another's certificate
		}
		return response, nil
	})
	must(t, w.nodes[0].submit(both))
	must(t, w.nodes[1].submit(both))
	must(t, w.nodes[1].submit(tx(1, "more")))
	until(t, "every batch is certified everywhere", func() bool {
		for _, a := range w.nodes {
			if n, certified, _ := a.x.Size(); n < 2 || certified != n {
				return false
			}
		}
		return true
	})
	first, _, err := w.nodes[2].x.Propose(nil, payload.PrefixSize+len("both"))
	must(t, err)
	if first == nil || !slices.Equal(first.Txs, []types.Hash{both.Hash()}) {
		t.Fatalf("a payload with room for one: %+v", first)
	}
	block := types.Hash{0xB}
	if r, unseen, err := w.nodes[3].x.Propose([]types.Hash{block}, 1<<20); r != nil || err != nil ||
		!slices.Equal(unseen, []types.Hash{block}) {
		t.Errorf("on top of a block that it has not seen: %+v, %v, %v", r, unseen, err)
	}
	w.nodes[3].x.NoteBlock(block, batch.Tags(first.Txs))
	next, _, err := w.nodes[3].x.Propose([]types.Hash{block}, 1<<20)
	if err != nil || next == nil || !slices.Equal(next.Txs, []types.Hash{tx(1, "more").Hash()}) {
		t.Errorf("on top of the block: %+v, %v", next, err)
	}
	w.decide(block, first.Txs)
	for _, a := range w.nodes {
		a.stop()
		a.start(0) // on restart, the node learns from the index which transactions of its batches are final
	}
	for _, a := range w.nodes {
		if r, _, err := a.x.Propose(nil, 1<<20); err != nil || r == nil || !slices.Equal(r.Txs, next.Txs) {
			t.Errorf("operator %d after the restart: %+v, %v", a.i, r, err)
		}
	}
}

// An operator stops creating batches while too many of its batches await inclusion in a block, and its transactions
// stay in the mempool. Other operators continue.
func TestAuthorStopsAtBacklogLimit(t *testing.T) {
	w := newCluster(t, 4)
	const size = 40_000
	for k := range 10 {
		must(t, w.nodes[0].submit(tx(1, fmt.Sprint(k, strings.Repeat("x", size)))))
		until(t, "the transaction is in a batch, or the author pauses", func() bool {
			_, _, bytes := w.nodes[0].x.Size()
			return bytes >= min((k+1)*size, backlog)
		})
	}
	must(t, w.nodes[1].submit(tx(1, "of another author")))
	held := w.nodes[0].certified(backlog/size + 1)
	if left := w.nodes[0].waitingInPool(); left != 10-backlog/size {
		t.Errorf("%d transactions are left for leaders", left)
	}
	w.decide(types.Hash{1}, held)
	w.nodes[0].certified(10 - backlog/size)
}

// An operator stops creating batches sooner if many batches of other operators await inclusion, but never while it has
// no pending batch itself.
func TestAuthorStopsEarlierUnderSharedBacklog(t *testing.T) {
	const size = backlog / 5
	w := newClusterWith(t, 4, size)
	for k, author := range []int{1, 1, 1, 1, 1, 2, 2, 2, 2, 2, 0, 0} {
		must(t, w.nodes[author].submit(sizedTx(k, size)))
		w.nodes[0].certified(k + 1)
	}
	if x := w.nodes[0].x; !x.hasBacklog(batch.Author{}) || x.hasBacklog(batch.Author{Operator: 3}) {
		t.Error("want operator 0 to pause at two fifths of its bound, and operator 3 to go on")
	}
}

// sizedTx returns a transaction that takes size bytes of a payload.
func sizedTx(k, size int) payload.Transaction {
	return tx(1, fmt.Sprintf("%*d", size-payload.PrefixSize, k))
}

func TestAuthorSendsOnlyFullBatchesUnderBacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = backlog / 5
		w := newClusterWith(t, 4, size)
		for k := range 5 {
			must(t, w.nodes[1].submit(sizedTx(k, size)))
		}
		w.nodes[0].certified(5)
		var own []types.Hash
		// want is the number of transactions left in the mempool. The first batch is sent at once, and later ones only
		// when full.
		for k, want := range []int{0, 1, 0, 1} {
			half := sizedTx(k, size/2)
			own = append(own, half.Hash())
			must(t, w.nodes[0].submit(half))
			time.Sleep(time.Second) // takes no real time
			if got := w.nodes[0].waitingInPool(); got != want {
				t.Fatalf("after transaction %d, %d are in no batch", k, got)
			}
		}
		w.decide(types.Hash{1}, own[:3])
		w.nodes[0].certified(5 + 1)
	})
}

// An author may hold back a partial batch for at most Config.Gather, because accepted transactions must reach other
// disks even if the chain orders nothing.
func TestAuthorDelaysPartialBatchForGatherTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size, gather = 10_000, time.Minute
		w := newClusterWith(t, 4, size)
		w.gather = gather
		a := w.nodes[0]
		a.stop()
		a.start(0)
		var own []types.Hash
		submit := func(size int) {
			next := sizedTx(len(own), size)
			own = append(own, next.Hash())
			must(t, a.submit(next))
		}
		for _, step := range []struct {
			name string
			do   func()
			left int
		}{
			{"the first goes at once", func() { submit(100) }, 0},
			{"the second waits", func() { submit(100) }, 1},
			{"but not for ever", func() { time.Sleep(gather) }, 0},
			{"a full one goes at once", func() { submit(size) }, 0},
			{"the next waits", func() { submit(100) }, 1},
			{"until those before it are decided", func() { w.decide(types.Hash{1}, own[:3]) }, 0},
		} {
			step.do()
			time.Sleep(time.Second) // takes no real time
			if got := a.waitingInPool(); got != step.left {
				t.Fatalf("%s: %d transactions are in no batch, want %d", step.name, got, step.left)
			}
		}
	})
}

// There is no certificate while too few operators respond. It is formed once they are back.
func TestCertifyRequiresQuorum(t *testing.T) {
	w := newCluster(t, 4)
	w.nodes[2].stop()
	w.nodes[3].stop()
	must(t, w.nodes[0].submit(tx(1, "x")))
	until(t, "operator 1 has the batch", func() bool { n, _, _ := w.nodes[1].x.Size(); return n == 1 })
	if r, _, _ := w.nodes[0].x.Propose(nil, 1<<20); r != nil {
		t.Errorf("an uncertified batch is proposed: %+v", r)
	}
	w.nodes[2].start(0)
	w.nodes[0].certified(1)
	cert := w.nodes[0].certificate()
	if cert == nil || cert.Signers.Count() != 3 {
		t.Errorf("certificate %+v", cert)
	}
	// An author that restarts before it has the certificate resumes collecting.
	w = newCluster(t, 4)
	w.nodes[2].stop()
	w.nodes[3].stop()
	must(t, w.nodes[0].submit(tx(1, "x")))
	until(t, "the batch is on disk", func() bool { n, _, _ := w.nodes[0].x.Size(); return n == 1 })
	w.nodes[0].stop()
	w.nodes[2].start(0)
	w.nodes[0].start(0)
	w.nodes[0].certified(1)
}

func TestCertifyExcludesInvalidSignature(t *testing.T) {
	w := newCluster(t, 4)
	w.faults(func(k Kind, _, to types.OperatorIndex, response []byte) ([]byte, error) {
		if k == Disperse && to == 2 {
			sig := w.nodes[3].key.Sign(types.Hash{9})
			return sig[:], nil
		}
		return response, nil
	})
	must(t, w.nodes[0].submit(tx(1, "x")))
	for _, a := range w.nodes {
		a.certified(1)
	}
	cert := w.nodes[0].certificate()
	if cert.Signers.Has(2) || cert.Signers.Count() != 3 {
		t.Errorf("signers %v", cert.Signers)
	}
	claim, err := w.nodes[0].x.claim(w.tables[0], cert)
	must(t, err)
	must(t, verify.BLS{}.Verify(claim))
}

// A signature promises that the batch is on disk, so there is none if the write fails.
func TestServeDoesNotSignAfterDiskFailure(t *testing.T) {
	w := newCluster(t, 4)
	a := w.nodes[1]
	must(t, os.RemoveAll(a.dir))
	b, err := makeBatch(batch.Author{Operator: 0}, 1, []payload.Transaction{tx(1, "x")})
	must(t, err)
	response, err := a.x.Serve(t.Context(), Disperse, address(0), b.Encode())
	if err == nil || errors.Is(err, ErrOffence) || response != nil || a.signed != 0 {
		t.Errorf("%x, %v, %d signatures", response, err, a.signed)
	}
	must(t, os.MkdirAll(a.dir, 0o700))
	response, err = a.x.Serve(t.Context(), Disperse, address(0), b.Encode())
	if err != nil || len(response) != 64 || a.signed != 1 {
		t.Errorf("%x, %v", response, err)
	}
	files, err := os.ReadDir(a.dir)
	if err != nil || len(files) != 1 {
		t.Errorf("%d files, %v", len(files), err)
	}
	if again, err := a.x.Serve(t.Context(), Disperse, address(0), b.Encode()); err != nil ||
		!bytes.Equal(again, response) {
		t.Errorf("the same batch again: %x, %v", again, err)
	}
}

func TestServeRejectsInvalidRequests(t *testing.T) {
	w := newCluster(t, 4)
	x := w.nodes[1].x
	b, err := makeBatch(batch.Author{Operator: 0}, 1, []payload.Transaction{tx(1, "x")})
	must(t, err)
	future, err := makeBatch(batch.Author{Epoch: 1, Operator: 0}, 1, []payload.Transaction{tx(1, "x")})
	must(t, err)
	huge, err := makeBatch(batch.Author{Operator: 0}, 1,
		[]payload.Transaction{{Namespace: 1, Data: make([]byte, 1<<16)}})
	must(t, err)
	digest := b.Digest()
	statement := domain.Digest(batch.Statement(0, digest))
	cert := func(signers []types.OperatorIndex, by ...int) []byte {
		c := &types.AvailabilityCert{Payload: digest, Signers: types.NewBitmap(signers...)}
		var list []types.Signature
		for _, i := range by {
			list = append(list, w.nodes[i].key.Sign(statement))
		}
		c.Sig, err = x.cfg.Crypto.Aggregate(list)
		must(t, err)
		return batch.EncodeCertificate(c)
	}
	for name, c := range map[string]struct {
		kind    Kind
		from    types.OperatorIndex
		request []byte
		want    error
	}{
		"another author's link":     {Disperse, 2, b.Encode(), ErrOffence},
		"a stranger":                {Disperse, 200, b.Encode(), ErrOffence},
		"no batch":                  {Disperse, 0, []byte("x"), ErrOffence},
		"what no payload can hold":  {Disperse, 0, huge.Encode(), ErrOffence},
		"a coming epoch":            {Disperse, 0, future.Encode(), ErrEpoch},
		"too little weight":         {Announce, 0, cert([]types.OperatorIndex{0, 1}, 0, 1), ErrOffence},
		"another signer":            {Announce, 0, cert([]types.OperatorIndex{0, 1, 2}, 0, 1, 3), ErrOffence},
		"a signer outside":          {Announce, 0, cert([]types.OperatorIndex{0, 1, 9}, 0, 1, 2), ErrOffence},
		"no certificate":            {Announce, 0, []byte{1}, ErrOffence},
		"a digest that is none":     {Fetch, 0, []byte{1}, ErrOffence},
		"a batch that is not there": {Fetch, 0, digest[:], ErrNotHere},
		"an unknown request":        {Kind(7), 0, nil, ErrOffence},
	} {
		if response, err := x.Serve(t.Context(), c.kind, address(c.from), c.request); !errors.Is(err, c.want) ||
			response != nil {
			t.Errorf("%s: %x, %v", name, response, err)
		}
	}
	if n, _, _ := x.Size(); n != 0 || w.nodes[1].signed != 0 {
		t.Errorf("%d batches, %d signatures", n, w.nodes[1].signed)
	}
	// A transaction that was finalized long ago is not accepted again.
	w.nodes[1].decided[tx(1, "x").Hash()] = true
	var refusal *batch.Refusal
	if _, err := x.Serve(t.Context(), Disperse, address(0), b.Encode()); !errors.As(err, &refusal) ||
		refusal.Reason != batch.Ordered {
		t.Errorf("a decided transaction again: %v", err)
	}
}

// An operator that missed a batch fetches it after the announcement, even if some peers send wrong data. So does a
// voter.
func TestFetchSkipsLyingPeers(t *testing.T) {
	w := newCluster(t, 4)
	w.nodes[3].stop()
	must(t, w.nodes[0].submit(tx(1, "x")))
	w.nodes[1].certified(1)
	r, _, err := w.nodes[1].x.Propose(nil, 1<<20)
	must(t, err)
	w.faults(func(k Kind, _, to types.OperatorIndex, response []byte) ([]byte, error) {
		if k == Fetch && to != 2 {
			response = append(bytes.Clone(response), 0) // corrupt the batch
		}
		return response, nil
	})
	w.nodes[3].start(0)
	got, err := w.nodes[3].x.Resolve(t.Context(), 0, 1, r.Refs, 1<<20)
	if err != nil || !bytes.Equal(got.Data, r.Data) {
		t.Errorf("resolved past liars: %+v, %v", got, err)
	}
	_, cert := w.nodes[1].x.get(r.Refs[0].Digest)
	if _, err := w.nodes[3].x.Serve(t.Context(), Announce, address(1), batch.EncodeCertificate(cert)); err != nil {
		t.Fatal(err)
	}
	w.nodes[3].certified(1)
	w.nodes[2].stop()
	if _, err := w.nodes[3].x.Resolve(t.Context(), 0, 1, []batch.Ref{{Digest: types.Hash{1}}}, 1<<20); !errors.Is(err,
		ErrNotHere) {
		t.Errorf("a batch that nobody has: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := w.nodes[3].x.Resolve(ctx, 0, 1, []batch.Ref{{Digest: types.Hash{1}}}, 1<<20); !errors.Is(err,
		context.Canceled) {
		t.Errorf("a voter that gave up: %v", err)
	}
}

func TestResolveKeepsFetchedBatchForNextProposal(t *testing.T) {
	w := newCluster(t, 4)
	w.nodes[3].stop()
	must(t, w.nodes[0].submit(tx(1, "x")))
	w.nodes[1].certified(1)
	r, _, err := w.nodes[1].x.Propose(nil, 1<<20)
	must(t, err)
	w.nodes[0].stop()
	w.nodes[3].start(0)
	_, err = w.nodes[3].x.Resolve(t.Context(), 0, 1, r.Refs, 1<<20)
	must(t, err)
	w.nodes[1].stop()
	w.nodes[2].stop()
	if got, err := w.nodes[3].x.Resolve(t.Context(), 0, 2, r.Refs, 1<<20); err != nil ||
		!bytes.Equal(got.Data, r.Data) {
		t.Errorf("the second proposal needed another download: %v", err)
	}
}

// Transactions that were certified but not ordered are certified again by a later committee, and ordered once.
func TestCertifiedTransactionsOutliveTheirEpoch(t *testing.T) {
	w := newCluster(t, 4)
	must(t, w.nodes[0].submit(tx(1, "x")))
	for _, a := range w.nodes {
		a.certified(1)
	}
	w.nodes[0].stop() // the author goes offline
	for _, a := range w.nodes[1:] {
		must(t, a.x.EnterEpoch(1))
		if n, _, _ := a.x.Size(); n != 1 {
			t.Errorf("operator %d: %d batches in the next epoch: the old committee still vouches", a.i, n)
		}
	}
	for _, a := range w.nodes[1:] {
		must(t, a.x.EnterEpoch(2))
	}
	for _, a := range w.nodes[1:] {
		a.certified(1)
		r, _, err := a.x.Propose(nil, 1<<20)
		if err != nil || r == nil || len(r.Txs) != 1 {
			t.Errorf("operator %d proposes %+v, %v", a.i, r, err)
		}
	}
	w.decide(types.Hash{1}, []types.Hash{tx(1, "x").Hash()})
	until(t, "nothing is left", func() bool {
		for _, a := range w.nodes[1:] {
			if n, _, _ := a.x.Size(); n != 0 {
				return false
			}
		}
		return true
	})
}

// FuzzServe checks that any request gets a response of bounded size or an error.
func FuzzServe(f *testing.F) {
	b, err := makeBatch(batch.Author{Operator: 0}, 1, []payload.Transaction{tx(1, "x")})
	must(f, err)
	digest := b.Digest()
	f.Add(uint8(Disperse), b.Encode())
	f.Add(uint8(Announce), batch.EncodeCertificate(&types.AvailabilityCert{Payload: digest, Signers: types.NewBitmap(0,
		1, 2)}))
	f.Add(uint8(Fetch), digest[:])
	f.Fuzz(func(t *testing.T, k uint8, request []byte) {
		w := newCluster(t, 1)
		response, err := w.nodes[0].x.Serve(t.Context(), Kind(k), address(0), request)
		if _, most := Kind(k).Limits(); err == nil && len(response) > most {
			t.Errorf("an answer of %d bytes, limit %d", len(response), most)
		}
	})
}

func TestServeRejectsBatchOfALaterProtocol(t *testing.T) {
	x := newUpgradingCluster(t, types.ProtocolBase, nil).nodes[1].x
	b, err := makeBatch(batch.Author{Operator: 0}, 1, []payload.Transaction{tx(1, "x")})
	must(t, err)
	if response, err := x.Serve(t.Context(), Disperse, address(0), b.Encode()); !errors.Is(err, ErrOffence) ||
		response != nil {
		t.Errorf("%x, %v", response, err)
	}
}

func TestBatchesOfBothProtocolsSurviveARestartAndShareAPayload(t *testing.T) {
	w := newUpgradingCluster(t, types.ProtocolBase, nil)
	leader := w.nodes[1]
	must(t, w.nodes[0].submit(tx(1, "before")))
	leader.certified(1)
	for _, a := range w.nodes {
		must(t, a.x.EnterEpoch(1))
	}
	must(t, w.nodes[0].submit(tx(1, "after")))
	leader.certified(2)
	until(t, "both certificates are on disk", func() bool {
		d := leader.x.disk
		d.mu.Lock()
		defer d.mu.Unlock()
		for _, p := range d.positions {
			if p[certificateRecord].size == 0 {
				return false
			}
		}
		return true
	})
	leader.stop()
	leader.start(1)
	r, _, err := leader.x.Propose(nil, 1<<20)
	must(t, err)
	if len(r.batches) != 2 || r.batches[0].Fits(types.ProtocolBase) == r.batches[1].Fits(types.ProtocolBase) {
		t.Fatalf("proposed %+v", r.batches)
	}
	got, err := w.nodes[2].x.Resolve(t.Context(), 1, leader.i, r.Refs, 1<<20)
	if must(t, err); string(got.Data) != string(r.Data) {
		t.Error("a voter makes another payload")
	}
}
