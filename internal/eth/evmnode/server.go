package evmnode

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/eth"
	"github.com/ethereum/go-ethereum/eth/ethconfig"
	"github.com/ethereum/go-ethereum/eth/filters"
	"github.com/ethereum/go-ethereum/eth/tracers"
	_ "github.com/ethereum/go-ethereum/eth/tracers/native" // callTracer for debug_traceCall
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/internal/httpx"
)

// Server serves JSON-RPC over HTTP and WebSocket on one port. Unlike go-ethereum's own server, it does not wait for
// idle connections when it is closed.
type Server struct {
	rpc      *rpc.Server
	http     *httpx.Server
	listener net.Listener
	others   *http.ServeMux // the paths that are not JSON-RPC
	access   *access
	gate     *gate // nil: no limits
	metrics  *metrics
	archive  *rpc.Client // nil unless old state is hidden
}

// Handle serves another API at a path, or below a path that ends with a slash, such as /eth/.
func (s *Server) Handle(path string, other http.Handler) { s.others.Handle(path, other) }

// Offer adds the methods of a service to a namespace, and replaces existing methods with the same names. Call it before
// Serve.
func (s *Server) Offer(namespace string, service any) error {
	if err := s.rpc.RegisterName(namespace, service); err != nil {
		return fmt.Errorf("register the %s API: %w", namespace, err)
	}
	return nil
}

func newServer(backend *eth.Ethereum, s Settings) (*Server, error) {
	out := &Server{rpc: rpc.NewServer(), others: http.NewServeMux(), metrics: newMetrics()}
	endpoint := DefaultEndpoint()
	out.rpc.SetBatchLimits(endpoint.Batch, endpoint.ResponseBytes)
	if s.Endpoint != nil {
		endpoint = s.Endpoint.withDefaults()
		out.gate = newGate(out.rpc, endpoint, s.AnyHost, out.metrics)
	}
	var err error
	if out.access, err = newAccess(&endpoint, s.AnyHost); err != nil {
		return nil, fmt.Errorf("rpc.proxies: %w", err)
	}
	apis := out.apis(backend, s.Version)
	for _, api := range apis {
		if err := out.Offer(api.Namespace, api.Service); err != nil {
			return nil, err
		}
	}
	if s.CheckTransaction != nil {
		if err := out.offerCheckedSend(apis, s.CheckTransaction); err != nil {
			return nil, err
		}
	}
	if s.Prune {
		if err := out.hideOldState(backend, apis); err != nil {
			return nil, err
		}
	}
	out.http = httpx.NewServer(out.handler(), out.httpOptions())
	return out, nil
}

// ungatedConns limits each client's connections to a server without a gate. A whole devnet is one client of its L1.
const ungatedConns = 1 << 16

func (s *Server) httpOptions() httpx.ServerOptions {
	o := httpx.ServerOptions{ClientConns: ungatedConns, HeaderTimeout: 10 * time.Second, Deadlines: &httpx.Deadlines{}}
	if s.gate != nil {
		// A client needs connections for its WebSockets and its HTTP requests, and may have as many idle ones.
		active := 2 * s.gate.limits.Concurrent
		o.ClientConns, o.Conns, o.Proxies = 2*active, fullClients*active, s.access.proxies
		o.Deadlines.Read = stallTimeout
	}
	return o
}

