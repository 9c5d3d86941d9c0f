package simulation

import (
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// This file crashes a node while it restores its data. A crash at a random time would rarely hit those few seconds.

// simRestoreStates holds the values of simEvent.Crashes.
var simRestoreStates = map[string]func(*simProcess) bool{
	"sync":        func(p *simProcess) bool { return p.syncing.Load() },
	"gaps":        func(p *simProcess) bool { return p.node != nil && p.node.Indexer.Gaps().Size() > 0 },
	"blob-repair": func(p *simProcess) bool { return p.node != nil && p.node.Blobs.Missing() > 0 },
	"old-blocks": func(p *simProcess) bool {
		if p.node == nil {
			return false
		}
		first, _ := p.node.Disk.First() // The node itself reports an error.
		return first > 1
	},
	"repair": func(p *simProcess) bool {
		if p.node == nil {
			return false
		}
		queued, _ := p.node.Disk.NextRepair(nil) // The node itself reports an error.
		return queued != nil
	},
}

// simCrashesDuring and the name of a state form an entry of sim.counts.
const simCrashesDuring = "crashes during "

func (o *simOperator) isIn(state string) bool {
	p := o.process
	return p != nil && !p.stopping.Load() && !p.ended && simRestoreStates[state](p)
}

// countCrash runs at the instant of every power failure.
func (o *simOperator) countCrash() {
	for state := range simRestoreStates {
		if o.isIn(state) {
			o.s.counts[simCrashesDuring+state]++
			o.s.notef("crash", "node %d loses power in the state %s", o.index, state)
		}
	}
}

// loseAndCrash stops the node, calls lose, and starts the node. It then crashes it once in each of the event's states,
// at a random time after that state has begun. If the node was faster, it loses the data again and crashes it sooner.
func (o *simOperator) loseAndCrash(e simEvent, lose func()) {
	s, states := o.s, slices.Clone(e.Crashes)
	for _, state := range states {
		s.must(errorIf(simRestoreStates[state] == nil, "unknown state %q in crashes", state))
	}
	for latest := time.Second; ; latest /= 4 {
		o.switchOff(false)
		s.sleepSeconds(e.For)
		lose()
		o.switchOn()
		if states = slices.DeleteFunc(states, func(st string) bool { return o.crashIn(st, latest) }); len(states) == 0 {
			return
		}
		if s.sleepUntil(func() bool { return o.synced }); latest < time.Millisecond {
			s.failf("the run has not exercised a crash of node %d during %v", o.index, states)
			return
		}
	}
}

// crashIn reports whether it has crashed the node in a state, which must begin soon after the node is at the tip and
// has checked its blocks.
func (o *simOperator) crashIn(state string, latest time.Duration) bool {
	s := o.s
	for behind := time.Now(); !o.isIn(state); s.sleep(5 * time.Millisecond) {
		if p := o.serving(); p == nil || !o.synced || !o.indexing.isSettled() || p.node.BlobScan.Unchecked() > 0 {
			behind = time.Now()
		} else if time.Since(behind) > simNoticeLimit {
			return false
		}
	}
	if s.sleep(time.Duration(s.random.Int64N(int64(latest)))); !o.isIn(state) {
		return false
	}
	o.synced = false // The crash can undo the sync.
	o.restart(simEvent{Do: "crash", For: 1})
	return true
}

// canReach reports whether a node without a store would pass through the given states. A sync needs a finalized
// checkpoint after the first two epochs, and gaps need blocks that are old enough to skip.
func (s *sim) canReach(states []string) (can bool) {
	e := s.ethereum
	e.change(func() { can = len(states) == 0 || e.blocks[e.finalized].checkpoint.Epoch >= 2 })
	return can && (!slices.Contains(states, "gaps") || s.historyHeight() > types.Height(s.setup.epochBlocks))
}

// damage deletes the files with the node's large payloads and shares, which it must then repair. It first has large
// transactions ordered until there are such files.
func (o *simOperator) damage(e simEvent) {
	s := o.s
	files := func() (names []string) {
		entries, err := os.ReadDir(filepath.Join(o.cfg.DataDir, "store"))
		s.must(err)
		for _, entry := range entries {
			if kind := filepath.Ext(entry.Name()); kind == ".bulk" || kind == ".linked" {
				names = append(names, filepath.Join("store", entry.Name()))
			}
		}
		return names
	}
	for ordered := 0; ordered < 3 || len(files()) == 0; s.sleep(time.Second) {
		tx := s.newTx(simOrdinary, simNamespaces[simOrdinary], 100_000)
		if s.noteLoad(simEvent{Bytes: len(tx.Data)}); s.submitTo(o, tx) == nil {
			if s.sleepUntil(func() bool { return s.pending[tx.Hash()] == nil }); tx.delivered > 0 {
				s.sleepUntil(func() bool { return o.serving() != nil && o.process.view.Tip() >= tx.delivered })
				ordered++
			}
		}
	}
	o.loseAndCrash(e, func() { o.loseData(e.Do, files()...) })
}
