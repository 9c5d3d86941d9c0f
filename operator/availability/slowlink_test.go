package availability

import (
	"testing"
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
