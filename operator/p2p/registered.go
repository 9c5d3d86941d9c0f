package p2p

import (
	"context"
	"fmt"
	"sync"
	"time"

	ma "github.com/multiformats/go-multiaddr"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
)

const (
	// socketCheckInterval is how often a node checks its registered socket. It also does so when the socket changes.
	socketCheckInterval = 30 * time.Second
	// verdictLife is how long the peers' verdict lasts if they do not confirm it, as during an outage.
	verdictLife  = time.Minute
	socketAdvice = "change it with `espresso operator socket`"
)

// registeredSocket holds this node's socket from the stake table, and the result of the last check.
type registeredSocket struct {
	changed chan struct{} // Holds a token if text has changed.

	mu    sync.Mutex // Guards the fields below.
	text  string
	state socketState
}

// socketState is the result of a check. If it is zero, it is not known whether the node is reachable.
type socketState struct {
	confirmed bool
	problem   string
}

func (r *registeredSocket) set(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.text == text {
		return
	}
	r.text, r.state = text, socketState{}
	select {
	case r.changed <- struct{}{}:
	default:
	}
}

func (r *registeredSocket) get() (text string, state socketState) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.text, r.state
}

// update stores the result for the socket text, and reports whether that changed the state.
func (r *registeredSocket) update(text string, state socketState) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.text != text || r.state == state {
		return false
	}
	r.state = state
	return true
}

// SocketProblem explains why other operators cannot reach this node at its registered socket. It returns "" if no
// problem is known.
func (n *Network) SocketProblem() string {
	_, state := n.registered.get()
	return state.problem
}

// SocketConfirmed reports whether other operators have recently reached this node at its registered socket.
func (n *Network) SocketConfirmed() bool {
	_, state := n.registered.get()
	return state.confirmed
}

// registerReachable registers the gauge for the state of the registered socket.
func (n *Network) registerReachable() error {
	if n.cfg.Metrics == nil {
		return nil
	}
	if err := n.cfg.Metrics.Register(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "espresso_p2p_reachable",
		Help: "1 if other operators can connect to the registered socket, 0 if they cannot, and -1 if unknown."},
		func() float64 {
			switch _, state := n.registered.get(); {
			case state.confirmed:
				return 1
			case state.problem != "":
				return 0
			default:
				return -1
			}
		})); err != nil {
		return fmt.Errorf("register network metrics: %w", err)
	}
	return nil
}

// socketWatch is what watchRegistered remembers about one socket between its checks.
type socketWatch struct {
	verdict      verdict
	verdictAt    time.Time
	asked        []types.Address // The peers in the first round of the previous check.
	localProblem string          // The result of dialOwnSocket.
	localAt      time.Time
}

// watchRegistered checks the registered socket until ctx ends. It retries sooner while the peers have no verdict.
func (n *Network) watchRegistered(ctx context.Context) {
	retry := backoff.New(time.Second, socketCheckInterval)
	timer := time.NewTimer(socketCheckInterval)
	defer timer.Stop()
	var watch socketWatch
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.registered.changed:
			n.warnPrivate()
			watch = socketWatch{}
			retry.Reset()
		case <-timer.C:
		}
		text, _ := n.registered.get()
		if text == "" {
			continue
		}
		began := time.Now()
		state, fresh := n.checkRegistered(ctx, text, &watch)
		switch {
		case ctx.Err() != nil || !n.registered.update(text, state):
		case state.problem != "":
			n.cfg.Log.Warn().Str("registered", text).Str("listens", n.Socket()).Msg(state.problem)
		case state.confirmed:
			n.cfg.Log.Info().Str("registered", text).Msg("other operators can connect to the registered socket")
		}
		delay := retry.Next()
		if fresh {
			retry.Reset()
			delay = socketCheckInterval - time.Since(began)
		}
		timer.Reset(delay)
	}
}

