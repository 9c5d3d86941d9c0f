package sim

import (
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// This file crashes replicas and damages their disks.

// crash stops the replica, discards its unsynced writes and schedules a restart.
func (r *replica) crash() {
	w := r.w
	w.res.Crashes++
	if !r.away {
		w.addLineOf(r, "crashes", "")
	}
	r.machine, r.inbox = nil, nil
	r.boots++
	r.disk.pending = r.disk.pending[:0]
	clear(r.timers)
	if r.twin {
		w.after(1+w.rng.Uint64N(2*w.cfg.TauMs), r.boot)
		return
	}
	f := &w.cfg.Faults
	switch w.cfg.EffectBug {
	case BugLosesRecord:
		r.disk.record = hotshot.NewRecord(w.genesis.Hash())
	case BugNone, BugSkipsPersist, BugSignsFirst:
	}
	if f.Torn > 0 && w.rng.Float64() < f.Torn && w.hasQuorumWithout(r) {
		r.tearRecord()
	}
	if f.FullDisk > 0 && w.nowMs < w.gstMs && w.rng.Float64() < f.FullDisk {
		r.disk.full = true
		w.addLineOf(r, "its disk is full", "")
		w.after(w.rng.Uint64N(4*w.cfg.TauMs), func() { r.disk.full = false })
	}
	w.after(1+w.rng.Uint64N(2*w.cfg.TauMs), r.boot)
}

// tearRecord simulates a partial write that destroys the safety record.
func (r *replica) tearRecord() {
	if r.disk.record == nil {
		return
	}
	whole := hotshot.EncodeRecord(r.disk.record)
	if _, err := hotshot.DecodeRecord(whole[:r.w.rng.IntN(len(whole))]); err == nil {
		r.w.violate("a truncated safety record was decoded without an error")
	}
	r.disk.record = nil
	r.w.addLineOf(r, "its record is torn", "")
}

// hasQuorumWithout reports whether a quorum remains in all current epochs without r, and without the operators that are
// Byzantine, offline or missing their safety record. With hubs, the leaves that this cuts off do not count either. r
// may be nil.
func (si *Simulation) hasQuorumWithout(r *replica) bool {
	for e := si.res.Epoch; si.epochs[e] != nil; e++ {
		at := si.epochs[e]
		var lost types.Bitmap
		for _, op := range si.cfg.Down {
			if at.isMember[op] {
				lost = lost.With(at.indexOf[op])
			}
		}
		for _, p := range si.replicas {
			if at.isMember[p.op] && (p == r || p.twin || p.away || p.disk.record == nil) {
				lost = lost.With(at.indexOf[p.op])
			}
		}
		if weight, err := at.com.Weight(at.withCutOff(lost)); err != nil || at.table.Total()-weight < at.com.Quorum() {
			return false
		}
	}
	return true
}

// planned counts the effects at which a crash can be scheduled, and reports whether the scheduled crash is due.
func (r *replica) planned(e hotshot.Effect, after bool) bool {
	switch e.(type) {
	case hotshot.Persist, hotshot.Sign, hotshot.Send, hotshot.Broadcast, hotshot.Relay, hotshot.ServeLeaves,
		hotshot.PassHandOver, hotshot.Gossip:
	default:
		return false
	}
	f := &r.w.cfg.Faults
	if !after {
		r.count++
		r.w.res.Effects[r.op] = r.count
	}
	due := !r.twin && f.CrashAt > 0 && r.op == f.CrashOf && r.count == f.CrashAt && after == f.CrashAfter
	if due && f.CrashTears {
		r.tearRecord()
	}
	return due
}
