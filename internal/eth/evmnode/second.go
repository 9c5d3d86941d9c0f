package evmnode

// NewServer returns another JSON-RPC server for the chain, whose methods can differ from those of n.Server. It also
// returns the endpoint's limits with their defaults. The caller closes the server before the node.
func (n *Node) NewServer(version string, anyHost bool, e *Endpoint) (*Server, Endpoint, error) {
	server, err := newServer(n.Ethereum, Settings{Version: version, AnyHost: anyHost, Endpoint: e})
	return server, e.withDefaults(), err
}
