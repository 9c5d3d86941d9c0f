package consensus

import (
	"context"

	"github.com/espresso-avs/espresso/core/hotshot"
)

// inbox holds the input channels of the state machine.
type inbox struct {
	inputs chan hotshot.Input // Messages from peers.
	events chan hotshot.Event // Events from jobs, the payload builder and the L1 watcher.
	gossip chan gossipInput   // Messages from gossip topics.
}

func newInbox() inbox {
	return inbox{inputs: make(chan hotshot.Input, queueLength), events: make(chan hotshot.Event),
		gossip: make(chan gossipInput)}
}

// queueLength is the maximum number of peer messages that wait for the state machine. A peer's reader blocks while the
// queue is full, which applies backpressure to the sender.
const queueLength = 4096

// deliverEvent passes a locally produced event to the state machine. It ignores a nil event.
func (i inbox) deliverEvent(ctx context.Context, event hotshot.Event) error {
	if event == nil {
		return nil
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case i.events <- event:
		return nil
	}
}

// deliverInput passes a peer's message to the state machine, and blocks while the queue is full.
func (i inbox) deliverInput(ctx context.Context, in hotshot.Input) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case i.inputs <- in:
		return nil
	}
}

// poll returns a waiting message or event, or false if there is none.
func (i inbox) poll() (hotshot.Input, bool) {
	select {
	case in := <-i.inputs:
		return in, true
	case e := <-i.events:
		return hotshot.Input{Event: e}, true
	default:
		return hotshot.Input{}, false
	}
}
