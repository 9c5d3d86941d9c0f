package p2p

import (
	"context"
	"fmt"
	"sync"
	"time"

	ma "github.com/multiformats/go-multiaddr"
)

// registeredEvery is how often a node tries its own socket of the stake table; besides, whenever that changes.
const registeredEvery = time.Minute

// registeredSocket is where the stake table says that this node listens.
type registeredSocket struct {
	changed chan struct{} // holds a token when text changed

	mu      sync.Mutex // guards the rest
	text    string
	problem string
}

func (r *registeredSocket) set(text string) {
	r.mu.Lock()
	same := r.text == text
	r.text = text
	r.mu.Unlock()
	if same {
		return
	}
	select {
	case r.changed <- struct{}{}:
	default:
	}
}

func (r *registeredSocket) get() (text, problem string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.text, r.problem
}

// SocketProblem says why the other operators do not find this node where the stake table has it; "": nothing speaks
// against it.
func (n *Network) SocketProblem() string {
	_, problem := n.registered.get()
	return problem
}

// watchRegistered compares where this node listens with where it is registered, until ctx ends.
func (n *Network) watchRegistered(ctx context.Context) {
	ticker := time.NewTicker(registeredEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.registered.changed:
			n.warnPrivate()
		case <-ticker.C:
		}
		text, before := n.registered.get()
		if text == "" {
			continue
		}
		problem := n.checkRegistered(ctx, text)
		n.registered.mu.Lock()
		n.registered.problem = problem
		n.registered.mu.Unlock()
		if problem != "" && problem != before {
			n.cfg.Log.Warn().Str("registered", text).Str("listens", n.Socket()).Msg(problem)
		}
	}
}

// warnPrivate says when only this node's own private network knows the registered address. Loopback is a devnet's.
func (n *Network) warnPrivate() {
	text, _ := n.registered.get()
	if socket, err := ParseSocket(text); err == nil && socket.Private() && !socket.Loopback() {
		n.cfg.Log.Warn().Str("registered", text).
			Msg("the registered socket has a private address: operators elsewhere cannot dial this node")
	}
}

// checkRegistered dials the socket as others do. A router that sends nobody back to his own address is no proof against
// it, so silence counts only when the port is another one, too.
func (n *Network) checkRegistered(ctx context.Context, text string) string {
	const advice = "; change it with `espresso operator register --socket`"
	socket, err := ParseSocket(text)
	if err == nil {
		err = socket.Dialable()
	}
	switch {
	case err != nil:
		return "no operator can dial the registered socket: " + err.Error() + advice
	case socket.ID != "" && socket.ID != n.host.ID():
		return fmt.Sprintf("the registered socket names the network identity %s and this node has %s", socket.ID,
			n.host.ID()) + advice
	}
	ctx, cancel := context.WithTimeout(ctx, n.cfg.Limits.Handshake)
	defer cancel()
	id, err := learnID(ctx, n.cfg.Identity, socket.Addr)
	family := ipFamilyProblem(socket.Addr, n.host.Network().ListenAddresses())
	switch {
	case err != nil && family != "":
		return fmt.Sprintf("nobody answers at the registered socket %s: %s", text, family)
	case err == nil && id != n.host.ID():
		return fmt.Sprintf("another node answers at the registered socket %s", text) + advice
	case err != nil && !n.listensOn(port(socket.Addr)):
		return fmt.Sprintf("nobody answers at the registered socket %s, this node listens at %s", text,
			n.Socket()) + advice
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

// port is that of a TCP address, "" when there is none.
func port(a ma.Multiaddr) string {
	p, err := a.ValueForProtocol(ma.P_TCP)
	if err != nil {
		return ""
	}
	return p
}
