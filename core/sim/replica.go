package sim

import (
	"errors"
	"slices"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// replica is a simplified node: one state machine with its disk, timers and event loop.
type replica struct {
	// Every copy of a message uses these fields, so they are adjacent in memory.
	w         *Simulation
	op        types.OperatorIndex // Index in Config.Operators.
	away      bool                // The replica stays offline until this is cleared.
	isHub     bool                // Whether it is a hub in its machine's era.
	id        int
	busy      uint64   // Time in nanoseconds until which it is busy, if Config.Costs is set.
	sending   uint64   // Time in microseconds until which its uplink is busy, if its speed is limited.
	receiving uint64   // The same for its downlink, if Config.Links is set.
	gossip    NodeLoad // Its work for gossip, if Config.Links is set.

	twin          bool
	name          hotshot.Peer // Name in the trace.
	peer          hotshot.Peer // Identity on the network, which twins share.
	part          int
	aheadMs       uint64           // Clock offset from the true time. Negative offsets wrap around.
	machine       *hotshot.Machine // Nil while the replica is down.
	boots         uint64           // Incremented on each start and stop, which cancels earlier callbacks.
	timers        map[hotshot.TimerKind]uint64
	disk          disk
	inbox         []hotshot.Input // Inputs from the replica's own components, which are processed first.
	chain         []types.Hash    // Finalized blocks starting at height 1, if Config.Committed is set.
	seenL1        uint64
	provider      provider
	signedFalsely map[types.Statement]bool
	count         int // Number of effects so far at which a crash can be scheduled.

	era      types.Rank     // The epoch and era that the machine is in.
	tipMs    uint64         // The timestamp of its newest final block.
	gossiped *gossipMessage // The latest message that it has received over gossip.
	payloads []types.Hash   // The overdue batches that it has, if Config.Links is set.
	cache    nodeCache      // The certificates that it has verified, if Config.Links is set.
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
		HubsFrom: w.cfg.HubsFrom, Dialable: w.epochs[0].table.Dialable()}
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
			r.inbox = slices.Delete(r.inbox, 0, 1) // This reuses the memory.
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
