package hotshot

import (
	"cmp"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// blockNode is a block with a valid header whose ancestors are known down to the last decided block.
type blockNode struct {
	block  *types.Block
	hash   types.Hash
	parent *blockNode // nil for the last decided block
	tree   types.Tree
	agenda Agenda
	// finalHeight is the highest height that is final by the certificates contained in this block and its ancestors.
	finalHeight types.Height

	from          Peer // the peer that sent the proposal
	isAvailable   bool // this node's shares of the payload are on disk
	isProposed    bool // this node has seen the leader's signature
	isCandidate   bool
	isVoted       bool // this node has voted for this block of a lane, which saves a search of the safety record
	isRejected    bool // the block names a different stake table than this node read
	isCoinFetched bool // this node has requested the common coin setup that the block names
}

// forks holds the tree of blocks above the last decided block (the tip), and the orphans whose ancestors are missing.
type forks struct {
	tip      *blockNode
	commit   *commitProof // the latest commit since the start, or nil
	nodes    map[types.Hash]*blockNode
	byHeight map[types.Height][]*blockNode
	proposed map[types.Hash]struct{} // orphans that arrived as signed proposals

	orphans map[types.Hash]*orphan
	waiting map[types.Hash][]types.Hash // the orphans of each missing parent
	queue   []types.Hash                // orphans, oldest first
	missing []missingBlock
}

func newForks(cfg *Config, genesis types.Hash, tip *Decided) forks {
	if tip == nil {
		first := FirstAgenda(cfg.Genesis, max(cfg.Protocol, types.ProtocolBase))
		tip = &Decided{Block: cfg.Genesis, Hash: genesis, Tree: types.EmptyTree().Append(genesis),
			Agenda: first.WithHubs(cfg.HubsFrom, cfg.Dialable)}
	}
	n := &blockNode{block: tip.Block, hash: tip.Hash, tree: tip.Tree, agenda: tip.Agenda, finalHeight: tip.Block.Height}
	return forks{
		tip: n, nodes: map[types.Hash]*blockNode{n.hash: n},
		byHeight: map[types.Height][]*blockNode{n.block.Height: {n}},
		proposed: map[types.Hash]struct{}{}, orphans: map[types.Hash]*orphan{}, waiting: map[types.Hash][]types.Hash{},
	}
}

// attach adds a validated block below its parent. a is the schedule after the block.
func (f *forks) attach(b *types.Block, hash types.Hash, parent *blockNode, a Agenda) *blockNode {
	n := &blockNode{block: b, hash: hash, parent: parent, tree: parent.tree, agenda: a, finalHeight: parent.finalHeight}
	if !b.Closing() {
		n.tree = parent.tree.Append(hash) // the empty blocks that close an epoch are not part of the chain (Rule R12)
	}
	if g := parent.parent; g != nil && commits(g.block.Slot, parent.block.Slot) {
		// The grandparent is final, because this block carries the parent's certificate, the parent carries the
		// grandparent's, and their views are consecutive.
		n.finalHeight = max(n.finalHeight, g.block.Height)
	}
	if _, n.isProposed = f.proposed[hash]; n.isProposed {
		delete(f.proposed, hash)
	}
	f.nodes[hash] = n
	f.byHeight[b.Height] = append(f.byHeight[b.Height], n)
	return n
}

// markProposed records that the block was signed by its leader.
func (f *forks) markProposed(hash types.Hash) {
	if n := f.nodes[hash]; n != nil {
		n.isProposed = true
		return
	}
	f.proposed[hash] = struct{}{}
}

// markAvailable records that this node has stored its erasure-coded shares of the block's payload.
func (f *forks) markAvailable(hash types.Hash) {
	if n := f.nodes[hash]; n != nil {
		n.isAvailable = true
	}
}

// isUrgent reports whether a child of parent must be proposed without waiting for transactions. That is the case if a
// block with transactions, or the chain's first block, still needs more views to become final for all nodes.
func (f *forks) isUrgent(parent *blockNode) bool {
	if parent.finalHeight == 0 {
		return true
	}
	for n := parent; n != nil && n.block.Height > parent.finalHeight; n = n.parent {
		if n.block.Header.PayloadSize > 0 {
			return true
		}
	}
	return false
}

// undecided returns n and its ancestors above the last decided block, newest first.
func (f *forks) undecided(n *blockNode) []Store {
	var out []Store
	for ; n != nil && n != f.tip; n = n.parent {
		out = append(out, Store{n.block, n.hash})
	}
	return out
}

// applyQC commits the parent of n if q certifies n and the two blocks are from consecutive views (Rule R6). The
// parent's certificate is contained in n.
func (m *Machine) applyQC(n *blockNode, q *types.QC) error {
	b := n.parent
	if b == nil || b == m.forks.tip || q.Slot != n.block.Slot || !m.rules.commits(b.block.Slot, n.block.Slot) {
		return nil
	}
	return m.decide(b, n, q)
}

// decide commits b and its ancestors, and prunes the branches that conflict with them. If b is a closing block, which
// only serves to finalize an epoch, it commits the epoch's last block instead (Rule R12). child and q are nil if a
// handover proved b final.
func (m *Machine) decide(b, child *blockNode, q *types.QC) error {
	f := &m.forks
	last := b
	for !m.rules.isChain(last.block) && last.parent != nil {
		last = last.parent
	}
	var path []Decided
	n := last
	for ; n != nil && n != f.tip; n = n.parent {
		path = append(path, Decided{n.block, n.hash, n.tree, n.agenda})
	}
	if n == nil {
		return m.conflict(m.proofOf(child, q), cmp.Or(child, b))
	}
	if len(path) == 0 {
		return nil
	}
	slices.Reverse(path)
	f.commit = m.proofOf(child, q)
	d := Decide{Blocks: path}
	if child != nil && b == last && child.block.Slot.Lane == 0 { // clients cannot verify a fallback commit (Rule R6)
		d.Child, d.Cert = child.block, *q
	} else if child != nil && b == last {
		d.Fallback = &types.Checkpoint{Child: child.block.Words, Parent: b.block.Words, Cert: *q}
	}
	m.out.add(d)
	m.noteDecided(path)
	// Collect the epoch's empty closing blocks before prune drops all other blocks at this height.
	closing := chainTo(last, b)
	f.prune(last)
	m.settleOverdue(path)
	for i := range path {
		if !path[i].Block.Header.BeaconInput.IsZero() {
			m.evaluateBeacons(&last.agenda)
		}
	}
	return m.closeEpoch(closing, child, q)
}

// prune makes a block the new tip (the last decided block), and drops all other blocks up to its height. Their
// descendants are dropped when the tip reaches them.
func (f *forks) prune(tip *blockNode) {
	for h := f.tip.block.Height; h <= tip.block.Height; h++ {
		for _, n := range f.byHeight[h] {
			if n != tip {
				delete(f.nodes, n.hash)
				n.parent = nil
			}
		}
		delete(f.byHeight, h)
	}
	tip.parent = nil
	f.tip = tip
	f.byHeight[tip.block.Height] = []*blockNode{tip}
}
