//go:build unix

package servicetest

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// state is the condition of one source.
type state string

const (
	good     state = "good"
	refuses  state = "refuses" // Nothing listens on the port.
	hangs    state = "hangs"   // Connections stay open, but no data passes.
	closes   state = "closes"  // Connections are accepted and closed.
	stale    state = "stale"   // The source responds normally, but has nothing that is newer than the fault.
	syncing  state = "syncing" // The source has lost its data, and is still near the genesis.
	foreign  state = "foreign" // The source belongs to another network, whose chain is longer.
	notFound state = "404"
)

var faults = []state{stale, hangs, syncing, foreign, refuses, closes, notFound}

// secret is the password and the API key in the URL of every front.
const secret = "Zk3vQ9s3cretT7pLw2Xc"

// front stands between a service and one source, and simulates the source's state.
type front struct {
	t       *testing.T
	address string
	url     string // for the service's configuration
	// Either of these functions is called when the source becomes good, stale, syncing or foreign.
	http func(state) http.Handler
	tcp  func(state) func(net.Conn)

	current  atomic.Pointer[behavior]
	conns    sync.Map     // The keys are the open *frontConn.
	listener net.Listener // Only the test's goroutine uses it.
}

// behavior is what a front does in one state. It serves HTTP unless tcp is set.
type behavior struct {
	state state
	http  http.Handler
	tcp   func(net.Conn)
}

func newFront(t *testing.T) *front {
	f := &front{t: t, address: freeAddress(t)}
	f.url = fmt.Sprintf("http://user:%s@%s/%[1]s", secret, f.address)
	f.current.Store(&behavior{state: refuses})
	t.Cleanup(func() { f.set(refuses) })
	return f
}

func (f *front) state() state { return f.current.Load().state }

// set changes the state. A connection that has lost data stays silent even after the source has recovered, as it does
// behind a firewall that has dropped it.
func (f *front) set(s state) {
	previous := f.state()
	if s == previous {
		return
	}
	b := f.behaviorIn(s)
	if s == refuses {
		f.listener.Close()
	} else if previous == refuses {
		f.listen()
	}
	f.current.Store(b)
	if s == hangs || s == stale || previous == hangs && s == good {
		return
	}
	for conn := range f.conns.Range {
		conn.(*frontConn).Close()
	}
}

func (f *front) behaviorIn(s state) *behavior {
	b := &behavior{state: s, http: http.NotFoundHandler()}
	switch {
	case s == refuses || s == closes:
		b.tcp = func(net.Conn) {}
	case s == hangs:
		b.tcp = func(conn net.Conn) { io.Copy(io.Discard, conn) }
	case s == notFound:
	case f.tcp != nil:
		b.tcp = f.tcp(s)
	default:
		b.http = f.http(s)
	}
	return b
}

func (f *front) listen() {
	// A child process holds a copy of the previous listener from its fork until its exec.
	(&workspace{t: f.t}).await("the front's port", func(context.Context) (err error) {
		f.listener, err = net.Listen("tcp", f.address)
		return err
	})
	go http.Serve(frontListener{f.listener, f}, f)
}

// ServeHTTP requires the credentials in the front's URL, so a service cannot hide them by dropping them.
func (f *front) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_, password, _ := r.BasicAuth()
	path, hasKey := strings.CutPrefix(r.URL.Path, "/"+secret)
	if !hasKey || strings.Contains(f.url, "@") && password != secret {
		http.Error(w, "the credentials are missing", http.StatusUnauthorized)
		return
	}
	r.URL.Path = cmp.Or(path, "/")
	b := f.current.Load()
	if b.state == good && isStream(r) {
		w = stallingWriter{w, f}
	}
	b.http.ServeHTTP(w, r)
}

func isStream(r *http.Request) bool { return strings.Contains(r.URL.Path, "/stream") }

// stallingWriter replaces the lines of an open stream with heartbeats once the source is stale.
type stallingWriter struct {
	http.ResponseWriter
	front *front
}

func (w stallingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w stallingWriter) Write(p []byte) (int, error) {
	if w.front.state() != stale {
		return w.ResponseWriter.Write(p)
	}
	_, err := w.ResponseWriter.Write([]byte("\n"))
	return len(p), err
}

// frontListener returns the connections that need an HTTP server, and handles the others itself.
type frontListener struct {
	net.Listener
	front *front
}

func (l frontListener) Accept() (net.Conn, error) {
	for {
		accepted, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		conn := &frontConn{Conn: accepted, front: l.front}
		l.front.conns.Store(conn, nil)
		handle := l.front.current.Load().tcp
		if handle == nil {
			return conn, nil
		}
		go func() {
			defer conn.Close()
			handle(conn)
		}()
	}
}

// frontConn discards all data, starting with the first that is sent while the source hangs.
type frontConn struct {
	net.Conn
	front *front
	hung  atomic.Bool
}

func (c *frontConn) discards() bool {
	if c.front.state() == hangs {
		c.hung.Store(true)
	}
	return c.hung.Load()
}

func (c *frontConn) Read(p []byte) (int, error) {
	for {
		if n, err := c.Conn.Read(p); err != nil || !c.discards() {
			return n, err
		}
	}
}

func (c *frontConn) Write(p []byte) (int, error) {
	if c.discards() {
		return len(p), nil
	}
	return c.Conn.Write(p)
}

func (c *frontConn) Close() error {
	c.front.conns.Delete(c)
	return c.Conn.Close()
}

// pipe forwards connections to a server.
func pipe(network, address string) func(net.Conn) {
	return func(conn net.Conn) {
		server, err := net.Dial(network, address)
		if err != nil {
			return
		}
		defer server.Close()
		go func() {
			io.Copy(server, conn)
			server.Close()
		}()
		io.Copy(conn, server)
	}
}
