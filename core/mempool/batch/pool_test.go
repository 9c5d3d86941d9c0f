package batch

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

func newTestPool() *Pool {
	return NewPool(Limits{AuthorBytes: 1 << 20, AuthorCount: 8, Decided: 1 << 12, Blocks: 16})
}

// addCertified adds a batch and certifies it.
func addCertified(t *testing.T, l *Pool, b *Batch) types.Hash {
	t.Helper()
	d := b.Digest()
	if err := l.Add(d, b); err != nil {
		t.Fatal(err)
	}
	if c := (&types.AvailabilityCert{Epoch: b.Author.Epoch, Payload: d}); !l.AddUnverified(c) || !l.Certify(c) {
		t.Fatal("not certified")
	}
	return d
}

// proposal returns the transactions that a leader would propose on top of the given unfinalized blocks.
func proposal(t *testing.T, l *Pool, undecided []types.Hash, limit int) (texts []string, txs []types.Hash) {
	t.Helper()
	refs, batches := l.Propose(undecided, limit)
	if len(refs) == 0 {
		return nil, nil
	}
	data, table, txs, err := Merge(refs, batches, limit)
	if err != nil {
		t.Fatal(err)
	}
	for x := range payload.All(data, table) {
		texts = append(texts, string(x.Data))
	}
	return texts, txs
}

// A transaction in two operators' batches is ordered only once: within a payload, on top of an unfinalized block, and
// after finalization. On a fork without that block, it can be proposed again.
func TestProposeOrdersSharedTransactionOnce(t *testing.T) {
	l := newTestPool()
	addCertified(t, l, newBatch(t, Author{0, 0}, 0, tx(1, "both"), tx(1, "only a")))
	second := addCertified(t, l, newBatch(t, Author{0, 1}, 0, tx(1, "both"), tx(1, "only b")))
	all := []string{"both", "only a", "only b"}
	got, txs := proposal(t, l, nil, 1<<20)
	if slices.Sort(got); !slices.Equal(got, all) {
		t.Fatalf("one payload orders %q", got)
	}
	x, y := types.Hash{0xA}, types.Hash{0xB}
	if got, _ := proposal(t, l, []types.Hash{x}, 1<<20); got != nil {
		t.Errorf("on top of a block that nobody here has seen: %q", got)
	}
	l.NoteBlock(x, Tags([]types.Hash{tx(1, "both").Hash()}))
	l.NoteBlock(y, nil)
	if got, _ := proposal(t, l, []types.Hash{y, x}, 1<<20); len(got) != 2 || slices.Contains(got, "both") {
		t.Errorf("on top of a block that has it: %q", got)
	}
	if got, _ := proposal(t, l, []types.Hash{y}, 1<<20); len(got) != 3 {
		t.Errorf("on another fork: %q", got)
	}
	if done := l.NoteDecided(x, []types.Hash{tx(1, "both").Hash()}); len(done) != 0 {
		t.Errorf("%v done too early", done)
	}
	for _, above := range [][]types.Hash{nil, {x}} { // The proposer may not know yet that x is finalized.
		if got, _ := proposal(t, l, above, 1<<20); len(got) != 2 || slices.Contains(got, "both") {
			t.Errorf("after its decision: %q", got)
		}
	}
	if done := l.NoteDecided(types.Hash{0xC}, []types.Hash{tx(1, "only b").Hash()}); !slices.Equal(done,
		[]types.Hash{second}) {
		t.Errorf("done: %v", done)
	}
	l.NoteDecided(types.Hash{0xD}, txs)
	if n, _, b := l.Size(); n != 0 || b != 0 || l.holders.first.Len() != 0 || len(l.authors) != 0 {
		t.Errorf("%d batches, %d bytes, %d transactions are left", n, b, l.holders.first.Len())
	}
	var ref *Refusal
	if err := l.Add(types.Hash{1}, newBatch(t, Author{0, 3}, 5, tx(1, "both"))); !errors.As(err, &ref) ||
		ref.Reason != Ordered {
		t.Errorf("a batch of what is decided: %v", err)
	}
}

