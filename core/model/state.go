package model

import "slices"

// maxHonest is the maximum number of honest replicas.
const maxHonest = 5

// cert identifies a certified block as slot*2, or slot*2+1 for a second block in the same slot, which only mutants
// and large coalitions produce. Genesis is 0.
type cert uint8

func (c cert) slot() int { return int(c / 2) }

// block identifies the block in a vote by its parent's certificate and a bit that distinguishes two conflicting
// children. Zero means no vote.
type block uint8

func blockOf(parent cert, variant int) block { return block(parent)*2 + block(variant) + 1 }
func (b block) parent() cert                 { return cert((b - 1) / 2) }
func (b block) variant() int                 { return int(b-1) % 2 }

// replica holds the statements that one honest replica has signed, and the state that follows from them.
type replica struct {
	votes      [maxSlots]block // Its vote in each slot.
	secondVote block           // Its second vote in the current slot, which only the LaneTwice mutant allows.
	// timeouts holds the rank that it reported in each timeout, plus one. Zero means no timeout.
	timeouts        [maxTimeoutSets]uint8
	high            uint8 // Lower bound on the rank of its high QC.
	minTimeout      uint8 // Lowest rank that its timeouts may report without being slashable (offense E3).
	minLaterTimeout uint8 // Like minTimeout, but only for eras after the fallback era in which it voted.
	lockedLanes     uint8 // Bit mask of the fallback chains whose first QC it has recorded.
	at              uint8 // Its last signing step plus one. Only a test's search uses this.
}

// state is one state of the model. Certificates are derived from votes, and are retained after the votes are dropped.
type state struct {
	replicas [maxHonest]replica
	certified
}

// certified holds the certificates of a state, which are all that the invariants about blocks depend on.
type certified struct {
	certs   [2 * maxSlots]uint8   // Each certificate's parent plus one, or zero if it does not exist.
	signers [2 * maxSlots]signers // Only recorded for the endorsed certificates of an instance with a coalition.
}

func start() state {
	var s state
	s.certs[0] = 1 // genesis is its own parent
	return s
}

func (s *state) has(c cert) bool    { return s.certs[c] != 0 }
func (s *state) parent(c cert) cert { return cert(s.certs[c] - 1) }

// certify records the blocks that the votes in a slot certify. Some mutants certify more than one. It records at most
// two, which suffices to detect any violation.
func (r *rules) certify(s *state, at int) {
	var seen [2 * maxHonest]block
	blocks, certs := seen[:0], 0
	for i := range s.replicas[:r.Honest] {
		for _, b := range [...]block{s.replicas[i].votes[at], s.replicas[i].secondVote} {
			if b == 0 || slices.Contains(blocks, b) {
				continue
			}
			blocks = append(blocks, b)
			if certs < 2 && r.count(s, at, b) >= r.Need {
				s.certs[2*at+certs] = uint8(b.parent()) + 1
				if r.coalition > 0 && r.endorsed(cert(2*at)) {
					s.signers[2*at+certs] = r.countSigners(s, at, b)
				}
				certs++
			}
		}
	}
}

func (r *rules) count(s *state, at int, b block) (n int) {
	for i := range s.replicas[:r.Honest] {
		if p := &s.replicas[i]; p.votes[at] == b || p.secondVote == b {
			n++
		}
	}
	return n
}

// forget clears data that no later signing step (layer) reads, so that states that differ only in that data are merged.
func (r *rules) forget(s *state, l layer) {
	at := r.slots[l.slot]
	for i := range s.replicas[:r.Honest] {
		p := &s.replicas[i]
		switch {
		case l.kind == entry:
			// A replica adopts the QC of the fallback chain that the coin elected when it enters the next era (Rule
			// R11), even if it signs nothing.
			p.high = r.merged(p, l, elected)
			p.minTimeout = max(p.minTimeout, p.minLaterTimeout)
			p.lockedLanes, p.minLaterTimeout = 0, 0
		case l.kind == votes && r.Mutant == VoteAfterTimeout && r.hasLate(l.slot):
			continue // Keep the votes, because the step for votes after a timeout still reads them.
		case l.kind == votes || l.kind == lateVotes:
			p.votes[l.slot], p.secondVote = 0, 0
			if set := at.timeoutSet; set >= 0 && at.lane != elected {
				p.timeouts[set] = 0
			}
			if r.Mutant != TwoCoins {
				p.lockedLanes &^= 1 << other // Forget the fallback chain that the coin does not elect.
			}
		}
		if p.minTimeout <= p.high && r.Mutant != LowTimeout {
			p.minTimeout = 0 // A timeout never reports less than the high QC anyway.
		}
	}
	if l.kind == votes && at.lane == other && at.view == 2 && !r.endorsed(cert(2*l.slot)) &&
		r.Mutant != UnendorsedLane && at.epoch == 0 { // Readers accept any QC of the next epoch.
		clear(s.certs[2*l.slot-4 : 2*l.slot-2]) // Forget the certificates of this fallback chain's first block.
		clear(s.certs[2*l.slot : 2*l.slot+2])
	}
}

func (r *rules) hasLate(at int) bool {
	for _, l := range r.layers {
		if l.kind == lateVotes && l.slot == at {
			return true
		}
	}
	return false
}

// canonical sorts the replicas, which are interchangeable apart from what they have signed.
func (r *rules) canonical(s *state) {
	of := s.replicas[:r.Honest]
	for i := 1; i < len(of); i++ {
		for j := i; j > 0 && of[j].compare(&of[j-1]) < 0; j-- {
			of[j], of[j-1] = of[j-1], of[j]
		}
	}
}

func (r *replica) compare(o *replica) int {
	for i := range r.votes {
		if d := int(r.votes[i]) - int(o.votes[i]); d != 0 {
			return d
		}
	}
	for i := range r.timeouts {
		if d := int(r.timeouts[i]) - int(o.timeouts[i]); d != 0 {
			return d
		}
	}
	for _, d := range [...]int{int(r.high) - int(o.high), int(r.minTimeout) - int(o.minTimeout),
		int(r.minLaterTimeout) - int(o.minLaterTimeout), int(r.lockedLanes) - int(o.lockedLanes),
		int(r.secondVote) - int(o.secondVote)} {
		if d != 0 {
			return d
		}
	}
	return int(r.at) - int(o.at)
}

// mix returns a second, independent hash (FNV-1a) of the state, which makes collisions negligible.
func (s *state) mix() uint64 {
	h := uint64(14695981039346656037)
	word := func(b uint8) { h = (h ^ uint64(b)) * 1099511628211 }
	for i, c := range s.certs {
		if word(c); c != 0 {
			word(uint8(s.signers[i]))
		}
	}
	for i := range s.replicas {
		p := &s.replicas[i]
		for _, b := range p.votes {
			word(uint8(b))
		}
		for _, b := range p.timeouts {
			word(b)
		}
		for _, b := range [...]uint8{uint8(p.secondVote), p.high, p.minTimeout, p.minLaterTimeout, p.lockedLanes,
			p.at} {
			word(b)
		}
	}
	return h
}
