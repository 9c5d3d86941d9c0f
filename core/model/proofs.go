package model

// proves returns the block that a reader accepts, with its ancestors, on seeing only the certificate c (Rule R15). A
// reader knows no coin, so c may be from any lane. The result is genesis if c proves nothing.
func (r *rules) proves(s *state, c cert) cert {
	at, parent := &r.slots[c.slot()], s.parent(c)
	switch {
	case at.handOver:
		return 0 // It has no signatures.
	case at.epoch == 0 && r.Mutant == closingQCProves && r.chain(s, c) != c:
		return r.chain(s, c)
	case at.lane != steady && r.Mutant == laneQCProves && at.view == 2:
		return r.chain(s, parent)
	case at.epoch == 0:
		return 0
	case r.Mutant == ownBlockProven:
		return c
	case r.Mutant == wholeTreeProven:
		return parent
	}
	return s.parent(r.opener(s, c))
}

// proofViolations returns a bit mask of the invariants that the readers' proofs violate.
func (r *rules) proofViolations(s *state, endorsed []cert) (bits uint8) {
	if r.Last == 0 {
		return 0
	}
	for c := cert(1); int(c) < 2*len(r.slots); c++ {
		if !s.has(c) || r.proves(s, c) == 0 {
			continue
		}
		proven, committed := r.proves(s, c), false
		for _, commit := range endorsed {
			if !r.commits(s, commit) {
				continue
			}
			if final := r.chain(s, s.parent(commit)); s.extends(final, proven) {
				committed = true
			} else if !s.extends(proven, final) {
				bits |= 1 << readersAgree
				if r.coalition > 0 && r.slots[commit.slot()].epoch == 0 && !r.proofConvicts(s, endorsed, c, commit) {
					bits |= 1 << Accountability
				}
			}
		}
		if !committed {
			bits |= 1 << provenIsFinal
		}
	}
	return bits
}

// proofConvicts reports whether a slasher can convict more than one third of the replicas, given a proof and a commit
// of the first epoch that conflicts with it. The slasher gets the handover from an honest signer of the proof. That can
// be any pair of QCs that commits the proven block, so each must be enough.
func (r *rules) proofConvicts(s *state, endorsed []cert, proof, commit cert) (convicts bool) {
	for _, c := range endorsed {
		switch {
		case r.Mutant == handOverUnread:
			convicts = convicts || r.contradicts(s, proof, c) || r.contradicts(s, c, proof)
		case r.commits(s, c) && r.chain(s, s.parent(c)) == r.proves(s, proof):
			if convicts = r.branchContradicts(s, min(c, commit), max(c, commit)); !convicts {
				return false
			}
		}
	}
	return convicts
}
