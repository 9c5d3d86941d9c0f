package daemon

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
)

// sharedPort lets the runner's HTTP server and then a service's own server use one listener, so that the port never
// refuses a connection between the two.
type sharedPort struct {
	listener net.Listener
	own      *portUser                // The runner's server, which gets the connections while there is no borrower.
	borrower atomic.Pointer[portUser] // The service's server.
}

// accepted is a result of Accept. Errors are passed on as well, because an HTTP server backs off after them.
type accepted struct {
	conn net.Conn
	err  error
}

func newSharedPort(listener net.Listener) *sharedPort {
	p := &sharedPort{listener: listener}
	p.own = p.lend()
	return p
}

func (p *sharedPort) lend() *portUser {
	return &portUser{port: p, next: make(chan accepted), closed: make(chan struct{})}
}

// run passes each connection to the current user until ctx ends, and then closes the listener.
func (p *sharedPort) run(ctx context.Context) error {
	closed := make(chan error, 1)
	context.AfterFunc(ctx, func() { closed <- p.listener.Close() })
	for ctx.Err() == nil {
		conn, err := p.listener.Accept()
		next := accepted{conn, err}
		taken := ctx.Err() == nil && (p.borrower.Load().offer(ctx, next) || p.own.offer(ctx, next))
		if !taken && err == nil {
			_ = conn.Close() // The service is stopping.
		}
	}
	return <-closed
}

// portUser is one server's view of a sharedPort.
type portUser struct {
	port    *sharedPort
	next    chan accepted
	closed  chan struct{}
	closing sync.Once
}

// offer waits until u has accepted a connection. It returns false if u is nil or closed, or if ctx ends.
func (u *portUser) offer(ctx context.Context, next accepted) bool {
	if u == nil {
		return false
	}
	select {
	case u.next <- next:
		return true
	case <-u.closed:
	case <-ctx.Done():
	}
	return false
}

// Accept implements net.Listener.
func (u *portUser) Accept() (net.Conn, error) {
	if u != u.port.own {
		u.port.borrower.Store(u)
	}
	select {
	case next := <-u.next:
		return next.conn, next.err
	case <-u.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener. The port stays open.
func (u *portUser) Close() error {
	u.closing.Do(func() { close(u.closed) })
	return nil
}

// Addr implements net.Listener.
func (u *portUser) Addr() net.Addr { return u.port.listener.Addr() }
