package simulation

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// rehearsalEpoch is the state just after the end of an epoch.
type rehearsalEpoch struct {
	impaired bool
	schedule hotshot.Agenda // That of the next epoch.
	at       time.Time
	tableAge float64
	memory   memorySnapshot
}

func (r *rehearsal) noteEpoch(phase rehearsalPhase) {
	e := rehearsalEpoch{
		impaired: phase.impaired,
		schedule: r.scheduleAtTip(),
		at:       time.Now(),
		tableAge: r.checkTableAge(),
		memory:   readMemory(),
	}
	r.t.Logf("epoch %d ended after %v and %.0f s of CPU time: table read at L1 block %d, age %.4f; beacon output: %t; "+
		"%.1f MB, or %d MB with Pebble's buffers; %d goroutines", r.epoch, time.Since(r.began).Round(time.Second),
		processSeconds(), e.schedule.Next.L1.Number, e.tableAge, !e.schedule.Now.BeaconOutput.IsZero(),
		e.memory.total()/1e6, liveBytes()/1e6, e.memory.goroutines)
	r.must(errorIf(r.gauge("espresso_beacon_output_missed") != 0, "the chain has dropped the beacon's input"))
	r.epochs, r.epoch = append(r.epochs, e), r.epoch+1
}

func (r *rehearsal) checkHealth() error {
	for i, view := range r.views {
		if problems := (&simProcess{view: view}).problems(); len(problems) > 0 || !r.status(i).Rank.Era.Steady() {
			return fmt.Errorf("node %d is at %v, and reports %q", i, r.status(i).Rank, problems)
		}
	}
	return nil
}

// checkOnlyLanes fails unless all blocks after a height are from fallback eras.
func (r *rehearsal) checkOnlyLanes(first types.Height) {
	for h := first + 1; h <= r.height(); h++ {
		r.must(errorIf(r.blockAt(h).Slot.Lane == 0, "a leader has proposed block %d", h))
	}
}

// checkTableAge returns the metric for the age of the stake table, after comparing it with the roots and Ethereum.
func (r *rehearsal) checkTableAge() float64 {
	p, readAt, finalized := &r.start.Params, r.start.Genesis.Header.L1.Number, 0
	for e := types.Epoch(0); p.Root(e) <= r.height(); e++ {
		if root := r.blockAt(p.Root(e)); !root.Header.NextTable.IsZero() {
			readAt = root.Header.L1.Number
		}
	}
	r.ethereum.change(func() { finalized = r.ethereum.finalized })
	age, want := r.gauge("espresso_stake_table_age_ratio"), finalized-int(readAt)
	if got := int(math.Round(age * simL1Window / 2)); got > want || got < want-r.ethereum.finalityStep {
		r.t.Errorf("the metric gives the stake table an age of %d L1 blocks, want %d", got, want)
	}
	return age
}

// checkTables fails unless each root outside the impaired phases has read a table, and the committee has changed.
func (r *rehearsal) checkTables() {
	used := map[types.Hash]bool{}
	for e, epoch := range r.epochs {
		used[epoch.schedule.Now.Table] = true
		if !epoch.impaired && r.blockAt(r.start.Params.Root(types.Epoch(e))).Header.NextTable.IsZero() {
			r.t.Errorf("the root of epoch %d has kept the stake table", e)
		}
	}
	kept, last := r.epochs[2].tableAge, r.epochs[len(r.epochs)-1].tableAge
	if r.checkTableAge(); r.shorten == 1 && (len(used) < 3 || last >= kept) {
		r.t.Errorf("the chain has used %d tables; their age was %v in the fallback eras, and %v after the last root",
			len(used), kept, last)
	}
}

// checkBeacon fails unless each input got its output within one evaluation and the epoch in which that ended.
func (r *rehearsal) checkBeacon() {
	opened, outputs := r.epochs[0].at, 0
	for e, epoch := range r.epochs {
		waited, hasOutput := epoch.at.Sub(opened), !epoch.schedule.Now.BeaconOutput.IsZero()
		if hasOutput && waited < r.beaconTime*9/10 || !hasOutput && waited > r.beaconTime*11/10 {
			r.t.Errorf("the beacon takes %v, and epoch %d began %v after its input; output: %t", r.beaconTime, e+1,
				waited, hasOutput)
		}
		if hasOutput {
			opened, outputs = epoch.at, outputs+1
		}
	}
	if outputs == 0 {
		r.t.Error("the beacon had no output")
	}
}

// checkMemory compares two snapshots from similar points of an epoch.
func (r *rehearsal) checkMemory(span string, before, now memorySnapshot) {
	r.t.Logf("memory %s: %.1f to %.1f MB without the slow caches, and %d to %d goroutines; the largest increases:\n%s",
		span, before.settled()/1e6, now.settled()/1e6, before.goroutines, now.goroutines, now.describeGrowth(before))
	if r.shorten == 1 && now.settled() > 1.1*before.settled() || now.goroutines > before.goroutines*11/10 {
		r.t.Error("want at most 10% more memory and goroutines")
	}
	for site, limit := range slowCaches {
		if size := now.sites[site] / float64(len(r.nodes)); size > limit {
			r.t.Errorf("%s holds %.0f bytes per node, want at most %.0f", site, size, limit)
		}
	}
}

// readFromGenesis verifies the whole chain with a new client, which must get each transaction once and reach the tip.
func (r *rehearsal) readFromGenesis() {
	var urls []string
	for i := range r.nodes {
		urls = append(urls, r.apiURL(i))
	}
	nodes, err := client.New(urls)
	r.must(err)
	ctx, stop := context.WithCancel(r.t.Context())
	defer stop()
	began, stalled, copies := time.Now(), time.AfterFunc(time.Minute, stop), make([]int, r.submitted)
	var reached types.Height
	atTip := errors.New("the reader is at the tip")
	err = nodes.Follow(ctx, r.newVerifier(), 1, 1, func(b *client.Namespace) error {
		stalled.Reset(time.Minute)
		for _, tx := range b.Transactions {
			copies[binary.BigEndian.Uint64(tx.Data)]++
		}
		if reached = b.Height; reached >= r.height() {
			return atTip
		}
		return nil
	})
	r.t.Logf("a reader verified %d blocks with %d transactions in %v; the run took %.0f s of CPU time", reached,
		r.submitted, time.Since(began).Round(time.Second), processSeconds())
	r.must(errorIf(!errors.Is(err, atTip), "the reader stopped at height %d of %d: %v", reached, r.height(), err))
	if i := slices.IndexFunc(copies, func(count int) bool { return count != 1 }); i >= 0 {
		r.t.Errorf("the reader got transaction %d %d times", i, copies[i])
	}
}
