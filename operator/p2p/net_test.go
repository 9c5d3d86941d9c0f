package p2p_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/simnet"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// timeLimit ends a test that hangs. It is long, so that a busy machine does not cause failures.
const timeLimit = 2 * time.Minute

var domain = types.Domain{ChainID: 31337, AVS: types.Address{0xA5}}

// signer signs without slashing protection.
type signer struct {
	key    *bls.SecretKey
	domain types.Domain
}

func (s signer) Sign(m types.Statement) (types.Signature, error) {
	return s.key.Sign(s.domain.Digest(m)), nil
}

// cluster is a committee and its keys.
type cluster struct {
	keys  []*bls.SecretKey
	table *committee.Committee
	links *simnet.Network // If it is nil, the operators use real sockets.
}

func operatorAddress(i int) types.Address { return types.Address{0xE5, byte(i + 1)} }

func newCluster(t testing.TB, n int) *cluster {
	t.Helper()
	w := &cluster{}
	var members []committee.Member
	for i := range n {
		scalar := make([]byte, 32)
		scalar[31], scalar[30] = byte(i+1), 7
		key, err := bls.SecretKeyFromBytes(scalar)
		if err != nil {
			t.Fatal(err)
		}
		w.keys = append(w.keys, key)
		members = append(members, committee.Member{Operator: operatorAddress(i), Key: key.Public(), Weight: 1})
	}
	table, err := committee.New(0, types.Hash{1}, members)
	if err != nil {
		t.Fatal(err)
	}
	w.table = table
	return w
}

type frame struct {
	from  types.Address
	class p2p.Class
	body  []byte
}

// replica is a Network under test, with the frames that it has received.
type replica struct {
	*p2p.Network
	frames chan frame
	refuse func([]byte) error
	reg    *prometheus.Registry
	stop   func()
}

func identity(t testing.TB) crypto.PrivKey {
	t.Helper()
	key, _, err := crypto.GenerateEd25519Key(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// simulateCluster calls test in virtual time, with a cluster on simulated links. Tests with short timeouts use it.
func simulateCluster(t *testing.T, n int, test func(t *testing.T, w *cluster)) {
	t.Helper()
	simulate(t, func(t *testing.T, s *simulated) {
		w := newCluster(t, n)
		w.links = s.links
		test(t, w)
	})
}

// config returns the configuration of operator i, after applying change.
func (cl *cluster) config(t testing.TB, i int, change func(*p2p.Config)) (p2p.Config, *replica) {
	t.Helper()
	members := p2p.NewCommittees(domain, operatorAddress(i))
	members.Set(cl.table)
	n := &replica{frames: make(chan frame, 1<<14), reg: prometheus.NewRegistry()}
	cfg := p2p.Config{
		Listen: []string{"127.0.0.1:0"}, Identity: identity(t), Domain: domain, Operator: operatorAddress(i),
		Metrics: n.reg,
		Signer:  signer{cl.keys[i], domain}, Members: members,
		Handler: func(_ context.Context, from types.Address, class p2p.Class, body []byte) error {
			if n.refuse != nil {
				if err := n.refuse(body); err != nil {
					return err
				}
			}
			n.frames <- frame{from, class, body}
			return nil
		},
		Limits: p2p.Limits{Backoff: 20 * time.Millisecond, BackoffTo: 200 * time.Millisecond,
			Handshake: 5 * time.Second, Ban: time.Hour},
	}
	if cl.links != nil {
		host := cl.links.AddHost(1000)
		cfg.Listen, cfg.Simulation = []string{host.Addr().String() + ":9470"}, host
	}
	if change != nil {
		change(&cfg)
	}
	return cfg, n
}

// start runs operator i until the test ends or stop is called.
func (cl *cluster) start(t testing.TB, i int, change func(*p2p.Config)) *replica {
	t.Helper()
	cfg, n := cl.config(t, i, change)
	network, err := p2p.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	n.Network = network
	n.run(t)
	return n
}

func (r *replica) run(t testing.TB) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- r.Run(ctx) }()
	r.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("run: %v", err)
		}
	})
	t.Cleanup(r.stop)
}

// mesh starts n operators that know each other.
func mesh(t testing.TB, n int, change func(*p2p.Config)) (*cluster, []*replica) {
	t.Helper()
	w := newCluster(t, n)
	var nodes []*replica
	for i := range n {
		nodes = append(nodes, w.start(t, i, change))
	}
	introduce(t, nodes...)
	for _, a := range nodes {
		eventually(t, "all connected", func() bool { return a.Connected() == n-1 })
	}
	return w, nodes
}

