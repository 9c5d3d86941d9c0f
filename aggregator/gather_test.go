package aggregator_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

// hungOperator never responds.
type hungOperator struct{ aggregator.Source }

func (hungOperator) Latest(ctx context.Context) (*types.Checkpoint, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func (hungOperator) Final(ctx context.Context, _ types.Height) (*aggregator.Proof, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

// networkOperator fails a request whose time is up, like an operator that is reached over HTTP.
type networkOperator struct{ *honestOperator }

func (o networkOperator) Final(ctx context.Context, h types.Height) (*aggregator.Proof, error) {
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return o.honestOperator.Final(ctx, h)
}

func TestAggregatorNeedsOneWorkingOperator(t *testing.T) {
	w := newTestChain(t)
	honest := &honestOperator{t: t, w: w}
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	notFound := aggregator.Node{Node: &operatorapi.Node{URL: server.URL, Client: server.Client()}}
	p := w.newProcess(t, notFound)
	p.start()
	defer p.kill()
	p.step()
	p.wantServed("/healthz", "no operator returned a valid checkpoint")
	p.kill()

	w.growTo(t, 3)
	stale := *w
	w.growTo(t, 21)
	p.sources = []aggregator.Source{hungOperator{honest}, notFound, &honestOperator{t: t, w: &stale},
		networkOperator{honest}}
	p.set.Timeout = time.Second
	p.start()
	for i := 0; i < 40 && p.aggregator.Stats().OnChain != 21; i++ {
		p.steps(1)
	}
	w.wantFinal(t, 21)
}

// shortSightedOperator only finds a proof within schema.MaxPath blocks, as a real node does.
type shortSightedOperator struct{ *honestOperator }

func (o shortSightedOperator) Final(ctx context.Context, h types.Height) (*aggregator.Proof, error) {
	p, err := o.honestOperator.Final(ctx, h)
	if err == nil && len(p.Between) >= schema.MaxPath {
		return nil, errors.New("503 Service Unavailable")
	}
	return p, err
}

// No checkpoint exists from the root of epoch 0 until late in epoch 1, as if those blocks were from fallback eras.
func TestAggregatorProvesARootLongBeforeTheNextCheckpoint(t *testing.T) {
	var w *testChain
	avstest.WithoutOpenings(func() { w = newTestChainOf(t, avstest.Options{EpochBlocks: 1200}) })
	w.grow(t, 0)
	root, tree := w.Start.Params.Root(0), types.EmptyTree()
	first := root + 2*schema.MaxPath + 10
	for w.height() < first {
		tree = tree.Append(w.blocks[len(w.blocks)-1].Hash())
		views := types.View(1)
		if h := types.Height(len(w.blocks)); h > root && h <= first {
			views = 2
		}
		w.blocks = append(w.blocks, w.childWith(views, tree))
	}
	p := w.newProcess(t, shortSightedOperator{&honestOperator{t: t, w: w}})
	p.start()
	defer p.kill()
	p.steps(4)
	w.wantFinal(t, first)
}

func TestNodeAcceptsV0AndHidesItsPassword(t *testing.T) {
	routes := http.NewServeMux()
	routes.HandleFunc("/v0/checkpoint/latest", func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "{}") })
	server := httptest.NewServer(routes)
	defer server.Close()
	var cfg aggregator.Config
	cfg.Operators = []string{strings.Replace(server.URL, "//", "//user:s3cret@", 1) + "/v0"}
	_, err := cfg.Sources()[0].Latest(t.Context())
	if text := fmt.Sprint(err); !strings.Contains(text, "checkpoint.bytes") || strings.Contains(text, "s3cret") {
		t.Fatal(err)
	}
}
