package evmnode

import (
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/gorilla/websocket"

	"github.com/espresso-avs/espresso/internal/configfile"
)

var (
	looper = common.Address{0xa1} // loops until it runs out of gas
	logger = common.Address{0xa2} // emits a log with 1 KiB of data
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// served is a node with an Endpoint. Each of its blocks has one log.
type served struct {
	*Node
	t       *testing.T
	pending []*types.Block // blocks that are not inserted yet
}

func serve(t *testing.T, e Endpoint, blocks int, changes ...func(*Server)) *served {
	t.Helper()
	genesis := &core.Genesis{Config: OsakaRules(7), Difficulty: new(big.Int), GasLimit: 30_000_000,
		BaseFee: big.NewInt(1), Alloc: core.SystemContractAllocs()}
	genesis.Alloc[looper] = types.Account{Code: common.FromHex("5b5f56"), Balance: new(big.Int)}
	genesis.Alloc[logger] = types.Account{Code: common.FromHex("6104005fa0"), Balance: new(big.Int)}
	key := richAccount(t, genesis)
	n, err := Open(Settings{Name: "test", Genesis: genesis, Endpoint: &e})
	check(t, err)
	t.Cleanup(func() { check(t, n.Close()) })
	_, chain, _ := core.GenerateChainWithGenesis(genesis, n.Engine(), blocks+1, func(i int, b *core.BlockGen) {
		b.AddTx(types.MustSignNewTx(key, b.Signer(),
			&types.LegacyTx{Nonce: uint64(i), To: &logger, Gas: 100_000, GasPrice: big.NewInt(100)}))
	})
	_, err = n.BlockChain().InsertChain(chain[:blocks])
	check(t, err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	for _, change := range changes {
		change(n.Server)
	}
	n.Server.Serve(listener)
	return &served{Node: n, t: t, pending: chain[blocks:]}
}

func request(method, params string) string {
	return fmt.Sprintf(`{"jsonrpc":"2.0","id":1,"method":%q,"params":[%s]}`, method, params)
}

// send makes an HTTP request with headers, given as names and values. It returns the status followed by the body.
func (s *served) send(method, body string, headers ...string) (string, http.Header) {
	s.t.Helper()
	r, err := http.NewRequestWithContext(s.t.Context(), method, "http://"+s.Server.Address(), strings.NewReader(body))
	check(s.t, err)
	r.Header.Set("Content-Type", "application/json")
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	r.Host = r.Header.Get("Host")
	response, err := http.DefaultClient.Do(r)
	check(s.t, err)
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	check(s.t, err)
	return fmt.Sprint(response.StatusCode, " ", string(text)), response.Header
}

func (s *served) post(body string, headers ...string) string {
	s.t.Helper()
	text, _ := s.send(http.MethodPost, body, headers...)
	return text
}

func (s *served) dial(header http.Header) (*websocket.Conn, error) {
	conn, response, err := websocket.DefaultDialer.DialContext(s.t.Context(), "ws://"+s.Server.Address(), header)
	if response != nil {
		_ = response.Body.Close()
	}
	if err == nil {
		s.t.Cleanup(func() { _ = conn.Close() })
	}
	return conn, err
}

// socket returns a function that sends a message over a new WebSocket connection, and returns the response or error.
func (s *served) socket() func(string) string {
	conn, err := s.dial(nil)
	check(s.t, err)
	return func(body string) string {
		check(s.t, conn.WriteMessage(websocket.TextMessage, []byte(body)))
		_, text, err := conn.ReadMessage()
		return fmt.Sprint(string(text), err)
	}
}

func contains(t *testing.T, got string, want ...string) {
	t.Helper()
	for _, part := range want {
		if !strings.Contains(got, part) {
			t.Errorf("%.300s does not contain %s", got, part)
		}
	}
}

func TestEndpointChecksOriginsAndHosts(t *testing.T) {
	t.Parallel()
	s := serve(t, Endpoint{Origins: []string{LocalOrigins, "https://app.example"}, Hosts: []string{"rpc.example"}}, 0)
	for origin, want := range map[string]bool{
		"http://localhost:5173": true, "http://127.0.0.1:3000": true, "http://[::1]:80": true,
		"https://app.example": true, "http://app.example": false, "https://localhost.example": false, "null": false,
	} {
		for _, method := range []string{http.MethodOptions, http.MethodPost} {
			_, header := s.send(method, request("eth_chainId", ""), "Origin", origin)
			if got := header.Get("Access-Control-Allow-Origin") == origin; got != want {
				t.Errorf("%s from %s: allowed is %v", method, origin, got)
			}
		}
		if _, err := s.dial(http.Header{"Origin": {origin}}); (err == nil) != want {
			t.Errorf("WebSocket from %s: %v", origin, err)
		}
	}
	for host, want := range map[string]string{"RPC.example:443": "200", "localhost": "200", "[::1]": "200",
		"other.example": "403"} {
		contains(t, s.post(request("eth_chainId", ""), "Host", host), want+" ")
	}
	contains(t, s.post(request("eth_chainId", ""), "Content-Type", "text/plain"), "415 ")
}

func TestEndpointDisablesUnsafeMethods(t *testing.T) {
	t.Parallel()
	trace := request("debug_traceBlockByNumber", `"0x1",{"tracer":"callTracer"}`)
	local := serve(t, Endpoint{}, 1)
	contains(t, local.post(trace), `"result"`)
	contains(t, local.post(request("debug_traceBlockFromFile", `"block.rlp"`)), "disabled")
	contains(t, local.post(request("debug_standardTraceBlockToFile", `"0x00",{}`)), "disabled")
	contains(t, local.post(request("debug_setHead", `"0x0"`)), "-32601")
	public := serve(t, Endpoint{Hosts: []string{"rpc.example"}}, 1)
	for _, send := range []func(string) string{func(b string) string { return public.post(b) }, public.socket()} {
		contains(t, send(trace), "-32601")
		contains(t, send("["+request("txpool_content", "")+","+request("eth_chainId", "")+"]"), "-32601", `"0x7"`)
		contains(t, send(`{"jsonrpc":"2.0","id":1,"METHOD":"eth_chainId","method":"txpool_status"}`), "-32601")
		contains(t, send(`{"jsonrpc":"2.0","id":1,"method":"txpool_status","METHOD":"eth_chainId"}`), `"0x7"`)
	}
}

func TestEndpointAppliesLimitsOverHTTPAndWebSocket(t *testing.T) {
	t.Parallel()
	s := serve(t, Endpoint{Batch: 2, RequestBytes: 1000, ResponseBytes: 2000, LogBlocks: 3, CallGas: 100_000}, 5)
	id, block := request("eth_chainId", ""), request("eth_getBlockByNumber", `"0x1",true`)
	logs := func(query string) string { return request("eth_getLogs", query) }
	for _, send := range []func(string) string{func(b string) string { return s.post(b) }, s.socket()} {
		contains(t, send("["+id+","+id+"]"), `"0x7"},{`)
		contains(t, send("["+id+","+id+","+id+"]"), "batch too large")
		contains(t, send("[]"), "empty batch")
		contains(t, send("{"), "parse error")
		contains(t, send("7"), "-32600")
		contains(t, send(block), "response too large", `"id":1`)
		contains(t, send(logs(`{"fromBlock":"0x3","address":"`+looper.Hex()+`"}`)), `"result":[]`)
		contains(t, send(logs(`{"fromBlock":"0x2"}`)), "maximum block range 3")
		contains(t, send(logs(`{"fromBlock":"earliest","toBlock":"latest"}`)), "maximum block range 3")
		contains(t, send(logs(`{"fromBlock":"0x3"}`)), "smaller block range")
		contains(t, send(request("eth_estimateGas", `{"to":"`+looper.Hex()+`"}`)), "100000")
	}
	large := request("web3_sha3", `"0x`+strings.Repeat("00", 500)+`"`)
	contains(t, s.post(large), "413 ", "request too large")
	contains(t, s.socket()(large), "close")
}

func TestEndpointStopsLongCalls(t *testing.T) {
	t.Parallel()
	call := request("eth_call", `{"to":"`+looper.Hex()+`"}`)
	s := serve(t, Endpoint{CallGas: 1 << 50, CallTimeout: 10 * time.Millisecond}, 0)
	contains(t, s.post(call), "execution aborted")
	s = serve(t, Endpoint{CallGas: 1 << 50, CallTimeout: time.Hour, Timeout: 10 * time.Millisecond}, 0)
	contains(t, s.post(call), "timed out")
	contains(t, s.socket()(call), "timed out")
}

func TestGetLogsReturnsEveryLogOfALongRangeOnce(t *testing.T) {
	t.Parallel()
	s := serve(t, Endpoint{}, logStep+6)
	client := s.Server.Client()
	defer client.Close()
	var logs []types.Log
	check(t, client.Call(&logs, "eth_getLogs", map[string]string{"fromBlock": "0x0"}))
	if len(logs) != logStep+6 {
		t.Fatalf("got %d logs", len(logs))
	}
	for i, log := range logs {
		if log.BlockNumber != uint64(i+1) {
			t.Fatalf("log %d is from block %d", i, log.BlockNumber)
		}
	}
}

func TestEndpointLimitsTheRateOfEachClient(t *testing.T) {
	t.Parallel()
	s := serve(t, Endpoint{RatePerSec: 1e-6, Burst: 2, Batch: 2, Proxies: []string{"127.0.0.1"}}, 0)
	id := request("eth_chainId", "")
	contains(t, s.post("["+id+","+id+"]", "X-Forwarded-For", "192.0.2.1"), "200 ")
	contains(t, s.post(id, "X-Forwarded-For", "192.0.2.1"), "429 ", "-32005")
	contains(t, s.post(id, "X-Forwarded-For", "192.0.2.9, 192.0.2.1"), "429 ") // the client wrote the first entry
	contains(t, s.post(id, "X-Forwarded-For", "192.0.2.2"), "200 ")
	socket := s.socket()
	contains(t, socket(id)+socket(id)+socket(id), `"0x7"`, "rate limit exceeded")

	direct := httptest.NewRequest(http.MethodPost, "/", nil)
	direct.Header.Set("X-Forwarded-For", "192.0.2.77")
	if got := s.Server.access.clientAddress(direct); got != direct.RemoteAddr {
		t.Errorf("a client that is not a proxy changed its address to %s", got)
	}
}

func TestEndpointLimitsSubscriptionsFiltersAndConnections(t *testing.T) {
	t.Parallel()
	s := serve(t, Endpoint{Subscriptions: 1, Concurrent: 2}, 0)
	client, err := ethclient.DialContext(t.Context(), "ws://"+s.Server.Address())
	check(t, err)
	defer client.Close()
	heads := make(chan *types.Header, 1)
	_, err = client.SubscribeNewHead(t.Context(), heads)
	check(t, err)
	_, err = s.BlockChain().InsertChain(s.pending)
	check(t, err)
	if head := <-heads; head.Hash() != s.pending[0].Hash() {
		t.Errorf("the subscription delivered block %d", head.Number)
	}
	contains(t, s.socket()(request("eth_subscribe", `"newHeads"`)), "too many subscriptions")
	contains(t, s.post(request("eth_newBlockFilter", "")), "too many subscriptions")
	if _, err := s.dial(nil); err == nil {
		t.Error("a third WebSocket connection was accepted")
	}

	client.Close() // releases its subscription in the background
	var filter string
	for range time.Tick(time.Millisecond) {
		if _, rest, ok := strings.Cut(s.post(request("eth_newFilter", `{"fromBlock":"0x0"}`)), `"result":`); ok {
			filter, _, _ = strings.Cut(rest, "}")
			break
		}
	}
	contains(t, s.post(request("eth_getFilterLogs", filter)), `"blockNumber":"0x1"`)
	contains(t, s.post(request("eth_getFilterChanges", filter)), `"result":[]`)
	contains(t, s.post(request("eth_uninstallFilter", filter)), "true")
	contains(t, s.post(request("eth_newBlockFilter", "")), `"result"`)
}

func TestEndpointCheckNamesEachInvalidKey(t *testing.T) {
	var faults configfile.Faults
	DefaultEndpoint().Check(&faults)
	check(t, faults.Err())
	Endpoint{Hosts: []string{"https://rpc.example"}, Proxies: []string{"proxy"}, Namespaces: []string{"admin"},
		Burst: 5, Timeout: -1}.Check(&faults)
	contains(t, fmt.Sprint(faults.Err()), "rpc.hosts", "rpc.proxies", "rpc.namespaces", "rpc.burst", "rpc.timeout")
}
