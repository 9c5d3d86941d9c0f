package evmnode

import (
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
)

// Server is JSON-RPC on one port, HTTP and WebSocket alike. geth's own listener waits up to five seconds at its end for
// connections that clients opened and did not use; this one ends at once.
type Server struct {
	rpc      *rpc.Server
	http     *http.Server
	listener net.Listener
	others   *http.ServeMux // the paths that are not JSON-RPC
}

// Handle serves another API at a path, or below one that ends with a slash, such as /eth/.
func (s *Server) Handle(path string, other http.Handler) { s.others.Handle(path, other) }

// Offer adds a namespace of methods, as go-ethereum's rpc package takes them. Call it before Serve.
func (s *Server) Offer(namespace string, service any) error {
	if err := s.rpc.RegisterName(namespace, service); err != nil {
		return fmt.Errorf("offer the %s API: %w", namespace, err)
	}
	return nil
}

// newServer offers what dapps and tools use; nothing that changes the node.
func newServer(backend *eth.Ethereum, s Settings) (*Server, error) {
	out := &Server{rpc: rpc.NewServer(), others: http.NewServeMux()}
	out.rpc.SetBatchLimits(1000, 25<<20)
	logs := filters.NewFilterSystem(backend.APIBackend,
		filters.Config{LogQueryLimit: ethconfig.Defaults.LogQueryLimit})
	apis := append(tracers.APIs(backend.APIBackend),
		rpc.API{Namespace: "eth", Service: filters.NewFilterAPI(logs)},
		rpc.API{Namespace: "web3", Service: web3{s.Version}})
	for _, api := range backend.APIs() {
		if api.Namespace == "eth" || api.Namespace == "net" || api.Namespace == "txpool" {
			apis = append(apis, api)
		}
		if geth, ok := api.Service.(transactionAPI); ok { // takes the place of the methods registered before
			apis = append(apis, rpc.API{Namespace: "eth", Service: &atHead{geth, backend.BlockChain()}})
		}
	}
	for _, api := range apis {
		if err := out.Offer(api.Namespace, api.Service); err != nil {
			return nil, err
		}
	}
	out.http = &http.Server{ReadHeaderTimeout: 10 * time.Second, Handler: out.handler(s.AnyHost)}
	return out, nil
}

func (s *Server) handler(anyHost bool) http.Handler {
	ws := s.rpc.WebsocketHandler(nil)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case !anyHost && !localHost(r.Host):
			http.Error(w, "this chain listens for its own machine: call it by its loopback address",
				http.StatusForbidden)
		case r.URL.Path != "/":
			s.others.ServeHTTP(w, r)
		case strings.EqualFold(r.Header.Get("Upgrade"), "websocket"):
			ws.ServeHTTP(w, r)
		default:
			s.rpc.ServeHTTP(w, r)
		}
	})
}

// localHost keeps web pages of other hosts out (DNS rebinding).
func localHost(host string) bool {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	return host == "localhost" || net.ParseIP(host) != nil
}

// Serve answers on a listener, which it then owns.
func (s *Server) Serve(l net.Listener) {
	s.listener = l
	go s.http.Serve(l) //nolint:errcheck // ends with ErrServerClosed; a broken listener shows at the clients
}

// Address is host:port.
func (s *Server) Address() string { return s.listener.Addr().String() }

// Client calls the server without a network.
func (s *Server) Client() *rpc.Client { return rpc.DialInProc(s.rpc) }

// Close ends all connections.
func (s *Server) Close() error {
	err := s.http.Close()
	s.rpc.Stop()
	return err
}

// web3 is the namespace that some tools ask first.
type web3 struct{ version string }

// ClientVersion names this chain.
func (w web3) ClientVersion() string { return w.version }

// Sha3 is keccak256.
func (web3) Sha3(input hexutil.Bytes) hexutil.Bytes { return crypto.Keccak256(input) }
