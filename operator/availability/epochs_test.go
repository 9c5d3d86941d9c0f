package availability

import (
	"bytes"
	"testing"
	"testing/synctest"

	"github.com/espresso-avs/espresso/core/types"
)

// Shares belong to the committee of the block's epoch. An operator that joined later retrieves old payloads from that
// committee and holds no share of them. The same bytes in the next epoch have different shares.
func TestLayerUsesCommitteeOfBlockEpoch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		old, next := []types.Weight{3, 3, 2, 2}, []types.Weight{1, 9, 9, 9, 30}
		w := newCluster(t, old...)
		w.stores, w.layers, w.relays = append(w.stores, newMemory()), append(w.layers, nil), append(w.relays, nil)
		late, err := New(Config{MaxPayload: 4 << 20, Cores: 2}, w.stores[4], w)
		if err != nil {
			t.Fatal(err)
		}
		w.layers[4] = late // not a member in epoch 7
		if err := late.Open(testEpoch, old, Membership{}); err != nil {
			t.Fatal(err)
		}
		for i, l := range w.layers {
			if err := l.Open(testEpoch+1, next, Membership{types.OperatorIndex(i), true}); err != nil {
				t.Fatal(err)
			}
		}
		b, d, data := w.propose(0, 10_000)
		for i, l := range w.layers[:4] {
			if err := l.Accept(t.Context(), b, d.Share(types.OperatorIndex(i))); err != nil {
				t.Fatal(err)
			}
		}
		w.act(crashed, 0)
		w.fetch(4, b, data)
		if len(w.stores[4].shares) != 0 {
			t.Error("who was no member holds a share")
		}

		again, err := w.layers[1].Disperse(t.Context(), testEpoch+1, data, b.Namespaces)
		if err != nil {
			t.Fatal(err)
		}
		if again.Claim.Commitment == b.Header.Payload {
			t.Fatal("one commitment under two codes")
		}
		later := blockOf(1, again)
		later.Slot.Epoch++
		for i := 2; i < 5; i++ {
			if err := w.layers[i].Accept(t.Context(), later, again.Share(types.OperatorIndex(i))); err != nil {
				t.Fatal(err)
			}
		}
		wantReason(t, "a share of the other epoch", w.layers[2].Accept(t.Context(), b, again.Share(2)), WrongLength)
		if got := w.stores[2].shares[key{testEpoch, b.Header.Payload}]; !bytes.Equal(got, d.Share(2)) {
			t.Error("the share of the first epoch is gone")
		}
		w.act(crashed, 1)
		w.fetch(4, later, data)
		w.layers[3].Close(testEpoch) // it no longer retrieves data of that epoch, but still serves it
		delete(w.stores[2].payloads, key{testEpoch, b.Header.Payload})
		w.layers[2].recent = nil
		w.act(nil, 0, 1)
		w.act(crashed, 0, 1, 4)
		w.fetch(2, b, data)
	})
}
