package twohop

import (
	"bytes"
	"errors"
	"fmt"
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
)

func stakes(weights ...types.Weight) Stakes {
	var total types.Weight
	for _, w := range weights {
		total += w
	}
	return Stakes{Weights: weights, Quorum: 2*total/3 + 1}
}

func equalStakes(n int) Stakes { return stakes(slices.Repeat([]types.Weight{10}, n)...) }

// others returns every operator except operator 0, which is the author in these tests.
func others(n int) (list []types.OperatorIndex) {
	for i := 1; i < n; i++ {
		list = append(list, types.OperatorIndex(i))
	}
	return list
}

// encode returns random bytes, with their plan and their pieces for a committee of n operators.
func encode(t testing.TB, n, size int) ([]byte, *Plan, *Encoding) {
	t.Helper()
	data := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{byte(n)}).Read(data)
	plan := NewPlan(equalStakes(n), others(n), size)
	e, err := Encode(batch.Author{}, types.Hash{byte(n)}, data, plan)
	if err != nil {
		t.Fatal(err)
	}
	return data, plan, e
}

func open(t *testing.T, b *Buffers, h Header) *Assembly {
	t.Helper()
	a, _, err := b.Open(h, time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func TestAssemblyRestoresBatchFromAnyPieces(t *testing.T) {
	for _, c := range []struct{ n, size int }{
		{4, 100}, {4, batch.MaxEncoded}, {16, 2500}, {16, 300_001}, {64, 5000}, {64, 200_000}, {1000, 9000},
		{1000, batch.MaxEncoded},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			data, plan, e := encode(t, c.n, c.size)
			if !e.Header.Fits(c.n) {
				t.Fatalf("receivers reject the honest header %+v", e.Header)
			}
			a := open(t, NewBuffers(2<<20, 0), e.Header)
			for k, index := range rand.New(rand.NewPCG(1, 2)).Perm(plan.Total)[:plan.Needed] {
				m, err := Decode((&Message{Kind: KindRequest, Header: e.Header, Piece: e.Piece(index)}).Encode())
				if err != nil || m.Header != e.Header {
					t.Fatalf("decoded %+v: %v", m.Header, err)
				}
				if complete, err := a.Add(m.Piece); err != nil || complete != (k == plan.Needed-1) {
					t.Fatalf("piece %d of %d: complete is %t, error %v", k+1, plan.Needed, complete, err)
				}
				if complete, _ := a.Add(m.Piece); complete {
					t.Fatal("a repeated piece was counted")
				}
			}
			if got, err := a.Restore(); err != nil || !bytes.Equal(got, data) {
				t.Fatalf("restored different bytes: %v", err)
			}
		})
	}
}

