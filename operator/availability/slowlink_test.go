package availability

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
)

func TestRepeatedProposalOmitsShare(t *testing.T) {
	w := newCluster(t, 1, 1, 1, 1)
	b, d, _ := w.propose(0, 100_000)
	for _, want := range []int{len(d.Share(2)), 0} {
		if p, err := DecodeProposal(d.EncodeProposal([]byte("proposal"), 2), 1<<20); err != nil ||
			len(p.Share) != want {
			t.Fatalf("share of %d bytes, want %d: %v", len(p.Share), want, err)
		}
	}
	if err := w.layers[2].Obtain(t.Context(), b); err != nil {
		t.Errorf("an operator that missed the first copy cannot get its share: %v", err)
	}
}

func TestRetrievalAllowsForTransferTime(t *testing.T) {
	l := &Layer{cfg: Config{Hedge: time.Millisecond, Patience: time.Second, Uplink: func() int { return 500_000 }}}
	r := &retrieval{l: l, e: &epoch{}, tier: fromWhole, claim: savoiardi.Claim{Size: 4_000_000}}
	if hedge, patience := r.hedge(), l.patience(4_000_000); min(hedge, patience) <= 8*time.Second {
		t.Errorf("a download of 8s is duplicated after %v, and canceled after %v", hedge, patience)
	}
	blobs, err := NewBlobs(l, nil, nil, 1)
	if err != nil || blobs.layer.patience(1000) < l.patience(4_000_000) {
		t.Errorf("a small share of a blob gets less time than the whole blob needs (%v)", err)
	}
}

// A relay never has a payload that was proposed by reference. Its short delay must not apply to the next source.
func TestRetrievalRestartsTheHedgeDelayAfterARelayMiss(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 1, 1, 1, 1)
		const miss = 200 * time.Millisecond
		relay := newMemoryRelay()
		relay.set(func(context.Context, []byte) ([]byte, error) {
			time.Sleep(miss)
			return nil, ErrUnavailable
		})
		w.withRelay(2, relay)
		b, d, data := w.propose(0, 10_000)
		w.accept(b, d)
		w.act(hanging, 0)
		if took, want := w.fetch(2, b, data)-miss, w.layers[2].cfg.Hedge; took != want {
			t.Errorf("the download from the proposer is duplicated after %v, want %v", took, want)
		}
	})
}

// On a slow link, a payload comes from shares. A relay that lacks it must not cause further downloads.
func TestRetrievalRequestsOneCopyAfterARelayMiss(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 1, 1, 1, 1)
		w.withRelay(2, newMemoryRelay())
		w.layers[2].cfg.Uplink = func() int { return 100_000 }
		b, d, data := w.propose(0, 200_000)
		w.accept(b, d)
		if w.fetch(2, b, data); len(w.asked) != 1 {
			t.Errorf("the node asked the operators %v, although it only needs one more share", w.asked)
		}
	})
}

func TestObserverAllowsForTheSpeedOfItsLastDownload(t *testing.T) {
	l := &Layer{cfg: Config{Hedge: time.Millisecond}}
	l.noteSpeed(100_000, time.Second)
	for member, want := range map[bool]bool{false: true, true: false} {
		r := &retrieval{l: l, e: &epoch{self: Membership{Member: member}}, tier: fromWhole,
			claim: savoiardi.Claim{Size: 300_000}}
		if hedge := r.hedge(); (hedge > 3*time.Second) != want {
			t.Errorf("member %t: a download of 3s is duplicated after %v", member, hedge)
		}
	}
}
