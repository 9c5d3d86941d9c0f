package sim

import (
	"errors"
	"slices"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// replica is a simplified node: one state machine with its disk, timers and event loop.
type replica struct {
	w             *Simulation
	op            types.OperatorIndex // Index in Config.Operators.
	twin          bool
	name          hotshot.Peer // Name in the trace.
	peer          hotshot.Peer // Identity on the network, which twins share.
	id            int
	part          int
	aheadMs       uint64           // Clock offset from the true time. Negative offsets wrap around.
	away          bool             // The replica stays offline until this is cleared.
	machine       *hotshot.Machine // Nil while the replica is down.
	boots         uint64           // Incremented on each start and stop, which cancels earlier callbacks.
	timers        map[hotshot.TimerKind]uint64
	disk          disk
	inbox         []hotshot.Input // Inputs from the replica's own components, which are processed first.
	chain         []types.Hash    // Finalized blocks starting at height 1, if Config.Committed is set.
	seenL1        uint64
	provider      provider
	signedFalsely map[types.Statement]bool
	count         int    // Number of effects so far at which a crash can be scheduled.
	busy          uint64 // Time in nanoseconds until which it is busy, if Config.Costs is set.
	sending       uint64 // Time in microseconds until which its uplink is busy, if its speed is limited.

	era      types.Rank     // The epoch and era that the machine is in.
	isHub    bool           // Whether it is a hub in that era.
	tipMs    uint64         // The timestamp of its newest final block.
	gossiped *gossipMessage // The latest message that it has received over gossip.
	payloads []types.Hash   // The overdue batches that it has, if Config.Links is set.
	tosses   []types.Bitmap // The tosses that it has verified, by era/2, if Config.Links is set.
}

// boot starts the machine from its disk.
func (r *replica) boot() {
	w := r.w
	if r.away || r.machine != nil {
		return
	}
	found, err := r.disk.recovered()
	if err != nil {
		w.violate("replica %s: %v", r.name, err)
		return
	}
	cfg := hotshot.Config{Operator: w.cfg.Operators.members[r.op].Operator, Genesis: w.genesis, Params: w.params,
		Protocol:   w.protocol,
		Committees: replicaCommittees{r}, Crypto: w.scheme, TauMs: w.cfg.TauMs, L1DelayMs: 2 * l1Ms,
		TreeFrom: w.cfg.TreeFrom, ExchangeUpTo: w.cfg.Exchange,
		Newest: w.protocol, HubsFrom: w.cfg.HubsFrom, Dialable: w.epochs[0].table.Dialable()}
	if w.cfg.TauOf != nil {
		cfg.TauMs = w.cfg.TauOf(r.op)
	}
	newMachine := w.cfg.Honest
	if r.twin {
		newMachine = w.cfg.Byzantine
	}
	if newMachine == nil {
		newMachine = hotshot.New
	}
	r.machine, err = newMachine(cfg, found)
	if err != nil {
		w.violate("replica %s: boot: %v", r.name, err)
		return
	}
	r.boots++
	if r.boots > 1 || found.Record == nil {
		w.addLineOf(r, "starts", "has safety record: %t", found.Record != nil)
	}
	r.seenL1 = l1Start - 1
	if found.Tip != nil {
		r.seenL1 = found.Tip.Block.Header.L1.Number - 1
	}
	r.step("", hotshot.Start{})
	r.sendFinalizedL1()
	r.sendWaiting()
	r.showReady()
	r.selectHubs()
	if found.Record == nil && r.machine != nil {
		w.res.Observed++
		r.askForRecordRecovery()
	}
}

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

// step passes one input to the machine, followed by any inputs that its effects produce.
func (r *replica) step(from hotshot.Peer, e hotshot.Event) {
	r.inbox = append(r.inbox, hotshot.Input{NowMs: r.clock(), From: from, Event: e})
	if len(r.inbox) > 1 {
		return // An outer call to step processes the input.
	}
	for len(r.inbox) > 0 && r.machine != nil && r.w.res.Violation == "" {
		effects, err := r.machine.Step(r.inbox[0])
		if err != nil {
			for _, accusation := range effects {
				r.do(accusation)
			}
			r.halt(err)
			return
		}
		r.noteEra()
		r.execute(effects)
		if r.machine != nil {
			r.inbox = r.inbox[1:]
		}
	}
}

// halt stops a replica whose machine returned a fatal error. This must not happen to an honest replica if at most f
// operators are Byzantine.
func (r *replica) halt(err error) {
	r.machine, r.inbox = nil, nil
	r.boots++
	if conflict := hotshot.Effect(nil); errors.As(err, &conflict) {
		r.reportStored(conflict)
	}
	if !r.twin {
		r.w.oracle.onHalted(r, err)
	}
}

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

// reportPersisted calls Config.Persisted with a written safety record and the statements that this step signs under it.
func (r *replica) reportPersisted(e hotshot.Effect, rest []hotshot.Effect) {
	p, ok := e.(hotshot.Persist)
	if !ok || r.twin || r.machine == nil || r.w.cfg.Persisted == nil {
		return
	}
	var about []types.Statement
	for _, e := range rest {
		if _, next := e.(hotshot.Persist); next {
			break
		}
		if s, ok := e.(hotshot.Sign); ok {
			about = append(about, s.Statement)
		}
	}
	r.w.cfg.Persisted(r.op, p.Record, about)
}

// reportStored calls Config.Stored.
func (r *replica) reportStored(e hotshot.Effect) {
	if !r.twin && r.w.cfg.Stored != nil {
		r.w.cfg.Stored(r.op, e)
	}
}

// reportCommitted calls Config.Committed with the certificate behind a decision, if it has one.
func (r *replica) reportCommitted(e hotshot.Decide) {
	if r.w.cfg.Committed == nil {
		return
	}
	for i := range e.Blocks {
		d := &e.Blocks[i]
		r.chain = append(r.chain[:min(len(r.chain), int(d.Block.Height)-1)], d.Hash)
	}
	proof := e.Fallback
	if e.Child != nil {
		proof = &types.Checkpoint{Child: e.Child.Words, Parent: e.Blocks[len(e.Blocks)-1].Block.Words, Cert: e.Cert}
	}
	if proof != nil {
		r.w.cfg.Committed(append([]types.Hash{r.w.genesis.Hash()}, r.chain...), proof)
	}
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

// afterMs calls do after a delay, unless the replica has crashed in the meantime.
func (r *replica) afterMs(ms uint64, do func()) {
	incarnation := r.boots
	r.w.after(ms, func() {
		if r.boots == incarnation && r.machine != nil {
			do()
		}
	})
}

// answerAfter passes an event to the machine after a delay, unless the replica has crashed in the meantime.
func (r *replica) answerAfter(ms uint64, e hotshot.Event) {
	incarnation := r.boots
	if r.w.cfg.DelayMs > 0 {
		ms = 0
	}
	if r.w.costs != nil {
		ms += r.addWait(0)
	}
	r.w.after(ms, func() {
		if r.boots == incarnation && r.machine != nil {
			r.step("", e)
		}
	})
}

func (r *replica) setTimer(e hotshot.SetTimer) {
	w := r.w
	w.seq++
	mark, incarnation := w.seq, r.boots
	r.timers[e.Timer.Kind] = mark
	w.after(e.AfterMs, func() {
		if r.boots == incarnation && r.machine != nil && r.timers[e.Timer.Kind] == mark {
			r.step("", hotshot.TimerFired{Timer: e.Timer})
		}
	})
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