// introduce gives the nodes each other's sockets. Node i is operator i.
func introduce(t testing.TB, nodes ...*replica) {
	t.Helper()
	var peers []p2p.Peer
	for i, n := range nodes {
		peers = append(peers, p2p.Peer{Operator: operatorAddress(i), Socket: n.Socket()})
	}
	for _, n := range nodes {
		if err := n.SetPeers(peers); err != nil {
			t.Fatal(err)
		}
	}
}

// eventually polls a condition that has no channel to wait on.
func eventually(t testing.TB, what string, ok func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeLimit)
	defer cancel()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for !ok() {
		select {
		case <-tick.C:
		case <-ctx.Done():
			t.Fatalf("not in time: %s", what)
		}
	}
}

func (r *replica) next(t testing.TB) frame {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeLimit)
	defer cancel()
	select {
	case f := <-r.frames:
		return f
	case <-ctx.Done():
		t.Fatal("no frame in time")
		return frame{}
	}
}

// cuts returns how often the node has disconnected a peer for the given reason.
func (r *replica) cuts(t testing.TB, reason p2p.Reason) float64 {
	t.Helper()
	return metric(t, r.reg, "espresso_p2p_cuts_total", string(reason))
}

func metric(t testing.TB, reg *prometheus.Registry, name, label string) (sum float64) {
	t.Helper()
	families, err := reg.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() != name {
			continue
		}
		for _, m := range f.GetMetric() {
			for _, l := range m.GetLabel() {
				if l.GetValue() == label {
					sum += m.GetCounter().GetValue()
				}
			}
		}
	}
	return sum
}

func TestFramesReachEveryPeerOnceAndIntact(t *testing.T) {
	_, nodes := mesh(t, 4, nil)
	sizes := []int{1, 100, 32 << 10, 32<<10 + 1, 64 << 10, 1 << 20, 3 << 20}
	for _, size := range sizes {
		body := make([]byte, size)
		if _, err := rand.Read(body); err != nil {
			t.Fatal(err)
		}
		for _, class := range []p2p.Class{p2p.ClassConsensus, p2p.ClassBulk} {
			if sent := nodes[0].Broadcast(class, body); sent != 3 {
				t.Fatalf("broadcast of %d bytes went to %d operators", size, sent)
			}
			for i, n := range nodes[1:] {
				f := n.next(t)
				if f.from != operatorAddress(0) || f.class != class || string(f.body) != string(body) {
					t.Fatalf("node %d got %d bytes of %s from %s", i+1, len(f.body), f.class, f.from)
				}
			}
		}
	}
	for i, n := range nodes {
		if extra := len(n.frames); extra != 0 {
			t.Errorf("node %d has %d more frames", i, extra)
		}
	}
}

func TestFramesOfOneClassKeepTheirOrder(t *testing.T) {
	_, nodes := mesh(t, 2, nil)
	const count = 2000
	for i := range count {
		if !nodes[0].Send(operatorAddress(1), p2p.ClassConsensus, fmt.Appendf(nil, "vote %d", i)) {
			t.Fatalf("frame %d not queued", i)
		}
	}
	for i := range count {
		if f := nodes[1].next(t); string(f.body) != fmt.Sprintf("vote %d", i) {
			t.Fatalf("frame %d is %q", i, f.body)
		}
	}
}

func TestDialLearnsMissingPeerID(t *testing.T) {
	w := newCluster(t, 2)
	a, b := w.start(t, 0, nil), w.start(t, 1, nil)
	socket := b.Socket()
	bare := socket[:strings.Index(socket, "/p2p/")]
	port := bare[strings.LastIndex(bare, "/")+1:]
	for _, s := range []string{bare, "127.0.0.1:" + port, "localhost:" + port} {
		if err := a.SetPeers([]p2p.Peer{{Operator: operatorAddress(1), Socket: s}}); err != nil {
			t.Fatal(err)
		}
		eventually(t, "connected over "+s, func() bool { return a.Connected() == 1 && b.Connected() == 1 })
		if err := a.SetPeers(nil); err != nil {
			t.Fatal(err)
		}
		eventually(t, "cut", func() bool { return a.Connected() == 0 && b.Connected() == 0 })
	}
}