func TestPoolProposesOnlyCertifiedBatchesAndReportsOldestFirst(t *testing.T) {
	l := newTestPool()
	late := newBatch(t, Author{0, 0}, 0, tx(1, "late"))
	if err := l.Add(late.Digest(), late); err != nil {
		t.Fatal(err)
	}
	addCertified(t, l, newBatch(t, Author{0, 1}, 0, tx(1, "first"), tx(2, "first too")))
	if got, _ := proposal(t, l, nil, 1<<20); !slices.Equal(got, []string{"first", "first too"}) {
		t.Errorf("proposed %q", got)
	}
	if l.AddUnverified(&types.AvailabilityCert{Epoch: 1, Payload: late.Digest()}) {
		t.Error("a certificate of another epoch's committee counts")
	}
	if !l.AddUnverified(&types.AvailabilityCert{Payload: late.Digest()}) ||
		l.AddUnverified(&types.AvailabilityCert{Payload: late.Digest()}) {
		t.Error("a certificate counts once")
	}
	want := []types.Hash{tx(1, "first").Hash(), tx(2, "first too").Hash(), tx(1, "late").Hash()}
	if got, _ := l.Waiting(9); !slices.Equal(got, want) {
		t.Errorf("waiting %v", got)
	}
	if got, _ := l.Waiting(2); !slices.Equal(got, want[:2]) {
		t.Errorf("waiting %v", got)
	}
	l.NoteDecided(types.Hash{1}, want[:1])
	if got, _ := l.Waiting(9); !slices.Equal(got, want[1:]) {
		t.Errorf("waiting %v after a decision", got)
	}
}

// An author cannot exceed its quota, and a payload takes batches from the authors in turn.
func TestPoolLimitsAuthorsAndAlternatesBetweenThem(t *testing.T) {
	l := NewPool(Limits{AuthorBytes: 100, AuthorCount: 5, Decided: 8, Blocks: 4})
	var ref *Refusal
	for i := range uint64(6) {
		b := newBatch(t, Author{0, 0}, i, tx(1, fmt.Sprint("flood", i)))
		err := l.Add(b.Digest(), b)
		if want := i == 5; want != (errors.As(err, &ref) && ref.Reason == AuthorFull) {
			t.Fatalf("batch %d: %v", i, err)
		}
		l.AddUnverified(&types.AvailabilityCert{Payload: b.Digest()})
	}
	big := newBatch(t, Author{0, 1}, 0, tx(1, string(make([]byte, 97))))
	if err := l.Add(big.Digest(), big); !errors.As(err, &ref) || ref.Reason != AuthorFull {
		t.Errorf("a batch above its author's room: %v", err)
	}
	for _, a := range []types.OperatorIndex{2, 3} {
		addCertified(t, l, newBatch(t, Author{0, a}, 0, tx(1, fmt.Sprint("quiet", a))))
	}
	if got, _ := proposal(t, l, nil, 3*10); !slices.Equal(got, []string{"quiet2", "quiet3", "flood0"}) &&
		!slices.Equal(got, []string{"flood0", "quiet2", "quiet3"}) {
		t.Errorf("a payload with room for three: %q", got)
	}
	if refs, _ := l.Propose(nil, 5); len(refs) != 0 {
		t.Errorf("%d references into 5 bytes", len(refs))
	}
}

// A batch that is larger than a payload is ordered in parts, and the author's later batches do not overtake it.
// Otherwise, it would wait forever and keep being reported as censored (Rule R7(c)).
func TestProposeSplitsLargeBatch(t *testing.T) {
	l := newTestPool()
	addCertified(t, l, newBatch(t, Author{0, 0}, 0, tx(1, "a"), tx(1, "long one"), tx(1, "b")))
	addCertified(t, l, newBatch(t, Author{0, 0}, 1, tx(1, "c")))
	var all []string
	for block := byte(1); block <= 9; block++ {
		got, txs := proposal(t, l, nil, 12) // The payload fits the long transaction or two short ones.
		all = append(all, got...)
		l.NoteDecided(types.Hash{block}, txs)
	}
	if want := []string{"a", "long one", "b", "c"}; !slices.Equal(all, want) {
		t.Errorf("ordered %q, want %q", all, want)
	}
}

