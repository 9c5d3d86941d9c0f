package httpx

import (
	"context"
	"net"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/internal/httpx/tcpopt"
)

// probeAfter is how long a client's connection may receive nothing before it is probed. A router that restarts drops
// connections silently. Streams would then wait, and every connection in a pool would make a request time out.
const probeAfter = 5 * time.Second

// These variables connect the package to the network. Only a simulation replaces them, before it starts any node.
var (
	// DialContext opens the connections of all clients, except those with ClientOptions.CheckAddress.
	DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		return dialWith(ctx, net.Dialer{}, network, address)
	}
	// ListenTCP opens the listener of a server.
	ListenTCP = func(address string) (net.Listener, error) {
		listener, err := net.Listen("tcp", address)
		if err == nil {
			tcpopt.PreferBBR(listener)
		}
		return listener, err
	}
	// SharedTransport is the connection pool for requests without a client.
	SharedTransport http.RoundTripper = newTransport(ClientOptions{})
)

// dialWith opens a connection that uses BBR, and that fails within 13 seconds if it dies while it has nothing to send.
func dialWith(ctx context.Context, dialer net.Dialer, network, address string) (net.Conn, error) {
	dialer.KeepAliveConfig = net.KeepAliveConfig{Enable: true, Idle: probeAfter, Interval: 2 * time.Second, Count: 4}
	conn, err := dialer.DialContext(ctx, network, address)
	if err == nil {
		tcpopt.PreferBBR(conn)
	}
	return conn, err
}
