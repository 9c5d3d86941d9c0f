package p2p_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// attacker is a bare libp2p host that speaks the protocol by hand.
type attacker struct {
	host.Host
	t *testing.T
}

func (cl *cluster) newAttacker(t *testing.T) *attacker {
	t.Helper()
	var simulation p2p.Simulation
	if cl.links != nil {
		simulation = cl.links.AddHost(1000)
	}
	h, err := p2p.NewBareHost(simulation)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := h.Close(); err != nil {
			t.Error(err)
		}
	})
	return &attacker{h, t}
}

func (a *attacker) connect(n *replica) {
	a.t.Helper()
	info, err := peer.AddrInfoFromString(n.Socket())
	if err != nil {
		a.t.Fatal(err)
	}
	if err := a.Connect(a.t.Context(), *info); err != nil {
		a.t.Fatal(err)
	}
}

// listen handles the streams that the node opens. The node drops a peer that does not accept them.
func (a *attacker) listen(handle func(network.Stream)) {
	for _, name := range []string{"consensus", "bulk", "gossip"} {
		a.SetStreamHandler(p2p.ProtocolID(domain, name), handle)
	}
}

// stream opens a stream to the node for the named protocol.
func (a *attacker) stream(n *replica, name string) network.Stream {
	a.t.Helper()
	s, err := a.open(n, name)
	if err != nil {
		a.t.Fatal(err)
	}
	return s
}

// open is like stream, but returns an error, because the node may reset the stream before negotiation finishes.
func (a *attacker) open(n *replica, name string) (network.Stream, error) {
	id, err := peer.Decode(n.ID())
	if err != nil {
		return nil, err
	}
	s, err := a.NewStream(a.t.Context(), id, p2p.ProtocolID(domain, name))
	if err != nil {
		return nil, err
	}
	return s, s.SetDeadline(time.Now().Add(20 * time.Second))
}

// handshake authenticates with the proof that prove returns for the listener's challenge, and reports whether the node
// accepted it.
func (a *attacker) handshake(n *replica, prove func(challenge types.Hash) []byte) (admitted bool) {
	a.t.Helper()
	return a.handshakeOn(a.stream(n, "hello"), prove)
}

func (a *attacker) handshakeOn(s network.Stream, prove func(challenge types.Hash) []byte) (admitted bool) {
	a.t.Helper()
	defer s.Close()
	if _, err := s.Write(make([]byte, p2p.ChallengeBytes)); err != nil {
		return false
	}
	answer := make([]byte, p2p.ChallengeBytes+p2p.ProofBytes)
	if _, err := io.ReadFull(s, answer); err != nil {
		return false
	}
	if _, err := s.Write(prove(types.Hash(answer[:p2p.ChallengeBytes]))); err != nil {
		return false
	}
	verdict := make([]byte, 1)
	if _, err := io.ReadFull(s, verdict); err != nil {
		return false
	}
	return verdict[0] == 1
}

func soon() uint64 { return uint64(time.Now().Add(time.Minute).Unix()) }

// honest returns a function that signs a valid handshake proof with operator i's key, for the attacker's own network
// identity.
func (a *attacker) honest(w *cluster, i int) func(types.Hash) []byte {
	return func(challenge types.Hash) []byte {
		b, err := p2p.Prove(signer{w.keys[i], domain}, a.ID(), operatorAddress(i), soon(), challenge)
		if err != nil {
			a.t.Fatal(err)
		}
		return b
	}
}

// join connects to the node and authenticates as operator i.
func (a *attacker) join(n *replica, w *cluster, i int) {
	a.t.Helper()
	a.connect(n)
	if !a.handshake(n, a.honest(w, i)) {
		a.t.Fatal("an honest proof was refused")
	}
	eventually(a.t, "joined", func() bool {
		for _, p := range n.Peers() {
			if p.Operator == operatorAddress(i) && p.Connected {
				return true
			}
		}
		return false
	})
}