// When a batch expires, its transactions that a quorum has stored but that are not finalized are returned once for
// resubmission. All others are dropped.
func TestExpireReturnsCertifiedTransactions(t *testing.T) {
	l := newTestPool()
	addCertified(t, l, newBatch(t, Author{0, 0}, 0, tx(1, "both"), tx(1, "decided"), tx(1, "a")))
	addCertified(t, l, newBatch(t, Author{0, 1}, 0, tx(1, "both")))
	loose := newBatch(t, Author{0, 2}, 0, tx(1, "never certified"))
	if err := l.Add(loose.Digest(), loose); err != nil {
		t.Fatal(err)
	}
	addCertified(t, l, newBatch(t, Author{1, 0}, 0, tx(1, "young")))
	l.NoteDecided(types.Hash{1}, []types.Hash{tx(1, "decided").Hash()})
	gone, orphans := l.Expire(1)
	var texts []string
	for _, o := range orphans {
		texts = append(texts, string(o.Data))
	}
	if len(gone) != 3 || !slices.Equal(texts, []string{"both", "a"}) {
		t.Errorf("%d gone, orphans %q", len(gone), texts)
	}
	if got, _ := l.Waiting(9); !slices.Equal(got, []types.Hash{tx(1, "young").Hash()}) || l.holders.first.Len() != 1 {
		t.Errorf("waiting %v", got)
	}
}

// The test simulates a chain of leaders with one pool each. Batches arrive in any order, the same transactions are
// submitted to several operators, views fail, and blocks are finalized a few views later. Every certified transaction
// must be ordered exactly once. The test must also detect a leader that ignores the unfinalized ancestors.
func TestPoolOrdersEveryTransactionExactlyOnce(t *testing.T) {
	for seed := range uint64(40) {
		if twice, lost := simulatePools(t, seed, false); twice != 0 || lost != 0 {
			t.Fatalf("seed %d: %d transactions ordered twice, %d lost", seed, twice, lost)
		}
	}
	caught := 0
	for seed := range uint64(20) {
		if twice, _ := simulatePools(t, seed, true); twice != 0 {
			caught++
		}
	}
	if caught < 10 {
		t.Errorf("a leader that forgets the undecided ancestors is caught in %d of 20 stories", caught)
	}
}

type simulatedBlock struct {
	hash types.Hash
	txs  []types.Hash
}

// poolSimulation simulates a chain of leaders with one pool each.
type poolSimulation struct {
	t         *testing.T
	r         *rand.Rand
	pools     []*Pool
	chain     []simulatedBlock // Unfinalized blocks, oldest first.
	certified map[types.Hash]bool
	ordered   map[types.Hash]int
}

func simulatePools(t *testing.T, seed uint64, forgetful bool) (twice, lost int) {
	t.Helper()
	s := &poolSimulation{t: t, r: rand.New(rand.NewPCG(seed, 1)), pools: make([]*Pool, 4),
		certified: map[types.Hash]bool{}, ordered: map[types.Hash]int{}}
	for i := range s.pools {
		s.pools[i] = NewPool(Limits{AuthorBytes: 1 << 20, AuthorCount: 1000, Decided: 1 << 12, Blocks: 64})
	}
	for view := range 120 {
		if view < 80 {
			s.certify(view)
		}
		if s.r.IntN(5) == 0 && len(s.chain) > 0 {
			s.chain = s.chain[:len(s.chain)-1] // The next leader missed the last block, which is orphaned.
		}
		s.propose(view, forgetful)
		for len(s.chain) > 1+s.r.IntN(3) {
			s.decide()
		}
	}
	for h := range s.certified {
		if s.ordered[h] > 1 {
			twice++
		}
		if s.ordered[h] == 0 {
			lost++
		}
	}
	for _, b := range s.chain {
		lost -= len(b.txs) // These transactions are not finalized yet.
	}
	return twice, max(lost, 0)
}

// certify adds a certified batch to every pool. Clients submit some transactions to more than one operator.
func (s *poolSimulation) certify(view int) {
	s.t.Helper()
	var txs []payload.Transaction
	for range 1 + s.r.IntN(4) {
		txs = append(txs, tx(types.NamespaceID(s.r.IntN(3)), fmt.Sprint(s.r.IntN(400))))
	}
	txs = slices.CompactFunc(slices.SortedFunc(slices.Values(txs), func(a, b payload.Transaction) int {
		return a.Hash().Compare(b.Hash())
	}), func(a, b payload.Transaction) bool { return a.Hash() == b.Hash() })
	b := newBatch(s.t, Author{0, types.OperatorIndex(s.r.IntN(len(s.pools)))}, uint64(view), txs...)
	d := b.Digest()
	for _, l := range s.pools {
		if l.Add(d, b) == nil {
			l.AddUnverified(&types.AvailabilityCert{Payload: d})
		}
	}
	for _, h := range b.Hashes() {
		s.certified[h] = true
	}
}

