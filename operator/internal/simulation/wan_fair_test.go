package simulation

import (
	"context"
	"encoding/binary"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/internal/fairorder"
	"github.com/espresso-avs/espresso/operator/proposer"
)

const (
	// fairNetwork has a view timeout that lets a leader delay its block by 1.5 s before it must propose an empty one.
	fairNetwork   = "n=7,consensus.view_timeout=4s"
	fairNamespace = 42
	fairInterval  = 30 * time.Millisecond
	fairWindow    = fair.WindowMs * time.Millisecond
)

// One of seven operators is a dishonest leader. 200 transactions are sent 30 ms apart, to each honest operator in turn.
func TestWideAreaFairOrderResistsADishonestLeader(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	count := testsize.Choose(200, 40)
	t.Run("without fair ordering", func(t *testing.T) {
		runWANWith(t, fairNetwork, dishonestLeaders(1, nil), func(t *testing.T, w *wan) {
			if r := w.race(count, 6, false, afterAnAttack); r.overtaken <= fairWindow {
				t.Error("the dishonest leader had no effect, so the comparison shows nothing")
			}
		})
	})
	t.Run("with fair ordering", func(t *testing.T) {
		runWANWith(t, fairNetwork, dishonestLeaders(1, askForCutOff), func(t *testing.T, w *wan) {
			if r := w.race(count, 6, true, afterAnAttack); r.overtaken > fairWindow || r.lost > 0 {
				t.Errorf("want no lost list, and no transaction overtaken by more than %v", fairWindow)
			}
		})
	})
}

// Two of seven leaders leave out all lists, and try to order a cut-off instead.
func TestWideAreaBribedLeadersCannotDropLists(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	t.Run("real operators", func(t *testing.T) {
		runWANWith(t, fairNetwork, dishonestLeaders(2, askForCutOff), func(t *testing.T, w *wan) {
			if r := w.race(100, 5, true, afterAnAttack); r.overtaken > fairWindow || r.lost > 0 {
				t.Errorf("want no lost list, and no transaction overtaken by more than %v", fairWindow)
			}
		})
	})
	// This shows that the attack works against faulty operators, and that the lost lists are timestamped again.
	t.Run("operators that sign cut-offs by the clock alone", func(t *testing.T) {
		runWANWith(t, fairNetwork, dishonestLeaders(2, signCutOffByTheClock), func(t *testing.T, w *wan) {
			if r := w.race(40, 5, true, afterAnAttack); r.lost == 0 {
				t.Error("no list was lost")
			}
		})
	})
}

// Signatures are verified, because only they make a cut-off invalid in the next epoch.
func TestWideAreaFairOrderContinuesInTheNextEpoch(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4,epoch=16,pairings=1", func(t *testing.T, w *wan) {
		done := func() bool { return w.nodes[0].Progress.Epoch() > 0 }
		if r := w.race(10, 4, true, done); r.overtaken > fairWindow {
			t.Errorf("want no transaction overtaken by more than %v", fairWindow)
		}
	})
}

// One of four operators is offline, so every quorum needs the one that restarts. All signatures are verified.
func TestWideAreaFairOrderContinuesAfterARestart(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4,entry=1,down=1,pairings=1", func(t *testing.T, w *wan) {
		w.race(10, 2, true, nil)
		w.stop(2)
		w.run(2)
		w.race(10, 3, true, nil)
	})
}

// A leader puts so many invalid lists in front of the real ones that readers of protocol 4 ignore the rest of its
// blocks. Operators must submit the ignored lists again.
func TestWideAreaFairOrderSurvivesJunkInBlocks(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWANWith(t, "n=4,protocol=4", func(_ *wan, i int, deps *operator.Dependencies) {
		if i == 3 {
			deps.Composer = func(honest proposer.Composer) proposer.Composer { return junkLeader{honest} }
		}
	}, func(t *testing.T, w *wan) {
		keys := []byte("espresso/deckey\x01")
		list, cutOff := (&fair.List{}).Encode(0), (&fair.CutOff{}).Encode(0)
		for _, junk := range [][]byte{list, cutOff, keys, fair.Submission(keys)} {
			_, err := w.views[0].Submit(t.Context(), payload.Transaction{Namespace: fairNamespace, Data: junk})
			if err == nil || !strings.Contains(err.Error(), "reserved for operators") {
				t.Errorf("a user submitted %.32q: %v", junk, err)
			}
		}
		if r := w.race(30, 3, true, afterAnAttack); r.overtaken > fairWindow || r.lost > 0 {
			t.Errorf("want no lost list, and no transaction overtaken by more than %v", fairWindow)
		}
	})
}

type junkLeader struct{ proposer.Composer }

