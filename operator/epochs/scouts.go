package epochs

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// A node whose newest block is old may not know the current hubs. It therefore also connects to a few random operators,
// its scouts, from which it can fetch any newer blocks.
const (
	maxScouts = 4
	// scoutAfter is the age of the newest decided block at which a node uses scouts. One failed view takes less.
	scoutAfter = 10 * time.Second
	// scoutTurn is the interval at which scouts are replaced.
	scoutTurn = 5 * time.Second
)

// hubSearch is the state of updateScouts.
type hubSearch struct {
	height     types.Height // The height of the newest decided block.
	proposedAt time.Time    // The timestamp of that block.
	turnAt     time.Time    // When scouts were last replaced.
	turnHeight types.Height // The height at that time.
}

// updateScouts adds, replaces or removes scouts, and reports whether it may have changed them. Each turn replaces those
// that are not connected, and also the oldest one if no block was decided.
func (e *Epochs) updateScouts(s *hubSearch) bool {
	if tip := e.disk.Tip(); tip != nil && tip.Height != s.height {
		if b, err := e.disk.BlockAt(tip.Height); err == nil {
			s.height, s.proposedAt = b.Height, time.UnixMilli(int64(b.Header.TimestampMs))
		}
	}
	p := e.peerManager
	if e.now().Sub(s.proposedAt) < scoutAfter {
		p.mu.Lock()
		defer p.mu.Unlock()
		had := len(p.scouts) > 0
		p.scouts = nil
		return had
	}
	if time.Since(s.turnAt) < scoutTurn {
		return false
	}
	p.replaceScouts(e.peers(), s.height == s.turnHeight)
	if s.height == s.turnHeight {
		p.dropOldestGateway()
	}
	s.turnAt, s.turnHeight = time.Now(), s.height
	return true
}

// replaceScouts keeps the connected scouts, except for the oldest if the node is stalled, and draws new ones. It
// prefers registered operators, because most operators of old stake tables may have left.
func (p *peerManager) replaceScouts(connected []types.Address, stalled bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	old := p.scouts
	isCandidate := func(a types.Address) bool {
		return p.sockets[a] != "" && a != p.tables.self && !slices.Contains(old, a)
	}
	var candidates []types.Address
	for _, m := range slices.Concat(p.registered, p.saved) {
		if isCandidate(m.Operator) {
			candidates = append(candidates, m.Operator)
		}
	}
	if len(candidates) == 0 {
		for a := range p.sockets {
			if isCandidate(a) {
				candidates = append(candidates, a)
			}
		}
	}
	if len(candidates) == 0 {
		return
	}
	isOffline := func(a types.Address) bool { return !slices.Contains(connected, a) }
	p.scouts = slices.DeleteFunc(slices.Clone(old), isOffline)
	if stalled && len(p.scouts) == maxScouts {
		p.scouts = p.scouts[1:]
	}
	rand.Shuffle(len(candidates), func(i, j int) { candidates[i], candidates[j] = candidates[j], candidates[i] })
	p.scouts = append(p.scouts, candidates[:min(len(candidates), maxScouts-len(p.scouts))]...)
}
