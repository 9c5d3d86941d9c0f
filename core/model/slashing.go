package model

// convicts reports whether the slashing contract accepts a pair of certificates against all of their common signers.
// Two quorums have more than one third of the replicas in common.
//
// The coalition publishes as little as it can. The only evidence is the endorsed QCs, and the TC that an honest voter
// needed for each of their blocks. Every certificate has such a voter if the coalition is less than a quorum.
func (r *rules) convicts(s *state, certs []cert) bool {
	for _, a := range certs {
		for _, b := range certs {
			if a == b || r.slots[a.slot()].handOver || r.slots[b.slot()].handOver {
				continue
			}
			if a.slot() == b.slot() || r.underReports(s, a, b) {
				return true
			}
		}
	}
	return false
}

// underReports is the contract's rule for E3. It compares the votes for one block with the timeouts in the TC of
// another block. The coalition's timeouts report the highest rank that still justifies that block.
func (r *rules) underReports(s *state, voted, carrier cert) bool {
	vote, at := &r.slots[voted.slot()], &r.slots[carrier.slot()]
	if at.before == s.parent(carrier).slot() {
		return false // The block needed no TC.
	}
	if vote.epoch != at.epoch || vote.rank >= at.rank || r.rank(s.parent(carrier)) >= r.rank(s.parent(voted)) {
		return false
	}
	timeoutEra := at.era - at.era%2
	return vote.lane == steady || vote.view == 1 || vote.lane == r.coalitionLane(timeoutEra, vote.era)
}

// coalitionLane returns the lane that the coalition's timeouts in a TC name for a fallback era, or steady if they name
// none. The coalition avoids naming the elected lane if honest voters accept that (Rule R14).
func (r *rules) coalitionLane(timeoutEra, fallback int) int {
	switch {
	case fallback > timeoutEra, r.Mutant == NoLanesNamed, r.Mutant == LatestLaneNamed && fallback+1 != timeoutEra:
		return steady
	case r.Mutant == LanesUnchecked:
		return other
	}
	return r.honestLane()
}

// honestLane returns the lane that honest timeouts name. The contract judges them by their votes in that lane.
func (r *rules) honestLane() int {
	if r.Mutant == WrongLaneNamed {
		return other
	}
	return elected
}
