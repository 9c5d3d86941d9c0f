package node_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// pruned is an operator that keeps no payloads below a height.
type pruned struct {
	*apitest.Node
	below types.Height
}

func (p *pruned) Payload(ctx context.Context, h types.Height) ([]byte, error) {
	if h < p.below {
		return nil, api.ErrPruned
	}
	return p.Node.Payload(ctx, h)
}

func (p *pruned) Prove(ctx context.Context, h types.Height, ns types.NamespaceID) (*payload.Proof, error) {
	if h < p.below {
		return nil, api.ErrPruned
	}
	return p.Node.Prove(ctx, h, ns)
}

// awaitHealth waits until the node's own word on itself has a text in it.
func awaitHealth(t *testing.T, url, want string) {
	t.Helper()
	var last string
	for end := time.Now().Add(10 * time.Second); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		response, err := http.Get(url + "/healthz")
		if err != nil {
			continue // it does not listen yet
		}
		var checks schema.Checks
		err = json.NewDecoder(response.Body).Decode(&checks)
		_ = response.Body.Close()
		if err != nil {
			t.Fatal(err)
		}
		last = ""
		for _, r := range checks.Reasons {
			last += r.Detail + "\n"
		}
		if strings.Contains(last, want) {
			return
		}
	}
	t.Fatalf("health says %q, want %q", last, want)
}

// TestANodeBeginsWhereOperatorsStillHavePayloads: and keeps all blocks before. It waits for who is away and may have
// more, and says so.
func TestANodeBeginsWhereOperatorsStillHavePayloads(t *testing.T) {
	c, op := operators(t, 45)
	away := freeAddress(t)
	url, _ := start(t, c, disk(t), node.Keep{Namespaces: []types.NamespaceID{42}}, serve(t, &pruned{op, 20}),
		"http://"+away)
	awaitHealth(t, url, away+" is away or behind: start it again, take it out of operators")
	url, _ = start(t, c, disk(t), node.Keep{Namespaces: []types.NamespaceID{42}}, serve(t, &pruned{op, 20}))
	v := client.NewFollower(client.NewChain(c.Domain, c.Epochs, c.Table(0)))
	nodes := await(t, url, c.Tip())
	for _, h := range []types.Height{1, 18, 20, 43} {
		if _, err := nodes.Verified(t.Context(), v, h, 42); err == nil != (h >= 20) {
			t.Errorf("height %d: %v", h, err)
		}
	}
}

// TestAGapTakesTheUsersWord: a node was away for so long that the operators have pruned what it needs.
func TestAGapTakesTheUsersWord(t *testing.T) {
	c, op := operators(t, 20)
	kept := disk(t)
	url, stop := start(t, c, kept, node.Keep{}, serve(t, op))
	await(t, url, c.Tip())
	stop()
	op.Do(func(c *apitest.Chain) {
		for i := 21; i <= 45; i++ {
			grow(c, i)
		}
	})
	late := serve(t, &pruned{op, 30})
	url, stop = start(t, c, kept, node.Keep{}, late)
	awaitHealth(t, url, "set keep.gaps to go on without them")
	stop()
	url, _ = start(t, c, kept, node.Keep{Gaps: true}, late)
	await(t, url, c.Tip())
	for h, want := range map[int]int{10: http.StatusOK, 25: http.StatusGone, 40: http.StatusOK} {
		response, err := http.Get(fmt.Sprintf("%s/v0/availability/block/%d", url, h))
		if err != nil {
			t.Fatal(err)
		}
		if _ = response.Body.Close(); response.StatusCode != want {
			t.Errorf("height %d: %s", h, response.Status)
		}
	}
}

// earlier is an operator of version 0.1.0, which gives neither several leaves nor several blocks' namespaces at once.
func earlier(now http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path := strings.Split(r.URL.Path, "/")
		if strings.Contains(r.URL.Path, "/namespaces/") || len(path) == 6 && path[3] == "leaf" {
			w.WriteHeader(http.StatusNotFound)
			_ = json.NewEncoder(w).Encode(schema.Error{Error: "no such path", Reason: schema.ReasonNotFound})
			return
		}
		now.ServeHTTP(w, r)
	})
}

func TestOperatorsOfAnEarlierReleaseServe(t *testing.T) {
	c, op := operators(t, 45)
	l := api.DefaultLimits() // a node is asked more often than it likes, and says so
	l.Rate, l.Burst = 500, 40
	from := serveHandler(t, earlier(handler(t, op, l)))
	url, _ := start(t, c, disk(t), node.Keep{Namespaces: []types.NamespaceID{42}}, from)
	verifyAll(t, c, await(t, url, c.Tip()))
}

func TestHealthNamesWhatIsWrongWithASource(t *testing.T) {
	c, op := operators(t, 45)
	other := apitest.NewChain(t, 2, 5)
	other.Domain.AVS[0]++
	page := serveHandler(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write([]byte("<html>"))
	}))
	for url, want := range map[string]string{
		serve(t, apitest.NewNode(other, mempool.DefaultLimits())): "is of another network",
		page:                                    "is this the URL of an Espresso node?",
		serveHandler(t, http.NotFoundHandler()): "Is this the URL of an Espresso node?",
		"http://" + freeAddress(t):              "connection refused",
	} {
		node, stop := start(t, c, disk(t), node.Keep{}, url)
		awaitHealth(t, node, want)
		stop()
	}
	kept := disk(t)
	url, stop := start(t, c, kept, node.Keep{}, serve(t, op))
	await(t, url, c.Tip())
	stop()
	anew, op := operators(t, 3)
	anew.Wait(time.Second)
	op.Do(func(c *apitest.Chain) {
		for i := 4; i <= 65; i++ {
			grow(c, i)
		}
	})
	url, _ = start(t, c, kept, node.Keep{}, serve(t, op))
	awaitHealth(t, url, "started anew takes an empty data_dir")
}

// TestASourceMayGoBack: it was restored from a backup. The node says so, and follows when the chain goes on.
func TestASourceMayGoBack(t *testing.T) {
	c, op := operators(t, 45)
	kept := disk(t)
	url, stop := start(t, c, kept, node.Keep{}, serve(t, op))
	await(t, url, c.Tip())
	stop()
	_, op = operators(t, 10)
	url, _ = start(t, c, kept, node.Keep{}, serve(t, op))
	awaitHealth(t, url, "restored from a backup")
	op.Do(func(c *apitest.Chain) {
		for i := 11; i <= 60; i++ {
			grow(c, i)
		}
	})
	await(t, url, 58)
}

func TestAWiderKeepIsToldWhatItLacks(t *testing.T) {
	c, op := operators(t, 20)
	kept, from := disk(t), serve(t, op)
	url, stop := start(t, c, kept, node.Keep{Namespaces: []types.NamespaceID{42}}, from)
	await(t, url, c.Tip())
	stop()
	op.Do(func(c *apitest.Chain) {
		for i := 21; i <= 45; i++ {
			grow(c, i)
		}
	})
	url, _ = start(t, c, kept, node.Keep{Namespaces: []types.NamespaceID{7}}, from)
	v, nodes := client.NewFollower(client.NewChain(c.Domain, c.Epochs, c.Table(0))), await(t, url, c.Tip())
	for _, at := range []struct {
		height types.Height
		ns     types.NamespaceID
		kept   bool
	}{{10, 42, true}, {10, 7, false}, {40, 42, false}, {40, 7, true}} {
		if _, err := nodes.Verified(t.Context(), v, at.height, at.ns); (err == nil) != at.kept {
			t.Errorf("%+v: %v", at, err)
		}
	}
}
