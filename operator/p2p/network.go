package p2p

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/relay"
	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// Network is a node's connection to the other operators. New starts listening, and Run serves until its context ends.
type Network struct {
	cfg        Config
	separator  types.Hash // The EIP-712 separator of cfg.Domain.
	host       host.Host
	metrics    *metrics
	gossip     *gossip
	gossipsub  *gossipsub    // Nil unless Config.Gossip is set.
	proofSlots chan struct{} // Limits the concurrent signing and verification for handshakes.
	idle       idleStreams
	offers     chan struct{} // Limits the streams that this node keeps open for reuse.
	created    time.Time
	pacer      pacer
	clientTurn chan struct{} // Held by the ClientWriter that waits for the pacer.
	uplink     atomic.Int64  // See Uplink.
	carried    atomic.Int64  // See Carried.
	probed     atomic.Int64  // The queueing delay that the latest probes show, in nanoseconds.

	started chan struct{}   // Closed once ctx and group are set.
	ctx     context.Context //nolint:containedctx // Run's context. libp2p calls stream handlers without one.
	group   *errgroup.Group // The group that Run waits for.

	mu        sync.Mutex // Guards the fields below.
	closing   bool       // Once it is set, no new goroutine may start in group.
	targets   map[types.Address]*target
	links     map[peer.ID]*link
	operators map[types.Address]*link
	bans      map[types.Address]time.Time
	clients   map[peer.ID]*client // The connected peers that are not operators.
	clocks    map[types.Address]clockReading
	outage    outage

	known         map[types.Address]Peer // All admitted operators. Only those that are kept connected have a target.
	hasGuests     bool                   // Set if known has an operator with PeeringGuest.
	linkedTargets int                    // The number of targets that are connected.
	demands       map[types.Address]*demand
	demanding     int // The number of demands that are still dialing.

	carrier      *relay.Relay
	clockWarning rate.Sometimes
	registered   registeredSocket
}

// New returns a Network that listens on cfg.Listen. It serves nothing until Run is called.
func New(cfg Config) (*Network, error) {
	cfg.Limits = cfg.Limits.withDefaults()
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if err := cfg.validate(); err != nil {
		return nil, fmt.Errorf("p2p configuration: %w", err)
	}
	cfg.interceptMessages()
	m, err := newMetrics(cfg.Metrics)
	if err != nil {
		return nil, err
	}
	h, err := newHost(&cfg)
	if err != nil {
		return nil, err
	}
	n := &Network{
		cfg: cfg, separator: cfg.Domain.Separator(), host: h, metrics: m, gossip: newGossip(cfg.Topics),
		proofSlots: make(chan struct{}, 16), offers: make(chan struct{}, maxIdle), started: make(chan struct{}),
		targets: map[types.Address]*target{}, links: map[peer.ID]*link{}, operators: map[types.Address]*link{},
		bans: map[types.Address]time.Time{}, clients: map[peer.ID]*client{},
		clocks: map[types.Address]clockReading{}, clockWarning: rate.Sometimes{Interval: time.Minute},
		registered: registeredSocket{changed: make(chan struct{}, 1)}, created: time.Now(),
		clientTurn: make(chan struct{}, 1), demands: map[types.Address]*demand{},
	}
	n.uplink.Store(int64(cfg.Uplink))
	n.pacer.setRate(capacity.Paced * float64(cfg.Uplink))
	err = errors.Join(registerClock(cfg.Metrics, n.ClockOffset), registerUplink(cfg.Metrics, n.Uplink),
		n.registerReachable())
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	n.serveGossipsub()
	h.Network().Notify(&network.NotifyBundle{ConnectedF: n.connected, DisconnectedF: n.disconnected})
	n.handle("hello", n.serveHello)
	n.handle(reachName, n.serveReach())
	n.handle(speedName, n.serveSpeed())
	n.handle(timingName, n.serveTiming)
	n.Handle(protoProbe, n.serveProbe)
	for c := range Class(allClasses) {
		n.handle(c.String(), func(ctx context.Context, s network.Stream) { n.serveFrames(ctx, s, c) })
	}
	if err := n.serveCircuits(); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return n, nil
}