func TestAdmissionRequiresFreshProofOfOwnIdentity(t *testing.T) {
	w := newCluster(t, 3)
	n := w.start(t, 0, nil)
	victim := w.newAttacker(t) // A second peer, whose admission proofs the attacker can observe.
	by := func(key int, id peer.ID, index int, expiry uint64, d types.Domain) func(types.Hash) []byte {
		return func(challenge types.Hash) []byte {
			b, err := p2p.Prove(signer{w.keys[key], d}, id, operatorAddress(index), expiry, challenge)
			if err != nil {
				t.Fatal(err)
			}
			return b
		}
	}
	a := w.newAttacker(t)
	a.connect(n)
	recorded := by(1, a.ID(), 1, soon(), domain)(types.Hash{1})
	for name, c := range map[string]struct {
		prove  func(types.Hash) []byte
		reason p2p.Reason
	}{
		"another member's key": {by(1, a.ID(), 2, soon(), domain), p2p.ReasonNotMember},
		"no such member":       {by(1, a.ID(), 3, soon(), domain), p2p.ReasonNotMember},
		"this node's own key":  {by(0, a.ID(), 0, soon(), domain), p2p.ReasonNotMember},
		"another chain": {by(1, a.ID(), 1, soon(), types.Domain{ChainID: 1, AVS: domain.AVS}),
			p2p.ReasonNotMember},
		"relayed from a victim": {by(1, victim.ID(), 1, soon(), domain), p2p.ReasonNotMember},
		"replayed challenge":    {func(types.Hash) []byte { return recorded }, p2p.ReasonNotMember},
		"expired": {by(1, a.ID(), 1, uint64(time.Now().Add(-time.Hour).Unix()), domain),
			p2p.ReasonExpired},
		"valid for ever": {by(1, a.ID(), 1, uint64(time.Now().Add(48*time.Hour).Unix()), domain),
			p2p.ReasonExpired},
		"garbage": {func(types.Hash) []byte { return bytes.Repeat([]byte{7}, p2p.ProofBytes) },
			p2p.ReasonHello},
		"signature off the curve": {func(h types.Hash) []byte {
			b := by(1, a.ID(), 1, soon(), domain)(h)
			b[len(b)-1] ^= 1
			return b
		}, p2p.ReasonNotMember},
		"signature of zero (no key)": {func(h types.Hash) []byte {
			b := by(1, a.ID(), 1, soon(), domain)(h)
			clear(b[len(b)-64:])
			return b
		}, p2p.ReasonNotMember},
	} {
		before := n.cuts(t, c.reason)
		if a.handshake(n, c.prove) {
			t.Errorf("%s: admitted", name)
		}
		eventually(t, name+" counted", func() bool { return n.cuts(t, c.reason) > before })
	}
	if n.Connected() != 0 {
		t.Error("somebody is connected")
	}
	if !a.handshake(n, a.honest(w, 1)) {
		t.Error("the honest proof was refused: the cases above prove nothing")
	}
}

func TestAdmissionDisconnectsPeerWithoutProof(t *testing.T) {
	simulateCluster(t, 2, func(t *testing.T, w *cluster) {
		n := w.start(t, 0, nil)
		a := w.newAttacker(t)
		a.connect(n)
		for _, name := range []string{"consensus", "bulk"} {
			s, err := a.open(n, name)
			if errors.Is(err, network.ErrReset) {
				continue
			} else if err != nil {
				t.Fatal(err)
			}
			_, err = s.Write([]byte{0, 0, 0, 1, 1})
			_, rerr := s.Read(make([]byte, 1))
			if err == nil && rerr == nil {
				t.Errorf("%s answered a stranger", name)
			}
		}
		eventually(t, "stranger cut", func() bool { return len(a.Network().Peers()) == 0 })
		if n.cuts(t, p2p.ReasonNoHello) == 0 || n.cuts(t, p2p.ReasonNotMember) == 0 {
			t.Error("no reason counted")
		}
		if len(n.frames) != 0 {
			t.Error("a stranger's frame was handled")
		}
	})
}