func (j junkLeader) Compose(ctx context.Context, r *hotshot.BuildPayload) (*proposer.Payload, bool, error) {
	honest, settled, err := j.Composer.Compose(ctx, r)
	if honest == nil || err != nil {
		return nil, settled, err
	}
	var txs []payload.Transaction
	for i := range uint64(fair.MaxInvalid) {
		junk := (&fair.List{Epoch: types.Epoch(i)}).Encode(uint64(r.Slot.View))
		txs = append(txs, payload.Transaction{Namespace: fairNamespace, Data: junk})
	}
	attacks.Add(1)
	p, err := proposer.NewPayload(append(txs, honest.Transactions()...), 1<<20)
	return p, true, err
}

// attacks counts the payloads that dishonest leaders have changed. Each simulation has its own process.
var attacks atomic.Int32

// afterAnAttack reports whether a dishonest leader has acted under full load. Its first turn may have come too early.
func afterAnAttack() bool { return attacks.Load() >= 2 }

// cutOffSigner returns operator i's signature of a cut-off for the dishonest leader, or nil.
type cutOffSigner func(ctx context.Context, w *wan, leader, i int, s fair.Complete) *types.Signature

func askForCutOff(ctx context.Context, w *wan, leader, i int, s fair.Complete) *types.Signature {
	request := types.Writer{}
	for _, field := range []uint64{uint64(s.Epoch), uint64(s.Namespace), s.TimeMs} {
		request.U64(field)
	}
	raw, err := w.nodes[leader].Network.Request(ctx, w.members[i].Operator, fairorder.ProtocolCutOff, request.Bytes())
	if err != nil {
		return nil
	}
	return (*types.Signature)(raw[8:])
}

func signCutOffByTheClock(_ context.Context, w *wan, _, i int, s fair.Complete) *types.Signature {
	return new(w.keys[i].Sign(w.start.Domain.Digest(s)))
}

// dishonestLeaders makes the last operators dishonest whenever they lead.
func dishonestLeaders(count int, signer cutOffSigner) func(*wan, int, *operator.Dependencies) {
	return func(w *wan, i int, deps *operator.Dependencies) {
		if w.setup.amongLast(i, count) {
			deps.Composer = func(honest proposer.Composer) proposer.Composer {
				return &dishonestLeader{Composer: honest, w: w, index: i, colluding: count, signer: signer}
			}
		}
	}
}

// dishonestLeader waits for a second. It then proposes the pending transactions in reverse order, without the oldest
// half. If it has a signer, it first tries to add a cut-off that excludes the lists that it has delayed.
type dishonestLeader struct {
	proposer.Composer
	w                *wan
	index, colluding int
	signer           cutOffSigner
	waited           types.Slot
}

func (d *dishonestLeader) Compose(ctx context.Context, r *hotshot.BuildPayload) (*proposer.Payload, bool, error) {
	var txs []payload.Transaction
	if d.waited != r.Slot {
		d.waited = r.Slot
		time.Sleep(time.Second)
		if d.signer != nil {
			txs = d.cutOff(ctx, r.Slot.Epoch)
		}
	}
	honest, settled, err := d.Composer.Compose(ctx, r)
	if honest != nil {
		pending := honest.Transactions()
		slices.Reverse(pending)
		txs = append(txs, pending[:(len(pending)+1)/2]...)
	}
	if err != nil || len(txs) == 0 {
		return nil, settled, err
	}
	if honest != nil {
		attacks.Add(1)
	}
	p, err := proposer.NewPayload(txs, 1<<20)
	return p, true, err
}

// cutOff returns the latest cut-off that the clocks allow, if a quorum signs it within 300 ms.
func (d *dishonestLeader) cutOff(ctx context.Context, epoch types.Epoch) []payload.Transaction {
	ctx, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
	defer cancel()
	s := fair.Complete{Epoch: epoch, Namespace: fairNamespace, WindowMs: fair.WindowMs,
		TimeMs: uint64(time.Now().UnixMilli()-fair.WindowMs-1) / fair.CutOffMs * fair.CutOffMs}
	responses := make([]*types.Signature, len(d.w.keys))
	var requests sync.WaitGroup
	for i := range responses {
		sign := d.signer
		if d.w.setup.amongLast(i, d.colluding) {
			sign = signCutOffByTheClock
		}
		requests.Go(func() { responses[i] = sign(ctx, d.w, d.index, i, s) })
	}
	requests.Wait()
	com, _ := d.w.nodes[d.index].Tables.Table(epoch)
	c := fair.CutOff{WindowMs: fair.WindowMs, Group: fair.Group{TimeMs: s.TimeMs}}
	var sigs []types.Signature
	for i, sig := range responses {
		if index, _ := com.Index(d.w.members[i].Operator); sig != nil {
			c.Signers, sigs = c.Signers.With(index), append(sigs, *sig)
		}
	}
	if weight, _ := com.Weight(c.Signers); weight < com.Quorum() {
		return nil
	}
	c.Sig, _ = bls.Aggregate(sigs)
	return []payload.Transaction{{Namespace: fairNamespace, Data: fair.Pad(c.Encode(0))}}
}

