package ethrpc_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/avs/ethrpc"
)

// modelNode is an endpoint of a chain that makes a block in every slot. It responds to eth_call with its name.
type modelNode struct {
	name  string
	state string
	since time.Time
}

func (n *modelNode) set(state string) { n.state, n.since = state, time.Now() }

func (n *modelNode) RoundTrip(r *http.Request) (*http.Response, error) {
	var call struct {
		Method string
		Params []any
	}
	json.NewDecoder(r.Body).Decode(&call)
	w, id, slot, claimed := httptest.NewRecorder(), 1, time.Now().Unix()/12, int64(0)
	switch n.state {
	case "refuses":
		return nil, errors.New("connection refused")
	case "closes":
		return nil, io.EOF
	case "hangs":
		<-r.Context().Done()
		return nil, r.Context().Err()
	case "404":
		http.NotFound(w, r)
		return w.Result(), nil
	case "stale":
		slot = n.since.Unix() / 12
	case "syncing":
		slot -= 1000
	case "claims to be ahead":
		claimed = 1000
	case "other network":
		id = 2
	}
	result := strconv.Quote(n.name)
	switch call.Method {
	case "eth_chainId":
		result = fmt.Sprintf(`"%#x"`, id)
	case "eth_getBlockByNumber":
		if call.Params[0] != "latest" {
			slot--
		}
		result = fmt.Sprintf(`{"number":"%#x","timestamp":"%#x"}`, slot+claimed, slot*12)
	}
	fmt.Fprintf(w, `{"jsonrpc":"2.0","id":1,"result":%s}`, result)
	return w.Result(), nil
}

func modelPool(t *testing.T, nodes ...*modelNode) *ethrpc.Pool {
	var ends []*ethrpc.Endpoint
	for _, n := range nodes {
		e, err := ethrpc.New("http://"+n.name+".invalid", ethrpc.Options{Transport: n, ChainID: 1})
		if err != nil {
			t.Fatal(err)
		}
		ends = append(ends, e)
	}
	pool, err := ethrpc.NewPool(ends...)
	if err != nil {
		t.Fatal(err)
	}
	return pool
}

// responder returns the name of the endpoint that responds to a call, or an empty string.
func responder(t *testing.T, pool *ethrpc.Pool) (name string) {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	pool.RPC().CallContext(ctx, &name, "eth_call")
	return name
}

var badStates = []string{"refuses", "closes", "hangs", "404", "stale", "syncing", "other network"}

func TestPoolReadsFromAGoodEndpointInAnyPosition(t *testing.T) {
	for _, state := range append([]string{"claims to be ahead"}, badStates...) {
		for _, layout := range []string{"bg", "gb", "bgg", "gbg", "ggb", "bbg", "bgb", "gbb"} {
			if state == "claims to be ahead" && strings.Count(layout, "b") > 1 {
				continue // A dishonest majority is not tolerated.
			}
			for _, later := range []bool{false, true} {
				synctest.Test(t, func(t *testing.T) {
					var nodes []*modelNode
					for _, name := range layout {
						nodes = append(nodes, &modelNode{name: string(name)})
					}
					pool := modelPool(t, nodes...)
					if later {
						responder(t, pool)
					}
					for _, n := range nodes {
						if n.name == "b" {
							n.set(state)
						}
					}
					time.Sleep(time.Duration(strings.Count(layout, "b")) * time.Minute)
					if got, err := responder(t, pool), pool.Check(t.Context()); got != "g" || err != nil {
						t.Errorf("%s in %s, later %t: %q responded (%v)", state, layout, later, got, err)
					}
				})
			}
		}
	}
}

func TestPoolCheckFailsUntilAnEndpointRecovers(t *testing.T) {
	for _, state := range badStates {
		synctest.Test(t, func(t *testing.T) {
			only := &modelNode{name: "only"}
			pool := modelPool(t, only)
			for _, state := range []string{"", state, ""} {
				only.set(state)
				time.Sleep(2 * time.Minute)
				if err := pool.Check(t.Context()); (err == nil) != (state == "") {
					t.Errorf("state %q: %v", state, err)
				}
			}
		})
	}
}

func TestPoolDoesNotFallBackToAnEndpointThatIsBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, second := &modelNode{name: "first", state: "syncing"}, &modelNode{name: "second"}
		pool := modelPool(t, first, second)
		responder(t, pool)
		second.set("refuses")
		for _, want := range []string{"", "first"} {
			time.Sleep(time.Minute)
			if got := responder(t, pool); got != want {
				t.Errorf("%q responded, want %q", got, want)
			}
			first.set("")
		}
	})
}

func TestKnownRecognizesErigonsDuplicate(t *testing.T) {
	if !ethrpc.Known(errors.New("INTERNAL_ERROR: existing txn with same hash")) {
		t.Fatal("a transaction that is in the pool counts as rejected")
	}
}
