package model

// endorsed reports whether a certificate is from an era with leaders, or from the chain (lane) that the common coin
// elected in a fallback era. Only such a certificate can be a high QC, justify a block in a later era, commit a block
// or prove the end of an epoch.
func (r *rules) endorsed(c cert) bool {
	lane := r.slots[c.slot()].lane
	return lane != other || r.Mutant == AnyLane || r.Mutant == TwoCoins
}

func (r *rules) rank(c cert) uint8 { return r.slots[c.slot()].rank }

// justifies reports whether a block in slot at may extend the certificate c (Rules R3 and R9).
func (r *rules) justifies(s *state, at int, c cert) bool {
	to, from := &r.slots[at], &r.slots[c.slot()]
	if !s.has(c) || from.rank >= to.rank || from.epoch != to.epoch {
		return false
	}
	if to.before >= 0 && to.before == c.slot() {
		return true
	}
	if to.lane != steady && to.view == 2 || !r.endorsed(c) && r.Mutant != UnendorsedLane {
		return false
	}
	if to.timeoutSet < 0 {
		return false
	}
	if r.Mutant == NoEntryTC && to.era == 2 && to.view == 1 {
		return true
	}
	return r.countTimeouts(s, to.timeoutSet, from.rank) >= r.Need
}

// countTimeouts returns the number of honest replicas whose timeouts can be part of a timeout certificate in which no
// reported high QC is above rank. Byzantine replicas report whichever rank is needed.
func (r *rules) countTimeouts(s *state, set int, rank uint8) (n int) {
	for i := range s.replicas[:r.Honest] {
		if named := s.replicas[i].timeouts[set]; named != 0 && (named-1 <= rank || r.Mutant == NoTCMax) {
			n++
		}
	}
	return n
}

// voteFor updates a replica's high QC and locks when it votes (Rules R3 and R9).
func (r *rules) voteFor(p *replica, at int, b block) {
	to, c := &r.slots[at], b.parent()
	rank := r.rank(c)
	if to.lane != steady && to.view == 2 {
		if r.Mutant != NoLaneLock {
			p.lockedLanes |= 1 << to.lane
		}
		if to.lane == r.honestLane() || r.Mutant == LaneTwoCounts {
			p.minLaterTimeout = max(p.minLaterTimeout, rank)
		}
		return
	}
	p.minTimeout = max(p.minTimeout, rank)
	if r.Mutant != HighNotRaised {
		p.high = max(p.high, rank)
	}
}

// options returns a replica's choices in a signing step (layer), other than doing nothing. They are blocks to vote for,
// or ranks to report in a timeout.
func (r *rules) options(s *state, i int, l layer, out []uint8) []uint8 {
	switch l.kind {
	case votes, lateVotes:
		return r.blocks(s, i, l, out)
	case timeouts:
		if r.epochs[l.timeoutSet] > 0 && !s.has(cert(2*r.opening)) {
			return out // Rule R12: no replica has entered the epoch.
		}
		return r.highs(s, s.replicas[i].high, r.ranks[l.timeoutSet], out)
	case entry:
		out = r.highs(s, r.merged(&s.replicas[i], l, elected), r.ranks[l.timeoutSet], out)
		if r.Mutant == TwoCoins {
			out = r.highs(s, r.merged(&s.replicas[i], l, other), r.ranks[l.timeoutSet], out)
		}
		return out
	case handOver:
	}
	return out
}

// merged returns the rank of a replica's high QC after it learns that the common coin elects the given fallback chain
// (lane) in the entry step l (Rule R11).
func (r *rules) merged(p *replica, l layer, lane int) uint8 {
	if p.lockedLanes&(1<<lane) == 0 || r.Mutant == LaneQCNotMerged {
		return p.high
	}
	return max(p.high, r.slots[l.slot].rank)
}

func (r *rules) blocks(s *state, i int, l layer, out []uint8) []uint8 {
	p := &s.replicas[i]
	if p.votes[l.slot] != 0 || l.kind == lateVotes && p.timeouts[l.timeoutSet] == 0 {
		return out
	}
	for c := cert(0); int(c) < 2*l.slot; c++ {
		if !r.justifies(s, l.slot, c) {
			continue
		}
		out = append(out, uint8(blockOf(c, 0)))
		// Conflicting blocks are symmetric, so try the second only once the first has a vote.
		if r.count(s, l.slot, blockOf(c, 0)) > 0 {
			out = append(out, uint8(blockOf(c, 1)))
		}
	}
	return out
}

// highs returns the ranks that a timeout may report: those of existing certificates, starting with the replica's own
// high QC (Rule R4).
func (r *rules) highs(s *state, low uint8, below int, out []uint8) []uint8 {
	if r.Mutant == LowTimeout {
		low = 0
	}
	out = append(out, low+1)
	seen := uint32(1) << low
	for c := cert(0); int(c) < 2*len(r.slots); c++ {
		if rank := r.rank(c); s.has(c) && r.endorsed(c) && rank > low && int(rank) < below && seen&(1<<rank) == 0 {
			seen |= 1 << rank
			out = append(out, rank+1)
		}
	}
	return out
}

// act applies a replica's choice. If that makes an honest replica commit an offense, it returns a description of it.
func (r *rules) act(s *state, i int, l layer, choice uint8) (framed string) {
	p := &s.replicas[i]
	if l.kind == votes || l.kind == lateVotes {
		b := block(choice)
		p.votes[l.slot] = b
		r.voteFor(p, l.slot, b)
		if l.kind == lateVotes && r.rank(b.parent())+1 > p.timeouts[l.timeoutSet] {
			return "E3: a vote after a timeout that reported a lower high QC"
		}
		return ""
	}
	named := choice - 1
	if l.kind == entry {
		p.minTimeout = max(p.minTimeout, p.minLaterTimeout)
	} else if r.Mutant == LaneTwoCounts {
		p.minTimeout = max(p.minTimeout, p.minLaterTimeout)
	}
	p.timeouts[l.timeoutSet] = choice
	p.high = max(p.high, named)
	if named < p.minTimeout {
		return "E3: a timeout reports a lower high QC than an earlier vote's justify"
	}
	return ""
}
