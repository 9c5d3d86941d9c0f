package store

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// storeContents summarizes the decided blocks of a store.
type storeContents struct {
	first, tip           types.Height
	payloads, onlyShares int
}

// Operator 1 keeps only shares, and operator 2 prunes blocks. Operator 3 started from a checkpoint, and fetched the
// rest. In the recording with hubs, operator 1 is a hub and operator 5 is a leaf.
func TestOpenReadsPartialStoresOfARelease(t *testing.T) {
	for _, c := range []struct {
		scenario released.Scenario
		name     string
		want     storeContents
	}{
		{released.Storage, "operator-1", storeContents{tip: 167, payloads: 25, onlyShares: 23}},
		{released.Storage, "operator-2", storeContents{first: 81, tip: 167, payloads: 26}},
		{released.Storage, "operator-3", storeContents{tip: 168, payloads: 49}},
		{released.Storage040, "operator-1", storeContents{tip: 165, payloads: 9, onlyShares: 35}},
		{released.Storage040, "operator-2", storeContents{first: 81, tip: 166, payloads: 24}},
		{released.Storage040, "operator-3", storeContents{tip: 166, payloads: 45}},
		{released.Storage050, "operator-1", storeContents{tip: 212, payloads: 21, onlyShares: 42}},
		{released.Storage050, "operator-2", storeContents{first: 129, tip: 212, payloads: 26}},
		{released.Storage050, "operator-3", storeContents{tip: 213, payloads: 64}},
		{released.Hubs050, "operator-1", storeContents{tip: 365, payloads: 111}},
		{released.Hubs050, "operator-5", storeContents{tip: 365, payloads: 35, onlyShares: 76}},
	} {
		t.Run(string(c.scenario)+" "+c.name, func(t *testing.T) {
			s, err := Open(c.scenario.Unpack(t, c.name+"/data/store"), SmallOptions())
			must(t, err)
			defer closeStore(t, s)
			if got := provenContents(t, s); got != c.want {
				t.Errorf("got %+v, want %+v", got, c.want)
			}
			must(t, s.scan(nil, nil, func(key, value []byte) (bool, error) { return true, sameBytes(s, key, value) }))
		})
	}
}

// provenContents verifies the proof of each block below the tip, and reads the block's data.
func provenContents(t *testing.T, s *Store) storeContents {
	first, err := s.First()
	must(t, err)
	c := storeContents{first: first, tip: s.Tip().Height}
	top, err := s.BlockAt(c.tip)
	must(t, err)
	for h := first; h < c.tip; h++ {
		b, err := s.BlockAt(h)
		path, pathErr := s.Path(h, c.tip)
		must(t, err, pathErr)
		if !types.VerifyTree(top.Header.TreeRoot, uint64(c.tip), uint64(h), b.Hash(), path) {
			t.Errorf("the proof of block %d is invalid", h)
		}
		record, err := s.Payload(b.Slot.Epoch, b.Header.Payload)
		share, shareErr := s.Share(b.Slot.Epoch, b.Header.Payload)
		must(t, err, shareErr)
		if len(record) > 0 {
			c.payloads++
		} else if len(share) > 0 {
			c.onlyShares++
		}
	}
	return c
}
