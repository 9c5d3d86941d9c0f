package hotshot

import "github.com/espresso-avs/espresso/core/types"

// l1Window bounds how many finalized L1 blocks are kept: more than a day.
const l1Window = 8192

// l1Chain is the finalized L1 chain as this node sees it: consecutive numbers, and when each was seen first.
type l1Chain struct {
	refs   []types.L1Ref
	seenMs []uint64
	failed uint64 // the newest that this node named in a view that came to nothing: too many others may not see it
}

// add appends; a gap starts the view anew, an old number is ignored (what is final does not change).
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

// head is the number of the newest finalized block.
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

// seenBy reports whether a block of this number or a higher one was seen final by a time.
func (l *l1Chain) seenBy(number, ms uint64) bool {
	head, known := l.head()
	return known && number <= head && l.seenMs[number-min(number, l.refs[0].Number)] <= ms
}

// choose is the newest block that was seen long enough ago, or the parent's.
func (l *l1Chain) choose(parent types.L1Ref, nowMs, delayMs uint64) types.L1Ref {
	for i := len(l.refs) - 1; i >= 0 && l.refs[i].Number > max(parent.Number, l.failed); i-- {
		if l.seenMs[i]+delayMs <= nowMs {
			return l.refs[i]
		}
	}
	return parent
}

// nextL1 is the L1 block that this node names in a block on top of another (section 5). In a lane it is the parent's: a
// lane proposes once, and an L1 block that some do not see would hold the era open for as long as Ethereum is silent.
func (m *Machine) nextL1(s types.Slot, parent *types.Block) types.L1Ref {
	if !s.Era.Steady() {
		return parent.Header.L1
	}
	return m.l1.choose(parent.Header.L1, m.nowMs, m.cfg.L1DelayMs)
}

// holdsL1Back reports whether a block of a steady era names an L1 block more than RootLag behind one that this node saw
// final for twice as long as its leader had to wait. Who found no quorum for a newer one demands none: too many others
// may have lost Ethereum, and that must not stop the chain (docs/protocol.md, section 5).
func (m *Machine) holdsL1Back(b *types.Block) bool {
	named, waited := b.Header.L1.Number, min(2*m.cfg.L1DelayMs, m.nowMs)
	return b.Slot.Era.Steady() && m.l1.failed <= named && m.l1.seenBy(named+m.cfg.Params.RootLag+1, m.nowMs-waited)
}

// giveUpL1 notes that the views up to one came to nothing. When this node led one of them with an L1 block that its
// parent did not name, it names a newer one next time or none: so Ethereum's silence costs each leader one view.
func (m *Machine) giveUpL1(until types.View) {
	b := m.rec.Proposed
	if b == nil || !m.isCurrent(b.Slot.Epoch, b.Slot.Era) || b.Slot.View < m.view || b.Slot.View > until {
		return
	}
	if n := m.forks.nodes[b.Parent]; n != nil && b.Header.L1 != n.block.Header.L1 && m.rec.HighQC.Slot != b.Slot {
		m.l1.failed = b.Header.L1.Number
	}
}
