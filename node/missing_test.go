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

// pruned is an operator that has pruned the payloads below a height.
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

// awaitHealth waits until the node's health check contains want.
func awaitHealth(t *testing.T, url, want string) {
	t.Helper()
	var last string
	for end := time.Now().Add(stallLimit); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		response, err := http.Get(url + "/healthz")
		if err != nil {
			continue // the node is not listening yet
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

// If its source has pruned the oldest payloads, the node starts with the oldest available one, and still stores all
// earlier blocks. It first waits for an offline operator that may have older payloads, and reports that it is waiting.
func TestFullNodeStartsAtOldestAvailablePayload(t *testing.T) {
	c, op := operators(t, 45)
	offline := freeAddress(t)
	url, _ := start(t, c, disk(t), node.Keep{Namespaces: []types.NamespaceID{42}}, serve(t, &pruned{op, 20}),
		"http://"+offline)
	awaitHealth(t, url, offline+" is offline or behind: restart it, remove it from operators")
	url, _ = start(t, c, disk(t), node.Keep{Namespaces: []types.NamespaceID{42}}, serve(t, &pruned{op, 20}))
	v := client.NewFollower(client.NewChain(c.Domain, c.Epochs, c.Table(0)))
	nodes := await(t, url, c.Tip())
	for _, h := range []types.Height{1, 18, 20, 43} {
		if _, err := nodes.Verified(t.Context(), v, h, 42); err == nil != (h >= 20) {
			t.Errorf("height %d: %v", h, err)
		}
	}
}

// The node was offline for so long that the operators have pruned payloads that it needs.
func TestFullNodeSkipsPrunedPayloadsOnlyWithGaps(t *testing.T) {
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
	awaitHealth(t, url, "set keep.gaps to continue without them")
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

// earlier imitates an operator of version 0.1.0, which lacks the range routes for leaves and namespaces.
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

func TestFullNodeSyncsFromOlderOperators(t *testing.T) {
	c, op := operators(t, 45)
	l := api.DefaultLimits() // the node must cope with being rate limited
	l.Rate, l.Burst = 500, 40
	from := serveHandler(t, earlier(handler(t, op, l)))
	url, _ := start(t, c, disk(t), node.Keep{Namespaces: []types.NamespaceID{42}}, from)
	verifyAll(t, c, await(t, url, c.Tip()))
}

func TestHealthReportsSourceErrors(t *testing.T) {
	c, op := operators(t, 45)
	other := apitest.NewChain(t, 2, 5)
	other.Domain.AVS[0]++
	page := serveHandler(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write([]byte("<html>"))
	}))
	for url, want := range map[string]string{
		serve(t, apitest.NewNode(other, mempool.DefaultLimits())): "belongs to another network",
		page:                                    "this is the URL of an Espresso node",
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
	awaitHealth(t, url, "from genesis, use an empty data_dir")
}

// The source was restored from a backup. The node reports that, and resumes when the source catches up.
func TestFullNodeHandlesSourceRollback(t *testing.T) {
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
