package p2p

import (
	"context"
	"errors"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-multistream"

	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// writeBatch is the number of bytes of small frames that are combined into one write.
const writeBatch = 64 << 10

// writeFrames writes the queued frames of one class to a stream until the link ends.
func (n *Network) writeFrames(l *link, class Class) {
	optional := class >= classes
	// The stream for pieces opens early. Otherwise the nearest peers would get all of the pacer's first window, and the
	// probes to the others would miss that queue.
	if optional && class != ClassPiece && !l.awaitFrame(class) {
		return
	}
	began := time.Now()
	s, err := n.open(l.ctx, l.conn, protocolID(n.separator, class.String()))
	if optional && errors.Is(err, multistream.ErrNotSupported[protocol.ID]{}) {
		for l.awaitFrame(class) {
			n.metrics.dropped(class, ReasonOldPeer, len(l.queues[class].take(nil, writeBatch)))
		}
		return
	}
	if err == nil {
		l.noteRoundTrip(time.Since(began))
		err = n.drain(l, class, s)
		if l.ctx.Err() != nil {
			closeStream(s) // A graceful close delivers the written data if another connection took over.
		} else {
			reset(s)
		}
	}
	if err == nil || l.ctx.Err() != nil {
		return
	}
	if !isTimeout(err) {
		n.cfg.Log.Debug().Err(err).Stringer("operator", l.operator).Msg(
			"failed to send a message to another operator; closing the connection")
		n.closeLink(l)
		return
	}
	n.cut(l, ReasonSlowReader, err.Error(), false)
}

// awaitFrame waits until a frame of the class is queued. It returns false if the link ends first.
func (l *link) awaitFrame(class Class) bool {
	for q := l.queues[class]; q.len() == 0 && l.ctx.Err() == nil; {
		select {
		case <-q.wake:
		case <-l.ctx.Done():
		}
	}
	if l.ctx.Err() != nil {
		l.queues[class].signal() // The token may have been meant for the link that inherited the queue.
		return false
	}
	return true
}

// drain writes queued frames to a stream until the link ends or a write fails.
func (n *Network) drain(l *link, class Class, s network.Stream) error {
	q, limits := l.queues[class], n.cfg.Limits.forClass(class)
	var frames [][]byte
	var deadline time.Time
	buf := make([]byte, 0, 4096)
	w := n.urgentWriter(l, s)
	if class == ClassPiece {
		w = n.bulkWriter(l.ctx, l, capacity.Chain, s, func(waited time.Duration) error {
			deadline = deadline.Add(waited) // The peer is not to blame for this node's upload limit.
			return s.SetWriteDeadline(deadline)
		})
	}
	for l.awaitFrame(class) {
		frames = q.take(frames, writeBatch)
		size := 0
		buf = buf[:0]
		for _, body := range frames {
			size += frameHeader + len(body)
		}
		if timeLimit := limits.timeLimit(size); time.Until(deadline) < timeLimit {
			deadline = time.Now().Add(timeLimit + timeLimit/8) // The slack avoids a new timer for every frame.
			if err := s.SetWriteDeadline(deadline); err != nil {
				return err
			}
		}
		if err := writeFrames(w, buf, frames); err != nil {
			return err
		}
		n.metrics.out[class].add(len(frames), size)
		clear(frames)
	}
	return nil
}

// serveFrames reads the frames of one class from an admitted peer.
func (n *Network) serveFrames(_ context.Context, s network.Stream, class Class) {
	l := n.linkOf(s.Conn().RemotePeer())
	if l == nil {
		n.metrics.cut(ReasonNotMember)
		reset(s)
		return
	}
	leave := l.budgets[class].enter(func() { reset(s) })
	defer leave()
	err := n.readFrames(l, s, class)
	reset(s)
	// Handlers fail during shutdown, which is not the peer's fault.
	reason := reasonOf(err)
	if reason == "" || n.ctx.Err() != nil {
		return
	}
	if now := n.linkOf(l.id); reason == ReasonStalled && now != nil && now.conn != s.Conn() {
		abort(s.Conn()) // It has been replaced, and its successor must stay open.
		return
	}
	n.cut(l, reason, err.Error(), reason != ReasonStalled) // Congestion or a partition also stalls a frame.
}

func (n *Network) readFrames(l *link, s network.Stream, class Class) error {
	r := newFrameReader(s, n.cfg.Limits.forClass(class))
	for {
		body, err := r.next(n.cfg.Limits.of(class).frame)
		if err != nil {
			return err
		}
		n.metrics.in[class].add(1, frameHeader+len(body))
		if err := l.budgets[class].spend(n.ctx, frameHeader+len(body)); err != nil {
			return err
		}
		if err := n.deliverFrame(l, class, body); err != nil {
			return err
		}
	}
}

// deliverFrame passes a frame to the gossip layer or to the handler.
func (n *Network) deliverFrame(l *link, class Class, body []byte) error {
	if class == classGossip {
		return n.receiveAnnouncement(n.ctx, l, body)
	}
	if err := n.cfg.Handler(n.ctx, l.operator, class, body); err != nil {
		return offense(ReasonHandler, "%v", err)
	}
	return nil
}