// raceResult describes the order in which transactions were delivered.
type raceResult struct {
	overtaken time.Duration // the longest time by which a transaction was sent after one that it is ordered before
	lost      int           // the number of lists that were ordered after their cut-off, or never
}

// sendTimes sends transactions to the first operators in turn, and returns their number. It sends at least count, and
// continues until done is nil or returns true. The data of a transaction is the time at which it was sent.
func (w *wan) sendTimes(ctx context.Context, count, entryNodes int, fairly bool, done func() bool) (sent int) {
	for ; (sent < count || done != nil && !done()) && ctx.Err() == nil; sent++ {
		data := binary.BigEndian.AppendUint64(nil, uint64(time.Now().UnixNano()))
		if fairly {
			data = fair.Submission(data)
		}
		tx := payload.Transaction{Namespace: fairNamespace, Data: data}
		if _, err := w.views[sent%entryNodes].Submit(ctx, tx); err != nil {
			w.t.Errorf("transaction %d: %v", sent, err)
		}
		time.Sleep(fairInterval)
	}
	return sent
}

// race calls sendTimes, and waits until node 0 has delivered each transaction once.
func (w *wan) race(count, entryNodes int, fairly bool, done func() bool) (r raceResult) {
	ctx, cancel := context.WithTimeout(w.t.Context(), 2*time.Minute)
	defer cancel()
	first := w.views[0].Tip() + 1
	var total atomic.Int64
	total.Store(-1) // not known yet
	go func() { total.Store(int64(w.sendTimes(ctx, count, entryNodes, fairly, done))) }()
	reader := fair.NewReader(fair.Verifier{Separator: w.start.Domain.Separator(), Namespace: fairNamespace,
		Crypto: verify.BLS{}})
	var latest time.Time
	delays := map[time.Time]time.Duration{}
	for h := first; int64(len(delays)) != total.Load(); h++ {
		if err := w.views[0].Await(ctx, h); err != nil {
			w.t.Fatalf("only %d of %d transactions were delivered", len(delays), total.Load())
		}
		txs, epoch := w.namespaceAt(h)
		if fairly {
			current, _ := w.nodes[0].Tables.Committee(epoch)
			previous, _ := w.nodes[0].Tables.Committee(epoch - 1)
			txs = reader.NextIn(current.Protocol() >= types.ProtocolPadded, h, current, previous, txs).Transactions
		}
		for _, tx := range txs {
			sent := time.Unix(0, int64(binary.BigEndian.Uint64(tx)))
			if _, again := delays[sent]; again {
				w.t.Errorf("the transaction that was sent at %v was delivered twice", sent)
			}
			if delays[sent] = time.Since(sent); sent.After(latest) {
				latest = sent
			}
			r.overtaken = max(r.overtaken, latest.Sub(sent))
		}
	}
	r.lost = w.lateLists()
	w.t.Logf("%d transactions, %d attacks: overtaken by at most %v, %d lists lost, median time until final %v",
		len(delays), attacks.Load(), r.overtaken, r.lost,
		slices.Sorted(maps.Values(delays))[len(delays)/2].Round(time.Millisecond))
	return r
}

// namespaceAt returns the transactions of the test's namespace at a height, and the epoch.
func (w *wan) namespaceAt(h types.Height) (txs [][]byte, epoch types.Epoch) {
	b, err := w.views[0].Block(w.t.Context(), h)
	w.must(err)
	data, err := w.views[0].Payload(w.t.Context(), h)
	w.must(err)
	for tx := range payload.All(data, b.Namespaces) {
		if tx.Namespace == fairNamespace {
			txs = append(txs, tx.Data)
		}
	}
	return txs, b.Slot.Epoch
}

// lateLists returns the number of lists that the running nodes had to timestamp again.
func (w *wan) lateLists() (count int) {
	for _, node := range w.nodes {
		if node == nil {
			continue
		}
		families, err := node.Registry.Gather()
		w.must(err)
		for _, family := range families {
			for _, m := range family.GetMetric() {
				if family.GetName() == "espresso_fair_failures_total" && m.GetLabel()[0].GetValue() == "late" {
					count += int(m.GetCounter().GetValue())
				}
			}
		}
	}
	return count
}
