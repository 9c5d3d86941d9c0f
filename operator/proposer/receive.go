package proposer

import "github.com/espresso-avs/espresso/core/types"

// Receive calls add, which puts the transactions of a peer into the pool. The peer has not searched the blocks from
// height unread for them. If this node's index lacks one of those blocks too, Receive does not call add, because
// neither node would notice that a transaction is already final. That happens if the peer is behind, or if its request
// was delayed.
func (p *Pool) Receive(unread types.Height, add func()) {
	p.mu.Lock()
	p.receiving++
	before := p.value.Arrived()
	p.mu.Unlock()
	if p.completeFrom() <= unread {
		add()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.receiving--; p.value.Arrived() > before { // This node may have become a leaf in the meantime.
		p.sharedBefore = p.value.Arrived()
	}
}
