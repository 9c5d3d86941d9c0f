// Package blobchaintest serves an in-memory chain with blobs, for tests of their readers.
package blobchaintest

import (
	"context"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// Namespace is the namespace of all transactions.
const Namespace = 42

// Operator is an honest node that orders blobs immediately. Its stake table changes in epochs 2 and 3.
type Operator struct {
	*apitest.Node
	Chain    *apitest.Chain
	t        testing.TB
	openings sync.Map // by blob.ID
}

// New returns an operator whose next block has the given height.
func New(t testing.TB, next int) *Operator {
	c := apitest.NewChain(t, 1, 5, 5, 5, 5)
	c.Epochs.EpochBlocks = types.MinEpochBlocks
	c.Tables[2] = apitest.NewChain(t, 1, 5, 5, 5, 9).Committee
	for len(c.Blocks) < next {
		c.Append()
	}
	return On(t, c)
}

// On returns an operator of an existing chain.
func On(t testing.TB, c *apitest.Chain) *Operator {
	return &Operator{Node: apitest.NewNode(c, mempool.DefaultLimits()), Chain: c, t: t}
}

// Encode returns the receipt of a blob that can be ordered starting at height from. The function build is blobtest.New
// or blobtest.NewBad.
func (o *Operator) Encode(build func(testing.TB, []types.Weight, blob.Receipt, ...[]byte) *blobtest.Blob,
	from types.Height, txs ...[]byte) blob.Receipt {
	r := blob.Receipt{Epoch: o.Chain.Epochs.EpochOf(from), From: from, Namespace: Namespace}
	b := build(o.t, o.Chain.Table(r.Epoch).Weights(), r, txs...)
	o.openings.Store(b.ID(), b.Opening)
	return b.Receipt
}

// Sign returns a reference that all operators have signed, except for the absent ones.
func (o *Operator) Sign(r blob.Receipt, absent ...int) []byte {
	var keys []*bls.SecretKey
	for _, member := range o.Chain.Table(r.Epoch).Members() {
		i, _ := o.Chain.Table(0).Index(member.Operator)
		keys = append(keys, o.Chain.Keys[i])
	}
	for _, i := range absent {
		keys[i] = nil
	}
	return blobtest.Sign(o.t, o.Chain.Domain.Separator(), r, keys)
}

// Reference returns a valid reference to a new blob with one transaction.
func (o *Operator) Reference(from types.Height, text string) []byte {
	return o.Sign(o.Encode(blobtest.New, from, []byte(text)))
}

// Order appends a block with txs and two empty blocks that make it final, and returns its height.
func (o *Operator) Order(txs ...[]byte) (h types.Height) {
	var list []payload.Transaction
	for _, tx := range txs {
		list = append(list, payload.Transaction{Namespace: Namespace, Data: tx})
	}
	o.Do(func(c *apitest.Chain) {
		h = c.Append(list...).Height
		c.Append()
		c.Append()
	})
	return h
}

// MaxBlob implements api.Blobs.
func (o *Operator) MaxBlob() int { return 2 << 20 }

// SubmitBlob implements api.Blobs.
func (o *Operator) SubmitBlob(_ context.Context, _ types.NamespaceID, data []byte) (schema.OrderedBlob, error) {
	r := o.Encode(blobtest.New, o.Tip()+1, slices.Collect(payload.Transactions(data, payload.MaxTransactions))...)
	tx := payload.Transaction{Namespace: Namespace, Data: o.Sign(r)}
	return schema.OrderedBlob{Height: uint64(o.Order(tx.Data)), Hash: schema.TxHash(tx.Hash()),
		Commitment: schema.PayloadHash(r.Commitment)}, nil
}

// Blob implements api.Blobs. It also serves the blobs of invalid references, which readers must not use.
func (o *Operator) Blob(_ context.Context, h types.Height, _ types.NamespaceID, index int) ([]byte, error) {
	var txs []payload.Transaction
	o.Do(func(c *apitest.Chain) { txs = slices.Collect(payload.All(c.Payloads[h], c.Blocks[h].Namespaces)) })
	if index >= len(txs) {
		return nil, api.ErrNotFound
	}
	ref, err := blob.Decode(txs[index].Data)
	if err != nil {
		return nil, api.ErrNotFound
	}
	stored, _ := o.openings.Load(ref.ID())
	opening, _ := stored.([]byte)
	return slices.Clone(opening), nil
}

// Fault replaces the opening that a node serves for a blob at height h.
type Fault func(h types.Height, opening []byte) ([]byte, error)

type faulty struct {
	*Operator
	fault Fault
}

func (f faulty) Blob(ctx context.Context, h types.Height, ns types.NamespaceID, index int) ([]byte, error) {
	opening, err := f.Operator.Blob(ctx, h, ns, index)
	if err != nil {
		return nil, err
	}
	return f.fault(h, opening)
}

// ServeFaulty is like Serve, for a node that applies fault to every blob.
func (o *Operator) ServeFaulty(fault Fault) string { return o.Serve(faulty{o, fault}) }

// Serve serves the result of Handler until the test ends, and returns its URL.
func (o *Operator) Serve(blobs api.Blobs) string {
	server := httptest.NewServer(o.Handler(blobs))
	o.t.Cleanup(server.Close)
	o.t.Cleanup(server.CloseClientConnections)
	return server.URL
}

// Handler returns the API of a node that has the operator's chain and the given blobs.
func (o *Operator) Handler(blobs api.Blobs) http.Handler {
	limits := api.DefaultLimits()
	limits.Rate, limits.Burst, limits.Request = 1e6, 1<<20, time.Minute
	s, err := api.New(o.Node, prometheus.NewRegistry(), zerolog.Nop(), time.Now, limits)
	if err != nil {
		o.t.Fatal(err)
	}
	s.ServeBlobs(blobs)
	return s.Handler()
}
