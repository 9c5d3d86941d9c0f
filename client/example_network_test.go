package client_test

import (
	"context"
	"log"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// startExampleNetwork serves the real API for a chain of four operators. Each text is a transaction of namespace 42, in
// a final block of its own.
func startExampleNetwork(texts ...string) (url string, verifier *client.Verifier, stop func()) {
	chain := apitest.NewChain(exampleTB{}, 1, 1, 1, 1, 1)
	for _, text := range texts {
		chain.Append(payload.Transaction{Namespace: 42, Data: []byte(text)})
	}
	if len(texts) > 0 {
		chain.Append() // A block is final once its child is certified.
	}
	node := instantNode{apitest.NewNode(chain, mempool.DefaultLimits())}
	routes, err := api.New(node, prometheus.NewRegistry(), zerolog.Nop(), time.Now, api.DefaultLimits())
	if err != nil {
		log.Panic(err)
	}
	server := httptest.NewServer(routes.Handler())
	return server.URL, client.NewVerifier(chain.Domain, client.FixedTable(chain.Table(0))), func() {
		server.CloseClientConnections()
		server.Close()
	}
}

// instantNode finalizes each transaction when it is submitted, so that the examples print the same heights every time.
type instantNode struct{ *apitest.Node }

func (n instantNode) Submit(ctx context.Context, tx payload.Transaction) (types.Hash, error) {
	hash, err := n.Node.Submit(ctx, tx)
	n.Propose()
	n.Propose()
	return hash, err
}

// exampleTB has the methods that package apitest calls, because an example has no testing.T.
type exampleTB struct{ testing.TB }

func (exampleTB) Helper()           {}
func (exampleTB) Fatal(args ...any) { log.Panic(args...) }