// apis returns the services that applications and tools use. Later ones replace methods of earlier ones.
func (s *Server) apis(backend *eth.Ethereum, version string) []rpc.API {
	geth := filters.NewFilterAPI(filters.NewFilterSystem(backend.APIBackend,
		filters.Config{LogQueryLimit: ethconfig.Defaults.LogQueryLimit, Timeout: filterTimeout}))
	subscriptions := []rpc.API{{Namespace: "eth", Service: geth}}
	if s.gate != nil {
		limited := newLimitedFilters(geth, backend.APIBackend, s.gate.limits, s.metrics)
		subscriptions = []rpc.API{
			{Namespace: "eth", Service: limited},
			{Namespace: "eth", Service: syncingSubscription{server: s, limits: limited}},
		}
	}
	apis := append(tracers.APIs(backend.APIBackend),
		rpc.API{Namespace: "debug", Service: noFiles{}},
		rpc.API{Namespace: "web3", Service: web3{version}})
	for _, api := range backend.APIs() {
		if api.Namespace == "eth" || api.Namespace == "net" || api.Namespace == "txpool" {
			apis = append(apis, api)
		}
		if geth, ok := api.Service.(transactionAPI); ok {
			apis = append(apis, rpc.API{Namespace: "eth", Service: &atHead{geth, backend.BlockChain()}})
		}
	}
	return append(apis, subscriptions...)
}

func (s *Server) handler() http.Handler {
	var plain http.Handler = s.rpc
	socket := s.rpc.WebsocketHandler([]string{"*"}) // the origin is checked below
	if s.gate != nil {
		plain = s.gate.bodies.Guard(httpx.BoundSilence(s.gate, stallTimeout), s.gate.bodyRule, s.gate.rejectBody)
		socket = http.HandlerFunc(s.gate.serveWebSocket)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r = r.WithContext(r.Context()) // a copy, because a handler must not change its request
		r.RemoteAddr = s.access.clientAddress(r)
		origin := r.Header.Get("Origin")
		switch {
		case !s.access.allowsHost(r.Host):
			s.forbid(w, "hosts", "host name not allowed: use the server's IP address, or add the name to rpc.hosts")
		case r.URL.Path != "/":
			s.others.ServeHTTP(w, r)
		case !strings.EqualFold(r.Header.Get("Upgrade"), "websocket"):
			if !httpx.WalletCORS(s.access.origins, w, r) {
				plain.ServeHTTP(w, r)
			}
		case origin != "" && !httpx.AllowsOrigin(s.access.origins, origin): // CORS does not cover WebSocket
			s.forbid(w, "origins", "origin not allowed: add it to rpc.origins")
		default:
			socket.ServeHTTP(w, r)
		}
	})
}

func (s *Server) forbid(w http.ResponseWriter, key, text string) {
	s.metrics.rejected.WithLabelValues(key).Inc()
	http.Error(w, text, http.StatusForbidden)
}

// Serve accepts connections on a listener in the background. Close closes the listener.
func (s *Server) Serve(l net.Listener) {
	s.listener = l
	go s.http.Serve(l) //nolint:errcheck // returns ErrServerClosed; clients notice a broken listener
}

// Address returns the listener's host:port.
func (s *Server) Address() string { return s.listener.Addr().String() }

// Client returns a client that calls the server directly, without a network connection.
func (s *Server) Client() *rpc.Client { return rpc.DialInProc(s.rpc) }

// Close closes all connections.
func (s *Server) Close() error {
	err := s.http.Close()
	s.rpc.Stop()
	if s.archive != nil {
		s.archive.Close()
	}
	return err
}

// web3 is the namespace that some tools use to identify a node.
type web3 struct{ version string }

// ClientVersion is web3_clientVersion.
func (w web3) ClientVersion() string { return w.version }

// Sha3 is web3_sha3, which computes Keccak-256.
func (web3) Sha3(input hexutil.Bytes) hexutil.Bytes { return crypto.Keccak256(input) }

// noFiles replaces the tracing methods that read or write files on the server.
type noFiles struct{}

var errFiles = errors.New("methods that access the server's files are disabled")

// TraceBlockFromFile rejects debug_traceBlockFromFile.
func (noFiles) TraceBlockFromFile(_, _ *any) error { return errFiles }

// StandardTraceBlockToFile rejects debug_standardTraceBlockToFile.
func (noFiles) StandardTraceBlockToFile(_, _ *any) error { return errFiles }

// StandardTraceBadBlockToFile rejects debug_standardTraceBadBlockToFile.
func (noFiles) StandardTraceBadBlockToFile(_, _ *any) error { return errFiles }
