package simulation

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
)

// This file makes sure that a run exercises everything that its scenario lists.

// The names of some entries of sim.counts.
const (
	simNodeSeconds     = "node-seconds"
	simCheckedSeconds  = "node-seconds with progress checks"
	simMemberSeconds   = "member-seconds"
	simVoteSeconds     = "member-seconds with a vote due"
	simLongEpochVotes  = "first votes after a fault in a long epoch"
	simForcedEras      = "forced fallback eras"
	simFaultEvents     = "fault events"
	simBeaconOutputs   = "outputs of the beacon"
	simStallChecks     = "checks during a disk stall"
	simOutageChecks    = "checks without a quorum"
	simReservedInFlood = "reserved transactions during floods"
)

const (
	simMinReservedInFlood = 10
	simCoverageLimit      = 5 * time.Minute // The time for which the traffic may continue after the last event.
	simMinChecked         = 60              // The checks must be active for this percentage of the fixed seeds' time.
)

func percentOf(counts map[string]int, part, whole string) int {
	return 100 * counts[part] / max(1, counts[whole])
}

func describeChecks(counts map[string]int) string {
	return fmt.Sprintf("the progress checks were active for %d%% of the time, and the check of votes for %d%%",
		percentOf(counts, simCheckedSeconds, simNodeSeconds), percentOf(counts, simVoteSeconds, simMemberSeconds))
}

// checkTotals fails if the fixed seeds together have not given each check enough to do.
func checkTotals(t *testing.T, totals map[string]int) {
	if min(percentOf(totals, simCheckedSeconds, simNodeSeconds),
		percentOf(totals, simVoteSeconds, simMemberSeconds)) < simMinChecked {
		t.Errorf("the checks must be active for at least %d%% of the time", simMinChecked)
	}
	names := []string{simLongEpochVotes, simStallChecks, simOutageChecks, simForcedEras}
	for state := range simRestoreStates {
		names = append(names, simCrashesDuring+state)
	}
	for _, name := range names {
		if totals[name] == 0 {
			t.Errorf("the fixed seeds had no %s", name)
		}
	}
}

// awaitOccasion delays an event until it can have an effect.
func (s *sim) awaitOccasion(e simEvent) {
	all := func(holds func(*simOperator) bool) bool {
		return !slices.ContainsFunc(e.Nodes, func(i int) bool { return !holds(s.operators[i]) })
	}
	s.sleepUntil(func() bool {
		if s.active["hubs-on"] > 0 && e.Do != "join" {
			return false
		}
		switch e.Do {
		case "leave", "rotate-key", "bad-batches", "junk", "damage":
			return all((*simOperator).isMember)
		case "bad-blobs":
			return all((*simOperator).isMember) && s.supports(simBlobs)
		case "flood":
			return s.buyer == nil || s.buyer.ready && slices.ContainsFunc(s.buyer.sellers, (*simOperator).isUndisturbed)
		case "lose-store", "lose-disk", "move", "lower-retention":
			return all((*simOperator).hasDataToLose) && (!s.scenario.SlowHistory || s.historyHeight() > 0) &&
				s.canReach(e.Crashes)
		}
		return true
	})
}

// hasDataToLose reports whether the operator has signed for a final payload, and for a final blob if there are any.
func (o *simOperator) hasDataToLose() bool {
	hasPayload, hasBlob := false, !o.s.hasTraffic(simBlobs)
	for _, p := range o.promises {
		hasPayload = hasPayload || p.block != nil && p.block.Header.PayloadSize > 0 && p.block.Height <= o.s.height()
		if r, ok := p.statement.(blob.Receipt); ok {
			hasBlob = hasBlob || o.s.references[r.ID()] > 0
		}
	}
	return hasPayload && hasBlob || o.left
}

// checkCoverage returns an error for each kind of traffic and each setting that has not had an effect yet. An event
// only ends when it has had its effect.
func (s *sim) checkCoverage() error {
	var errs []error
	need := func(listed, exercised bool, what string) {
		errs = append(errs, errorIf(listed && !exercised, "the run has not exercised %s", what))
	}
	for _, kind := range s.scenario.Traffic {
		need(true, s.counts[kind+" transactions"] > 0, fmt.Sprintf("the %s traffic", kind))
	}
	for _, r := range s.readers {
		need(true, r.height > 0, r.name)
	}
	need(s.scenario.Beacon > 0, s.counts[simBeaconOutputs] > 0, "the slow beacon")
	need(s.scenario.SlowHistory, s.slowBlocks.Load() > 0, "slow_history")
	need(s.counts["relay"] > 0, s.hasRelayed(), "the relay")
	need(s.anyRunning(func(o *simOperator) bool {
		return o.keepsOnlyShares() && o.cfg.Storage.RecentPayloads < time.Minute
	}),
		s.anyRunning((*simOperator).hasReducedPayload), "storage.shares_only")
	need(s.anyRunning(func(o *simOperator) bool { return !o.cfg.Storage.Archive && o.retention() < simL1Window }),
		s.anyRunning((*simOperator).hasPrunedPayload), "pruning")
	return errors.Join(errs...)
}

func (s *sim) anyRunning(holds func(*simOperator) bool) bool {
	return slices.ContainsFunc(s.operators, func(o *simOperator) bool { return o.serving() != nil && holds(o) })
}

func (s *sim) hasRelayed() bool {
	files, _ := os.ReadDir(s.path("relay/shelf")) // The relay may not have created the directory yet.
	return slices.ContainsFunc(files, func(f os.DirEntry) bool { return f.Name() != "lock" })
}

// hasReducedPayload reports whether the node has only its share left of a payload that it once had in full.
func (o *simOperator) hasReducedPayload() bool {
	return o.keepsOnlyShares() && slices.ContainsFunc(o.promises, func(p *simPromise) bool {
		a, ok := p.statement.(types.Availability)
		return ok && !p.isBatch && p.lostBy == "" && o.lasts(p) && o.lacksPayload(a)
	})
}

// hasPrunedPayload reports whether the node lacks a payload that is past its retention period.
func (o *simOperator) hasPrunedPayload() bool {
	for a, h := range o.s.payloads {
		if len(o.s.blocks[h].payload) > 0 && !o.s.isRetained(h, o.retention()) && o.lacksPayload(a) {
			return true
		}
	}
	return false
}

func (o *simOperator) lacksPayload(a types.Availability) bool {
	has, err := simFiles{store: o.process.node.Disk}.hasPayload(a, false)
	o.s.must(err)
	return !has
}