// Run connects to the peers and serves them until ctx ends. It returns after all handlers have returned, and must only
// be called once.
func (n *Network) Run(ctx context.Context) error {
	n.group, n.ctx = errgroup.WithContext(ctx)
	n.mu.Lock()
	for _, t := range n.targets {
		n.startDialing(t)
	}
	close(n.started)
	n.mu.Unlock()
	n.group.Go(func() error { n.watchRegistered(n.ctx); return nil })
	n.group.Go(func() error { n.watchLinks(n.ctx); return nil })
	if n.gossipsub != nil {
		n.group.Go(func() error { n.gossipsub.run(n.ctx); return nil })
	}
	if n.cfg.PortMapping && n.cfg.Simulation == nil {
		n.group.Go(func() error { n.keepPortMapped(n.ctx); return nil })
	}
	if n.cfg.Uplink == 0 {
		n.group.Go(func() error { n.estimateUplink(n.ctx); return nil })
	}
	n.group.Go(func() error {
		<-n.ctx.Done()
		n.mu.Lock()
		n.closing = true
		n.mu.Unlock()
		return n.Close()
	})
	return n.group.Wait()
}

// isRunning reports whether goroutines may start in group. The caller must hold mu.
func (n *Network) isRunning() bool {
	select {
	case <-n.started:
		return !n.closing
	default:
		return false
	}
}

// Close closes all connections. Run calls it, so it is only needed for a Network that was never run.
func (n *Network) Close() error {
	if n.carrier != nil {
		if err := n.carrier.Close(); err != nil {
			return fmt.Errorf("close circuits: %w", err)
		}
	}
	if err := n.host.Close(); err != nil {
		return fmt.Errorf("close network: %w", err)
	}
	return nil
}

// ID returns the node's libp2p peer ID.
func (n *Network) ID() string { return n.host.ID().String() }

// Socket returns the node's address and peer ID, in the format of the stake table, or "" if it does not listen.
func (n *Network) Socket() string {
	for _, a := range n.host.Addrs() {
		return Socket{a, n.host.ID()}.String()
	}
	return ""
}

// Send queues a frame for one operator without blocking, and reports whether it was queued. The caller must not modify
// body afterward.
func (n *Network) Send(to types.Address, class Class, body []byte) bool {
	n.mu.Lock()
	l := n.operators[to]
	n.mu.Unlock()
	if l == nil {
		n.metrics.dropped(class, ReasonNoPeer, 1)
		return false
	}
	return n.push(l, class, body)
}

// SendOnce is like Send, but adds nothing while an identical frame is queued. Retransmissions then do not pile up on a
// link that is too slow for them.
func (n *Network) SendOnce(to types.Address, class Class, body []byte) bool {
	n.mu.Lock()
	l := n.operators[to]
	n.mu.Unlock()
	return l != nil && l.queues[class].contains(body) || n.Send(to, class, body)
}

// SendAll queues the same frame for several operators, without copying it or blocking. It returns the number of
// operators for which it was queued.
func (n *Network) SendAll(to []types.Address, class Class, body []byte) int {
	n.mu.Lock()
	links := make([]*link, 0, len(to))
	for _, a := range to {
		if l := n.operators[a]; l != nil {
			links = append(links, l)
		}
	}
	n.mu.Unlock()
	if missing := len(to) - len(links); missing > 0 {
		n.metrics.dropped(class, ReasonNoPeer, missing)
	}
	sent := 0
	for _, l := range links {
		if n.push(l, class, body) {
			sent++
		}
	}
	return sent
}

// Broadcast queues the same frame for every connected operator, without copying it or blocking. It returns the number
// of operators for which it was queued.
func (n *Network) Broadcast(class Class, body []byte) int {
	n.mu.Lock()
	all := slices.Collect(maps.Values(n.operators))
	n.mu.Unlock()
	sent := 0
	for _, l := range all {
		if n.push(l, class, body) {
			sent++
		}
	}
	return sent
}