func TestNetworkSurvivesGarbageOnEveryProtocol(t *testing.T) {
	w, nodes := mesh(t, 2, func(c *p2p.Config) {
		c.Limits.Stall, c.Limits.Ban = stall, time.Nanosecond
		c.Topics = []p2p.Topic{{Name: "evidence", MaxSize: 100,
			Validate: func(context.Context, types.Address, []byte) error { return errors.New("no") }}}
	})
	random := rand.NewChaCha8([32]byte{1})
	a := w.newAttacker(t)
	for range 30 {
		for _, name := range []string{"hello", "consensus", "bulk", "gossip"} {
			a.connect(nodes[0])
			a.garbage(nodes[0], p2p.ProtocolID(domain, name), random)
		}
		a.garbage(nodes[0], "/ipfs/id/1.0.0", random)
	}
	_ = w
	eventually(t, "connected", func() bool { return nodes[0].Connected() == 1 && nodes[1].Connected() == 1 })
	nodes[1].Broadcast(p2p.ClassConsensus, []byte("still here"))
	for {
		if f := nodes[0].next(t); string(f.body) == "still here" {
			return
		}
	}
}

func (a *attacker) garbage(n *replica, id protocol.ID, random *rand.ChaCha8) {
	a.t.Helper()
	to, err := peer.Decode(n.ID())
	if err != nil {
		a.t.Fatal(err)
	}
	s, err := a.NewStream(a.t.Context(), to, id)
	if err != nil {
		return // The peer was already disconnected, or the protocol is not served.
	}
	b := make([]byte, 1+random.Uint64()%4096)
	if _, err := random.Read(b); err != nil {
		a.t.Fatal(err)
	}
	if _, err := s.Write(b); err != nil {
		return
	}
	if err := s.Reset(); err != nil {
		return
	}
}

// stall is how long a peer may pause in the middle of a frame in these tests.
const stall = 2 * time.Second

// offenses lists ways to misbehave on a stream, each with the expected disconnect reason.
var offenses = map[string]struct {
	send   func(network.Stream) error
	reason p2p.Reason
}{
	"oversize":                 {sends(frameHeader(1<<20 + 1)), p2p.ReasonOversize},
	"empty":                    {sends(frameHeader(0)), p2p.ReasonEmpty},
	"refused by the handler":   {sends(append(frameHeader(3), "bad"...)), p2p.ReasonHandler},
	"slow loris in the header": {sends([]byte{0, 0}), p2p.ReasonStalled},
	"slow loris in the body":   {sends(append(frameHeader(1000), 1, 2, 3)), p2p.ReasonStalled},
	"flood": {func(s network.Stream) error {
		frames := bytes.Repeat(append(frameHeader(1), 7), 1000) // Single writes can be too slow for a flood.
		for {
			if _, err := s.Write(frames); err != nil {
				return nil // The node has disconnected the peer, as expected.
			}
		}
	}, p2p.ReasonFlood},
}

func frameHeader(n uint32) []byte { return binary.BigEndian.AppendUint32(nil, n) }

func sends(b []byte) func(network.Stream) error {
	return func(s network.Stream) error { _, err := s.Write(b); return err }
}

func TestNetworkDisconnectsAndBansOffenders(t *testing.T) {
	for name, c := range offenses {
		t.Run(name, func(t *testing.T) {
			simulateCluster(t, 3, func(t *testing.T, w *cluster) {
				n := w.startWithLowLimits(t, 0)
				honest := w.start(t, 2, nil)
				if err := honest.SetPeers([]p2p.Peer{{Operator: operatorAddress(0), Socket: n.Socket()}}); err != nil {
					t.Fatal(err)
				}
				a := w.newAttacker(t)
				a.listen(func(s network.Stream) {
					if _, err := io.Copy(io.Discard, s); err != nil {
						return // The node has disconnected the peer.
					}
				})
				a.join(n, w, 1)
				eventually(t, "honest connected", func() bool { return n.Connected() == 2 && honest.Connected() == 1 })
				done := make(chan error, 1)
				s := a.stream(n, "consensus")
				go func() { done <- c.send(s) }()
				honest.Broadcast(p2p.ClassConsensus, []byte("vote"))
				eventually(t, "cut for "+string(c.reason), func() bool { return n.cuts(t, c.reason) == 1 })
				if err := <-done; err != nil {
					t.Errorf("send: %v", err)
				}
				eventually(t, "vote handled", func() bool { return n.drainFor("vote") })
				if n.Connected() != 1 {
					t.Errorf("%d connected, want the honest one", n.Connected())
				}
				if c.reason == p2p.ReasonStalled {
					eventually(t, "admitted again", func() bool { return a.again(n, w, 1) })
					if n.cuts(t, p2p.ReasonBanned) > 0 {
						t.Error("a slow peer was banned")
					}
					return
				}
				eventually(t, "ban counted", func() bool {
					if a.again(n, w, 1) {
						t.Fatal("admitted again at once")
					}
					return n.cuts(t, p2p.ReasonBanned) > 0
				})
			})
		})
	}
}

