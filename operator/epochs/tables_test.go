package epochs

import (
	"bytes"
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
)

func TestTableRowsRoundTripKeepsCommitment(t *testing.T) {
	r := &tableRows{members: epochstest.Members(t, 3), sockets: []string{"192.0.2.1:9470", "", "[2001:db8::1]:9470"}}
	want, err := committee.New(0, types.Hash{}, r.members)
	if err != nil {
		t.Fatal(err)
	}
	back, err := decodeTableRows(r.encode())
	if err != nil {
		t.Fatal(err)
	}
	got, err := committee.New(0, types.Hash{}, back.members)
	if err != nil || got.Commitment() != want.Commitment() {
		t.Errorf("another table came back: %v", err)
	}
	for i, s := range r.sockets {
		if back.sockets[i] != s {
			t.Errorf("socket %d is %q, was %q", i, back.sockets[i], s)
		}
	}
	raw := r.encode()
	for cut := range raw {
		if _, err := decodeTableRows(raw[:cut]); !errors.Is(err, errTable) {
			t.Fatalf("cut at %d: %v", cut, err)
		}
	}
	raw[5+20+8+64+3] ^= 1 // Corrupt the first G2 point.
	if _, err := decodeTableRows(raw); !errors.Is(err, errTable) {
		t.Errorf("a point off the curve: %v", err)
	}
}

// Any API client can request old stake tables repeatedly, and validating a few hundred keys takes a second.
func TestKeyCacheValidatesEachKeyOnce(t *testing.T) {
	members := epochstest.Members(t, 3)
	first, err := decodeTableRows((&tableRows{members: members}).encode())
	if err != nil {
		t.Fatal(err)
	}
	members[1].Weight++
	next, err := decodeTableRows((&tableRows{members: members}).encode())
	if err != nil {
		t.Fatal(err)
	}
	for i := range members {
		if first.members[i].Key != next.members[i].Key {
			t.Errorf("the key of operator %d was checked again", i)
		}
	}
	raw := (&tableRows{members: members}).encode()
	copy(raw[5+20+8:], raw[5+20+8+64+128+4+20+8:][:64]) // Give the first operator the second one's G1 point.
	if _, err := decodeTableRows(raw); !errors.Is(err, errTable) {
		t.Errorf("two halves of known keys: %v", err)
	}
}

func FuzzTableRows(f *testing.F) {
	one := tableRows{members: epochstest.Members(f, 1), sockets: []string{"192.0.2.1:9470"}}
	f.Add(one.encode())
	f.Add((&tableRows{}).encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		r, err := decodeTableRows(b)
		if err != nil {
			return
		}
		if again := r.encode(); !bytes.Equal(again, b) {
			t.Error("a table does not round-trip")
		}
	})
}

func TestTablesKnowEpochsAndMembers(t *testing.T) {
	members := epochstest.Members(t, 4)
	self := members[2].Operator
	first, err := committee.New(0, types.Hash{}, members)
	if err != nil {
		t.Fatal(err)
	}
	without, err := committee.New(2, types.Hash{}, members[:2])
	if err != nil {
		t.Fatal(err)
	}
	known := NewTables(self, types.DefaultParams(), first)
	if _, ok := known.Committee(2); ok {
		t.Error("an epoch is known before it was added")
	}
	known.add(without)
	if s := known.Membership(0); !s.Member || s.Index != 2 {
		t.Errorf("membership in epoch 0: %+v", s)
	}
	if s := known.Membership(2); s.Member {
		t.Errorf("membership in epoch 2: %+v", s)
	}
	if n := len(known.OtherMembers(0)); n != 3 {
		t.Errorf("%d others in epoch 0", n)
	}
	if n := len(known.OtherMembers(2)); n != 2 {
		t.Errorf("%d others in epoch 2", n)
	}
	if all := known.All(); len(all) != 2 || all[0].Epoch() != 2 || known.Newest() != all[0] {
		t.Error("not in order")
	}
}