// push queues a frame for each identity under which an operator is connected.
func (n *Network) push(l *link, class Class, body []byte) bool {
	if first := l.older.Load(); first != nil {
		n.pushTo(first, class, body)
	}
	return n.pushTo(l, class, body)
}

func (n *Network) pushTo(l *link, class Class, body []byte) bool {
	if len(body) == 0 || len(body) > n.cfg.Limits.of(class).frame {
		n.metrics.dropped(class, ReasonOversize, 1)
		return false
	}
	if dropped := l.queues[class].push(body); dropped > 0 {
		n.metrics.dropped(class, ReasonQueueFull, dropped)
	}
	return true
}

// Cut disconnects a malicious or faulty operator, and bans it for Limits.Ban. The reason is used as a metric label, so
// it must be a constant.
func (n *Network) Cut(operator types.Address, reason Reason, detail string) {
	n.mu.Lock()
	l := n.operators[operator]
	n.mu.Unlock()
	if l == nil {
		return
	}
	if first := l.older.Load(); first != nil {
		n.cut(first, reason, detail, true)
	}
	n.cut(l, reason, detail, true)
}

// Status describes the connection to one operator.
type Status struct {
	Operator  types.Address `json:"operator"`
	Name      string        `json:"name,omitempty"`   // The self-reported name, while it is connected.
	Socket    string        `json:"socket,omitempty"` // The socket from the stake table.
	ID        string        `json:"id,omitempty"`
	Connected bool          `json:"connected"`
	Inbound   bool          `json:"inbound"`           // Whether the peer dialed this node.
	Circuit   bool          `json:"circuit,omitempty"` // Whether the connection is relayed by another operator.
	Since     time.Time     `json:"since,omitzero"`
	Problem   string        `json:"problem,omitempty"` // The error of the last dial.
	Queued    int           `json:"queued"`            // The number of frames waiting to be sent.
}

// Peers returns the status of every operator that is connected or that this node keeps dialing, sorted by address.
func (n *Network) Peers() []Status {
	n.mu.Lock()
	defer n.mu.Unlock()
	operators := slices.AppendSeq(make([]types.Address, 0, len(n.operators)+len(n.targets)), maps.Keys(n.operators))
	for a := range n.targets {
		if n.operators[a] == nil {
			operators = append(operators, a)
		}
	}
	slices.SortFunc(operators, func(a, b types.Address) int { return bytes.Compare(a[:], b[:]) })
	out := slices.Grow([]Status(nil), len(operators))
	for _, a := range operators {
		s := Status{Operator: a, Socket: n.known[a].Socket}
		if t := n.targets[a]; t != nil {
			s.Problem = t.problem
		}
		if l := n.operators[a]; l != nil {
			s.ID, s.Name, s.Connected, s.Since, s.Problem = l.idText, n.nameOf(l.id), true, l.since, ""
			s.Inbound, s.Circuit = l.conn.Stat().Direction == network.DirInbound, l.circuit
			for _, q := range l.queues {
				s.Queued += q.len()
			}
		}
		out = append(out, s)
	}
	return out
}

// IsConnected reports whether an operator is connected and admitted.
func (n *Network) IsConnected(operator types.Address) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.operators[operator] != nil
}

// Connected returns the number of admitted operators.
func (n *Network) Connected() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.operators)
}

// handle registers a stream handler. A stream that arrives before Run is called waits for it.
func (n *Network) handle(name string, serve func(context.Context, network.Stream)) {
	n.host.SetStreamHandler(protocolID(n.separator, name), func(s network.Stream) {
		select {
		case <-n.started:
			n.serve(s, serve)
		case <-time.After(n.cfg.Limits.Handshake):
			reset(s)
		}
	})
}

// serve runs a stream's handler in Run's group, so that no handler is still running when the node closes its stores.
func (n *Network) serve(s network.Stream, serve func(context.Context, network.Stream)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closing {
		reset(s)
		return
	}
	n.group.Go(func() error { serve(n.ctx, s); return nil })
}
