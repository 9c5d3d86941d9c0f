package committee

import "github.com/espresso-avs/espresso/core/types"

// This file lets an epoch's new hubs avoid operators that were offline before it (docs/internals/hubs.md#the-draw).

// Offline returns the value of Terms.Offline for an epoch with the given members and dialable operators. missed lists
// the members of the previous epoch's table that did not sign the certificate of that epoch's root.
//
// Any certificate may lack a third of the stake, and a random draw survives that many offline hubs. The result is
// therefore empty unless most of the dialable operators are missing, by number or by stake.
func Offline(members []Member, dialable types.OperatorSet, previous Table, missed types.OperatorSet) types.OperatorSet {
	var offline types.Bitmap
	var count, stake int64 // Those of the missing operators, minus those of the others.
	isDialable, wasMissing := dialable.Bitmap().Has, missed.Bitmap().Has
	for i := range types.OperatorIndex(len(members)) {
		if !isDialable(i) {
			continue
		}
		sign := int64(-1)
		if old, wasMember := previous.Index(members[i].Operator); wasMember && wasMissing(old) {
			offline, sign = offline.With(i), 1
		}
		count, stake = count+sign, stake+sign*int64(members[i].Weight)
	}
	if count <= 0 && stake <= 0 {
		return ""
	}
	return types.SetOf(offline)
}

// Offline returns Terms.Offline. It is empty if h is nil.
func (h *Hubs) Offline() types.OperatorSet {
	if h == nil {
		return ""
	}
	return h.epoch.table.terms.Offline
}

// avoidedIn returns the offline operators that a draw avoids. One proposer chose the signers of the certificate, so it
// must not influence the epoch's first draw, or all of the later ones.
func (e *epochHubs) avoidedIn(draw uint64) types.Bitmap {
	if draw%4 == 1 || draw%4 == 2 {
		return e.table.terms.Offline.Bitmap()
	}
	return nil
}
