package hotshot

import "github.com/espresso-avs/espresso/core/types"

// l1Window is the number of finalized L1 blocks that the machine retains, which is more than one day's worth.
const l1Window = 8192

// l1Chain holds consecutive finalized L1 blocks, with the time at which this node first saw each one.
type l1Chain struct {
	refs   []types.L1Ref
	seenMs []uint64
	// failed is the newest L1 block that this node proposed in a view that then failed. Too many other operators may
	// not have seen it.
	failed uint64
}

// add appends finalized blocks. It ignores numbers that it already has, and starts over after a gap.
func (l *l1Chain) add(refs []types.L1Ref, nowMs uint64) {
	for _, r := range refs {
		if n := len(l.refs); n > 0 {
			last := l.refs[n-1].Number
			if r.Number <= last {
				continue
			}
			if r.Number != last+1 {
				l.refs, l.seenMs = nil, nil
			}
		}
		l.refs, l.seenMs = append(l.refs, r), append(l.seenMs, nowMs)
	}
	if n := len(l.refs); n > 2*l1Window {
		l.refs = append([]types.L1Ref(nil), l.refs[n-l1Window:]...)
		l.seenMs = append([]uint64(nil), l.seenMs[n-l1Window:]...)
	}
}

func (l *l1Chain) at(number uint64) (types.L1Ref, bool) {
	if len(l.refs) == 0 || number < l.refs[0].Number || number > l.refs[len(l.refs)-1].Number {
		return types.L1Ref{}, false
	}
	return l.refs[number-l.refs[0].Number], true
}

// head returns the number of the newest finalized block, or false if there is none.
func (l *l1Chain) head() (uint64, bool) {
	if len(l.refs) == 0 {
		return 0, false
	}
	return l.refs[len(l.refs)-1].Number, true
}

func (l *l1Chain) has(r types.L1Ref) bool {
	mine, known := l.at(r.Number)
	return known && mine == r
}

func (l *l1Chain) contradicts(r types.L1Ref) bool {
	mine, known := l.at(r.Number)
	return known && mine != r
}

// seenBy reports whether this node had seen the given block number, or a higher one, finalized by time ms.
func (l *l1Chain) seenBy(number, ms uint64) bool {
	head, known := l.head()
	return known && number <= head && l.seenMs[number-min(number, l.refs[0].Number)] <= ms
}

// choose returns the newest block that this node saw finalized at least delayMs ago, or else the parent's L1 block.
func (l *l1Chain) choose(parent types.L1Ref, nowMs, delayMs uint64) types.L1Ref {
	for i := len(l.refs) - 1; i >= 0 && l.refs[i].Number > max(parent.Number, l.failed); i-- {
		if l.seenMs[i]+delayMs <= nowMs {
			return l.refs[i]
		}
	}
	return parent
}

// nextL1 returns the L1 block that this node's proposal refers to. In a fallback era, that is always the parent's. Each
// block of such an era is proposed only once, so an L1 block that some voters cannot see would stall the era for as
// long as Ethereum is unreachable.
func (m *Machine) nextL1(s types.Slot, parent *types.Block) types.L1Ref {
	if !s.Era.Steady() {
		return parent.Header.L1
	}
	return m.l1.choose(parent.Header.L1, m.nowMs, m.cfg.L1DelayMs)
}

// namesStaleL1 reports whether a block of a steady era refers to an outdated L1 block. That means more than RootLag
// behind a block that this node has seen finalized for twice L1DelayMs.
//
// It returns false if this node's own proposal of a newer L1 block has failed. Too many operators may then have lost
// their connection to Ethereum, and that must not stop the chain (docs/internals/protocol.md, section 5).
func (m *Machine) namesStaleL1(b *types.Block) bool {
	named, waited := b.Header.L1.Number, min(2*m.cfg.L1DelayMs, m.nowMs)
	return b.Slot.Era.Steady() && m.l1.failed <= named &&
		m.l1.seenBy(named+m.cfg.Params.RootLag+1, m.nowMs-waited)
}

// noteFailedL1Block handles the failure of all views up to until. If this node proposed a new L1 block in one of them,
// it does not propose that block again. An Ethereum outage therefore costs each leader at most one view.
func (m *Machine) noteFailedL1Block(until types.View) {
	b := m.rec.Proposed
	if b == nil || !m.isCurrent(b.Slot.Epoch, b.Slot.Era) || b.Slot.View < m.view || b.Slot.View > until {
		return
	}
	if n := m.forks.nodes[b.Parent]; n != nil && b.Header.L1 != n.block.Header.L1 && m.rec.HighQC.Slot != b.Slot {
		m.l1.failed = b.Header.L1.Number
	}
}
