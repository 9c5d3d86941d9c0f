package sim

import (
	"slices"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// This file simulates the components around the state machine that respond to its effects: the payload builder, share
// retrieval, vote aggregation, the randomness beacon, and the peers that help to recover a lost safety record.

// beaconSteps is the VDF delay. The simulator runs the real VDF, so it uses the smallest possible delay.
const beaconSteps = 1

func (r *replica) answerBuildPayload(e hotshot.BuildPayload) {
	w := r.w
	if w.links != nil {
		w.links.buildPayload(r, e)
		return
	}
	p := hotshot.Payload{Slot: e.Slot, Parent: e.Parent, Commitment: w.genesis.Header.Payload}
	if w.rng.Float64() < w.load && !(w.cfg.Censoring && e.Slot.Era.Steady()) {
		p.Size = 1 + w.rng.Uint64N(1000)
		p.Commitment = types.Keccak([]byte{byte(p.Size)}, []byte(r.name))
		p.Namespaces = []types.Namespace{{ID: 1, End: uint32(p.Size), Count: 1}}
	}
	if p.Size > 0 || e.Urgent {
		r.answerAfter(w.rng.Uint64N(5), p)
	}
}

// answerObtainShares delivers the replica's erasure-coded shares of a payload after a delay. Each simulated loss adds
// one view timeout.
func (r *replica) answerObtainShares(e hotshot.ObtainShares) {
	w := r.w
	if w.links != nil {
		w.links.obtainShare(r, e)
		return
	}
	wait := w.delay() / 2
	for w.loss > 0 && w.rng.Float64() < w.loss/2 {
		wait += w.cfg.TauMs
	}
	r.answerAfter(wait, hotshot.SharesAvailable{Block: e.Hash})
}

func (r *replica) answerCertify(e hotshot.Certify) {
	w := r.w
	var out hotshot.Certified
	var err error
	cost := w.measure(func() { out, err = e.Answer(w.receiver()) })
	if err != nil {
		w.violate("replica %s: certify: %v", r.name, err)
		return
	}
	if out.QC != nil {
		w.addLineOf(r, "forms QC", "%s of %s", out.Vote.Slot, out.Vote.Block.Short())
	}
	as := Voting
	switch {
	case e.Combine:
		as = Gathering
	case r.leads(e.Vote.Slot):
		as = Leading
	}
	r.addWork(as, cost)
	r.answerAfter(w.rng.Uint64N(2), out)
}

// answerEvaluateBeacon computes the real VDF output, and delivers it after a random delay.
func (r *replica) answerEvaluateBeacon(e hotshot.EvaluateBeacon) {
	w := r.w
	out := w.beacons[e.Input]
	if out == nil {
		run, err := beacon.New(e.Input, beacon.Squarings(w.params.BeaconSteps))
		for err == nil && !run.Finished() {
			run = run.Advance(1 << 20)
		}
		var result beacon.Result
		if err == nil {
			result, err = run.Result()
		}
		if err != nil {
			w.violate("replica %s: beacon: %v", r.name, err)
			return
		}
		out = result.Encode()
		w.beacons[e.Input] = out
	}
	r.answerAfter(w.cfg.BeaconMs+w.rng.Uint64N(4*w.cfg.TauMs),
		hotshot.BeaconEvaluated{Epoch: e.Epoch, Input: e.Input, Result: out})
}

func (r *replica) onDecide(e hotshot.Decide) {
	last := &e.Blocks[len(e.Blocks)-1]
	r.disk.pending, r.tipMs = append(r.disk.pending, last), last.Block.Header.TimestampMs
	for _, d := range e.Blocks {
		r.w.addToTrace(uint64(d.Block.Height), uint64(d.Hash[0])<<8|uint64(d.Hash[1]))
	}
	if !r.twin {
		r.w.oracle.onDecided(r, e)
	}
}

// sendWaiting reports a censored transaction to the machine once per view timeout, until a payload is finalized.
func (r *replica) sendWaiting() {
	if !r.w.cfg.Censoring || r.machine == nil || r.w.cfg.HubsFrom != 0 {
		return
	}
	var list []types.Hash
	if !r.w.res.Paid {
		list = []types.Hash{types.Keccak([]byte("waiting"))}
	}
	r.step("", hotshot.WaitingTransactions{Transactions: list})
	if !r.w.res.Paid {
		r.afterMs(r.w.cfg.TauMs, r.sendWaiting)
	}
}

// askForRecordRecovery simulates the recovery of a lost safety record. The replica queries its peers for the highest
// rank that they have signed, and retries until a quorum has responded.
func (r *replica) askForRecordRecovery() {
	w, incarnation := r.w, r.boots
	w.after(w.cfg.TauMs, func() {
		if r.boots != incarnation || r.machine == nil {
			return
		}
		var highest types.Rank
		var answered []types.OperatorIndex
		for _, p := range w.replicas {
			if p.op == r.op || p.part != r.part || p.machine == nil || p.disk.record == nil ||
				slices.Contains(answered, p.op) {
				continue
			}
			answered = append(answered, p.op)
			if at := lastSigned(p.disk.record); highest.Less(at) {
				highest = at
			}
		}
		if !w.isQuorum(highest.Epoch, answered) || w.epochs[highest.Epoch+1] != nil && !w.isQuorum(highest.Epoch+1,
			answered) {
			r.askForRecordRecovery()
			return
		}
		w.addLineOf(r, "asks what was signed", "%s", highest)
		r.step("", hotshot.RecordRecovery{Max: highest})
	})
}

// lastSigned returns the highest rank at which a safety record shows a signature.
func lastSigned(rec *hotshot.Record) types.Rank {
	at := types.Rank{Epoch: rec.Epoch, Era: rec.Era, View: max(rec.Voted, rec.TimedOut)}
	if rec.EraTimedOut {
		at.View = types.ViewEra
	}
	if b := rec.Proposed; b != nil && at.Less(b.Slot.Rank()) {
		at = b.Slot.Rank()
	}
	return at
}

// isQuorum reports whether ops form a quorum in epoch e.
func (si *Simulation) isQuorum(e types.Epoch, ops []types.OperatorIndex) bool {
	at := si.epochs[e]
	var signers types.Bitmap
	for _, op := range ops {
		if at.isMember[op] {
			signers = signers.With(at.indexOf[op])
		}
	}
	weight, err := at.com.Weight(signers)
	return err == nil && weight >= at.com.Quorum()
}
