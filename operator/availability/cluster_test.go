package availability

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// memoryStore is an in-memory Store.
type memoryStore struct {
	mu       sync.Mutex
	shares   map[key][]byte
	payloads map[key][]byte
	proofs   map[key][]byte
	linked   map[key][]store.Part
	broken   error
}

func newMemory() *memoryStore {
	return &memoryStore{shares: map[key][]byte{}, payloads: map[key][]byte{}, proofs: map[key][]byte{},
		linked: map[key][]store.Part{}}
}

func (m *memoryStore) PutShare(e types.Epoch, c types.Hash, b []byte) error {
	return m.put(m.shares, key{e, c}, b)
}
func (m *memoryStore) Share(e types.Epoch, c types.Hash) ([]byte, error) {
	return m.get(m.shares, key{e, c})
}
func (m *memoryStore) PutPayload(e types.Epoch, c types.Hash, parts ...[]byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.broken == nil {
		m.payloads[key{e, c}] = bytes.Join(parts, nil)
	}
	return m.broken
}
func (m *memoryStore) PutLinkedPayload(e types.Epoch, c types.Hash, head, data []byte, parts []store.Part) error {
	m.linked[key{e, c}] = parts
	return m.PutPayload(e, c, head, data)
}
func (m *memoryStore) Payload(e types.Epoch, c types.Hash) ([]byte, error) {
	return m.get(m.payloads, key{e, c})
}

func (m *memoryStore) PutBadEncoding(e types.Epoch, c types.Hash, b []byte) error {
	return m.put(m.proofs, key{e, c}, b)
}
func (m *memoryStore) BadEncoding(e types.Epoch, c types.Hash) ([]byte, error) {
	return m.get(m.proofs, key{e, c})
}

func (m *memoryStore) put(at map[key][]byte, k key, b []byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.broken == nil {
		at[k] = bytes.Clone(b)
	}
	return m.broken
}

func (m *memoryStore) get(at map[key][]byte, k key) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return bytes.Clone(at[k]), m.broken
}

// behaviour replaces an operator's request handler.
type behaviour func(ctx context.Context, raw []byte) ([]byte, error)

var errGone = errors.New("connection refused")

func crashed(context.Context, []byte) ([]byte, error) { return nil, errGone }

func hanging(ctx context.Context, _ []byte) ([]byte, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

// lying returns a handler that corrupts the last byte of each response.
func (c *cluster) lying(i int) behaviour {
	return func(ctx context.Context, raw []byte) ([]byte, error) {
		response, err := c.layers[i].Serve(ctx, raw)
		if err != nil {
			return nil, err
		}
		response[len(response)-1] ^= 1
		return response, nil
	}
}

// report is one call of Config.Report.
type report struct {
	from   types.OperatorIndex
	reason Reason
}

// cluster is a committee with one Layer per operator, on a simulated network.
type cluster struct {
	t       testing.TB
	weights []types.Weight
	layers  []*Layer
	stores  []*memoryStore
	relays  []Relay
	relay   *memoryRelay // used by every second operator in TestClaim1EveryDecidedPayloadIsRetrieved
	size    int          // size of the last payload

	mu      sync.Mutex
	acts    map[types.OperatorIndex]behaviour
	asked   []types.OperatorIndex
	reports []report
}

const testEpoch types.Epoch = 7

func newCluster(t testing.TB, weights ...types.Weight) *cluster {
	w := &cluster{t: t, weights: weights, acts: map[types.OperatorIndex]behaviour{}}
	for range weights {
		w.stores = append(w.stores, newMemory())
		w.layers = append(w.layers, nil)
		w.relays = append(w.relays, nil)
	}
	for i := range weights {
		w.restart(i)
	}
	return w
}

// restart creates a new Layer for operator i on its existing store.
func (c *cluster) restart(i int) {
	l, err := New(Config{MaxPayload: 4 << 20, Cores: 2, Relay: c.relays[i],
		Report: func(_ types.Epoch, from types.OperatorIndex, r *Refusal) {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.reports = append(c.reports, report{from, r.Reason})
		}}, c.stores[i], c)
	if err != nil {
		c.t.Fatal(err)
	}
	if err := l.Open(testEpoch, c.weights, Membership{types.OperatorIndex(i), true}); err != nil {
		c.t.Fatal(err)
	}
	c.layers[i] = l
}

// forget deletes a block's payload from operator i, but not its share.
func (c *cluster) forget(i int, b *types.Block) {
	delete(c.stores[i].payloads, key{testEpoch, b.Header.Payload})
	c.restart(i)
}

// Fetch implements Fetcher.
func (c *cluster) Fetch(ctx context.Context, _ types.Epoch, to types.OperatorIndex, raw []byte,
	limit int) ([]byte, error) {
	c.mu.Lock()
	c.asked = append(c.asked, to)
	act := c.acts[to]
	c.mu.Unlock()
	if act == nil {
		act = c.layers[to].Serve
	}
	response, err := act(ctx, raw)
	if len(response) > limit {
		return nil, errors.New("answer above the limit")
	}
	return response, err
}

func (c *cluster) act(b behaviour, operators ...types.OperatorIndex) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, i := range operators {
		c.acts[i] = b
	}
}

