package blobchaintest

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
)

// The blocks of Mixed that have transactions lie between these heights, inclusive. Epoch 2 begins at height 33.
const (
	MixedFirst types.Height = 30
	MixedLast  types.Height = 36
)

// Mixed returns a chain with every kind of reference, and the transactions that a reader must deliver at each height.
func Mixed(t testing.TB) (*Operator, map[types.Height][]string) {
	o := New(t, int(MixedFirst))
	pair := o.Encode(blobtest.New, 30, []byte("one"), []byte(blob.Magic))
	bad := o.Sign(o.Encode(blobtest.NewBad, 30, []byte("badly encoded")))
	early := o.Reference(31, "ordered early")
	o.Order([]byte("before"), o.Sign(pair), bad, []byte("between"), o.Sign(pair, 0), early, []byte("after"))

	spare := o.Encode(blobtest.New, 33, []byte("spare"))
	foreign, wrongEpoch, uncounted := spare, spare, spare
	foreign.Namespace, wrongEpoch.Epoch, uncounted.Count = 7, 1, 0
	valid := o.Sign(spare)
	const signature = len(blob.Magic) + blob.ReceiptSize
	forged := slices.Concat(valid[:signature], early[signature:])
	padded := slices.Concat(valid[:len(valid)-1], []byte{1})
	o.Order(o.Sign(pair, 1), o.Reference(16, "expired"), o.Sign(spare, 0, 1), o.Sign(foreign), o.Sign(wrongEpoch),
		o.Sign(uncounted), forged, padded, slices.Concat(valid, make([]byte, 8)), []byte(blob.Magic), early)

	pair.From = 32 // The first reference precedes this height, but its replay at height 33 does not.
	o.Order(o.Sign(pair), valid)
	return o, map[types.Height][]string{
		30: {"before", "one", blob.Magic, "between", "after"},
		33: {"ordered early"},
		36: {"spare"},
	}
}