// propose lets the leader of a view append a block. If forgetful is set, the leader ignores the unfinalized ancestors.
func (s *poolSimulation) propose(view int, forgetful bool) {
	s.t.Helper()
	var undecided []types.Hash
	for i := len(s.chain) - 1; i >= 0 && !forgetful; i-- {
		undecided = append(undecided, s.chain[i].hash)
	}
	refs, batches := s.pools[view%len(s.pools)].Propose(undecided, 40)
	block := simulatedBlock{hash: types.Hash{byte(view), byte(view >> 8), 1}}
	if len(refs) > 0 {
		var err error
		if _, _, block.txs, err = Merge(refs, batches, 40); err != nil {
			s.t.Fatal(err)
		}
	}
	for _, l := range s.pools {
		l.NoteBlock(block.hash, Tags(block.txs))
	}
	s.chain = append(s.chain, block)
}

// decide finalizes the oldest block.
func (s *poolSimulation) decide() {
	for _, h := range s.chain[0].txs {
		s.ordered[h]++
	}
	for _, l := range s.pools {
		l.NoteDecided(s.chain[0].hash, s.chain[0].txs)
	}
	s.chain = s.chain[1:]
}

// The large transaction only fits at the start of a payload, and the authors before and after it always have batches.
func TestProposeDoesNotStarveAuthorOfLargeTransaction(t *testing.T) {
	l, large := newTestPool(), fmt.Sprintf("%90s", "large")
	addCertified(t, l, newBatch(t, Author{0, 2}, 0, tx(1, large)))
	for i := range uint64(3) {
		for _, a := range []types.OperatorIndex{1, 3} {
			addCertified(t, l, newBatch(t, Author{0, a}, i, tx(1, fmt.Sprint("small", a, i))))
		}
		got, txs := proposal(t, l, nil, 100)
		if l.MarkDecided(txs); slices.Contains(got, large) {
			return
		}
	}
	t.Error("three payloads have omitted one of three authors")
}

// Whatever the size of the other authors' batches, an author within its equal part is ordered in the next payload.
func TestProposeCountsTurnsInBytes(t *testing.T) {
	for _, flood := range []struct{ batches, size int }{{4, 25_000}, {200, 10}} {
		l := NewPool(Limits{AuthorBytes: 1 << 20, AuthorCount: 256, Decided: 8, Blocks: 4})
		add := func(a types.OperatorIndex, batches, size int) {
			for i := range batches {
				addCertified(t, l, newBatch(t, Author{0, a}, uint64(i), tx(1, fmt.Sprintf("%d %*d", a, size-6, i))))
			}
		}
		for a := range types.OperatorIndex(7) {
			add(a, flood.batches, flood.size)
		}
		add(7, 10, 1000)
		for range 8 {
			_, batches := l.Propose(nil, 100_000)
			own := slices.DeleteFunc(batches, func(b *Batch) bool { return b.Author.Operator != 7 })
			if len(own) != 10 {
				t.Fatalf("among batches of %d bytes, %d of 10 were selected", flood.size, len(own))
			}
		}
	}
}

func TestProposeEarlyStopsAtFirstBatchThatIsNotAllowed(t *testing.T) {
	l := newTestPool()
	for seq := range uint64(3) {
		b := newBatch(t, Author{}, seq, tx(1, fmt.Sprint(seq)))
		if err := l.Add(b.Digest(), b); err != nil {
			t.Fatal(err)
		}
	}
	addCertified(t, l, newBatch(t, Author{}, 3, tx(1, "certified")))
	_, got := l.ProposeEarly(nil, 1000, func(_ types.Hash, b *Batch) bool { return b.Seq != 1 })
	if len(got) != 2 || got[0].Seq != 0 || got[1].Seq != 3 {
		t.Errorf("selected %d batches, want the first and the certified one", len(got))
	}
	if waiting, _ := l.Waiting(9); len(waiting) != 1 {
		t.Errorf("%d transactions count toward censorship, but only one is certified", len(waiting))
	}
}