func TestAssemblyRejectsChangedPiece(t *testing.T) {
	_, _, e := encode(t, 16, 30_000)
	a := open(t, NewBuffers(1<<20, 0), e.Header)
	for name, change := range map[string]func(*Piece){
		"path":               func(p *Piece) { p.Body[0] ^= 1 },
		"data":               func(p *Piece) { p.Body[len(p.Body)-1] ^= 1 },
		"index":              func(p *Piece) { p.Index++ },
		"index out of range": func(p *Piece) { p.Index += 1 << 10 },
		"shorter":            func(p *Piece) { p.Body = p.Body[:10] },
		"longer":             func(p *Piece) { p.Body = append(p.Body, 0) },
	} {
		p := e.Piece(3)
		change(&p)
		if _, err := a.Add(p); !errors.Is(err, ErrPiece) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestPlanFirstRoundToleratesThirdOfForwarders(t *testing.T) {
	for n := 4; n < 200; n++ {
		for _, size := range []int{12_000, 100_000, batch.MaxEncoded} {
			p := NewPlan(equalStakes(n), others(n), size)
			if 2*len(p.First) < 3*p.Needed {
				t.Fatalf("n = %d, %d bytes: %d of %d pieces are needed", n, size, p.Needed, len(p.First))
			}
		}
	}
	if p := NewPlan(equalStakes(64), others(10), batch.MaxBytes); p != nil {
		t.Errorf("9 of 64 operators are asked to forward a whole batch: %+v", p)
	}
}

// Rule R7(c) relies on this property: the honest operators hold a quorum of the stake, so they can always restore the
// batch from the retry round alone.
func TestRetryRoundGivesEveryQuorumEnoughPieces(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	for range 200 {
		weights := make([]types.Weight, 4+random.IntN(7))
		for i := range weights {
			weights[i] = 1 + types.Weight(random.Uint64N(1<<random.IntN(59)))
		}
		s, n := stakes(weights...), len(weights)
		plan := NewPlan(s, others(n), batch.MaxBytes)
		for set := range uint(1) << n {
			weight, pieces := types.Weight(0), 0
			for rest := set; rest > 0; rest &= rest - 1 {
				i := bits.TrailingZeros(rest)
				weight, pieces = weight+weights[i], pieces+s.RetryPieces(types.OperatorIndex(i), plan.Needed)
			}
			if weight >= s.Quorum && pieces < plan.Needed {
				t.Fatalf("stakes %v: quorum %b has %d of %d pieces", weights, set, pieces, plan.Needed)
			}
		}
		if h := (Header{Size: batch.MaxBytes, Needed: plan.Needed, Total: plan.Total}); !h.Fits(n) {
			t.Fatalf("stakes %v: receivers reject %+v", weights, h)
		}
	}
}

func TestAssemblyLimitsForwarding(t *testing.T) {
	_, _, e := encode(t, 16, 30_000)
	a := open(t, NewBuffers(1<<20, 0), e.Header)
	if !a.MayForward(1, 2) || a.MayForward(1, 2) || !a.MayForward(2, 2) || a.MayForward(3, 2) {
		t.Error("want each of two pieces to be forwarded once")
	}
	if _, _, e = encode(t, 16, 100); open(t, NewBuffers(1<<20, 0), e.Header).MayForward(0, 2) {
		t.Error("a whole batch is forwarded")
	}
	if h := (Header{Size: batch.MaxBytes, Needed: 2, Total: 3}); h.Fits(64) {
		t.Error("an author can make a forwarder send half a batch to 63 operators")
	}
}

func TestBuffersLimitEachAuthor(t *testing.T) {
	b, start := NewBuffers(1000, 0), time.Time{}
	header := func(author types.OperatorIndex, serial, size int) Header {
		return Header{Author: batch.Author{Operator: author}, Digest: types.Hash{byte(serial), byte(serial >> 8)},
			Size: size, Needed: 1, Total: 1}
	}
	first := open(t, b, header(1, 0, 600))
	if _, _, err := b.Open(header(1, 1, 600), start); !errors.Is(err, ErrAuthorFull) {
		t.Fatalf("beyond the size limit: %v", err)
	}
	for serial := range maxAssemblies {
		open(t, b, header(2, 10+serial, 1))
	}
	if _, _, err := b.Open(header(2, 2, 1), start); !errors.Is(err, ErrAuthorFull) {
		t.Fatalf("beyond the count limit: %v", err)
	}
	b.Finish(first, nil)
	for serial := range maxAssemblies - 1 {
		b.Finish(open(t, b, header(1, 1000+serial, 1000)), nil)
	}
	if _, _, err := b.Open(header(1, 3, 1), start); !errors.Is(err, ErrAuthorFull) {
		t.Fatalf("beyond the rate limit: %v", err)
	}
	if _, _, err := b.Open(header(1, 3, 1), start.Add(minLifetime)); err != nil {
		t.Fatalf("a finished batch keeps its place: %v", err)
	}
	if len(b.byID) != 2*maxAssemblies || b.Authors(start.Add(-1)) != 2 {
		t.Fatalf("%d assemblies are kept", len(b.byID))
	}
	if b.Expire(start.Add(2 * lifetime)); len(b.byID)+len(b.byAuthor)+len(b.open) > 0 {
		t.Fatal("expired assemblies are kept")
	}
}

func TestBuffersKeepEarlyPiecesOfEachSender(t *testing.T) {
	_, _, e := encode(t, 16, 30_000)
	b, start := NewBuffers(1<<20, 10_000), time.Time{}
	b.Find(types.Address{1}, e.Header.ID(), e.Piece(1), start)
	for i := range 1000 {
		b.Find(types.Address{2}, types.Hash{byte(i)}, Piece{Body: make([]byte, 1000)}, start)
		b.Find(types.Address{3}, types.Hash{byte(i)}, Piece{Body: []byte{1}}, start)
	}
	large, small := len(b.early[types.Address{2}]), len(b.early[types.Address{3}])
	if large != 10 || small != maxEarly {
		t.Fatalf("%d large and %d small pieces are kept", large, small)
	}
	if _, early, _ := b.Open(e.Header, start); len(early) != 1 || !e.Header.Verify(early[0]) {
		t.Fatalf("other senders displaced a piece: %d are left", len(early))
	}
	if b.Expire(start.Add(earlyLifetime)); len(b.early) > 0 {
		t.Fatal("expired pieces are kept")
	}
}

func TestBuffersKeepLargeBatchLonger(t *testing.T) {
	_, _, e := encode(t, 4, 1_000_000)
	b := NewBuffers(4<<20, 0)
	open(t, b, e.Header)
	if b.Expire(time.Time{}.Add(lifetime)); b.Collecting(e.Header.Digest) == nil {
		t.Fatal("the batch expired as early as a small one")
	}
	if b.Expire(time.Time{}.Add(2 * lifetime)); b.Collecting(e.Header.Digest) != nil {
		t.Fatal("the batch did not expire")
	}
}

func TestBuffersReleaseCertificateOfIncompleteBatch(t *testing.T) {
	_, _, e := encode(t, 16, 30_000)
	b, h := NewBuffers(1<<20, 0), e.Header
	open(t, b, h)
	finished := b.Collecting(h.Digest)
	if b.HoldCertificate(batch.Author{Operator: 1}, h.Digest, []byte{1}) ||
		!b.HoldCertificate(h.Author, h.Digest, []byte{2}) {
		t.Fatal("want only the author's certificate to be held")
	}
	if got := b.Expire(time.Time{}.Add(earlyLifetime)); len(got) != 1 || got[0][0] != 2 {
		t.Fatalf("released %v", got)
	}
	if <-finished; b.Collecting(h.Digest) != nil {
		t.Fatal("the batch is still being collected")
	}
}

// The simulated network certifies a batch after 200 ms, plus the time that the bytes ahead of it need.
func TestWindowFollowsNetworkCapacity(t *testing.T) {
	w, target, start := NewWindow(64<<20), Target(16, 100*time.Millisecond), time.Unix(1, 0)
	for _, rate := range []int{3_500_000, 600_000, 20_000_000} {
		var sent []int
		for range 300 {
			for size := w.BatchBytes(); size > 0 && !w.IsFull(); size = w.BatchBytes() {
				w.Sent(size)
				sent = append(sent, size)
			}
			took := max(200*time.Millisecond, time.Duration(w.inFlight)*time.Second/time.Duration(rate))
			w.Done(sent[0], start, start.Add(took), target, false)
			sent = sent[1:]
		}
		if seconds := float64(w.size) / float64(rate); seconds < 0.3 || seconds > 0.8 {
			t.Errorf("at %d bytes per second, the window is %.2f s of data", rate, seconds)
		}
		for _, size := range sent {
			w.Done(size, start, start.Add(target), target, false)
		}
	}
}

// With 1,000 operators, a batch is usually certified before the next one is due. Large transactions do not fill it.
func TestWindowGrowsWithOneBatchInFlight(t *testing.T) {
	for _, txBytes := range []int{1, 44_000, 64 << 10} {
		w, now := NewWindow(2<<20), time.Unix(0, 0)
		for range 100 {
			size := w.BatchBytes() / txBytes * txBytes
			w.Sent(size)
			w.Done(size, now, now.Add(700*time.Millisecond), Target(1000, 100*time.Millisecond), false)
		}
		if w.BatchBytes() != w.MaxBatchBytes() {
			t.Errorf("with transactions of %d bytes, a batch is still limited to %d", txBytes, w.BatchBytes())
		}
	}
}

// Under congestion, certificates keep arriving for earlier batches. Only their absence may start the retry round.
func TestWindowRestartsWaitWhileEarlierBatchesAreCertified(t *testing.T) {
	w, at := NewWindow(1<<20), func(second int64) time.Time { return time.Unix(second, 0) }
	w.Done(0, at(1), at(5), time.Second, false)
	w.Done(0, at(2), at(6), time.Second, true)
	if queued, overtaken := w.WaitingSince(at(3)), w.WaitingSince(at(0)); !queued.Equal(at(5)) ||
		!overtaken.Equal(at(0)) {
		t.Errorf("a later batch waits since %v, and an earlier one since %v", queued, overtaken)
	}
}

func TestIntervalGrowsWithCommitteeAndAuthors(t *testing.T) {
	if Interval(16, 1) != 100*time.Millisecond || Interval(1000, 4) != time.Second ||
		Interval(64, 64) != 800*time.Millisecond {
		t.Errorf("got %v, %v and %v", Interval(16, 1), Interval(1000, 4), Interval(64, 64))
	}
}

func FuzzDecode(f *testing.F) {
	_, _, e := encode(f, 16, 4200)
	for _, m := range []Message{
		{Kind: KindRequest, Header: e.Header}, {Kind: KindRequest, Header: e.Header, Piece: e.Piece(4)},
		{Kind: KindPiece, ID: e.Header.ID(), Piece: e.Piece(0)}, {Kind: KindSignature},
		{Kind: KindCertificate, Certificate: []byte{1}},
	} {
		f.Add(m.Encode())
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := Decode(b)
		if err != nil {
			return
		}
		if !bytes.Equal(m.Encode(), b) {
			t.Fatalf("two encodings of one message: %x", b)
		}
		if m.Kind == KindRequest && m.Header.Verify(m.Piece) && m.Header.Root == e.Header.Root &&
			!bytes.Equal(m.Piece.Body, e.Piece(m.Piece.Index%e.Header.Total).Body) && m.Header.Total == e.Header.Total {
			t.Fatalf("a forged piece verifies: %x", b)
		}
	})
}
