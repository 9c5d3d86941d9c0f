package evmnode

import (
	"slices"
	"testing"

	"github.com/gorilla/websocket"
)

// These tests cover requests that worked in release 0.2.0, before the server had limits.

// subscribe sends a request over a new WebSocket connection, and checks the response and the first notification.
func (s *served) subscribe(body, notification string) {
	s.t.Helper()
	conn, err := s.dial(nil)
	check(s.t, err)
	check(s.t, conn.WriteMessage(websocket.TextMessage, []byte(body)))
	for _, want := range []string{`"result":"0x`, notification} {
		_, text, err := conn.ReadMessage()
		check(s.t, err)
		if contains(s.t, string(text), want); s.t.Failed() {
			s.t.FailNow()
		}
	}
}

func TestWebSocketAcceptsBatchesWithSubscriptionsAndCalls(t *testing.T) {
	t.Parallel()
	send := serve(t, Endpoint{Hosts: []string{"rpc.example"}, Subscriptions: 2}, 0).socket()
	batch := "[" + request("eth_subscribe", `"newHeads"`) + "," + request("net_version", "") + "," +
		request("debug_subscribe", `"traceChain","0x0","0x1"`) + "]"
	contains(t, send(batch), `"result":"0x`, `"result":"7"`, "-32601")
	contains(t, send(batch), `"result":"0x`, `"result":"7"`, "-32601")
	contains(t, send(batch), "too many subscriptions", `"result":"7"`)
}

func TestWebSocketServesTheTraceChainSubscription(t *testing.T) {
	t.Parallel()
	serve(t, Endpoint{}, 1).subscribe(request("debug_subscribe", `"traceChain","0x0","0x1"`), `"traces":[`)
}

// behind is a mock eth_syncing service for a node that is still syncing.
type behind struct{}

func (behind) Syncing() map[string]string { return map[string]string{"highestBlock": "0x9"} }

func TestSyncingSubscriptionFollowsEthSyncing(t *testing.T) {
	t.Parallel()
	s := serve(t, Endpoint{Subscriptions: 1}, 0)
	check(t, s.Server.Offer("eth", behind{}))
	subscribe := request("eth_subscribe", `"syncing"`)
	s.subscribe(subscribe, `"result":{"status":{"highestBlock":"0x9"},"syncing":true}`)
	contains(t, s.socket()(subscribe), "too many subscriptions")
}

func TestPublicAddressDisablesOnlyTracing(t *testing.T) {
	got := new(Endpoint).enabledNamespaces(true)
	if !slices.Contains(got, "txpool") || slices.Contains(got, "debug") {
		t.Errorf("the enabled namespaces are %v", got)
	}
}
