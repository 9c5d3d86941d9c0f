package consensus

import (
	"context"
	"errors"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/atomicfile/disklock"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// This file connects the state machine to gossip in an epoch with hubs (docs/internals/gossip.md).

// gossipInput is a message from a gossip topic that waits for the state machine's decision.
type gossipInput struct {
	input     hotshot.Input
	forwarded chan<- bool // It has space for the one result.
}

var errNotForGossip = &verify.Error{Reason: verify.Malformed,
	Detail: errors.New("this kind of message does not travel over gossip")}

// ReceiveGossip verifies a message from a gossip topic, and passes it to the state machine. It returns nil if the
// message must be forwarded, and p2p.ErrIgnore if not. Any other error means that the neighbor is faulty.
func (c *Consensus) ReceiveGossip(ctx context.Context, from types.Address, topic hotshot.Topic, body []byte) error {
	err := c.ingress.receiveGossip(ctx, from, topic, body)
	switch reason := verify.ReasonOf(err); {
	case err == nil || errors.Is(err, p2p.ErrIgnore):
		return err
	case ctx.Err() != nil || reason == verify.UnknownEpoch:
		return p2p.ErrIgnore
	default:
		c.cfg.Metrics.Refuse(string(reason))
		return err
	}
}

func (in *ingress) receiveGossip(ctx context.Context, from types.Address, topic hotshot.Topic, body []byte) error {
	event, err := in.decodeGossip(from, body)
	if err != nil {
		return err
	}
	switch e := event.(type) {
	case hotshot.Voted:
		return errNotForGossip
	case hotshot.Received:
		in.doppelganger.Observe(e.Message.Value(), body, from)
		event = hotshot.Gossiped{Topic: topic, Received: e}
	}
	if !in.isMachineRunning() {
		return p2p.ErrIgnore
	}
	forwarded := make(chan bool, 1)
	select {
	case in.inbox.gossip <- gossipInput{hotshot.Input{From: hotshot.PeerOf(from), Event: event}, forwarded}:
	case <-ctx.Done():
		return ctx.Err()
	}
	if !<-forwarded {
		return p2p.ErrIgnore
	}
	return nil
}

// decodeGossip verifies one message of each neighbor at a time, so that no neighbor can occupy all processors.
func (in *ingress) decodeGossip(from types.Address, body []byte) (hotshot.Event, error) {
	stored, _ := in.gossipLocks.LoadOrStore(from, new(disklock.Mutex))
	if lock, ok := stored.(*disklock.Mutex); ok {
		lock.Lock()
		defer lock.Unlock()
	}
	return hotshot.Decode(in.verifier.verifier, body)
}

// stepGossip feeds a message from a gossip topic to the state machine, and reports whether it is to be forwarded.
func (l *loop) stepGossip(in gossipInput) error {
	l.forwarded = false
	err := l.step(in.input)
	in.forwarded <- l.forwarded && err == nil
	return err
}

func (ex *executor) gossip(e hotshot.Gossip) {
	if ex.publish != nil {
		ex.publish(e.Topic, types.EncodeMessage(e.Message))
	}
}
