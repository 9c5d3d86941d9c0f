package p2p_test

import (
	"context"
	"encoding/binary"
	"errors"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// Anyone can connect, start the admission handshake and then send nothing. Such peers must not keep operators from
// being admitted.
func TestAdmissionIsNotBlockedBySilentPeers(t *testing.T) {
	w := newCluster(t, 2)
	b := w.start(t, 1, func(c *p2p.Config) { c.Limits.Handshake = time.Hour })
	stranger := w.newAttacker(t)
	stranger.connect(b)
	for range 40 {
		if _, err := stranger.stream(b, "hello").Write([]byte{1}); err != nil {
			t.Fatal(err)
		}
	}
	a := w.start(t, 0, nil)
	if err := a.SetPeers([]p2p.Peer{{Operator: operatorAddress(1), Socket: b.Socket()}}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "connected", func() bool { return a.Connected() == 1 })
}

// A partly received frame uses memory, but only counts toward the rate limit once it is complete. An operator may
// therefore only have two of them in each traffic class.
func TestBudgetLimitsPartialFrames(t *testing.T) {
	w := newCluster(t, 2)
	b := w.start(t, 0, func(c *p2p.Config) { c.Limits.Stall = time.Hour })
	a := w.newAttacker(t)
	a.listen(func(network.Stream) {})
	a.join(b, w, 1)
	var streams []network.Stream
	for range 8 {
		s := a.stream(b, "bulk")
		if _, err := s.Write([]byte{0, 16, 0, 0, 1}); err != nil {
			t.Fatal(err)
		}
		streams = append(streams, s)
	}
	given := make(chan bool, len(streams))
	for _, s := range streams {
		go func() {
			_, err := s.Read(make([]byte, 1))
			given <- errors.Is(err, network.ErrReset)
		}()
	}
	for range len(streams) - 2 {
		if !<-given {
			t.Fatal("a half frame waits beside many others")
		}
	}
}

// Validating an announcement costs pairings, and honest operators only relay valid ones.
func TestGossipDisconnectsPeerOnInvalidMessages(t *testing.T) {
	w := newCluster(t, 2)
	b := w.start(t, 0, func(c *p2p.Config) {
		c.Topics = []p2p.Topic{{Name: "evidence", MaxSize: 100,
			Validate: func(context.Context, types.Address, []byte) error { return errors.New("does not verify") }}}
	})
	a := w.newAttacker(t)
	a.listen(func(network.Stream) {})
	a.join(b, w, 1)
	s := a.stream(b, "gossip")
	for k := range byte(40) {
		frame := types.Writer{}
		frame.U8(types.WireVersion)
		frame.Var([]byte("evidence"))
		frame.Var([]byte{k})
		if _, err := s.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(frame.Bytes()))),
			frame.Bytes()...)); err != nil {
			break // The node has disconnected the peer, as expected.
		}
	}
	eventually(t, "cut", func() bool { return b.cuts(t, p2p.ReasonGossip) == 1 })
}
