package httpx

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"net/netip"
	"time"

	"golang.org/x/sync/errgroup"
)

// fullClients is how many clients can be at their limit together, unless a server sets its own total.
const fullClients = 16

// These are the numbers of spare connections for one favored client, and for all of them.
const spareClientConns, spareConns = 16, 4096

// ServerOptions configures Serve. The zero value suits a small server, such as one for health and metrics.
type ServerOptions struct {
	ClientConns   int            // Connections per client, and thus requests in progress. The default is 64.
	Conns         int            // Connections in total. The default is 16 times ClientConns.
	HeaderTimeout time.Duration  // Time to send a request's header. The default is 5 seconds.
	Stall         time.Duration  // Time to transfer each MiB, as in BoundSilence. The default is 10 seconds.
	Idle          time.Duration  // Time between two requests of a connection. The default is 2 minutes.
	Grace         time.Duration  // Time for requests to finish at shutdown. The default is 1 second.
	Deadlines     *Deadlines     // Replaces Stall, for a handler that extends deadlines itself.
	Proxies       []netip.Prefix // Reverse proxies, which may use all connections on behalf of their clients.
	// Favored reports whether a client gets a few spare connections once a limit is reached. It may be nil.
	Favored func(client netip.Prefix) bool
}

// Deadlines are the initial time limits for reading a request and for writing its response. Zero means no limit.
type Deadlines struct{ Read, Write time.Duration }

// Serve serves the handler until ctx ends. It closes the listener.
func Serve(ctx context.Context, listener net.Listener, handler http.Handler, o ServerOptions) error {
	s := NewServer(handler, o)
	return Run(ctx, s.http, s.limit(listener), cmp.Or(o.Grace, time.Second))
}

// Server is the alternative to Serve for an owner that is closed instead of canceled.
type Server struct {
	http    *http.Server
	open    *Counter
	proxies []netip.Prefix
	favored func(netip.Prefix) bool
}

// NewServer returns a server for the handler. It does not use o.Grace. The server only speaks HTTP/1, so a connection
// has one request at a time, and it never decompresses a body.
func NewServer(handler http.Handler, o ServerOptions) *Server {
	if o.Deadlines == nil {
		stall := cmp.Or(o.Stall, 10*time.Second)
		handler, o.Deadlines = BoundSilence(handler, stall), &Deadlines{Read: stall, Write: stall}
	}
	server := &http.Server{
		Handler:           handler,
		ReadHeaderTimeout: cmp.Or(o.HeaderTimeout, 5*time.Second),
		ReadTimeout:       o.Deadlines.Read,
		WriteTimeout:      o.Deadlines.Write,
		IdleTimeout:       cmp.Or(o.Idle, 2*time.Minute),
		MaxHeaderBytes:    16 << 10,
	}
	limitHeaderLines(server)
	each := cmp.Or(o.ClientConns, 64)
	return &Server{server, NewCounter(each, cmp.Or(o.Conns, fullClients*each)), o.Proxies, o.Favored}
}

// Serve accepts connections until Close is called, and then returns http.ErrServerClosed.
func (s *Server) Serve(listener net.Listener) error { return s.http.Serve(s.limit(listener)) }

// Close closes the listener and all connections.
func (s *Server) Close() error { return s.http.Close() }

func (s *Server) limit(l net.Listener) net.Listener {
	return &limitedListener{l, s.open, s.proxies, s.favored, NewCounter(spareClientConns, spareConns)}
}

// Run runs the server until ctx ends, and then waits up to grace for requests in progress. It closes the listener.
func Run(ctx context.Context, server *http.Server, listener net.Listener, grace time.Duration) error {
	server.BaseContext = func(net.Listener) context.Context { return ctx }
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error {
		if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			return err
		}
		return nil
	})
	group.Go(func() error {
		<-ctx.Done()
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), grace)
		defer cancel()
		if err := server.Shutdown(last); err != nil {
			return server.Close() // disconnect the remaining clients
		}
		return nil
	})
	return group.Wait()
}
