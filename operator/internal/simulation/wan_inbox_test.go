package simulation

import (
	"context"
	"strings"
	"sync/atomic"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/optional"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// received is a frame, a gossip message or a request that has reached a node.
type received struct {
	kind   string
	body   []byte
	handle optional.Handler
}

// inbox decides which messages one node receives. The zero value passes all of them.
type inbox struct {
	passes atomic.Pointer[func(received) bool]
}

// filterMessages makes all nodes drop the messages for which passes returns false. Nil removes the filter.
func (w *wan) filterMessages(passes func(received) bool) {
	for _, in := range w.inboxes {
		in.passes.Store(&passes)
	}
}

type interceptedNetwork struct {
	p2p.Simulation
	optional.InterceptFunc
}

func (in *inbox) intercept(ctx context.Context, kind string, body []byte, handle optional.Handler) ([]byte, error) {
	switch passes := in.passes.Load(); {
	case passes == nil || *passes == nil || (*passes)(received{kind, body, handle}):
		return handle(ctx)
	case kind == "topic" || strings.HasPrefix(kind, "request/"):
		return nil, p2p.ErrIgnore
	}
	return nil, nil // An error for a frame would disconnect its sender.
}

// leaderBlock returns the block of a leader's proposal, or nil for any other message.
func (r received) leaderBlock() *types.Block {
	message := r.body
	if r.kind == p2p.ClassBulk.String() {
		if message[0] == signedFrameTag {
			rest := types.NewReader(message[1:])
			rest.Var(len(message))
			message = message[len(message)-rest.Len():]
		}
		p, _ := availability.DecodeProposal(message, len(message)) // The node reports a malformed frame.
		message = p.Message
	} else if r.kind != p2p.ClassConsensus.String() {
		return nil
	}
	m, _ := types.DecodeMessage(message)
	if p, ok := m.(*types.ProposalMsg); ok && p.Block.Slot.Era.Steady() {
		return p.Block
	}
	return nil
}

// blockLeaders makes all nodes drop the leaders' proposals of the selected blocks, which leads to a fallback era.
func (w *wan) blockLeaders(selects func(*types.Block) bool) {
	w.filterMessages(func(r received) bool {
		b := r.leaderBlock()
		return b == nil || !selects(b)
	})
}
