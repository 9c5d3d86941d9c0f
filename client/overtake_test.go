package client_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/httplimit/pipetest"
)

const (
	blockTime = 250 * time.Millisecond
	never     = time.Hour
)

// pacedNode describes a node of a chain that grows by one block in each blockTime.
type pacedNode struct {
	perBlock time.Duration // how long it takes to send one header
	perQuery time.Duration // how long it takes to report its height
	lie      int           // added to the height that it reports
}

// pacedNetwork serves node i under the host name i.
type pacedNetwork struct {
	nodes   []pacedNode
	genesis time.Time

	mu      sync.Mutex // guards streams
	streams []int      // the number of streams that each node has been asked for
}

func (n *pacedNetwork) timeOf(height int) time.Time {
	return n.genesis.Add(time.Duration(height) * blockTime)
}

func (n *pacedNetwork) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	i, _ := strconv.Atoi(r.Host)
	node := n.nodes[i]
	if strings.HasSuffix(r.URL.Path, "/block-height") {
		if clock.Sleep(r.Context(), node.perQuery) == nil {
			httpx.WriteJSON(w, http.StatusOK, max(0, int(time.Since(n.genesis)/blockTime)+node.lie))
		}
		return
	}
	n.mu.Lock()
	n.streams[i]++
	n.mu.Unlock()
	h, _ := strconv.Atoi(path.Base(r.URL.Path))
	for ; http.NewResponseController(w).Flush() == nil; h++ {
		if clock.Sleep(r.Context(), max(0, time.Until(n.timeOf(h)))+node.perBlock) != nil {
			return
		}
		fmt.Fprintf(w, `{"version": {"Version": {"major": 1}}, "fields": {"height": %d}}`+"\n", h)
	}
}

// followPaced reads count headers, starting with the first node. It returns the longest delay of a header, and the
// number of streams of each node.
func followPaced(t *testing.T, count int, nodes ...pacedNode) (lag time.Duration, streams []int) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		n := &pacedNetwork{nodes: nodes, genesis: time.Now(), streams: make([]int, len(nodes))}
		listener := pipetest.New()
		serveUntilEnd(t, listener, n)
		var urls []string
		for i := range nodes {
			urls = append(urls, fmt.Sprintf("http://%d", i))
		}
		c, err := client.New(urls, client.WithHTTP(listener.Client()))
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		next := 1
		err = c.Headers(ctx, 1, func(h *schema.Header) error {
			if h.Fields.Height != uint64(next) {
				return fmt.Errorf("got height %d", h.Fields.Height)
			}
			if lag, next = max(lag, time.Since(n.timeOf(next))), next+1; next > count {
				return errEnough
			}
			return nil
		})
		if !errors.Is(err, errEnough) {
			t.Errorf("the stream ended before height %d: %v", next, err)
		}
		synctest.Wait()
		streams = n.streams
	})
	return lag, streams
}

func TestStreamLeavesANodeThatSendsBlocksTooSlowly(t *testing.T) {
	for name, faulty := range map[string]pacedNode{
		"lacks the blocks":               {perBlock: never, lie: -1000},
		"sends one block a minute":       {perBlock: 59 * time.Second},
		"does not report its height":     {perBlock: 59 * time.Second, perQuery: never},
		"is half as fast as the chain":   {perBlock: 2 * blockTime},
		"is slow and claims to be ahead": {perBlock: time.Second, lie: 1000},
	} {
		t.Run(name, func(t *testing.T) {
			if lag, _ := followPaced(t, 120, faulty, pacedNode{}); lag > 3*time.Second {
				t.Errorf("a header was %v late", lag)
			}
		})
	}
}

func TestStreamFindsTheHonestNodeAmongFaultyOnes(t *testing.T) {
	liar := pacedNode{perBlock: 59 * time.Second, lie: 1000}
	lag, _ := followPaced(t, 240, liar, liar, pacedNode{perBlock: never, perQuery: never}, liar, pacedNode{})
	if lag > 25*time.Second {
		t.Errorf("a header was %v late", lag)
	}
}

func TestStreamIsNotDisturbedByAFalseHeight(t *testing.T) {
	for _, perBlock := range []time.Duration{0, time.Second, never} {
		lag, streams := followPaced(t, 240, pacedNode{}, pacedNode{perBlock: perBlock, lie: 1000})
		if lag > 0 || streams[0] != 1 || streams[1] > 3 {
			t.Errorf("%v per block: a header was %v late, and the nodes got %v streams", perBlock, lag, streams)
		}
	}
}

func TestStreamStaysIfAnotherNodeIsSlightlyFaster(t *testing.T) {
	honest, liar := pacedNode{perBlock: blockTime / 2}, pacedNode{lie: 1000}
	if _, streams := followPaced(t, 240, honest, liar); streams[0] != 1 || streams[1] != 3 {
		t.Errorf("the nodes got %v streams", streams)
	}
}

func TestStreamAtTheTipUsesOneNode(t *testing.T) {
	node := pacedNode{perBlock: blockTime / 2}
	if _, streams := followPaced(t, 120, node, node); streams[0] != 1 || streams[1] != 0 {
		t.Errorf("the nodes got %v streams", streams)
	}
}

// If the client's own link is slow, leaving a node would only discard a partial download.
func TestStreamStaysIfAllNodesAreSlow(t *testing.T) {
	node := pacedNode{perBlock: 15 * time.Second}
	if lag, streams := followPaced(t, 4, node, node, node); lag > time.Minute || streams[0] != 1 {
		t.Errorf("a header was %v late, and the nodes got %v streams", lag, streams)
	}
}
