// Package pipetest connects HTTP clients and servers in memory, and simulates slow links. In a synctest bubble, a
// transfer of several minutes takes no real time.
package pipetest

import (
	"context"
	"io"
	"net"
	"net/http"
	"time"
)

// Listener is a net.Listener that accepts the in-memory connections that its Client opens.
type Listener struct {
	conns chan net.Conn
	done  chan struct{}
}

// New returns a listener for one server.
func New() *Listener { return &Listener{make(chan net.Conn), make(chan struct{})} }

// Accept implements net.Listener.
func (l *Listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.done:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (l *Listener) Close() error {
	close(l.done)
	return nil
}

// Addr implements net.Listener.
func (l *Listener) Addr() net.Addr { return &net.TCPAddr{} }

// Client returns an HTTP client that connects to this listener, regardless of the address.
func (l *Listener) Client() *http.Client {
	return &http.Client{Transport: &http.Transport{DialContext: l.dial}}
}

func (l *Listener) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	here, there := net.Pipe()
	select {
	case l.conns <- there:
		return here, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Line is a reader that is throttled to PerSecond bytes per second.
type Line struct {
	io.Reader
	PerSecond int
}

// Read implements io.Reader.
func (l Line) Read(p []byte) (int, error) {
	n, err := l.Reader.Read(p[:min(len(p), 32<<10)])
	<-time.After(time.Duration(n) * time.Second / time.Duration(l.PerSecond))
	return n, err
}