// propose has operator i erasure-code and store a random payload of about size bytes, and returns the block.
func (c *cluster) propose(i types.OperatorIndex, size int) (*types.Block, *Dispersal, []byte) {
	c.t.Helper()
	rng := rand.New(rand.NewPCG(uint64(size), uint64(i)))
	var txs []payload.Transaction
	for left := size; left > 0; left -= 1000 {
		var data []byte
		for len(data) < min(left, 1000) {
			data = binary.LittleEndian.AppendUint64(data, rng.Uint64())
		}
		data = data[:min(left, 1000)]
		txs = append(txs, payload.Transaction{Namespace: types.NamespaceID(rng.IntN(5)), Data: data})
	}
	data, table, err := payload.Build(txs, 4<<20)
	if err != nil {
		c.t.Fatal(err)
	}
	d, err := c.layers[i].Disperse(c.t.Context(), testEpoch, data, table)
	if err != nil {
		c.t.Fatal(err)
	}
	return blockOf(i, d), d, data
}

func blockOf(proposer types.OperatorIndex, d *Dispersal) *types.Block {
	b := &types.Block{Namespaces: d.Namespaces}
	b.Slot = types.Slot{Epoch: testEpoch, View: 3}
	b.Header.Proposer, b.Header.Payload, b.Header.PayloadSize = proposer, d.Claim.Commitment, d.Claim.Size
	return b
}

// accept delivers its share to every operator.
func (c *cluster) accept(b *types.Block, d *Dispersal) {
	c.t.Helper()
	for i, l := range c.layers {
		if err := l.Accept(c.t.Context(), b, d.Share(types.OperatorIndex(i))); err != nil {
			c.t.Fatalf("operator %d: %v", i, err)
		}
	}
}

func (c *cluster) reasons() map[report]bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	out := map[report]bool{}
	for _, r := range c.reports {
		out[r] = true
	}
	return out
}

func wantReason(t testing.TB, what string, err error, want Reason) {
	t.Helper()
	var r *Refusal
	if !errors.As(err, &r) || r.Reason != want {
		t.Errorf("%s: %v, want a refusal for %s", what, err, want)
	}
}

// garbled returns an erasure-coded payload whose last parity shard is garbage, with a commitment over that garbage.
// Every share verifies, but no payload matches. The Merkle proofs are built independently of the code under test.
func garbled(t testing.TB, w *cluster, d *Dispersal) *Dispersal {
	t.Helper()
	params, err := savoiardi.NewParams(w.weights)
	if err != nil {
		t.Fatal(err)
	}
	size, shards := params.ShardSize(d.Claim.Size), make([][]byte, 0, params.N)
	for i := range w.weights {
		s, err := params.DecodeShare(types.OperatorIndex(i), d.Claim.Size, bytes.Clone(d.Share(types.OperatorIndex(i))))
		if err != nil {
			t.Fatal(err)
		}
		for at := 0; at < len(s.Data); at += size {
			shards = append(shards, s.Data[at:at+size])
		}
	}
	for i := range shards[len(shards)-1] {
		shards[len(shards)-1][i] ^= 0x5a
	}
	roots := make([]types.Hash, len(shards))
	for i := range shards {
		savoiardi.HashShards(roots[i:i+1], shards[i], size)
	}
	root, err := savoiardi.ShardTreeRoot(params.Code, roots)
	if err != nil {
		t.Fatal(err)
	}
	shares := handmadeShares{}
	bad := &Dispersal{Epoch: d.Epoch, Claim: d.Claim, Namespaces: d.Namespaces, params: params, shards: shares}
	bad.Claim.Commitment = savoiardi.Commit(params.Code, d.Claim.Size, d.Claim.Table, root)
	for i := range w.weights {
		first, count := params.Range(types.OperatorIndex(i))
		share := savoiardi.Share{Operator: types.OperatorIndex(i), Data: bytes.Join(shards[first:first+count], nil)}
		for level, lo, hi := roots, first, first+count; len(level) > 1; lo, hi = lo/2, (hi+1)/2 {
			if lo%2 == 1 {
				share.Proof = append(share.Proof, level[lo-1])
			}
			if hi%2 == 1 && hi < len(level) {
				share.Proof = append(share.Proof, level[hi])
			}
			var up []types.Hash
			for j := 0; j < len(level); j += 2 {
				pair := level[j:min(j+2, len(level))]
				node, err := savoiardi.ShardTreeRoot(savoiardi.Code{N: len(pair)}, pair)
				if err != nil {
					t.Fatal(err)
				}
				up = append(up, node)
			}
			level = up
		}
		shares[types.OperatorIndex(i)] = share.Append(nil)
	}
	return bad
}

// handmadeShares holds precomputed shares of a payload, by operator. It implements sharer.
type handmadeShares map[types.OperatorIndex][]byte

func (h handmadeShares) AppendShare(dst []byte, i types.OperatorIndex) ([]byte, error) {
	return append(dst, h[i]...), nil
}
