package httpx

import (
	"context"
	"net"
	"net/http"
)

// These variables connect the package to the network. Only a simulation replaces them, before it starts any node.
var (
	// DialContext opens the connections of all clients, except those with ClientOptions.CheckAddress.
	DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	// ListenTCP opens the listener of a server.
	ListenTCP = func(address string) (net.Listener, error) { return net.Listen("tcp", address) }
	// SharedTransport is the connection pool for requests without a client.
	SharedTransport http.RoundTripper = newTransport(ClientOptions{})
)
