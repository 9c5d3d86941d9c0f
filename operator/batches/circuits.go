package batches

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
)

// sparedCircuits returns the operators to which this node does not forward a piece, because they need a circuit and its
// uplink is busy (docs/adr/0013-circuits-between-operators.md). Only the first round has spare pieces. Those make up
// for a few forwarders, so the result is empty if more than a quarter of the recipients are relayed.
func (ex *Exchange) sparedCircuits(com verify.Committee, h *twohop.Header, index int) (relayed types.Bitmap) {
	if ex.cfg.IsRelayed == nil {
		return nil
	}
	for i := range types.OperatorIndex(com.N()) {
		if ex.cfg.IsRelayed(com.Operator(i)) {
			relayed = relayed.With(i)
		}
	}
	if relayed == nil || 4*relayed.Count() > com.N()-2 || ex.cfg.Peers.Queued() == 0 ||
		index >= h.Total-stakesOf(com).RetryTotal(h.Needed) {
		return nil
	}
	return relayed
}

// A node asks directTries other operators for a batch before one that needs a circuit. Together they get directTimeout,
// because they may be faulty, and because possibly only the relayed operator has the batch.
const (
	directTries   = 2
	directTimeout = 500 * time.Millisecond
)

// directSources returns a few random operators with a direct connection, if the first source is relayed. A download
// through its circuit would delay its next batches, which this node would then have to fetch too.
func (ex *Exchange) directSources(com verify.Committee, from []types.OperatorIndex) []types.OperatorIndex {
	relayed := func(i types.OperatorIndex) bool { return int(i) >= com.N() || ex.cfg.IsRelayed(com.Operator(i)) }
	if ex.cfg.IsRelayed == nil || ex.cfg.Peers == nil || len(from) == 0 || !relayed(from[0]) {
		return nil
	}
	direct := slices.DeleteFunc(slices.Clone(from), func(i types.OperatorIndex) bool {
		return relayed(i) || !ex.cfg.Peers.IsConnected(com.Operator(i))
	})
	rand.Shuffle(len(direct), func(i, j int) { direct[i], direct[j] = direct[j], direct[i] })
	return direct[:min(len(direct), directTries)]
}