// warnPrivate logs a warning if the registered socket has a private address. It ignores loopback addresses, which
// devnets use.
func (n *Network) warnPrivate() {
	text, _ := n.registered.get()
	if socket, err := ParseSocket(text); err == nil && socket.Private() && !socket.Loopback() {
		n.cfg.Log.Warn().Str("registered", text).
			Msg("the registered socket has a private address: operators elsewhere cannot dial this node")
	}
}

// checkRegistered returns the state of the registered socket, and whether this check was conclusive. The peers' verdict
// takes precedence over the node's own dial, because a router treats connections from inside differently.
func (n *Network) checkRegistered(ctx context.Context, text string, w *socketWatch) (state socketState, fresh bool) {
	socket, err := ParseSocket(text)
	if err == nil {
		err = socket.Dialable()
	}
	switch {
	case err != nil:
		return socketState{problem: "no operator can dial the registered socket: " + err.Error() + "; " +
			socketAdvice}, true
	case socket.ID != "" && socket.ID != n.host.ID():
		return socketState{problem: fmt.Sprintf("the registered socket has the network identity %s, but this node "+
			"has %s; %s", socket.ID, n.host.ID(), socketAdvice)}, true
	}
	found := n.askPeers(ctx, text, socket, w)
	if fresh = found != socketUnknown; fresh || time.Since(w.verdictAt) >= verdictLife {
		w.verdict, w.verdictAt = found, time.Now()
	}
	if w.verdict != socketUnknown {
		return socketState{w.verdict == socketOpen, n.describeVerdict(w.verdict, text, socket)}, fresh
	}
	if time.Since(w.localAt) >= verdictLife {
		w.localProblem, w.localAt = n.dialOwnSocket(ctx, text, socket), time.Now()
	}
	return socketState{problem: w.localProblem}, false
}

// describeVerdict returns the problem that a verdict stands for, with its remedy, or "" if there is none.
func (n *Network) describeVerdict(v verdict, text string, socket Socket) string {
	closed := "other operators cannot connect to the registered socket " + text + ": "
	switch family := ipFamilyProblem(socket.Addr, n.host.Network().ListenAddresses()); {
	case v == socketTaken:
		return fmt.Sprintf("a different node is listening at the registered socket %s; %s", text, socketAdvice)
	case v != socketClosed:
		return ""
	case family != "":
		return closed + family
	default:
		return closed + "open its port in the firewall, and forward it on the router to p2p.listen; if the socket " +
			"is wrong or the public address has changed, " + socketAdvice
	}
}

// dialOwnSocket dials the registered socket as a peer would, and describes any problem. A failed dial alone proves
// nothing, because many routers do not support hairpin NAT. It only counts if the node does not listen on that IP
// version, or if the socket is a port on this machine that the node does not listen on.
func (n *Network) dialOwnSocket(ctx context.Context, text string, socket Socket) string {
	ctx, cancel := context.WithTimeout(ctx, reachDial)
	defer cancel()
	id, err := learnID(ctx, &n.cfg, socket.Addr)
	family := ipFamilyProblem(socket.Addr, n.host.Network().ListenAddresses())
	switch {
	case err != nil && family != "":
		return fmt.Sprintf("the registered socket %s is unreachable: %s", text, family)
	case err == nil && id != n.host.ID():
		return n.describeVerdict(socketTaken, text, socket)
	case err != nil && socket.Loopback() && !n.listensOn(port(socket.Addr)):
		return fmt.Sprintf("the registered socket %s is unreachable, and this node listens at %s; %s", text,
			n.Socket(), socketAdvice)
	}
	return ""
}

func (n *Network) listensOn(want string) bool {
	for _, a := range n.host.Network().ListenAddresses() {
		if port(a) == want {
			return true
		}
	}
	return false
}

// port returns the port of a TCP address, or "" if it has none.
func port(a ma.Multiaddr) string {
	p, err := a.ValueForProtocol(ma.P_TCP)
	if err != nil {
		return ""
	}
	return p
}
