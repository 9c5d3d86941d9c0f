package store

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// Finding a payload's height must work across epochs, ignore the provisional height that a payload gets before it is
// decided, and fail after pruning.
func TestHeightOfPayloadReturnsFirstHeight(t *testing.T) {
	s := testStore(t)
	again, late := types.Hash{0xAA}, types.Hash{0xDA, 17}
	c := chainOf(20, func(b *types.Block) {
		b.Slot.Epoch = types.Epoch(b.Height / 5)
		if b.Height == 8 || b.Height == 13 {
			b.Header.Payload = again
		}
	})
	if err := s.PutShare(3, late, []byte("before its block")); err != nil {
		t.Fatal(err)
	}
	decideAll(t, s, c)
	find := func(commitment types.Hash, want types.Height) {
		t.Helper()
		if h, err := s.HeightOfPayload(commitment); err != nil || h != want {
			t.Errorf("%s at height %d, want %d: %v", commitment, h, want, err)
		}
	}
	for _, d := range c[:8] {
		find(d.Block.Header.Payload, d.Block.Height)
	}
	find(again, 8)
	find(late, 17)
	if _, err := s.HeightOfPayload(types.Hash{0xDA, 99}); !errors.Is(err, ErrNotFound) {
		t.Errorf("a payload that never was: %v", err)
	}
	if _, err := s.Prune(t.Context(), 10); err != nil {
		t.Fatal(err)
	}
	find(again, 13)
	if _, err := s.HeightOfPayload(c[3].Block.Header.Payload); !errors.Is(err, ErrNotFound) {
		t.Errorf("a pruned payload: %v", err)
	}
}
