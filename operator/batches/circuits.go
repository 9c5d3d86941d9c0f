package batches

import (
	"math/rand/v2"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// This file keeps batches out of circuits (docs/adr/0013-circuits-between-operators.md).

// sparedCircuits returns the operators to which this node forwards no piece while its uplink is busy. The spare pieces
// only make up for a few forwarders, so the result is empty if more than a quarter of the recipients are relayed.
func (ex *Exchange) sparedCircuits(com verify.Committee) (relayed types.Bitmap) {
	if ex.cfg.IsRelayed == nil {
		return nil
	}
	for i := range types.OperatorIndex(com.N()) {
		if ex.cfg.IsRelayed(com.Operator(i)) {
			relayed = relayed.With(i)
		}
	}
	if relayed == nil || 4*relayed.Count() > com.N()-2 || ex.cfg.Peers.Queued() == 0 {
		return nil
	}
	return relayed
}

// directTries is the number of operators that are asked for a batch before one that needs a circuit.
const directTries = 2

// directFirst puts a few random operators with a direct connection before the first source, if that is relayed. A
// download through its circuit would delay its next batches, which this node would then have to fetch too. Asking all
// others first would take too long if only that source has the batch.
func (ex *Exchange) directFirst(com verify.Committee, from []types.OperatorIndex) []types.OperatorIndex {
	indirect := func(i types.OperatorIndex) bool { return int(i) >= com.N() || ex.cfg.IsRelayed(com.Operator(i)) }
	if ex.cfg.IsRelayed == nil || len(from) == 0 || !indirect(from[0]) {
		return from
	}
	direct := slices.DeleteFunc(slices.Clone(from), indirect)
	rand.Shuffle(len(direct), func(i, j int) { direct[i], direct[j] = direct[j], direct[i] })
	return append(direct[:min(len(direct), directTries)], from...)
}
