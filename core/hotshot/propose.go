package hotshot

import (
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// pendingProposal is the proposal that this node is preparing.
type pendingProposal struct {
	slot   types.Slot
	parent *blockNode
	cert   types.QC // certificate of the parent
	tc     *types.TC
	l1     types.L1Ref
	urgent bool
}

// propose starts a proposal if this node leads the current view and has the certificates that a block needs (Rule R2).
// It starts again if a higher certificate arrives. In a fallback era, every operator proposes its own chain (Rule R9).
func (m *Machine) propose() {
	if !m.rec.Era.Steady() {
		m.proposeLane()
		return
	}
	s := m.slotOf(m.view)
	if m.rec.EraTimedOut || m.hasProposed(s) {
		return
	}
	cert, tc, ok := m.rules.justify(&m.rec, s)
	parent := m.forks.nodes[cert.Block]
	switch {
	case !ok || parent == nil:
	case m.leaderOn(parent, s) == m.self:
		m.startProposal(pendingProposal{slot: s, cert: cert, tc: tc, urgent: tc != nil})
	case m.pending.slot == s:
		m.pending = pendingProposal{} // with this parent, a different operator is the leader
	}
}

// preparePayload lets the next leader start building its payload when it votes for the likely parent block. Encoding
// and dispersal then overlap with the voting (docs/internals/tiramisu.md).
func (m *Machine) preparePayload(parent *blockNode) {
	next := viewAfter(parent.block.Slot)
	if m.leadsAfter(parent) && !m.atEpochEnd(parent) && !m.isTableExpired(parent.block.Header.L1) &&
		!m.hasProposed(next) {
		m.out.add(PreparePayload{BuildPayload{Slot: next, Parent: parent.hash, Height: parent.block.Height + 1,
			Undecided: m.forks.undecided(parent)}})
	}
}

// startProposal starts to build a proposal, unless the same one is already being built.
func (m *Machine) startProposal(b pendingProposal) {
	b.parent = m.forks.nodes[b.cert.Block]
	if b.parent == nil || m.pending.slot == b.slot && m.pending.parent == b.parent {
		return
	}
	b.l1 = m.nextL1(b.slot, b.parent.block)
	b.urgent = b.urgent || m.forks.isUrgent(b.parent)
	m.pending, m.roots.heldPayload = b, nil
	if m.atEpochEnd(b.parent) || m.isTableExpired(b.l1) && b.urgent {
		m.proposeEmpty()
		return
	}
	if p, overdue := m.overduePayload(); overdue && m.isBuilding() {
		m.signProposal(p)
		return
	}
	if m.usesHubs() && b.slot.Lane != 0 {
		m.proposeEmpty()
		return
	}
	if m.beforeRoot(b.parent) && !m.alwaysKeepsTable(b.slot) {
		m.tableCommitment(tableQuery{m.rec.Epoch + 2, b.l1})
	}
	if !m.isTableExpired(b.l1) {
		m.out.add(BuildPayload{Slot: b.slot, Parent: b.parent.hash, Height: b.parent.block.Height + 1,
			Undecided: m.forks.undecided(b.parent), Urgent: b.urgent})
	}
	m.out.add(SetTimer{Timer{TimerPropose, b.slot}, m.idleHoldMs()})
}

// atEpochEnd reports whether a child of parent in this epoch must be a closing block, an empty block that only serves
// to make the epoch's last block final (Rule R12).
func (m *Machine) atEpochEnd(parent *blockNode) bool {
	return parent.block.Height == m.cfg.Params.Last(m.rec.Epoch)
}

func (m *Machine) beforeRoot(parent *blockNode) bool {
	return parent.block.Height+1 == m.cfg.Params.Root(m.rec.Epoch)
}

// idleHoldMs returns how long a leader without transactions delays its proposal. The delay ends an eighth of the view
// timeout before the previous leader would assume a failure and broadcast its certificate. It is shorter if
// proposals travel down the tree or through hubs, which takes longer.
func (m *Machine) idleHoldMs() uint64 {
	if m.usesRelays() || m.usesHubs() {
		return m.cfg.TauMs / 8
	}
	return m.cfg.TauMs/2 - m.cfg.TauMs/8
}

// hasProposed reports whether this node has already proposed in the slot or a later one. A second proposal would be
// slashable, even if the first was never delivered (Rules R2 and R9).
func (m *Machine) hasProposed(s types.Slot) bool {
	if s.Lane != 0 {
		return m.rec.Lanes[s.View-1] != nil
	}
	b := m.rec.Proposed
	return b != nil && b.Slot.Rank().Compare(s.Rank()) >= 0
}

// isBuilding reports whether the pending proposal may still be signed. That is not the case after its view has ended,
// or after this node has asked for the leaderless fallback (Rule R7).
func (m *Machine) isBuilding() bool {
	s := m.pending.slot
	return m.pending.parent != nil && m.epochOpen && !m.rec.EraTimedOut && m.isCurrent(s.Epoch, s.Era) &&
		(s.Lane != 0 || s.View == m.view) && !m.hasProposed(s)
}

// onPayload proposes the payload if it matches the pending proposal. An empty payload is ignored unless the proposal is
// urgent, which means that it may not wait for transactions.
func (m *Machine) onPayload(p Payload) {
	if !m.isBuilding() || p.Slot != m.pending.slot || p.Parent != m.pending.parent.hash || p.Size == 0 &&
		!m.pending.urgent {
		return
	}
	if m.usesHubs() {
		p.DA = nil // The hubs replace the DA committee.
	}
	m.signProposal(p)
}

func (m *Machine) proposeEmpty() {
	if m.isBuilding() {
		m.signProposal(Payload{Commitment: m.cfg.Genesis.Header.Payload})
	}
}

// signProposal adds the proposal to the safety record and requests its signature. An epoch root, which fixes a future
// stake table, is delayed until that table has been read.
func (m *Machine) signProposal(p Payload) {
	parent := m.pending.parent
	if !m.beforeRoot(parent) { // A block that fixes a stake table keeps the L1 block at which it is read.
		m.pending.l1 = m.nextL1(m.pending.slot, parent.block)
	}
	b := &types.Block{
		Words: types.Words{
			Slot: m.pending.slot, Height: parent.block.Height + 1, Parent: parent.hash, Justify: m.pending.cert.Slot,
			Header: types.Header{
				Payload: p.Commitment, PayloadSize: p.Size, L1: m.pending.l1,
				TimestampMs: max(m.nowMs, parent.block.Header.TimestampMs), TreeRoot: parent.tree.Root(),
				Proposer:   m.self,
				FeeAccount: p.Fee.Account, FeeGwei: p.Fee.Gwei,
			},
		},
		Cert: m.pending.cert, TC: m.pending.tc, DA: p.DA, Namespaces: p.Namespaces, Builder: p.Fee.Signature,
	}
	if j := m.pending.cert.Slot; j.Era != b.Slot.Era {
		b.Coin = m.coinFor(&m.pending.cert)
	}
	if m.atEpochEnd(parent) {
		b.Height, b.Header.Flags = parent.block.Height, types.FlagClosing
	}
	if m.committee.Protocol() >= types.ProtocolPadded {
		b.Header.Flags |= types.FlagPadded
	}
	if p.DA != nil {
		b.Header.DACert = p.DA.Hash()
	}
	if !m.fillEpochFields(b, parent) {
		p.Slot, p.Parent = m.pending.slot, parent.hash
		m.roots.heldPayload, m.pending.urgent = &p, true
		return
	}
	m.fillHubFields(b, parent)
	hash := b.Hash()
	if b.Slot.Lane != 0 {
		m.rec.Lanes[b.Slot.View-1] = b
	} else {
		m.rec.Proposed = b
	}
	m.sign(types.Proposal{Slot: b.Slot, Block: hash})
	n := m.forks.attach(b, hash, parent, m.agendaAfter(b, parent, m.committee))
	n.isAvailable, n.isProposed = true, true
	m.out.stores = append(m.out.stores, Store{b, hash})
	m.noteProposal(b.Slot)
	n.isCandidate = true
	m.candidates = append(m.candidates, n)
}

// onProposal handles a verified proposal and the certificates that it carries (Rules R1 and R8). hash is zero if the
// block's hash has not been computed yet.
func (m *Machine) onProposal(from Peer, p *types.ProposalMsg, hash types.Hash) error {
	b := p.Block
	if m.isForeignHandOver(&b.Cert) {
		m.reject(from, verify.BadHandOver)
		return nil
	}
	if err := m.enterEraOf(from, b); err != nil || !m.epochOpen {
		return err
	}
	switch {
	case b.Slot.Era < m.rec.Era:
		m.sendCoinToLaggingPeer(from, p, b.Slot.Era)
		return nil
	case b.Slot.Era > m.rec.Era:
		m.reject(from, verify.OtherEra)
		return nil
	case m.evidence.isTooOld(m, b.Slot):
		m.reject(from, verify.StaleView) // If the stale block was certified, it will be fetched later as an ancestor.
		return nil
	case !m.rules.justified(b):
		m.reject(from, verify.NotJustified)
		return nil
	}
	if !m.mayPropose(b) {
		m.reject(from, verify.WrongLeader)
		return nil
	}
	if hash.IsZero() {
		hash = b.Hash()
	}
	if !m.evidence.addProposal(m, p, hash) {
		m.reject(from, verify.ThirdProposal)
		return nil
	}
	m.forks.markProposed(hash)
	missing, err := m.addBlock(from, b, hash)
	if err != nil || !m.epochOpen {
		return err
	}
	if m.forks.nodes[hash] != nil { // without the parent, it is unknown whether the proposer is the leader
		m.noteProposal(b.Slot)
	}
	m.fetchBlock(from, missing)
	if err := m.onQC(from, &b.Cert); err != nil || !m.epochOpen {
		return err
	}
	if b.TC != nil {
		if err := m.onTC(from, b.TC); err != nil || !m.epochOpen {
			return err
		}
	}
	m.forwardProposal(p, hash)
	m.holdForLeaves(p, hash)
	m.holdLaneProposal(p, hash)
	m.addCandidate(from, hash)
	m.resendLaneVote(b.Slot, hash)
	return nil
}

// mayPropose returns false if the proposer of a block of the current era is known not to lead its slot.
func (m *Machine) mayPropose(b *types.Block) bool {
	if b.Slot.Lane != 0 {
		return m.hasLane(b.Slot.Lane) // Package verify has checked that the lane is the proposer's.
	}
	parent := m.forks.nodes[b.Parent]
	return parent == nil || m.leaderOn(parent, b.Slot) == b.Header.Proposer
}

// enterEraOf advances to the era of a block, using the block's proof that the previous era has ended: a common coin or
// an era timeout certificate.
func (m *Machine) enterEraOf(from Peer, b *types.Block) error {
	if err := m.onCoin(from, b.Coin, nil); err != nil || !m.epochOpen {
		return err
	}
	if b.Slot.Era <= m.rec.Era {
		return nil
	}
	if t := b.TC; t != nil {
		if err := m.onTC(from, t); err != nil || !m.epochOpen {
			return err
		}
	}
	if m.canSign {
		return nil
	}
	return m.onQC(from, &b.Cert)
}

// addCandidate considers a proposal of the current view for this node's vote, and requests this node's shares of its
// payload.
func (m *Machine) addCandidate(from Peer, hash types.Hash) {
	n := m.forks.nodes[hash]
	if n == nil || !m.epochOpen || !n.isProposed || n.isCandidate || !m.isVotable(n.block.Slot) {
		return
	}
	n.isCandidate, n.from = true, from
	m.candidates = append(m.candidates, n)
	if n.block.Header.TimestampMs > m.nowMs+maxAheadMs {
		m.reject(from, verify.HeaderTime)
	}
	if m.l1.contradicts(n.block.Header.L1) {
		m.reject(from, verify.HeaderL1)
	}
	if n.block.Header.PayloadSize == 0 {
		n.isAvailable = true // an empty block has no payload shares to wait for
	}
	passesOn := m.hubs.isHub || n.block.Slot.Lane != 0 && m.gossip.groups != nil
	if !n.isAvailable && (m.canSign && m.mayVote(n.block.Slot) || passesOn) {
		m.out.add(ObtainShares{n.block, hash, from})
	}
}

// isVotable reports whether s is the current view, or any operator's slot of the current fallback era.
func (m *Machine) isVotable(s types.Slot) bool {
	return s == m.slotOf(m.view) || s.Lane != 0 && m.isCurrent(s.Epoch, s.Era)
}
