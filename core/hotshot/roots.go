package hotshot

import (
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// maxReadings bounds the stake tables that are asked for at once.
const maxReadings = 64

// tableQuery is a question to the shell: the table of an epoch at an L1 block.
type tableQuery struct {
	epoch types.Epoch
	l1    types.L1Ref
}

// tableAnswer is a commitment, zero when the table of the epoch before is kept.
type tableAnswer struct {
	table types.Hash
	known bool // false while it is asked for
}

// roots is what a machine needs for epoch roots and the beacon (docs/protocol.md, section 5).
type roots struct {
	tables      map[tableQuery]tableAnswer
	heldPayload *Payload       // of this node's own root, until the table is read
	coins       []types.Hash   // coins of the next epoch that this node has
	ready       *ProtocolReady // for another protocol; nil: too few operators are
}

func newRoots() roots { return roots{tables: map[tableQuery]tableAnswer{}} }

// dealCoin. Rule R10: the next epoch's table is fixed, so its operators deal its coin, while this one lasts.
func (m *Machine) dealCoin() {
	if a := m.forks.tip.agendaFor(m.rec.Epoch); a.wantsCoin() {
		m.out.add(DealCoin{Epoch: a.Next.Epoch, Table: a.Next.Table})
	}
}

// onCoinDealt notes a coin of the next epoch. There is no bound but the disk's, where the shell has it: of an honest
// operator's lane none may be left out.
func (m *Machine) onCoinDealt(e CoinDealt) {
	if r := &m.roots; m.epochOpen && e.Epoch == m.rec.Epoch+1 && !slices.Contains(r.coins, e.Coin) {
		r.coins = append(r.coins, e.Coin)
	}
}

// onProtocolReady notes that the operators of this epoch can follow another protocol. The next leader who can say so
// puts it into its header.
func (m *Machine) onProtocolReady(e ProtocolReady) {
	if m.epochOpen && e.Epoch == m.rec.Epoch {
		m.roots.ready = &e
	}
}

// holdsNamedCoin. Rule R10: while this node does not have the coin that a header names, it holds its vote. So what a
// quorum certified can be had by all. It asks once for every proposal: rubbish that some name must not keep out what
// others do.
func (m *Machine) holdsNamedCoin(n *blockNode) bool {
	named := n.block.Header.CoinSeed
	if named.IsZero() || slices.Contains(m.roots.coins, named) {
		return true
	}
	if !n.isCoinFetched {
		n.isCoinFetched = true
		m.out.add(FetchDealing{Epoch: m.rec.Epoch + 1, Coin: named, By: n.block.Header.Proposer})
	}
	return false
}

// tableCommitment is what a root must say of an epoch's table at an L1 block, or a question to the shell.
func (m *Machine) tableCommitment(r tableQuery) (types.Hash, bool) {
	a, asked := m.roots.tables[r]
	if !asked {
		if len(m.roots.tables) >= maxReadings {
			clear(m.roots.tables)
		}
		m.roots.tables[r] = tableAnswer{}
		m.out.add(ReadTable{Epoch: r.epoch, L1: r.l1})
	}
	return a.table, a.known
}

func (m *Machine) onTableRead(e TableRead) {
	r := tableQuery{e.Epoch, e.L1}
	if _, asked := m.roots.tables[r]; !asked {
		return
	}
	m.roots.tables[r] = tableAnswer{e.Table, true}
	m.proposeHeldPayload()
}

// proposeHeldPayload tries again to propose this node's root, if it was waiting for its stake table.
func (m *Machine) proposeHeldPayload() {
	if p := m.roots.heldPayload; p != nil {
		m.roots.heldPayload = nil
		m.onPayload(*p)
	}
}

// isRoot reports whether a block is the root of its epoch.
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

// readTableMatches reports whether this node has read the table that a root names. It requests the table if necessary.
// If it has read a different table, it rejects the root permanently.
func (m *Machine) readTableMatches(n *blockNode) bool {
	if n.isRefused {
		return false
	}
	h := &n.block.Header
	t, known := m.tableCommitment(tableQuery{n.block.Slot.Epoch + 2, h.L1})
	if known && t != h.NextTable {
		n.isRefused = true
		m.reject(n.from, verify.HeaderTable)
	}
	return known && t == h.NextTable
}

// agendaFor is the agenda that a child of n in an epoch starts from.
func (n *blockNode) agendaFor(e types.Epoch) Agenda {
	if e > n.agenda.Now.Epoch {
		return n.agenda.afterEpoch()
	}
	return n.agenda
}

// checkEpochFields is what a block's header must say about coming epochs, given its parent: what anybody can check at
// any time.
func (m *Machine) checkEpochFields(b *types.Block, parent *blockNode) verify.Reason {
	h, a := &b.Header, parent.agendaFor(b.Slot.Epoch)
	if !h.CoinSeed.IsZero() && !a.wantsCoin() || h.Protocol() != 0 && h.Protocol() <= a.After.Protocol {
		return verify.HeaderFields
	}
	if h.BeaconOutput.IsZero() {
		return ""
	}
	// Package verify has shown that the output follows from the input that the bytes name.
	due := a.beaconDue()
	if due == nil || len(b.Beacon) < len(due.BeaconInput) ||
		types.Hash(b.Beacon[:len(due.BeaconInput)]) != due.BeaconInput {
		return verify.HeaderBeacon
	}
	return ""
}

// fillEpochFields puts into this node's own block what its place in the epoch demands. It is false while the table is
// not read.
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
	if a.wantsCoin() && len(m.roots.coins) > 0 {
		h.CoinSeed = m.roots.coins[0]
	}
	if r := m.roots.ready; r != nil && r.Protocol > a.After.Protocol && b.Height <= m.cfg.Params.Root(b.Slot.Epoch) {
		h.Propose(r.Protocol)
		b.Ready = &r.Cert
	}
	if due := a.beaconDue(); due != nil {
		if out, evaluated := m.beacons[due.BeaconInput]; evaluated {
			h.BeaconOutput, h.BeaconProof, b.Beacon = out.Result.OutputHash(), out.Result.ProofHash(), out.Encode()
		}
	}
	return true
}

// onBeacon keeps a beacon until a header has it.
func (m *Machine) onBeacon(e BeaconEvaluated) error {
	r, err := beacon.DecodeResult(e.Result)
	if err != nil {
		return fmt.Errorf("%w: read the own beacon of epoch %d: %w", ErrState, e.Epoch, err)
	}
	if len(m.beacons) >= maxReadings {
		clear(m.beacons)
	}
	m.beacons[e.Input] = beacon.Output{Input: e.Input, Result: r}
	return nil
}

// evaluateBeacons asks for the beacons that the decided chain ordered and does not have.
func (m *Machine) evaluateBeacons(a *Agenda) {
	for _, p := range []*Plan{&a.Next, &a.After} {
		if _, done := m.beacons[p.BeaconInput]; !done && !p.BeaconInput.IsZero() && p.BeaconOutput.IsZero() {
			m.out.add(EvaluateBeacon{Epoch: p.Epoch, Input: p.BeaconInput})
		}
	}
}

// isTableExpired: from half the slashable window after the table was read, its operators order no payload
// (docs/protocol.md section 5).
func (m *Machine) isTableExpired(l1 types.L1Ref) bool {
	head, _ := m.l1.head()
	return max(head, l1.Number) > m.committee.Expires()
}
