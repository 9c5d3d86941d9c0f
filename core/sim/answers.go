package sim

import (
	"slices"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// What the parts of a node beside the machine answer: builder, shares, certificates, beacon, L1, and the peers of a
// node whose record is lost.

// beaconSteps is a delay that costs nothing; the beacon is the real one.
const beaconSteps = 1

func (r *replica) answerBuildPayload(e hotshot.BuildPayload) {
	w := r.w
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

// answerObtainShares gets the node's own shares: at once, or from others after some asking.
func (r *replica) answerObtainShares(e hotshot.ObtainShares) {
	w := r.w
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

// answerEvaluateBeacon is the beacon's worker: the real function, in no time.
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
	r.answerAfter(w.rng.Uint64N(4*w.cfg.TauMs), hotshot.BeaconEvaluated{Epoch: e.Epoch, Input: e.Input, Result: out})
}

func (r *replica) onDecide(e hotshot.Decide) {
	last := e.Blocks[len(e.Blocks)-1]
	r.disk.pending = append(r.disk.pending, &last)
	for _, d := range e.Blocks {
		r.w.addToTrace(uint64(d.Block.Height), uint64(d.Hash[0])<<8|uint64(d.Hash[1]))
	}
	if !r.twin {
		r.w.oracle.onDecided(r, e)
	}
}

// sendWaiting tells a node of a transaction that bribed leaders leave out, until it is in.
func (r *replica) sendWaiting() {
	if !r.w.cfg.Censoring || r.machine == nil {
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

// askForRecordRecovery is what a node does whose record is lost: it asks its peers, until a quorum answered, for the
// highest rank that they signed (section 7).
func (r *replica) askForRecordRecovery() {
	w, life := r.w, r.boots
	w.after(w.cfg.TauMs, func() {
		if r.boots != life || r.machine == nil {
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

// lastSigned is the highest rank of a record.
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

// isQuorum: the operators are a quorum of an epoch's committee.
func (w *Simulation) isQuorum(e types.Epoch, ops []types.OperatorIndex) bool {
	at := w.epochs[e]
	var signers types.Bitmap
	for _, op := range ops {
		if at.isMember[op] {
			signers = signers.With(at.indexOf[op])
		}
	}
	weight, err := at.com.Weight(signers)
	return err == nil && weight >= at.com.Quorum()
}
