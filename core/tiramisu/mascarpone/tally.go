package mascarpone

import (
	"maps"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// Tally collects the members' signatures for one payload. It is not safe for concurrent use.
type Tally struct {
	committee *Committee
	payload   types.Hash
	sigs      map[types.OperatorIndex]types.Signature
	bad       types.Bitmap
	draws     uint32
}

// NewTally returns an empty tally.
func NewTally(c *Committee, payload types.Hash) *Tally {
	return &Tally{committee: c, payload: payload, sigs: map[types.OperatorIndex]types.Signature{}}
}

// Add records a member's signature without verifying it. It ignores nonmembers, duplicates and members that have been
// dropped.
func (t *Tally) Add(i types.OperatorIndex, sig types.Signature) {
	if _, twice := t.sigs[i]; twice || t.bad.Has(i) || !t.committee.Has(i) {
		return
	}
	t.sigs[i] = sig
	t.draws += t.committee.draws[i]
}

// Drop removes a member's invalid signature, and ignores that member from then on.
func (t *Tally) Drop(i types.OperatorIndex) {
	if _, ok := t.sigs[i]; !ok {
		return
	}
	delete(t.sigs, i)
	t.bad = t.bad.With(i)
	t.draws -= t.committee.draws[i]
}

// Ready reports whether the signatures reach the committee's threshold.
func (t *Tally) Ready() bool { return t.draws >= t.committee.threshold }

// Statement returns the statement that every member signs.
func (t *Tally) Statement() types.Availability {
	return types.Availability{Epoch: t.committee.epoch, Payload: t.payload}
}

// Shares returns the signatures collected so far, sorted by signer.
func (t *Tally) Shares() []types.Signed[types.Availability] {
	out := make([]types.Signed[types.Availability], 0, len(t.sigs))
	for _, i := range slices.Sorted(maps.Keys(t.sigs)) {
		out = append(out, types.Signed[types.Availability]{Body: t.Statement(), Signer: i, Sig: t.sigs[i]})
	}
	return out
}
