package sim

import (
	"slices"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// This file executes the effects of a replica's machine. answers.go computes the responses.

func (r *replica) execute(effects []hotshot.Effect) {
	w := r.w
	if w.cfg.EffectBug == BugSignsFirst {
		effects = signsFirst(effects)
	}
	effects = slices.DeleteFunc(effects, func(e hotshot.Effect) bool {
		_, hint := e.(hotshot.PreparePayload)
		return hint // The simulator ignores this hint.
	})
	for i, e := range effects {
		if w.crash > 0 && !r.twin && w.rng.Float64() < w.crash || r.planned(e, false) {
			w.addToTrace(uint64(r.id), uint64(i), 0xdead)
			r.crash()
			return
		}
		w.addToTrace(w.nowMs, uint64(r.id), uint64(i))
		r.traceEffect(e)
		r.do(e)
		r.reportPersisted(e, effects[i+1:])
		if r.machine != nil && r.planned(e, true) {
			r.crash()
		}
		if r.machine == nil {
			return
		}
	}
}

func (r *replica) do(e hotshot.Effect) {
	w := r.w
	switch e := e.(type) {
	case hotshot.Store:
		r.disk.pending = append(r.disk.pending, stored{e.Hash, e.Block})
	case hotshot.Persist:
		r.persist(e.Record)
	case hotshot.Sign:
		r.sign(e.Statement)
	case hotshot.Send:
		w.send(r, e.Message, e.To)
	case hotshot.Broadcast:
		w.broadcast(r, e.Message)
	case hotshot.Relay:
		w.send(r, e.Proposal, e.To)
	case hotshot.ServeLeaves:
		w.send(r, e.Proposal, e.To)
	case hotshot.PassHandOver:
		w.send(r, e.HandOver, e.To)
	case hotshot.Gossip:
		w.publish(r, e)
	case hotshot.Forward:
		w.forward(r, r.gossiped)
	case hotshot.Decide:
		r.reportStored(e)
		r.onDecide(e)
	case hotshot.Accuse:
		r.reportStored(e)
		if !r.twin {
			w.oracle.onAccused(r, e)
		}
	case hotshot.EnteredView:
		r.onEnteredView(e.Rank)
	default:
		r.answer(e)
	}
}

// answer handles the effects that have a response.
func (r *replica) answer(e hotshot.Effect) {
	w := r.w
	switch e := e.(type) {
	case hotshot.SetTimer:
		r.setTimer(e)
	case hotshot.FetchOverdue:
		r.answerFetchOverdue(e)
	case hotshot.BuildPayload:
		r.answerBuildPayload(e)
	case hotshot.ObtainShares:
		r.answerObtainShares(e)
	case hotshot.Certify:
		r.answerCertify(e)
	case hotshot.FetchBlock:
		w.fetch(r, e)
	case hotshot.FetchHandOver:
		w.fetchHandOver(r, e)
	case hotshot.ReadTable:
		r.answerReadTable(e)
	case hotshot.OpenEpoch:
		r.answerOpenEpoch(e)
	case hotshot.EvaluateBeacon:
		r.answerEvaluateBeacon(e)
	case hotshot.DealCoin:
		r.answerDealCoin(e)
	case hotshot.FetchDealing:
		r.answerFetchDealing(e)
	}
}

func (r *replica) onEnteredView(at types.Rank) {
	if w := r.w; !r.twin {
		w.res.Era = max(w.res.Era, at.Era)
		w.oracle.onEraEntered(at)
		w.onViewEntered(at)
	}
}

// persist writes and syncs the safety record. If the disk is full, the replica crashes.
func (r *replica) persist(rec *hotshot.Record) {
	if r.disk.full {
		r.crash()
		return
	}
	if r.w.cfg.EffectBug == BugSkipsPersist {
		r.disk.sync()
		return
	}
	if r.disk.record == nil {
		r.w.res.Returned++
		r.w.addLineOf(r, "signs again", "epoch %d, era %d", rec.Epoch, rec.Era)
	}
	for _, p := range r.disk.pending {
		if s, ok := p.(stored); ok {
			r.reportStored(hotshot.Store{Block: s.block, Hash: s.hash})
		}
	}
	r.reportStored(hotshot.Persist{Record: rec})
	r.disk.persist(rec)
	if r.w.costs != nil {
		r.addWait(r.w.costs.costs.Record)
	}
}

// sign simulates the node's signer. It reports a violation if the safety record on disk does not contain the statement.
func (r *replica) sign(s types.Statement) {
	w := r.w
	if !r.twin {
		if w.cfg.EffectBug == BugNone {
			if err := r.disk.record.Covers(s); err != nil {
				w.violate("replica %s: slashing protection: %v", r.name, err)
				return
			}
		}
		w.oracle.onSigned(r, s)
	}
	w.links.chargeElection(r, s)
	r.chargeSignature(s)
	digest := w.digest(s)
	w.addToTrace(uint64(digest[0])<<8 | uint64(digest[1]))
	if p, ok := s.(types.Proposal); ok {
		w.proposed[p.Block] = w.nowMs
	}
	r.inbox = append(r.inbox, hotshot.Input{NowMs: r.clock(), Event: hotshot.Signed{Statement: s,
		Sig: r.signUnguarded(s)}})
}

// signsFirst implements BugSignsFirst. It reorders effects so that signatures are sent before the safety record is
// persisted.
func signsFirst(effects []hotshot.Effect) []hotshot.Effect {
	var first, last []hotshot.Effect
	for _, e := range effects {
		if _, ok := e.(hotshot.Persist); ok {
			last = append(last, e)
		} else {
			first = append(first, e)
		}
	}
	return append(first, last...)
}
