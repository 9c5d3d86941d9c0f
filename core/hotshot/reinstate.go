package hotshot

import "github.com/espresso-avs/espresso/core/types"

// A suspended operator becomes a leader again when a block includes one of its votes from after the view that it missed
// (docs/internals/protocol.md, section 5). A node that receives such a vote verifies it and includes it in its next
// block.

// signOfLife is a vote by an operator that is suspended as a leader, and shows that it is online again.
type signOfLife struct {
	vote    types.Signed[types.Vote]
	checked bool
}

// checkSuspendedVote requests the verification of a vote that could end its signer's suspension. It keeps one such vote
// per operator.
func (m *Machine) checkSuspendedVote(v *types.VoteMsg) {
	l := m.head().leaders()
	if len(l.Suspended) == 0 || !m.canSign {
		return
	}
	op := m.committee.Operator(v.Signer)
	last, known := m.alive[v.Signer]
	if known && m.rules.reinstate(l, op, last.vote.Body.Slot.Rank()) || !m.rules.reinstate(l, op, v.Body.Slot.Rank()) {
		return
	}
	m.alive[v.Signer] = signOfLife{vote: v.Signed}
	one := types.Part{Signers: types.NewBitmap(v.Signer), Sig: v.Sig}
	m.out.add(Certify{Vote: v.Body, Parts: []types.Part{one}, Alive: true})
}

// onSuspendedVoteChecked handles the result of verifying a suspended operator's vote.
func (m *Machine) onSuspendedVoteChecked(e Certified) {
	for i, s := range m.alive {
		if s.vote.Body != e.Vote || s.checked {
			continue
		}
		if e.Part == nil || !e.Part.Signers.Has(i) {
			if len(e.Bad) > 0 && e.Bad[0].Signers.Has(i) {
				delete(m.alive, i) // forged, so wait for another vote
			}
			continue
		}
		s.checked = true
		m.alive[i] = s
	}
}

// reinstate adds a suspended operator's verified vote to this node's block, which ends the suspension.
func (m *Machine) reinstate(b *types.Block, parent *blockNode) {
	if m.committee.Protocol() < types.ProtocolSuspension || b.Height == m.cfg.Params.Last(b.Slot.Epoch) {
		return
	}
	done, named := parent.block.Header.Reinstated() // the parent's reinstatement takes effect with this block
	l := parent.leaders().At(m.committee, parent.block.Slot, b.Slot)
	for _, s := range l.Suspended {
		i, member := m.committee.Index(s.Operator)
		life := m.alive[i]
		at := life.vote.Body.Slot.Rank()
		if !member || named && i == done || !life.checked || !at.Less(b.Slot.Rank()) {
			continue
		}
		if m.rules.reinstate(l, s.Operator, at) {
			b.Header.Reinstate(i)
			b.Alive = &life.vote
			return
		}
	}
}

// isSuspended reports whether this node is suspended as a leader. It then sends its votes directly to the next leader,
// even in a committee that uses the tree.
func (m *Machine) isSuspended() bool {
	l := m.head().leaders()
	return l.Suspends(m.cfg.Operator)
}
