package mempool

import (
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

func tx(ns types.NamespaceID, number, size int) payload.Transaction {
	b := make([]byte, max(size, 8))
	binary.BigEndian.PutUint64(b, uint64(number))
	return payload.Transaction{Namespace: ns, Data: b}
}

func slot(view int) types.Slot { return types.Slot{View: types.View(view)} }

func hashes(txs []payload.Transaction) []types.Hash {
	var out []types.Hash
	for _, t := range txs {
		out = append(out, t.Hash())
	}
	return out
}

func reasonOf(err error) Reason {
	var r *Refusal
	if errors.As(err, &r) {
		return r.Reason
	}
	return ""
}

func mustAdd(t *testing.T, p *Pool, txs ...payload.Transaction) {
	t.Helper()
	for _, x := range txs {
		if _, err := p.Add(x); err != nil {
			t.Fatalf("add: %v", err)
		}
	}
}

// The test applies the same random operations to the pool and to the reference implementation.
func TestPoolMatchesReferenceImplementation(t *testing.T) {
	for seed := range uint64(60) {
		rng := rand.New(rand.NewPCG(seed, 1))
		limits := Limits{Bytes: 4000 + rng.IntN(8000), NamespaceBytes: 3000, TxBytes: 400, Decided: rng.IntN(20)}
		p, o := New(limits), newOracle(limits)
		var taken []payload.Transaction
		view := 0
		for step := range 250 {
			switch rng.IntN(6) {
			default:
				x := tx(types.NamespaceID(rng.IntN(5)), rng.IntN(120), rng.IntN(430))
				h, err := p.Add(x)
				if want := o.add(x); reasonOf(err) != want || (err == nil) != (want == "") || h != x.Hash() {
					t.Fatalf("seed %d step %d: add said %v, the oracle %q", seed, step, err, want)
				}
			case 3:
				view += rng.IntN(2)
				limit := rng.IntN(2000)
				got, want := p.Take(slot(view), limit), o.take(slot(view), limit)
				if !reflect.DeepEqual(got, want) {
					t.Fatalf("seed %d step %d: took %d transactions, the oracle %d, or others", seed, step, len(got),
						len(want))
				}
				taken = append(taken, got...)
			case 4:
				var d []types.Hash
				for range rng.IntN(6) {
					d = append(d, tx(types.NamespaceID(rng.IntN(5)), rng.IntN(120), rng.IntN(430)).Hash())
					if len(taken) > 0 {
						d = append(d, taken[rng.IntN(len(taken))].Hash())
					}
				}
				if rng.IntN(2) == 0 {
					p.MarkProposed(slot(view), d)
					o.mark(slot(view), d)
					break
				}
				p.Drop(d)
				o.drop(d)
			case 5:
				through := types.Rank{View: types.View(max(0, view-rng.IntN(3)))}
				p.ReturnUndecided(through)
				o.giveBack(through)
			}
			if p.Len() != len(o.items) || p.Ready() != o.ready() || p.Bytes() != o.bytes(func(types.NamespaceID) bool {
				return true
			}) {
				t.Fatalf("seed %d step %d: (%d, %d ready, %d bytes), the oracle has (%d, %d)", seed, step, p.Len(),
					p.Ready(), p.Bytes(), len(o.items), o.ready())
			}
		}
		if p.Take(slot(view), p.ReadySize()); p.Ready() != 0 || p.ReadySize() != 0 {
			t.Fatalf("seed %d: %d transactions and %d bytes are left", seed, p.Ready(), p.ReadySize())
		}
	}
}

// A rollup that floods the pool delays another rollup by at most one transaction.
func TestTakeDoesNotStarveNamespaces(t *testing.T) {
	p := New(DefaultLimits())
	for i := range 5000 {
		mustAdd(t, p, tx(1, i, 1000))
	}
	p.Drop(hashes(p.Take(slot(1), 100_000)))
	mustAdd(t, p, tx(2, 0, 300))
	for i, x := range p.Take(slot(2), 10_000) {
		if x.Namespace == 2 {
			if i > 1 {
				t.Fatalf("the small rollup came as number %d", i)
			}
			return
		}
	}
	t.Fatal("the small rollup was not served")
}

// Rollups that always have pending transactions are served the same number of bytes, regardless of transaction size.
func TestTakeServesNamespacesEqualBytes(t *testing.T) {
	p := New(DefaultLimits())
	sizes := map[types.NamespaceID]int{1: 200, 2: 5000, 3: 40_000}
	for ns, size := range sizes {
		for i := range 4_000_000 / size {
			mustAdd(t, p, tx(ns, i, size))
		}
	}
	served := map[types.NamespaceID]int{}
	const block = 300_000
	for view := range 20 {
		txs := p.Take(slot(view), block)
		for _, x := range txs {
			served[x.Namespace] += cost(x)
		}
		p.Drop(hashes(txs))
		for a := range sizes {
			for b := range sizes {
				if d := served[a] - served[b]; d > 2*40_000+2*Overhead {
					t.Fatalf("view %d: namespace %d is %d bytes ahead of %d", view, a, d, b)
				}
			}
		}
	}
	if served[1]+served[2]+served[3] < 19*block {
		t.Fatalf("blocks were not filled: %v", served)
	}
}

// No matter how many rollups fill the pool, the next one can still add a transaction.
func TestAddReservesCapacityForNewNamespaces(t *testing.T) {
	p := New(Limits{Bytes: 1 << 20, NamespaceBytes: 1 << 20, TxBytes: 1 << 10, Decided: 10})
	for ns := types.NamespaceID(1); ns <= 8; ns++ {
		accepted := 0
		for i := 0; ; i++ {
			_, err := p.Add(tx(ns, i, 500))
			if err != nil {
				if r := reasonOf(err); r != NamespaceFull {
					t.Fatalf("namespace %d: refused with %q", ns, r)
				}
				break
			}
			accepted += 500 + Overhead
		}
		if want := 1 << (20 - ns); accepted < want-2*(500+Overhead) {
			t.Fatalf("namespace %d got %d bytes, want about %d", ns, accepted, want)
		}
	}
}

// Proposals that fail, are orphaned or come from other leaders must not lose or repeat a transaction. A namespace's
// order must hold among the transactions whose proposals never failed.
func TestPoolFinalizesEachTransactionOnce(t *testing.T) {
	for seed := range uint64(40) {
		rng := rand.New(rand.NewPCG(seed, 2))
		p := New(DefaultLimits())
		for i := range 400 {
			mustAdd(t, p, tx(types.NamespaceID(i%7), i, 50+rng.IntN(300)))
		}
		count := map[types.Hash]int{}
		type proposal struct {
			slot types.Slot
			txs  []payload.Transaction
		}
		var open []proposal
		for view := 1; view < 2000 && len(count) < 400; view++ {
			open = append(open, proposal{slot(view), p.Take(slot(view), 3000)})
			if rng.IntN(3) > 0 {
				continue
			}
			for _, o := range open { // The chain skips some of the open proposals.
				if rng.IntN(3) > 0 {
					for _, h := range hashes(o.txs) {
						count[h]++
					}
					p.Drop(hashes(o.txs))
				}
			}
			open = nil
			p.ReturnUndecided(slot(view).Rank())
		}
		for h, n := range count {
			if n != 1 {
				t.Fatalf("seed %d: %s decided %d times", seed, h, n)
			}
		}
		if len(count) != 400 || p.Len() != 0 || p.Bytes() != 0 {
			t.Fatalf("seed %d: %d decided, %d left", seed, len(count), p.Len())
		}
	}
}

func TestPoolFreesStateOfEmptyNamespaces(t *testing.T) {
	p := New(Limits{Bytes: 1 << 20, NamespaceBytes: 1 << 20, TxBytes: 1 << 10, Decided: 4})
	for i := range 1000 {
		mustAdd(t, p, tx(types.NamespaceID(i), i, 100))
		txs := p.Take(slot(i), 1000)
		p.Drop(hashes(txs))
		p.ReturnUndecided(slot(i).Rank())
	}
	if p.Len()+len(p.queues)+len(p.inFlight)+len(p.waiting)+p.bytes != 0 || p.entries.of.len() != 4 {
		t.Fatalf("left: %d entries, %d queues, %d proposals, %d waiting, %d bytes, %d remembered",
			p.Len(), len(p.queues), len(p.inFlight), len(p.waiting), p.bytes, p.entries.of.len())
	}
}

func TestAddReportsEachRejectionReason(t *testing.T) {
	limits := Limits{Bytes: 2000, NamespaceBytes: 900, TxBytes: 700, Decided: 10}
	decided := tx(9, 1, 10)
	for name, c := range map[string]struct {
		before []payload.Transaction
		add    payload.Transaction
		want   Reason
	}{
		"fits":                  {nil, tx(1, 1, 700), ""},
		"too large":             {nil, tx(1, 1, 701), TooLarge},
		"duplicate":             {[]payload.Transaction{tx(1, 1, 10)}, tx(1, 1, 10), Duplicate},
		"decided":               {nil, decided, Decided},
		"namespace full":        {[]payload.Transaction{tx(1, 1, 600)}, tx(1, 2, 600), NamespaceFull},
		"share of what is free": {[]payload.Transaction{tx(1, 1, 700), tx(2, 1, 500)}, tx(2, 2, 100), NamespaceFull},
		"full":                  {[]payload.Transaction{tx(1, 1, 700), tx(2, 1, 450)}, tx(3, 2, 700), Full},
	} {
		t.Run(name, func(t *testing.T) {
			p := New(limits)
			p.Drop([]types.Hash{decided.Hash()})
			mustAdd(t, p, c.before...)
			h, err := p.Add(c.add)
			if reasonOf(err) != c.want || (err == nil) != (c.want == "") || h != c.add.Hash() {
				t.Fatalf("got %v, want %q", err, c.want)
			}
			if err != nil && err.Error() == string(c.want) {
				t.Fatal("the reason has no sentence")
			}
		})
	}
}

// Entries that other leaders finalize from the middle of a long queue must not accumulate in it.
func TestDropRemovesEntriesFromQueue(t *testing.T) {
	p := New(DefaultLimits())
	for i := range 1000 {
		mustAdd(t, p, tx(1, i, 100))
	}
	for i := 1; i < 1000; i++ {
		p.Drop([]types.Hash{tx(1, i, 100).Hash()})
		if line := len(p.queues[1].entries); line > 2*(1000-i) {
			t.Fatalf("%d in line for %d that wait", line, 1000-i)
		}
	}
}
