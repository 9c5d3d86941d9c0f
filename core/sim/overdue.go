package sim

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// This file simulates the authors and the payloads of overdue batches (docs/internals/gossip.md#overdue-batches).

// overdueBytes is the size of every simulated overdue batch.
const overdueBytes = 4000

func overdueStored(batch *types.OverdueMsg) hotshot.OverdueStored {
	return hotshot.OverdueStored{Batch: batch,
		Namespaces: []types.Namespace{{ID: 1, End: uint32(batch.Size), Count: 1}}}
}

// AnnounceOverdue makes each replica of an operator announce an overdue batch, until a final block has that batch.
// Twins announce different ones. It returns the commitment of the first replica's batch.
func (c *Control) AnnounceOverdue(op types.OperatorIndex) (first types.Hash) {
	for _, r := range c.w.replicas {
		if r.op != op {
			continue
		}
		commitment := types.Keccak(fmt.Append(nil, "overdue", r.name, c.w.nowMs))
		if r.announceOverdue(commitment); first.IsZero() {
			first = commitment
		}
	}
	return first
}

func (r *replica) announceOverdue(commitment types.Hash) {
	w := r.w
	if w.oracle.overdue[commitment] {
		return
	}
	w.after(4*w.cfg.TauMs, func() { r.announceOverdue(commitment) })
	r.announceInRound(commitment, types.OverdueRound(r.tipMs))
}

// AnnounceOverdueOnce makes an operator announce a new overdue batch in only one round, which is age rounds before that
// of its newest final block. It returns the batch's commitment.
func (c *Control) AnnounceOverdueOnce(op types.OperatorIndex, age uint64) types.Hash {
	commitment := types.Keccak(fmt.Append(nil, "overdue once", op, age, c.w.nowMs))
	if r := c.w.replicaOf(op); r != nil {
		r.announceInRound(commitment, types.OverdueRound(r.tipMs)-age)
	}
	return commitment
}

func (r *replica) announceInRound(commitment types.Hash, round uint64) {
	if r.machine == nil {
		return
	}
	if e := r.w.epochs[r.machine.Rank().Epoch]; e != nil && e.isMember[r.op] {
		s := types.Overdue{Epoch: e.table.Epoch(), Round: round, Payload: commitment}
		r.payloads = append(r.payloads[:0], commitment)
		r.step("", overdueStored(&types.OverdueMsg{Size: overdueBytes,
			Signed: types.Signed[types.Overdue]{Body: s, Signer: e.indexOf[r.op], Sig: r.signUnguarded(s)}}))
	}
}

// answerFetchOverdue handles hotshot.FetchOverdue. If Config.Censoring is set, hubs ignore the batch.
func (r *replica) answerFetchOverdue(e hotshot.FetchOverdue) {
	switch w := r.w; {
	case w.cfg.Censoring && r.isHub:
	case w.links != nil:
		w.links.fetchPayload(r, e.From, e.Batch.Body.Payload, overdueStored(e.Batch))
	default:
		r.answerAfter(2*w.delay(), overdueStored(e.Batch))
	}
}
