package apitest

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/explorer"
)

// Node is an api.Node that serves a Chain. Use Do to modify it while it is serving.
type Node struct {
	mu      sync.Mutex // guards all below
	chain   *Chain
	pool    *mempool.Pool
	changed chan struct{} // closed and replaced when the chain grows

	// Sound reports whether a payload has a certificate of correct encoding. If it is nil, all payloads do.
	Sound func(types.Hash) bool
	// Fail, if set, is called with the method's name before a read, and can make it return an error.
	Fail func(method string) error
	// Keeps is the first height whose payload is kept.
	Keeps types.Height
	// Cases is the evidence of slashable offenses that the node serves.
	Cases []api.Evidence
	// Known is the result of Peers, and OnL1 is the result of News.
	Known map[types.Address]explorer.Peer
	OnL1  explorer.News
	// State holds the fields of Status that are not derived from the chain.
	State api.Status
}

// NewNode returns a healthy node that serves c.
func NewNode(c *Chain, limits mempool.Limits) *Node {
	return &Node{chain: c, pool: mempool.New(limits), changed: make(chan struct{}), State: api.Status{
		Name: "alice", Version: "test", Domain: c.Domain, Member: true, Health: api.Healthy,
		Services: []api.Service{{ID: "api", Name: "api", Description: "rollup API", Status: api.Up}},
	}}
}

// Do calls f with the lock held, so that f can modify the chain or the node's fields. It then wakes all waiters.
func (n *Node) Do(f func(*Chain)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f(n.chain)
	close(n.changed)
	n.changed = make(chan struct{})
}

// Propose appends a block with the transactions in the mempool.
func (n *Node) Propose() {
	n.Do(func(c *Chain) {
		txs := n.pool.Take(types.Slot{View: c.view + 1}, 1<<20)
		b := c.Append(txs...)
		var hashes []types.Hash
		for _, t := range txs {
			hashes = append(hashes, t.Hash())
		}
		n.pool.Drop(hashes)
		n.pool.ReturnUndecided(b.Slot.Rank())
	})
}

func (n *Node) fail(method string) error {
	if n.Fail == nil {
		return nil
	}
	return n.Fail(method)
}

// Submit implements api.Node.
func (n *Node) Submit(_ context.Context, tx payload.Transaction) (types.Hash, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if err := n.fail("Submit"); err != nil {
		return types.Hash{}, err
	}
	return n.pool.Add(tx)
}

// Tip implements api.Node.
func (n *Node) Tip() types.Height {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.chain.Tip()
}

// Await implements api.Node.
func (n *Node) Await(ctx context.Context, h types.Height) error {
	for {
		n.mu.Lock()
		tip, changed := n.chain.Tip(), n.changed
		n.mu.Unlock()
		if h <= tip {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-changed:
		}
	}
}

// at returns the finalized block at height h. The caller must hold mu.
func (n *Node) at(method string, h types.Height) (*types.Block, error) {
	if err := n.fail(method); err != nil {
		return nil, err
	}
	if h > n.chain.Tip() {
		return nil, api.ErrNotFound
	}
	return n.chain.Blocks[h], nil
}

// Block implements api.Node.
func (n *Node) Block(_ context.Context, h types.Height) (*types.Block, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.at("Block", h)
}

// HeightOf implements api.Node.
func (n *Node) HeightOf(_ context.Context, block types.Hash) (types.Height, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for h := range n.chain.Tip() + 1 {
		if n.chain.Blocks[h].Hash() == block {
			return h, nil
		}
	}
	return 0, api.ErrNotFound
}

// Checkpoint implements api.Node.
func (n *Node) Checkpoint(_ context.Context, h types.Height) (*types.Checkpoint, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if _, err := n.at("Checkpoint", h); err != nil {
		return nil, err
	}
	if c, ok := n.chain.Checkpoint(h); ok {
		return c, nil
	}
	return nil, api.ErrNotFound
}

// Path implements api.Node.
func (n *Node) Path(_ context.Context, h, anchor types.Height) ([]types.Hash, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if anchor > n.chain.Tip() || h >= anchor {
		return nil, api.ErrNotFound
	}
	leaves := make([]types.Hash, anchor)
	for i := range leaves {
		leaves[i] = n.chain.Blocks[i].Hash()
	}
	return types.TreeProof(leaves, uint64(h)), nil
}

