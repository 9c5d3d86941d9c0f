package model

import "math/bits"

// This file is an independent model of drawn lanes (docs/internals/gossip.md#drawn-lanes). Explore lets any lane stop,
// and reveals the coin at any time, so these rules only affect liveness. A set of operators is a bit mask.

// The invariants.
const (
	lawCoinRevealed = "the coin is revealed although lanes are dead"
	lawFullEra      = "every long run of eras has one in which all operators have a lane"
	lawCheapEras    = "the average number of lanes only grows with the logarithm of the committee's size"
	lawCoinWaits    = "if all operators have a lane, the coin waits for a quorum of them"
)

// laneMutant selects one rule about drawn lanes to break.
type laneMutant uint8

const (
	rightLanes       laneMutant = iota
	noCoinTimeout               // The coin always waits for the lanes.
	timeoutInFullEra            // The coin's timeout also applies if all operators have a lane.
	halfIsDone                  // The coin only waits for half of the lanes.
	lanesNeverGrow              // Every fallback era has four lanes.
	lanesNeverShrink            // Every fallback era has twice as many lanes as the previous one.
)

// laneRules is an instance of the model. Its operators have equal stake.
type laneRules struct {
	operators int
	mutant    laneMutant
}

// lanes returns the number of lanes in the j-th fallback era of an epoch. If it is the number of operators, each of
// them has one.
func (l laneRules) lanes(j int) int {
	count := 4
	for ; count < l.operators && j > 1 && l.mutant != lanesNeverGrow; count *= 2 {
		switch {
		case l.mutant == lanesNeverShrink:
			j--
		case j%2 == 0:
			j /= 2
		default:
			return count
		}
	}
	return min(count, l.operators)
}

// scheduleLaw checks every run of n consecutive fallback eras that starts with one of the first 2n.
func (l laneRules) scheduleLaw() string {
	for first := 1; first <= 2*l.operators; first++ {
		most, total := 0, 0
		for j := first; j < first+l.operators; j++ {
			most, total = max(most, l.lanes(j)), total+l.lanes(j)
		}
		if most < l.operators {
			return lawFullEra
		}
		if total > l.operators*(4+2*bits.Len(uint(l.operators))) {
			return lawCheapEras
		}
	}
	return ""
}

// signsCoin reports whether an honest replica signs the coin. The draws name the owner of each lane.
func (l laneRules) signsCoin(draws []int, done uint, timedOut bool) bool {
	count, isFull := 0, len(draws) == l.operators
	for _, owner := range draws {
		count += int(done >> owner & 1)
	}
	if timedOut && l.mutant != noCoinTimeout && (!isFull || l.mutant == timeoutInFullEra) {
		return true
	}
	return 3*count > 2*len(draws) || l.mutant == halfIsDone && 2*count >= len(draws)
}

// coinLaw checks an era for every set of operators whose lanes finish. The coin needs the signatures of a quorum, so it
// is revealed if all honest replicas sign it, and stays hidden if none does.
func (l laneRules) coinLaw(draws []int) string {
	for done := range uint(1) << l.operators {
		isFull, isQuorum := len(draws) == l.operators, 3*bits.OnesCount(done) > 2*l.operators
		switch signs := l.signsCoin(draws, done, true); {
		case !signs && (isQuorum || !isFull):
			return lawCoinRevealed
		case signs && isFull && !isQuorum:
			return lawCoinWaits
		}
	}
	return ""
}
