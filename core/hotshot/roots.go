package hotshot

import (
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// maxTableRequests limits the number of cached stake table requests and VDF results.
const maxTableRequests = 64

// tableQuery identifies the stake table of an epoch as of an L1 block.
type tableQuery struct {
	epoch types.Epoch
	l1    types.L1Ref
}

// tableResult is the result of a tableQuery. A zero table means that the previous epoch's table is kept.
type tableResult struct {
	table    types.Hash
	size     int
	dialable types.OperatorSet
	known    bool // false while the request is pending
}

// roots is the state for proposing and checking the header fields about future epochs, such as their stake tables
// (docs/internals/protocol.md, section 5).
type roots struct {
	tables map[tableQuery]tableResult
	// heldPayload is the payload of this node's block that fixes a future stake table. It waits until that table has
	// been read.
	heldPayload *Payload
	coins       []types.Hash   // hashes of the stored secret sharings for the next epoch's common coin
	early       []types.Hash   // like coins, for those that this node may not name yet
	ready       *ProtocolReady // set once enough operators support a newer protocol
	renewal     renewal
}

func newRoots() roots { return roots{tables: map[tableQuery]tableResult{}} }

// dealCoin starts the joint generation of the next epoch's common coin. That epoch's stake table is already fixed (Rule
// R10).
func (m *Machine) dealCoin() {
	if a := m.forks.tip.agendaFor(m.rec.Epoch); a.wantsCoin() {
		m.out.add(DealCoin{Epoch: a.Next.Epoch, Table: a.Next.Table, Sampled: a.Now.Dialable != ""})
	}
}

// onCoinDealt records a dealing, which shares the secret of the next epoch's common coin. The list has no limit of its
// own, because dropping the dealing of an honest proposer could stall a fallback era. The caller bounds the dealings
// that it stores.
func (m *Machine) onCoinDealt(e CoinDealt) {
	list := &m.roots.coins
	if e.Early {
		list = &m.roots.early
	}
	if m.epochOpen && e.Epoch == m.rec.Epoch+1 && !slices.Contains(*list, e.Coin) {
		*list = append(*list, e.Coin)
	}
}

// onProtocolReady records that this epoch's operators support a newer protocol. This node then proposes the upgrade in
// its next block, unless the block that fixes the epoch after next (the epoch root) has passed.
func (m *Machine) onProtocolReady(e ProtocolReady) {
	if m.epochOpen && e.Epoch == m.rec.Epoch && (e.HubsFrom == 0 || m.committee.Protocol() >= types.ProtocolHubs) {
		m.roots.ready = &e
	}
}

// holdsNamedCoin reports whether this node has the sharing of a common coin's secret (dealing) that a block names (Rule
// R10). The node does not vote without it, which guarantees that a certified dealing is available to all operators. It
// makes one request per proposal, so invalid dealings from Byzantine proposers cannot displace the request for an
// honest one.
func (m *Machine) holdsNamedCoin(n *blockNode) bool {
	named := n.block.NextDealing()
	if named.IsZero() || n.agenda.isOffer(named) || slices.Contains(m.roots.coins, named) ||
		slices.Contains(m.roots.early, named) {
		return true
	}
	if !n.isCoinFetched {
		n.isCoinFetched = true
		m.out.add(FetchDealing{Epoch: m.rec.Epoch + 1, Coin: named, By: n.block.Header.Proposer})
	}
	return false
}

// tableCommitment returns the stake table commitment that an epoch root, the block that fixes a future table, must
// contain. If it is not known yet, it requests the table and returns false.
func (m *Machine) tableCommitment(r tableQuery) (types.Hash, bool) {
	a, asked := m.roots.tables[r]
	if !asked {
		if len(m.roots.tables) >= maxTableRequests {
			clear(m.roots.tables)
		}
		m.roots.tables[r] = tableResult{}
		m.out.add(ReadTable{Epoch: r.epoch, L1: r.l1})
	}
	return a.table, a.known
}

func (m *Machine) onTableRead(e TableRead) {
	r := tableQuery{e.Epoch, e.L1}
	if _, asked := m.roots.tables[r]; !asked {
		return
	}
	m.roots.tables[r] = tableResult{table: e.Table, size: e.Size, dialable: e.Dialable, known: true}
	m.proposeHeldPayload()
}

// proposeHeldPayload tries again to propose this node's block that fixes a future stake table, if it was waiting for
// that table to be read.
func (m *Machine) proposeHeldPayload() {
	if p := m.roots.heldPayload; p != nil {
		m.roots.heldPayload = nil
		m.onPayload(*p)
	}
}

// isRoot reports whether a block is the root of its epoch, which fixes the stake table of the epoch after next.
func (m *Machine) isRoot(b *types.Block) bool {
	return !b.Closing() && b.Height == m.cfg.Params.Root(b.Slot.Epoch)
}

// rootTableMatches reports whether this node may vote for the stake table that a block names (Rule R13). In a steady
// era, the voter reads the table itself, at a recent L1 block. It holds its vote until it has done so.
func (m *Machine) rootTableMatches(n *blockNode) bool {
	h, steady := &n.block.Header, n.block.Slot.Era.Steady()
	if !m.isRoot(n.block) {
		return true
	}
	if !steady && !m.rules.laneRootNeedsL1 {
		return m.laneRootMatches(n)
	}
	head, _ := m.l1.head()
	lags := steady && h.L1.Number+m.cfg.Params.RootLag < head
	return !lags && m.l1.has(h.L1) && m.readTableMatches(n)
}

// readTableMatches reports whether this node has read the future stake table that a block names. It requests the table
// if necessary. If it has read a different table, it rejects the block permanently.
func (m *Machine) readTableMatches(n *blockNode) bool {
	if n.isRejected {
		return false
	}
	h := &n.block.Header
	q := tableQuery{n.block.Slot.Epoch + 2, h.L1}
	t, known := m.tableCommitment(q)
	if known && (t != h.NextTable ||
		n.block.HubNote().Dialable != candidatesFor(n.block, n.agenda.After.HubsFrom, m.roots.tables[q])) {
		n.isRejected = true
		m.reject(n.from, verify.HeaderTable)
	}
	return known && !n.isRejected
}

// agendaFor returns the schedule that applies to a child of n in epoch e.
func (n *blockNode) agendaFor(e types.Epoch) Agenda {
	if e > n.agenda.Now.Epoch {
		return n.agenda.afterEpoch()
	}
	return n.agenda
}

// agendaAfter returns the complete schedule after b, whose committee is com.
func (m *Machine) agendaAfter(b *types.Block, parent *blockNode, com verify.Committee) Agenda {
	a := parent.agenda.afterBlock(&m.cfg.Params, b)
	a.setLeaders(m.leadersAfter(parent, com, b.Slot))
	a.Offline = committee.HubsOf(com).Offline()
	if m.rules.namesSigners(b) {
		a.Missed = types.SetOf(a.Now.Dialable.Bitmap().Without(b.Cert.Signers))
	}
	return a
}

// namesSigners reports whether all copies of b have the same signers in their certificate. That only holds for the
// child of an epoch root, whose header has the hash of its certificate.
func namesSigners(b *types.Block) bool { return !b.Closing() && !b.Header.BeaconInput.IsZero() }

// checkEpochFields validates the header fields about future epochs. It depends only on the block and its parent.
func (m *Machine) checkEpochFields(b *types.Block, parent *blockNode, com verify.Committee) verify.Reason {
	h, a := &b.Header, parent.agendaFor(b.Slot.Epoch)
	if !m.allowsCoinSeed(b, &a, com) || h.Protocol() != 0 && !a.After.isUpgrade(h.Protocol(), h.HubsFrom()) {
		return verify.HeaderFields
	}
	if h.BeaconOutput.IsZero() {
		return ""
	}
	// Package verify has already checked the VDF proof for the input at the start of b.Beacon.
	due := a.beaconDue()
	if due == nil || len(b.Beacon) < len(due.BeaconInput) ||
		types.Hash(b.Beacon[:len(due.BeaconInput)]) != due.BeaconInput {
		return verify.HeaderBeacon
	}
	return ""
}

// fillEpochFields sets the header fields about future epochs in this node's own block. It returns false if the block
// must name a future stake table that has not been read yet.
func (m *Machine) fillEpochFields(b *types.Block, parent *blockNode) bool {
	h, a := &b.Header, parent.agendaFor(b.Slot.Epoch)
	switch root := m.cfg.Params.Root(b.Slot.Epoch); {
	case b.Closing():
		return true
	case b.Height == root:
		t, known := m.ownRootTable(b.Slot, h.L1)
		if !known {
			return false
		}
		h.NextTable = t
	case b.Height == root+1:
		h.BeaconInput = beacon.Input(&b.Cert)
	}
	m.reinstate(b, parent)
	if r := m.roots.ready; r != nil && a.After.isUpgrade(r.Protocol, r.HubsFrom) &&
		b.Height <= m.cfg.Params.Root(b.Slot.Epoch) {
		h.Propose(r.Protocol)
		h.SelectHubs(r.HubsFrom)
		b.Ready = &r.Cert
	}
	if due := a.beaconDue(); due != nil {
		if out, evaluated := m.beacons[due.BeaconInput]; evaluated {
			h.BeaconOutput, h.BeaconProof, b.Beacon = out.Result.OutputHash(), out.Result.ProofHash(), out.Encode()
		}
	}
	if !m.usesHubs() {
		h.CoinSeed = m.ownCoinSeed(b, &a, parent)
	} else if h.BeaconOutput.IsZero() { // See Words.NextDealing.
		h.BeaconProof = m.ownCoinSeed(b, &a, parent)
	}
	return true
}

// onBeacon stores a VDF result, so that this node can include it in a block.
func (m *Machine) onBeacon(e BeaconEvaluated) error {
	r, err := beacon.DecodeResult(e.Result)
	if err != nil {
		return fmt.Errorf("%w: decode this node's VDF result for epoch %d: %w", ErrState, e.Epoch, err)
	}
	if len(m.beacons) >= maxTableRequests {
		clear(m.beacons)
	}
	m.beacons[e.Input] = beacon.Output{Input: e.Input, Result: r}
	return nil
}

// evaluateBeacons requests the VDF results whose input is decided and whose output is still missing.
func (m *Machine) evaluateBeacons(a *Agenda) {
	for _, p := range []*Plan{&a.Next, &a.After} {
		if _, done := m.beacons[p.BeaconInput]; !done && p.AwaitsBeacon() {
			m.out.add(EvaluateBeacon{Epoch: p.Epoch, Input: p.BeaconInput})
		}
		if a.keepsBeaconInput() {
			return
		}
	}
}

// isTableExpired reports whether half of the slashable window has passed since the stake table was read. From then on,
// only empty blocks are allowed, because the stake may be withdrawn before it can be slashed
// (docs/internals/protocol.md, section 5).
func (m *Machine) isTableExpired(l1 types.L1Ref) bool {
	head, _ := m.l1.head()
	return max(head, l1.Number) > m.committee.Expires()
}
