package model

// Law is an invariant that must hold in every state.
type Law uint8

// The invariants.
const (
	Agreement      Law = iota // Of any two final blocks, one extends the other.
	Lock                      // A QC that ranks above a final block extends it, except in losing fallback chains.
	Uniqueness                // There is at most one QC per rank, ignoring losing fallback chains.
	Framing                   // No honest replica commits a slashable offense (E1 or E3).
	Progress                  // The next leader can find a certificate for any rank that a timeout reports.
	Accountability            // After a fork, more than one third of the replicas contradict one QC.
	readersAgree              // No block that a reader accepts by Rule R15 conflicts with a final block.
	provenIsFinal             // Every such block has been committed.
	lawCount
)

// String returns the name of the invariant.
func (l Law) String() string {
	return [...]string{"agreement", "lock", "uniqueness", "no framing", "progress", "accountability",
		"readers agree", "proven is final"}[l]
}

// violations returns a bit mask of the invariants that the certificates in a state violate.
func (r *rules) violations(s *state) (bits uint8) {
	var of [2 * maxSlots]cert
	certs := r.endorsedCerts(s, of[:0])
	for i, c := range certs {
		if i > 0 && r.rank(certs[i-1]) == r.rank(c) && !r.slots[c.slot()].handOver {
			bits |= 1 << Uniqueness
		}
	}
	for _, b := range certs {
		if !r.final(s, certs, b) {
			continue
		}
		for _, c := range certs {
			if r.rank(c) <= r.rank(b) && c != b && !r.final(s, certs, c) || s.extends(c, r.chain(s, b)) {
				continue
			}
			if r.rank(c) > r.rank(b) {
				bits |= 1 << Lock
			}
			if r.final(s, certs, c) && !s.extends(r.chain(s, b), r.chain(s, c)) {
				bits |= 1 << Agreement
			}
		}
	}
	if bits&(1<<Agreement) != 0 && r.coalition > 0 && !r.forkIsSlashed(s, certs) {
		bits |= 1 << Accountability
	}
	return bits | r.proofViolations(s, certs)
}

// endorsedCerts appends the endorsed certificates of a state to out, in ascending order.
func (r *rules) endorsedCerts(s *state, out []cert) []cert {
	for c := cert(0); int(c) < 2*len(r.slots); c++ {
		if s.has(c) && r.endorsed(c) {
			out = append(out, c)
		}
	}
	return out
}

// final reports whether b is final, which requires a certified child in the next view of the same era and lane (Rule
// R6).
func (r *rules) final(s *state, certs []cert, b cert) bool {
	for _, c := range certs {
		if s.parent(c) == b && r.commits(s, c) {
			return true
		}
	}
	return false
}

// commits reports whether the certificate c makes its parent final.
func (r *rules) commits(s *state, c cert) bool {
	b := s.parent(c)
	of, to := &r.slots[b.slot()], &r.slots[c.slot()]
	alike := of.epoch == to.epoch && of.lane == to.lane
	return !of.handOver && (to.before == b.slot() || r.Mutant == GapCommit && alike && of.era == to.era ||
		r.Mutant == EraIgnored && alike && of.view+1 == to.view)
}

func (s *state) extends(c, b cert) bool {
	for c != b && c != 0 {
		c = s.parent(c)
	}
	return c == b
}

// height returns the number of blocks from genesis to c. It counts the empty blocks that close an epoch, but not the
// certificates that open one.
func (r *rules) height(s *state, c cert) (h int) {
	for ; c != 0; c = s.parent(c) {
		if !r.slots[c.slot()].handOver {
			h++
		}
	}
	return h
}

// chain returns b, or the epoch's last block if b is one of the empty (closing) blocks that follow it (Rule R12).
func (r *rules) chain(s *state, b cert) cert {
	if r.Last == 0 || r.slots[b.slot()].epoch > 0 {
		return b
	}
	for r.height(s, b) > r.Last {
		b = s.parent(b)
	}
	return b
}

// handOvers adds the handover certificates, which open the next epoch. All pairs of QCs that prove the same last block
// give one certificate (Rule R12).
func (r *rules) handOvers(s *state, at int) {
	var certs []cert
	for c := cert(1); int(c) < 2*at; c++ {
		if s.has(c) && r.endorsed(c) {
			certs = append(certs, c)
		}
	}
	var last []cert
	for _, b := range certs {
		if r.height(s, b) < r.Last || !r.final(s, certs, b) && r.Mutant != HandOverUncommitted {
			continue
		}
		l := r.chain(s, b)
		if len(last) == 0 || last[0] != l && len(last) < 2 {
			s.certs[2*at+len(last)] = uint8(l) + 1
			last = append(last, l)
		}
	}
	for i := range s.replicas[:r.Honest] {
		p := &s.replicas[i]
		p.minTimeout, p.minLaterTimeout, p.lockedLanes = 0, 0, 0
		if r.Mutant != HandOverByPair {
			p.high = r.slots[at].rank
		}
	}
}

// isStuck reports whether a timeout in the next epoch reports a rank that neither a certificate of that epoch nor a
// valid proof of the previous epoch's end can match.
func (r *rules) isStuck(s *state, named uint8) bool {
	at := r.opening
	if named >= r.slots[at].rank {
		return false
	}
	var certs []cert
	for c := cert(1); int(c) < 2*at; c++ {
		if s.has(c) && r.endorsed(c) {
			certs = append(certs, c)
		}
	}
	for _, c := range certs {
		b := s.parent(c)
		if r.final(s, certs, b) && r.slots[c.slot()].before == b.slot() && r.height(s, b) >= r.Last &&
			r.rank(c) >= named {
			return false
		}
	}
	return true
}