// startWithLowLimits starts a node with low limits, whose handler rejects the frame "bad".
func (cl *cluster) startWithLowLimits(t *testing.T, i int) *replica {
	t.Helper()
	cfg, n := cl.config(t, i, func(c *p2p.Config) {
		c.Limits.Frame, c.Limits.FrameRate = [3]int{1 << 20, 1 << 20}, [3]int{100, 100}
		c.Limits.Stall, c.Limits.Throttle = stall, 300*time.Millisecond
	})
	n.refuse = func(b []byte) error {
		if string(b) == "bad" {
			return errors.New("does not decode")
		}
		return nil
	}
	built, err := p2p.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	n.Network = built
	n.run(t)
	return n
}

// again tries to connect and authenticate once more. A connection that is being closed counts as a failure.
func (a *attacker) again(n *replica, w *cluster, i int) bool {
	a.t.Helper()
	info, err := peer.AddrInfoFromString(n.Socket())
	if err != nil {
		a.t.Fatal(err)
	}
	if err := a.Connect(a.t.Context(), *info); err != nil {
		return false
	}
	s, err := a.NewStream(a.t.Context(), info.ID, p2p.ProtocolID(domain, "hello"))
	if err != nil {
		return false
	}
	return a.handshakeOn(s, a.honest(w, i))
}

// drainFor reports whether a frame with the given body has arrived.
func (r *replica) drainFor(body string) bool {
	for len(r.frames) > 0 {
		if f := <-r.frames; string(f.body) == body {
			return true
		}
	}
	return false
}

func TestNetworkDisconnectsSlowReaderWithoutBlocking(t *testing.T) {
	w := newCluster(t, 3)
	n := w.start(t, 0, func(c *p2p.Config) {
		c.Limits.Queue, c.Limits.Bytes, c.Limits.Stall, c.Limits.MinSpeed = [3]int{16, 16}, [3]int{1 << 20, 1 << 20},
			stall, 1<<30
	})
	honest := w.start(t, 2, nil)
	if err := honest.SetPeers([]p2p.Peer{{Operator: operatorAddress(0), Socket: n.Socket()}}); err != nil {
		t.Fatal(err)
	}
	a := w.newAttacker(t)
	hold := make(chan struct{})
	t.Cleanup(func() { close(hold) })
	a.listen(func(network.Stream) { <-hold }) // Accept the streams, but never read.
	a.join(n, w, 1)
	eventually(t, "honest connected", func() bool { return n.Connected() == 2 })
	body := make([]byte, 256<<10)
	eventually(t, "slow reader cut", func() bool {
		n.Send(operatorAddress(1), p2p.ClassBulk, body)
		n.Send(operatorAddress(2), p2p.ClassConsensus, []byte("vote"))
		return n.cuts(t, p2p.ReasonSlowReader) == 1
	})
	if metric(t, n.reg, "espresso_p2p_dropped_frames_total", string(p2p.ReasonQueueFull)) == 0 {
		t.Error("nothing was dropped: the queue is not bounded")
	}
	if f := honest.next(t); string(f.body) != "vote" {
		t.Errorf("honest peer got %q", f.body)
	}
}
