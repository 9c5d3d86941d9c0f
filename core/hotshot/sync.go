package hotshot

import (
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Limits for catching up.
const (
	maxOrphans = 16_384
	maxWanted  = 64
	fetchChain = 64 // ancestors per request
)

// orphan is a verified block whose parent is not known yet.
type orphan struct {
	block *types.Block
	from  Peer
}

// missingBlock is a block to fetch, with the number of its ancestors to request.
type missingBlock struct {
	hash      types.Hash
	ancestors int
}

// addBlock adds a verified block to the tree, followed by any orphans that descend from it. If its parent is unknown,
// it stores the block as an orphan and returns what to fetch.
func (m *Machine) addBlock(from Peer, b *types.Block, hash types.Hash) (missing missingBlock, err error) {
	f := &m.forks
	if f.nodes[hash] != nil || f.orphans[hash] != nil {
		return missingBlock{}, nil
	}
	m.evidence.addBlock(m, b) // This comes first, because attaching a block of another branch can stop the node.
	if parent := f.nodes[b.Parent]; parent != nil {
		return missingBlock{}, m.attachBlock(from, b, hash, parent)
	}
	// above is one more than the number of ancestors that b can have above the last decided block.
	above := b.Height - f.tip.block.Height
	if b.Closing() {
		above = fetchChain + 1 // there can be any number of empty closing blocks at one height
	}
	if b.Height <= f.tip.block.Height || above <= 1 {
		f.dropWithDescendants(hash) // The block is already final, or conflicts with a final block.
		return missingBlock{}, nil
	}
	f.addOrphan(from, b, hash)
	return missingBlock{b.Parent, int(min(fetchChain, above-1))}, nil
}

// attachBlock validates and attaches a block, and then its orphaned descendants in breadth-first order.
func (m *Machine) attachBlock(from Peer, b *types.Block, hash types.Hash, parent *blockNode) error {
	f := &m.forks
	type item struct {
		from   Peer
		block  *types.Block
		hash   types.Hash
		parent *blockNode
	}
	for todo := []item{{from, b, hash, parent}}; len(todo) > 0; todo = todo[1:] {
		it := todo[0]
		if f.nodes[it.parent.hash] == nil {
			f.dropWithDescendants(it.hash) // a commit in this loop has pruned its branch
			continue
		}
		com, known := m.committeeOf(it.block.Slot.Epoch)
		reason := verify.UnknownEpoch
		if known {
			reason = m.checkHeader(it.block, it.parent, com)
		}
		if reason != "" {
			m.reject(it.from, reason)
			m.dropInvalid(it.block, it.hash)
			continue
		}
		n := f.attach(it.block, it.hash, it.parent, m.agendaAfter(it.block, it.parent, com))
		m.out.stores = append(m.out.stores, Store{it.block, it.hash})
		if err := m.applyQC(it.parent, &it.block.Cert); err != nil {
			return err
		}
		m.addCandidate(it.from, it.hash)
		for _, h := range f.waiting[it.hash] {
			if o := f.orphans[h]; o != nil {
				delete(f.orphans, h)
				todo = append(todo, item{o.from, o.block, h, n})
			}
		}
		delete(f.waiting, it.hash)
	}
	if len(f.orphans) == 0 {
		f.queue = nil
	}
	if !m.epochOpen {
		return m.decideLastBlock(from)
	}
	if high := &m.rec.HighQC; f.nodes[high.Block] != nil {
		return m.applyQC(f.nodes[high.Block], high)
	}
	return nil
}

// dropInvalid drops a block that has failed its checks. The hash does not cover the vote that reinstates a leader, so
// a peer can replace it with an older one. If such a block has a child, a quorum has accepted another copy. This node
// then fetches that copy, and retains the descendants that it has downloaded.
func (m *Machine) dropInvalid(b *types.Block, hash types.Hash) {
	if b.Alive != nil && len(m.forks.waiting[hash]) > 0 {
		m.fetchBlock("", missingBlock{hash: hash})
		return
	}
	m.forks.dropWithDescendants(hash)
}

// forgetOrphans drops the orphans and block requests of the previous epoch.
func (f *forks) forgetOrphans() {
	clear(f.orphans)
	clear(f.waiting)
	clear(f.proposed)
	f.queue, f.missing = nil, nil
}

// addOrphan stores a block until its parent arrives. If there are too many orphans, it evicts one first.
func (f *forks) addOrphan(from Peer, b *types.Block, hash types.Hash) {
	if len(f.orphans) >= maxOrphans {
		f.dropOrphan()
	}
	f.orphans[hash] = &orphan{b, from}
	f.waiting[b.Parent] = append(f.waiting[b.Parent], hash)
	f.queue = append(f.queue, hash)
}

// dropOrphan evicts the orphan that arrived first. Blocks are fetched from the newest downward, so that is the one
// furthest from the last decided block and the last to be needed.
func (f *forks) dropOrphan() {
	for len(f.queue) > 0 {
		hash := f.queue[0]
		f.queue = f.queue[1:]
		if o := f.orphans[hash]; o != nil {
			delete(f.orphans, hash)
			delete(f.proposed, hash)
			f.stopWaiting(o.block.Parent, hash)
			return
		}
	}
}

func (f *forks) stopWaiting(parent, hash types.Hash) {
	rest := slices.DeleteFunc(f.waiting[parent], func(h types.Hash) bool { return h == hash })
	if len(rest) == 0 {
		delete(f.waiting, parent)
		return
	}
	f.waiting[parent] = rest
}

// dropWithDescendants drops a block that can never be attached, and all orphans that descend from it.
func (f *forks) dropWithDescendants(hash types.Hash) {
	for todo := []types.Hash{hash}; len(todo) > 0; todo = todo[1:] {
		h := todo[0]
		delete(f.orphans, h)
		delete(f.proposed, h)
		todo = append(todo, f.waiting[h]...)
		delete(f.waiting, h)
	}
}

// fetchBlock requests a missing block, preferably from the peer that referred to it.
func (m *Machine) fetchBlock(from Peer, w missingBlock) {
	f, hash := &m.forks, w.hash
	if hash.IsZero() || f.nodes[hash] != nil || f.orphans[hash] != nil || slices.ContainsFunc(f.missing,
		func(w missingBlock) bool { return w.hash == hash }) {
		return
	}
	if len(f.missing) == 0 {
		m.out.add(SetTimer{Timer{TimerFetch, types.Slot{}}, m.cfg.TauMs / 2})
	}
	if len(f.missing) >= maxWanted {
		f.missing = f.missing[1:]
	}
	f.missing = append(f.missing, w)
	m.out.add(FetchBlock{Block: hash, Ancestors: w.ancestors, From: from})
}

// refetchBlocks requests the blocks that are still missing and still needed, from any peer.
func (m *Machine) refetchBlocks() {
	f := &m.forks
	f.missing = slices.DeleteFunc(f.missing, func(w missingBlock) bool {
		// The previous epoch's last block differs from the high QC's block if the store is behind the safety record.
		needed := len(f.waiting[w.hash]) > 0 || w.hash == m.rec.HighQC.Block ||
			!m.epochOpen && w.hash == m.epochChange.openingBlock
		return f.nodes[w.hash] != nil || f.orphans[w.hash] != nil || !needed
	})
	for _, w := range f.missing {
		m.out.add(FetchBlock{Block: w.hash, Ancestors: w.ancestors})
	}
	if len(f.missing) > 0 {
		m.out.add(SetTimer{Timer{TimerFetch, types.Slot{}}, m.cfg.TauMs / 2})
	}
	m.fetchBlock("", f.gapBelow(m.rec.HighQC.Block))
	if !m.epochOpen {
		m.fetchBlock("", f.gapBelow(m.epochChange.openingBlock))
	}
}

// gapBelow returns the first missing ancestor of an orphan, or nothing for any other block. Its request may have been
// evicted, for example by the old certificates that peers have queued during an outage. Newer blocks would not request
// it again, because their parents are known.
func (f *forks) gapBelow(hash types.Hash) (gap missingBlock) {
	for o := f.orphans[hash]; o != nil; o = f.orphans[o.block.Parent] {
		gap = missingBlock{o.block.Parent, fetchChain}
	}
	return gap
}

// onFetched handles fetched blocks, newest first. It accepts a block only if it was requested, or is the parent of an
// accepted one.
func (m *Machine) onFetched(from Peer, blocks []verify.Verified[*types.Block]) error {
	f := &m.forks
	var missing missingBlock
	for _, v := range blocks {
		b := v.Value()
		hash := b.Hash()
		at := slices.IndexFunc(f.missing, func(w missingBlock) bool { return w.hash == hash })
		if at < 0 && len(f.waiting[hash]) == 0 {
			if f.nodes[hash] == nil && f.orphans[hash] == nil {
				m.reject(from, verify.NotAsked)
			}
			break
		}
		if at >= 0 {
			f.missing = slices.Delete(f.missing, at, at+1)
		}
		next, err := m.addBlock(from, b, hash)
		if err != nil {
			return err
		}
		missing = next
	}
	m.fetchBlock(from, missing)
	return nil
}
