package httpx

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"strings"
	"syscall"
	"time"
)

const maxRedirects = 5

// ClientOptions configures NewClient. The zero value suits most clients.
type ClientOptions struct {
	Timeout time.Duration // Limits each request that is not a stream, including its response.
	// CheckRedirect is as in http.Client. By default, the client only follows redirects within one server.
	CheckRedirect func(next *http.Request, via []*http.Request) error
	Transport     http.RoundTripper // Replaces the client's own transport, and with it all options below.

	DialTimeout   time.Duration // Limits connecting, and then the TLS handshake. The default is 30 seconds.
	HeaderTimeout time.Duration // Limits the wait for the response's header.
	// CheckAddress can reject an address after name resolution, like net.Dialer.Control. It implies Direct.
	CheckAddress  func(network, address string, c syscall.RawConn) error
	Direct        bool // Ignore the proxy settings of the environment.
	NoKeepAlive   bool // Close each connection after one request.
	NoCompression bool // Do not request compressed responses.
	IdleConns     int  // Idle connections per server, which count toward its limit. The default is 16.
	BufferBytes   int  // Size of each connection's read buffer and write buffer. The default is 4 KiB.
}

// NewClient returns a client for Fetch and Open. It has its own connection pool, unless o.Transport is set.
func NewClient(o ClientOptions) *http.Client {
	if o.Transport == nil {
		o.Transport = newTransport(o)
	}
	if o.CheckRedirect == nil {
		o.CheckRedirect = withinServer
	}
	return &http.Client{Timeout: o.Timeout, Transport: o.Transport, CheckRedirect: o.CheckRedirect}
}

func newTransport(o ClientOptions) *http.Transport {
	timeout := cmp.Or(o.DialTimeout, 30*time.Second)
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		if o.CheckAddress != nil {
			return dialWith(ctx, net.Dialer{Control: o.CheckAddress}, network, address)
		}
		return DialContext(ctx, network, address)
	}
	t := &http.Transport{
		DialContext:            dial,
		TLSHandshakeTimeout:    timeout,
		ResponseHeaderTimeout:  o.HeaderTimeout,
		IdleConnTimeout:        time.Minute,
		MaxIdleConns:           256,
		MaxIdleConnsPerHost:    cmp.Or(o.IdleConns, 16),
		MaxResponseHeaderBytes: 64 << 10,
		ForceAttemptHTTP2:      true,
		DisableKeepAlives:      o.NoKeepAlive,
		DisableCompression:     o.NoCompression,
		ReadBufferSize:         o.BufferBytes,
		WriteBufferSize:        o.BufferBytes,
		// A request's timeout does not close an HTTP/2 connection, so a dead one would fail all requests for minutes.
		HTTP2: &http.HTTP2Config{SendPingTimeout: probeAfter, PingTimeout: probeAfter},
	}
	if !o.Direct && o.CheckAddress == nil {
		t.Proxy = http.ProxyFromEnvironment
	}
	return t
}

// NoRedirects is the CheckRedirect of a client that returns every redirect as the response.
func NoRedirects(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

// withinServer follows a redirect to the same server, or from its default HTTP port to its default HTTPS port. Other
// redirects would let an untrusted server send requests into the client's network, and pass on its credentials.
func withinServer(next *http.Request, via []*http.Request) error {
	last := via[len(via)-1]
	from, to := last.URL, next.URL
	same := from.Scheme == to.Scheme && from.Port() == to.Port()
	upgrade := to.Scheme == "https" && (to.Port() == "" || to.Port() == "443") &&
		(from.Port() == "" || from.Port() == "80")
	if len(via) > maxRedirects || next.Method != last.Method || !strings.EqualFold(from.Hostname(), to.Hostname()) ||
		!same && !upgrade {
		return http.ErrUseLastResponse
	}
	return nil
}
