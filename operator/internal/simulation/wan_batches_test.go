package simulation

import (
	"context"
	"encoding/binary"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// Two of seven operators withhold or corrupt pieces. Sending batches whole would allow about 200 kB/s on these links.
func TestWideAreaBatchesSurviveFaultyForwarders(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=7,mbit=10,entry=1,kB=400,withhold=1,corrupt=1", func(t *testing.T, w *wan) {
		w.play("for=2")
		r := w.play("for=4")
		if r.Throughput < 300 || r.Latency > 2 {
			t.Error("want at least 300 kB/s, and a latency of at most 2 s")
		}
		if r.Counters["data/ok"] > 1 {
			t.Error("nodes download payloads although they have the batches")
		}
	})
}

// The network switches from protocol 2 to protocol 3 under load, and its nodes start to send batches in two hops. Every
// accepted transaction must be ordered exactly once.
func TestWideAreaUpgradeToTwoHopsLosesNoTransaction(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4,mbit=10,entry=3,kB=150,epoch=24,protocol=2", func(t *testing.T, w *wan) {
		for _, node := range w.nodes {
			node.Upgrade.NoteRelease(registry.Release{Version: registry.VersionWith("v1.0.0", 3), Protocol: 3})
		}
		accepted := 0
		for phase, twoHops := 0, 0; twoHops < 2; phase++ {
			r := w.play("for=2")
			accepted += w.load.accepted / w.setup.txBytes
			if r.Counters["batch round/first"] > 0 {
				twoHops++
			}
			if phase == 0 && twoHops > 0 || phase > 30 {
				t.Fatalf("after %d s, %d phases have used two hops", 2*phase+2, twoHops)
			}
		}
		w.play("for=8,kB=0")
		for i := range w.nodes {
			if got := w.status(i).Transactions; got != uint64(accepted) {
				t.Errorf("node %d has ordered %d transactions, but %d were accepted", i, got, accepted)
			}
		}
		if len(w.load.pending) > 0 {
			t.Errorf("%d measured transactions are not final", len(w.load.pending))
		}
	})
}

// alwaysOffers is a block builder that sells one new transaction in every view.
type alwaysOffers struct {
	w      *wan
	leader int
	serial *atomic.Uint64
}

func (a alwaysOffers) Buy(_ context.Context, slot types.Slot, parent types.Hash, _ types.Height,
	_ int) (*builders.Purchase, error) {
	if a.w.nodes[a.leader].Batches.CertifiedBytes() == 0 {
		return nil, builders.ErrNoOffer
	}
	tx := payload.Transaction{Namespace: 99, Data: binary.BigEndian.AppendUint64(nil, a.serial.Add(1))}
	p := &builders.Purchase{}
	var err error
	p.Payload, p.Namespaces, err = payload.Build([]payload.Transaction{tx}, 100)
	a.w.must(err)
	params, err := savoiardi.NewParams(a.w.start.Tables[0].Weights())
	a.w.must(err)
	encoder, err := savoiardi.NewEncoder(params)
	a.w.must(err)
	claim, err := encoder.Encode(p.Payload, payload.HashTable(p.Namespaces), params.KeepNone())
	a.w.must(err)
	offer := types.Offer{Slot: slot, Parent: parent, Payload: claim.Commitment, FeeGwei: 77,
		Proposer: a.w.members[a.leader].Operator}
	p.Offer = builders.Offer{Payload: claim.Commitment, FeeGwei: 77, Account: operatortest.BuilderAccount{}.Address()}
	if p.Offer.Signature, err = (operatortest.BuilderAccount{}).Sign(offer.Digest(a.w.start.Domain)); err != nil {
		return nil, fmt.Errorf("sign the offer: %w", err)
	}
	return p, nil
}

func (alwaysOffers) ReportMismatch(*builders.Purchase) {}
func (alwaysOffers) NoteProposed(*types.Header)        {}
func (alwaysOffers) NoteDecided(*types.Words)          {}
func (alwaysOffers) Run(context.Context) error         { return nil }

// Certified batches are pending in almost every view. Builders must still sell blocks, without displacing the batches.
func TestWideAreaLeadersBuyBlocksWhileBatchesArePending(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	var serial atomic.Uint64
	runWANWith(t, "n=4,kB=600", func(w *wan, i int, deps *operator.Dependencies) {
		inspect.HooksOf(deps).Buyer = alwaysOffers{w, i, &serial}
	}, func(t *testing.T, w *wan) {
		w.play("for=2")
		first := w.nodes[0].Disk.Tip().Height
		if r := w.play("for=4"); r.Throughput < 450 || r.Latency > 1.5 || r.Rank.Era != 0 {
			t.Error("want at least 450 kB/s, a latency of at most 1.5 s, and no fallback era")
		}
		turns, bought := 0, 0
		for h := first + 1; h <= w.nodes[0].Disk.Tip().Height; h++ {
			b, err := w.nodes[0].Disk.BlockAt(h)
			w.must(err)
			if b.Slot.View%4 == 0 {
				if turns++; b.Header.FeeGwei == 77 {
					bought++
				}
			}
		}
		if turns < 3 || bought < turns-1 {
			t.Errorf("%d blocks were bought in %d turns of the builders", bought, turns)
		}
	})
}

// Transactions that fill only a part of a batch, or that are larger than one, must not keep an author's window small.
func TestWideAreaLargeTransactionsOpenTheWindow(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	loads := []string{"mbit=50,tx=1000000", "mbit=1000,tx=65536"}
	for _, load := range loads[:testsize.Choose(2, 1)] {
		t.Run(load, func(t *testing.T) {
			runWAN(t, "n=7,entry=1,kB=3000,"+load, func(t *testing.T, w *wan) {
				w.play("for=4")
				if r := w.play("for=4"); r.Throughput < 2100 {
					t.Errorf("ordered %.0f of 3,000 kB/s, want at least 2,100", r.Throughput)
				}
			})
		})
	}
}

// Two authors fill the uplinks of a quorum, and so keep the queue of the last operator long.
func TestWideAreaSlowAuthorIsNotStarved(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, "n=7,mbit=4,slow=1,slowmbit=3.2,entry=2,kB=400,tx=2000", func(t *testing.T, w *wan) {
		const slow, seconds = 6, 8
		go func() {
			for ; t.Context().Err() == nil; time.Sleep(20 * time.Millisecond) {
				_, _ = w.views[slow].Submit(t.Context(), payload.Transaction{Namespace: 9, Data: randomBlob(2000)})
			}
		}()
		w.play("for=10")
		before := w.nodes[slow].Pool.Settled()
		w.play(fmt.Sprint("for=", seconds))
		kB := float64(w.nodes[slow].Pool.Settled()-before) / 1000 / seconds
		if t.Logf("the chain orders %.0f kB/s for the slow author", kB); kB < 40 {
			t.Error("want at least 40 kB/s")
		}
	})
}
