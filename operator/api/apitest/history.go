package apitest

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// LongChain returns a chain with the given number of complete epochs and a few more blocks. Every epoch from 2 on has
// different weights. The first block and the last 40 have the transaction "TEXT HEIGHT" in namespace 42. Two chains
// with different texts have the same keys and stake tables, so one can serve as a false history of the other.
func LongChain(t testing.TB, epochs int, text string) *Chain {
	t.Helper()
	c := NewChain(t, 1, 5, 5, 5, 5)
	c.Epochs.EpochBlocks = types.MinEpochBlocks
	for e := types.Epoch(2); e <= types.Epoch(epochs)+2; e++ {
		members := slices.Clone(c.Table(0).Members())
		members[0].Weight += types.Weight(1 + e%2)
		table, err := committee.New(e, types.Hash{}, members)
		c.must(err)
		c.Tables[e] = table.WithTerms(committee.Terms{Expires: table.Expires(), Protocol: types.ProtocolLatest})
	}
	for h, last := 1, epochs*types.MinEpochBlocks+6; h <= last; h++ {
		if h > 1 && h <= last-40 {
			c.Append()
			continue
		}
		c.Append(payload.Transaction{Namespace: 42, Data: fmt.Append(nil, text, " ", h)})
	}
	return c
}

// TableOnL1 returns the commitment that a light client of this chain has for an epoch's stake table.
func (c *Chain) TableOnL1(_ context.Context, e types.Epoch) (types.Hash, error) {
	return c.Table(e).Commitment(), nil
}

// Meter counts the requests that pass through a proxy, and the bytes of their responses.
type Meter struct{ Requests, Bytes atomic.Int64 }

// Proxy starts a proxy for the node at target, and returns its URL. It stops when the test ends.
func (m *Meter) Proxy(t testing.TB, target string) string {
	t.Helper()
	to, err := url.Parse(target)
	if err != nil {
		t.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(to)
	proxy.ModifyResponse = func(r *http.Response) error {
		m.Requests.Add(1)
		r.Body = meteredBody{r.Body, &m.Bytes}
		return nil
	}
	server := httptest.NewServer(proxy)
	t.Cleanup(server.Close)
	t.Cleanup(server.CloseClientConnections)
	return server.URL
}

type meteredBody struct {
	io.ReadCloser
	bytes *atomic.Int64
}

// Read implements io.Reader.
func (b meteredBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	b.bytes.Add(int64(n))
	return n, err
}
