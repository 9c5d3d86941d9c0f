package proposer

import (
	"sync"

	"github.com/espresso-avs/espresso/core/types"
)

// pastViews records the views for which this node can no longer propose. If an idle leader proposes an empty block, its
// request for a payload stays open. A builder that bought space in that payload would pay for nothing. pastViews is
// safe for concurrent use.
type pastViews struct {
	mu       sync.Mutex // Guards the fields below.
	reached  types.Rank // All earlier views are past.
	proposed types.Slot // The view of the last proposal that was seen.
}

// noteReached records that this node has entered a view, or has voted in the view before it.
func (v *pastViews) noteReached(r types.Rank) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if r.Compare(v.reached) > 0 {
		v.reached = r
	}
}

// noteProposal records a proposal. It does not make earlier views past, because a leader can sign it in advance.
func (v *pastViews) noteProposal(s types.Slot) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.proposed = s
}

// has reports whether a view is past.
func (v *pastViews) has(s types.Slot) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return s == v.proposed || s.Rank().Compare(v.reached) < 0
}
