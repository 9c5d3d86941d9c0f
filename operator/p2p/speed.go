package p2p

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
)

// A visitor measures its upload speed with this protocol. After the operator's OK, the visitor sends chunks, and the
// operator confirms each with one byte. There is no such test for downloads, because any stranger could then fill an
// operator's uplink.
const (
	speedName  = "speed"
	speedChunk = 16 << 10
	// A measurement ends after speedTime, or once all operators together have received speedLoad bytes. In both cases,
	// TCP's slow start on a 50 Mbit/s link ends within the first half, which is not counted.
	speedTime = 4 * time.Second
	speedLoad = 20 << 20
)

func (n *Network) serveSpeed() func(context.Context, network.Stream) {
	limiter := n.newVisitLimiter()
	return func(_ context.Context, s network.Stream) {
		status := byte(statusOK)
		if !limiter.Allow() {
			status = statusBusy
		}
		err := errors.Join(s.SetDeadline(time.Now().Add(reachTimeout)), writeResponse(s, status, nil))
		chunk := make([]byte, speedChunk)
		for left := speedLoad; left > 0 && err == nil && status == statusOK; left -= speedChunk {
			if _, err = io.ReadFull(s, chunk); err == nil {
				_, err = s.Write([]byte{1})
			}
		}
		closeStream(s) // The visitor ends a measurement with a reset, so an error is expected.
	}
}

// Bandwidth returns this machine's speeds in bytes per second. It measures up by sending to all the operators at once
// for a few seconds. Above 100 Mbit/s, the result is too low. Down is always a lower bound, and 0 if it is unknown. If
// the error is ErrOlder, the operators run version 0.4.0 or older, and up is such a lower bound too.
func (v *Visitor) Bandwidth(ctx context.Context, to []Peer) (up, down float64, err error) {
	if len(to) == 0 {
		return 0, 0, ErrNoPeer
	}
	up, err = v.measureUpload(ctx, to)
	// The operator does not dial an empty socket. A slow link times out, and then has no lower bound.
	bounds, _ := v.visit(ctx, to[0], "", reachLoad)
	if errors.Is(err, ErrOlder) {
		up = bounds.Up
	}
	return up, bounds.Down, err
}

func (v *Visitor) measureUpload(ctx context.Context, to []Peer) (float64, error) {
	streams, errs := make([]network.Stream, len(to)), make([]error, len(to))
	var all sync.WaitGroup
	for i, p := range to {
		all.Go(func() { streams[i], errs[i] = v.openSpeed(ctx, p) })
	}
	all.Wait()
	if streams = slices.DeleteFunc(streams, func(s network.Stream) bool { return s == nil }); len(streams) == 0 {
		return 0, errors.Join(errs...)
	}
	sending, cancel := context.WithTimeout(ctx, speedTime)
	defer cancel()
	m := &uploadMeter{began: time.Now(), done: cancel}
	for _, s := range streams {
		// Closing the connection also discards the chunks that are still queued. The error does not matter.
		context.AfterFunc(sending, func() { _ = s.Conn().Close() })
		all.Go(func() { m.count(s) })
		all.Go(func() {
			for chunk := make([]byte, speedChunk); sending.Err() == nil; {
				if _, err := s.Write(chunk); err != nil {
					return
				}
			}
		})
	}
	all.Wait()
	took := min(speedTime, time.Since(m.began))
	if len(m.arrivals) >= speedLoad/speedChunk {
		took = m.arrivals[len(m.arrivals)-1]
	} else if took < speedTime/2 {
		return 0, errors.New("the connections were closed during the measurement")
	}
	early, _ := slices.BinarySearch(m.arrivals, took/2)
	return perSecond((len(m.arrivals)-early)*speedChunk, took/2), nil
}

// openSpeed returns a stream on which an operator accepts chunks. It times out early enough for a measurement to end
// before the other operators close their unauthenticated connections.
func (v *Visitor) openSpeed(ctx context.Context, to Peer) (network.Stream, error) {
	ctx, cancel := context.WithTimeout(ctx, reachDial)
	defer cancel()
	id, err := v.connect(ctx, to)
	if err != nil {
		return nil, err
	}
	s, err := v.open(ctx, id, speedName)
	if err == nil {
		_, err = readResponse(s, maxText)
	}
	if err == nil {
		err = s.SetDeadline(time.Now().Add(reachDial + speedTime))
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("operator %s: %w", to.Operator, err), v.host.Network().ClosePeer(id))
	}
	return s, nil
}

// uploadMeter records when the chunks of a measurement were confirmed.
type uploadMeter struct {
	began time.Time
	done  func() // Called once speedLoad bytes are confirmed.

	mu       sync.Mutex // Guards arrivals.
	arrivals []time.Duration
}

// count reads confirmations until the stream fails.
func (m *uploadMeter) count(s io.Reader) {
	for {
		if _, err := io.ReadFull(s, make([]byte, 1)); err != nil {
			return
		}
		m.mu.Lock()
		m.arrivals = append(m.arrivals, time.Since(m.began))
		full := len(m.arrivals) >= speedLoad/speedChunk
		m.mu.Unlock()
		if full {
			m.done()
			return
		}
	}
}
