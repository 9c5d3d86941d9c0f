package model

// signers holds the highest numbers of honest replicas that can be in a block's QC and in the TC that the block
// carries. The coalition uses as many of them as it can, so that fewer of its own members have to sign.
type signers uint8

func signersOf(votes, timeouts int) signers { return signers(votes | timeouts<<4) }
func (s signers) votes() int                { return int(s & 15) }
func (s signers) timeouts() int             { return int(s >> 4) }

// countSigners returns the honest signers of the certificates of block b in slot at.
func (r *rules) countSigners(s *state, at int, b block) signers {
	timeouts := 0
	if to := &r.slots[at]; to.timeoutSet >= 0 && to.before != b.parent().slot() {
		timeouts = r.countTimeouts(s, to.timeoutSet, r.rank(b.parent()))
	}
	return signersOf(r.count(s, at, b), timeouts)
}

// forkIsSlashed reports whether a fork costs more than one third of the replicas their entire stake. A commit is given
// by its second QC. Every two conflicting commits of the epoch in which their branches diverge must be enough for that,
// because a slasher may find any two. Certificates of a later epoch do not count, because the branches can have
// different stake tables there.
func (r *rules) forkIsSlashed(s *state, certs []cert) (slashed bool) {
	for i, high := range certs {
		for _, low := range certs[:i] {
			if !r.commits(s, low) || !r.commits(s, high) || r.opener(s, low) != r.opener(s, high) {
				continue
			}
			a, b := r.chain(s, s.parent(low)), r.chain(s, s.parent(high))
			if s.extends(a, b) || s.extends(b, a) {
				continue
			}
			if !r.branchContradicts(s, low, high) {
				return false
			}
			slashed = true
		}
	}
	return slashed
}

// opener returns the certificate that opened the epoch on c's branch.
func (r *rules) opener(s *state, c cert) cert {
	for !r.slots[c.slot()].handOver {
		c = s.parent(c)
	}
	return c
}

// branchContradicts reports whether one block contradicts a QC of the commit low with more than one third of the
// replicas. It only examines the first block of high's branch that does not rank below that commit, as a slasher does.
func (r *rules) branchContradicts(s *state, low, high cert) bool {
	committed, first := s.parent(low), high
	for r.rank(s.parent(first)) >= r.rank(committed) {
		first = s.parent(first)
	}
	if r.Mutant == closingBlocksUnread && r.chain(s, first) != first {
		return false
	}
	return r.contradicts(s, low, first) || r.Mutant != checkpointsOnly && r.contradicts(s, committed, first)
}

// convicts reports whether more than one third of the replicas contradict any one of the QCs.
func (r *rules) convicts(s *state, certs []cert) bool {
	for _, a := range certs {
		for _, b := range certs {
			if r.contradicts(s, a, b) {
				return true
			}
		}
	}
	return false
}

// contradicts is the contract's rule for the full penalty. It reports whether more than one third of the replicas have
// signed qc and contradict it in the QC or the TC of another block. Only members of the coalition are counted.
func (r *rules) contradicts(s *state, qc, other cert) bool {
	if qc == other || r.slots[qc.slot()].handOver || r.slots[other.slot()].handOver {
		return false
	}
	offenders := 0
	switch {
	case qc.slot() == other.slot():
		offenders = r.overlap(s.signers[qc].votes(), s.signers[other].votes())
	case r.underReports(s, qc, other):
		offenders = r.overlap(s.signers[qc].votes(), s.signers[other].timeouts())
		if r.Mutant == groupsNotMerged { // The offenders report every rank up to the block's justify.
			groups := int(r.rank(s.parent(other))) + 1
			offenders = (offenders + groups - 1) / groups
		}
	}
	return 3*offenders > r.Honest+r.coalition
}

// overlap returns how many members of the coalition must sign both of two certificates with a and b honest signers.
func (r *rules) overlap(a, b int) int {
	quorum := r.Need + r.coalition
	return max(0, max(0, quorum-a)+max(0, quorum-b)-r.coalition)
}

// underReports is the contract's rule for E3. It compares the votes for one block with the timeouts in the TC of
// another block. No group of that TC reports more than that block's justify, so the rule holds for all of them.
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
