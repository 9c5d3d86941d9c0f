package enroll_test

import (
	"math/big"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/enroll"
)

// To replace its BLS key, the operator leaves, waits until it is no longer slashable, and joins with the new key. An
// interrupted run must resume.
func TestRotateReplacesKey(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, stake)
	cfg := w.config(t, 1)
	w.run(t, cfg)
	if _, err := w.operator(t, cfg).Rotate(t.Context(), false); err != nil {
		t.Fatalf("the key that it has: %v", err)
	}
	cfg.BLS = blsKey(t, 99)
	const rest = "wait remove_key register_key join"
	planned, err := w.operator(t, cfg).Rotate(t.Context(), false)
	if err != nil || kinds(planned) != "leave "+rest || len(planned[3].Data) == 0 {
		t.Fatalf("planned %s, %v", kinds(planned), err)
	}
	if _, err := w.operator(t, cfg).Deregister(t.Context(), true); err != nil {
		t.Fatal(err)
	}
	cfg.Observe = w.mineThroughWaits(t)
	if done, err := w.operator(t, cfg).Rotate(t.Context(), true); err != nil || kinds(done) != rest {
		t.Fatalf("did %s, %v", kinds(done), err)
	}
	if s, err := w.operator(t, cfg).Status(t.Context()); err != nil || !s.Member || !*s.KeyIsOurs {
		t.Fatalf("status %+v, %v", s, err)
	}
	if again, err := w.operator(t, cfg).Rotate(t.Context(), true); err != nil || len(again) != 0 {
		t.Fatalf("and then did %s, %v", kinds(again), err)
	}
}

// The manual's response to a stolen key leaves first, which deallocates. That must not raise the stake that is at risk.
func TestRotateRestoresTheAllocationAfterLeaving(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, stake)
	cfg := w.config(t, 1)
	cfg.Magnitude = enroll.FullMagnitude / 4
	w.run(t, cfg)
	cfg.Deposit, cfg.Magnitude, cfg.Observe = nil, 0, w.mineThroughWaits(t)
	_, err := w.operator(t, cfg).Depart(t.Context(), enroll.Departure{Deallocate: true}, true)
	noError(t, err)
	cfg.BLS = blsKey(t, 99)
	op := w.operator(t, cfg)
	_, err = op.Rotate(t.Context(), true)
	if noError(t, err); w.weight(t, op) != 25e9 {
		t.Errorf("the weight is %d, want a quarter of the stake", w.weight(t, op))
	}
}

// A member must keep the minimum stake, but an operator that has left can deallocate everything.
func TestAllocateAndDeallocate(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, stake)
	cfg := w.config(t, 1)
	cfg.Magnitude = enroll.FullMagnitude / 2
	w.run(t, cfg)
	op := w.operator(t, cfg)
	for _, c := range []struct {
		share uint64
		grow  bool
		want  string
	}{
		{enroll.FullMagnitude / 4, true, ""}, {enroll.FullMagnitude, true, "allocate"},
		{enroll.FullMagnitude, false, ""}, {enroll.FullMagnitude / 4, false, "deallocate"},
	} {
		change := op.Deallocate
		if c.grow {
			change = op.Allocate
		}
		if done, err := change(t.Context(), c.share, true); err != nil || kinds(done) != c.want {
			t.Errorf("%+v: did %s, %v", c, kinds(done), err)
		}
	}
	if _, err := op.Deallocate(t.Context(), 0, true); err == nil || !strings.Contains(err.Error(), "deregister") {
		t.Fatalf("a member without stake: %v", err)
	}
	if _, err := op.Deregister(t.Context(), true); err != nil {
		t.Fatal(err)
	}
	if err := w.l1.Mine(int(delays.Deallocation) + 1); err != nil {
		t.Fatal(err)
	}
	done, err := op.Deallocate(t.Context(), 0, true)
	if err != nil || kinds(done) != "deallocate" || !strings.Contains(done[0].Text, "immediately") {
		t.Fatalf("after leaving: %+v, %v", done, err)
	}
}

func TestStatusShowsBlocksAndTime(t *testing.T) {
	s := &enroll.Status{Block: 100, EtherWei: new(big.Int), Slashable: true, SlashableUntil: 100_900, BlockSeconds: 12,
		DeallocationBlocks: 100_800}
	const slashable = "slashable for 100800 more blocks (until block 100900, about 14 days 0 h)"
	if text := s.String(); !strings.Contains(text, slashable) {
		t.Errorf("%s", text)
	}
	s.Member, s.FirstVote = true, &enroll.FirstVote{Epoch: 7, Certain: true, FromBlock: 400}
	if text := s.String(); !strings.Contains(text, "from epoch 7 on, which begins in about 300 blocks, about 60 min") {
		t.Errorf("%s", text)
	}
	for d, want := range map[time.Duration]string{0: "0 s", 119 * time.Second: "119 s", 2 * time.Minute: "2 min",
		3*time.Hour + 5*time.Minute: "3 h 5 min", 50 * time.Hour: "2 days 2 h"} {
		if got := enroll.About(d); got != want {
			t.Errorf("%v is %q, want %q", d, got, want)
		}
	}
}