// Payload implements api.Node.
func (n *Node) Payload(_ context.Context, h types.Height) ([]byte, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if _, err := n.at("Payload", h); err != nil {
		return nil, err
	}
	return n.chain.Payloads[h], nil
}

// Prove implements api.Node.
func (n *Node) Prove(_ context.Context, h types.Height, ns types.NamespaceID) (*payload.Proof, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	b, err := n.at("Prove", h)
	if err != nil {
		return nil, err
	}
	if n.chain.Bad[b.Header.Payload] != nil {
		return nil, api.ErrBadEncoding
	}
	params, err := savoiardi.NewParams(n.chain.Table(b.Slot.Epoch).Weights())
	if err != nil {
		return nil, err
	}
	return payload.Prove(n.chain.Payloads[h], b.Namespaces, params.Code, n.chain.Roots[h], ns)
}

// Soundness implements api.Node.
func (n *Node) Soundness(_ context.Context, _ types.Epoch, commitment types.Hash) (*types.AvailabilityCert, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if err := n.fail("Soundness"); err != nil {
		return nil, err
	}
	if n.Sound != nil && !n.Sound(commitment) {
		return nil, nil
	}
	return n.chain.Sound[commitment], nil
}

// BadEncoding implements api.Node.
func (n *Node) BadEncoding(_ context.Context, _ types.Epoch, commitment types.Hash) ([]byte, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.chain.Bad[commitment], n.fail("BadEncoding")
}

// Transaction implements api.Node.
func (n *Node) Transaction(_ context.Context, tx types.Hash) (*api.Location, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for h := range n.chain.Tip() + 1 {
		at := map[types.NamespaceID]int{}
		for t := range n.chain.transactions(h) {
			if t.Hash() == tx {
				return &api.Location{Height: h, Namespace: t.Namespace, Index: at[t.Namespace]}, nil
			}
			at[t.Namespace]++
		}
	}
	return nil, api.ErrNotFound
}

// Committee implements api.Node.
func (n *Node) Committee(_ context.Context, e types.Epoch) (*committee.Committee, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if e > n.chain.Committee.Epoch()+1 {
		return nil, api.ErrNotFound
	}
	return n.chain.Table(e), nil
}

// Resumption implements api.Node.
func (n *Node) Resumption(context.Context) (*api.Resumption, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	b := n.chain.Blocks[min(1, n.chain.Tip())]
	return &api.Resumption{Statement: types.Resume{Height: b.Height, Block: b.Hash()},
		Signatures: map[types.Address]types.Signature{{2}: {3}, {1}: {4}}}, n.fail("Resumption")
}

// Evidence implements api.Node.
func (n *Node) Evidence(context.Context) ([]api.Evidence, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.Cases), n.fail("Evidence")
}

// NewEvidence implements api.Node. Modify Cases through Do to wake it.
func (n *Node) NewEvidence(ctx context.Context, known int) ([]api.Evidence, error) {
	for {
		n.mu.Lock()
		news, changed, err := slices.Clone(n.Cases[min(known, len(n.Cases)):]), n.changed, n.fail("NewEvidence")
		n.mu.Unlock()
		if err != nil || len(news) > 0 {
			return news, err
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-changed:
		}
	}
}

// Status implements api.Node.
func (n *Node) Status() api.Status {
	n.mu.Lock()
	defer n.mu.Unlock()
	s, tip := n.State, n.chain.Tip()
	s.Params = n.chain.Epochs
	s.Height, s.Rank = tip, n.chain.Blocks[tip].Slot.Rank()
	s.Blocks, s.Views = uint64(tip), uint64(n.chain.view)
	s.Pending, s.PendingBytes = n.pool.Len(), n.pool.Bytes()
	s.LastDecide = time.UnixMilli(int64(n.chain.Blocks[tip].Header.TimestampMs))
	for h := range tip + 1 {
		s.Bytes += uint64(len(n.chain.Payloads[h]))
		for range n.chain.transactions(h) {
			s.Transactions++
		}
	}
	return s
}

// Waits implements api.Node.
func (n *Node) Waits(tx types.Hash) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.pool.Has(tx)
}

// Peers implements api.Node.
func (n *Node) Peers() map[types.Address]explorer.Peer {
	n.mu.Lock()
	defer n.mu.Unlock()
	return maps.Clone(n.Known)
}

// News implements api.Node.
func (n *Node) News() explorer.News {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.OnL1
}