func TestParseSocketExplainsInvalidInput(t *testing.T) {
	for socket, want := range map[string]string{
		"":                          "want host:port",
		"example.org":               "want host:port",
		"example.org:port":          "not a number",
		"example.org:70000":         "not a number",
		"/ip4/1.2.3.4/udp/1":        "not a TCP address",
		"/ip4/1.2.3.4/tcp/1/ws":     "not a TCP address",
		"/ip4/300.1.1.1/tcp/1":      "socket",
		"/ip4/1.2.3.4/tcp/1/p2p/xx": "socket",
		strings.Repeat("x", 300):    "limit 256",
	} {
		if _, err := p2p.ParseSocket(socket); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("ParseSocket(%q) = %v, want %q in it", socket, err, want)
		}
	}
}

func TestDialReconnectsToRestartedPeer(t *testing.T) {
	w := newCluster(t, 2)
	key := identity(t)
	fixed := func(c *p2p.Config) { c.Identity = key }
	a, b := w.start(t, 0, nil), w.start(t, 1, fixed)
	introduce(t, a, b)
	eventually(t, "connected", func() bool { return a.Connected() == 1 && b.Connected() == 1 })
	socket := b.Socket()
	for round := range 3 {
		b.stop()
		eventually(t, "loss noticed", func() bool { return a.Connected() == 0 })
		b = w.start(t, 1, func(c *p2p.Config) { c.Identity, c.Listen = key, []string{socket} })
		eventually(t, "connected again", func() bool { return a.Connected() == 1 && b.Connected() == 1 })
		a.Broadcast(p2p.ClassConsensus, []byte{byte(round + 1)})
		if f := b.next(t); f.body[0] != byte(round+1) {
			t.Fatalf("round %d: got %v", round, f.body)
		}
	}
}

// A handler that fails because its own node is stopping must not get the peer penalized.
func TestRunPenalizesNoPeerDuringShutdown(t *testing.T) {
	waiting := make(chan struct{})
	_, nodes := mesh(t, 2, func(c *p2p.Config) {
		c.Handler = func(ctx context.Context, _ types.Address, _ p2p.Class, _ []byte) error {
			close(waiting)
			<-ctx.Done()
			return ctx.Err()
		}
	})
	nodes[0].Broadcast(p2p.ClassConsensus, []byte("vote"))
	<-waiting
	nodes[1].stop()
	if cuts := nodes[1].cuts(t, p2p.ReasonHandler); cuts != 0 {
		t.Fatalf("%v operators cut", cuts)
	}
}

// An operator that connects under a second libp2p identity may have a stolen key or a new machine. The first identity
// must lose no frames, however many others connect.
func TestAdmitKeepsFirstIdentityConnected(t *testing.T) {
	w := newCluster(t, 2)
	a := w.start(t, 1, nil)
	other := func() *replica { // Uses operator 0's key with a new network identity, and dials once.
		n := w.start(t, 0, func(c *p2p.Config) { c.Limits.Backoff = time.Hour })
		if err := n.SetPeers([]p2p.Peer{{Operator: operatorAddress(1), Socket: a.Socket()}}); err != nil {
			t.Fatal(err)
		}
		eventually(t, "the newest identity is shown", func() bool {
			p := a.Peers()
			return len(p) == 1 && p[0].ID == n.ID() && n.Connected() == 1 // The dialer finishes the handshake last.
		})
		return n
	}
	first := other()
	var newest *replica
	for round := range byte(3) {
		newest = other()
		if !a.Send(operatorAddress(0), p2p.ClassConsensus, []byte{round}) {
			t.Fatal("not sent")
		}
		for _, to := range []*replica{first, newest} {
			if f := to.next(t); f.body[0] != round {
				t.Fatalf("round %d: got %v", round, f.body)
			}
			if to.Broadcast(p2p.ClassConsensus, []byte{10 + round}) != 1 {
				t.Fatalf("round %d: no answer was sent", round)
			}
			if f := a.next(t); f.from != operatorAddress(0) || f.body[0] != 10+round {
				t.Fatalf("round %d: got %+v", round, f)
			}
		}
	}
	eventually(t, "those between the first and the newest are cut", func() bool {
		return a.cuts(t, p2p.ReasonReplaced) == 2
	})
	newest.stop()
	eventually(t, "only the first is left", func() bool { return a.Peers()[0].ID == first.ID() })
	first.stop()
	eventually(t, "nobody is left", func() bool { return a.Connected() == 0 })
}
