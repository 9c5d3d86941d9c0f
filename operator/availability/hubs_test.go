package availability

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
)

// hubCluster is a cluster of 20 operators in four groups. Operators 0 to 7 are the hubs of testEpoch, and 8 to 15 are
// those of the next epoch. The last four have no socket, so only their current hubs can reach them.
type hubCluster struct {
	*cluster
	tables  map[types.Epoch]*committee.Committee
	now     types.Epoch
	block   *types.Block
	servers []*HubServer
	gossips bool // Set if every member is also connected to its gateways.

	mu       sync.Mutex // guards the fields below
	received map[types.OperatorIndex]int
	asked    map[types.OperatorIndex]int
}

// hubNode is one operator's view of a hubCluster. It implements Fetcher and Topology.
type hubNode struct {
	*hubCluster
	self types.OperatorIndex
}

func newHubCluster(t *testing.T) *hubCluster {
	base := epochstest.NewGenesis(t, 20).Tables[0]
	c := &hubCluster{cluster: newCluster(t, base.Weights()...), now: testEpoch, servers: make([]*HubServer, 20),
		tables: map[types.Epoch]*committee.Committee{}, received: map[types.OperatorIndex]int{},
		asked: map[types.OperatorIndex]int{}}
	for k, dialable := range []types.Bitmap{{0xff}, {0, 0xff}} {
		e := testEpoch + types.Epoch(k)
		c.tables[e] = base.WithEpoch(e, types.Hash{1}).WithTerms(committee.Terms{Dialable: types.SetOf(dialable)})
	}
	c.restartAll()
	return c
}

func (c *hubCluster) restartAll() {
	for i := range c.layers {
		node := hubNode{c, types.OperatorIndex(i)}
		l, err := New(Config{MaxPayload: 4 << 20, Cores: 2, Topology: node}, c.stores[i], node)
		for e := range c.tables {
			err = errors.Join(err, l.Open(e, c.weights, Membership{node.self, true}))
		}
		if err != nil {
			c.t.Fatal(err)
		}
		c.layers[i], c.servers[i] = l, NewHubServer(l, 1<<20, func(h types.Height) *types.Block {
			if h != c.block.Height {
				return nil
			}
			return c.block
		})
	}
}

// finalize has hub 0 propose a payload, and gives every operator its share.
func (c *hubCluster) finalize(change func(*Dispersal) *Dispersal) (*Dispersal, []byte) {
	_, d, data := c.propose(0, 20_000)
	if change != nil {
		d = change(d)
	}
	c.block = blockOf(0, d)
	c.block.Height = 5
	c.accept(c.block, d)
	return d, data
}

// loseWholeCopies starts the next epoch without the old hubs, and without any whole payload.
func (c *hubCluster) loseWholeCopies() {
	for _, s := range c.stores {
		clear(s.payloads)
	}
	c.now++
	c.restartAll()
	c.act(crashed, c.tables[testEpoch].Hubs().All()...)
}

func (n hubNode) Table(e types.Epoch) (*committee.Committee, bool) {
	com, ok := n.tables[e]
	return com, ok
}

func (n hubNode) Epoch() types.Epoch { return n.now }

func (n hubNode) DecidedWith(_ types.Epoch, commitment types.Hash) (*types.Block, error) {
	if n.block.Header.Payload != commitment {
		return nil, nil
	}
	return n.block, nil
}

func (n hubNode) Peers() (list []types.Address) {
	for i := range types.OperatorIndex(len(n.layers)) {
		if n.isConnected(i) {
			list = append(list, n.tables[n.now].Operator(i))
		}
	}
	return list
}

func (n hubNode) isConnected(i types.OperatorIndex) bool {
	hubs := n.tables[n.now].Hubs()
	dials := func(a, b types.OperatorIndex) bool { return slices.Contains(hubs.Gateways(hubs.GroupOf(a)), b) }
	return slices.Contains(hubs.Peers(n.self), i) || n.gossips && i != n.self && (dials(i, n.self) || dials(n.self, i))
}

func (n hubNode) call(ctx context.Context, to types.OperatorIndex, raw []byte, limit int,
	serve behaviour) ([]byte, error) {
	if to >= 16 && !n.isConnected(to) {
		return nil, errGone
	}
	n.cluster.mu.Lock()
	if act := n.acts[to]; act != nil {
		serve = act
	}
	n.cluster.mu.Unlock()
	response, err := serve(ctx, raw)
	if len(response) > limit {
		return nil, errors.New("response above the limit")
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.received[n.self] += len(response)
	n.asked[to]++
	return response, err
}

func (n hubNode) Fetch(ctx context.Context, _ types.Epoch, to types.OperatorIndex, raw []byte,
	limit int) ([]byte, error) {
	return n.call(ctx, to, raw, limit, n.layers[to].Serve)
}

func (n hubNode) FetchFromHub(ctx context.Context, e types.Epoch, to types.OperatorIndex, raw []byte,
	limit int) ([]byte, error) {
	return n.call(ctx, to, raw, limit, func(ctx context.Context, raw []byte) ([]byte, error) {
		return n.servers[to].Serve(ctx, n.tables[e].Operator(n.self), raw)
	})
}

func TestHubEncodesOnceAndSendsLeavesOnlyTheirShares(t *testing.T) {
	c := newHubCluster(t)
	b, d, _ := c.propose(0, 20_000)
	d.Annotate([]byte("note"), false)
	got, err := DecodeProposal(d.ProposalsForHubs([]byte("message"))(1), MaxAnswer)
	if err != nil || !got.Whole || string(got.Note) != "note" {
		t.Fatalf("the frame for a hub: whole %t, note %q: %v", got.Whole, got.Note, err)
	}
	hub := c.layers[1]
	if err := hub.AcceptWhole(t.Context(), b, got.Share); err != nil {
		t.Fatal(err)
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel() // A second encoding would fail.
	encoded, err := hub.ForLeaves(ended, withTable(b, []types.Namespace{{ID: 99}}))
	if err != nil || !slices.Equal(encoded.Namespaces, b.Namespaces) {
		t.Fatalf("the encoding for the leaves: %v", err)
	}
	got, err = DecodeProposal(encoded.ProposalForLeaf([]byte("message"), 19), MaxAnswer)
	if err != nil || got.Whole || len(got.Note) > 0 || c.layers[19].CheckShare(t.Context(), b, got.Share) != nil {
		t.Errorf("the frame for a leaf: whole %t, note %q: %v", got.Whole, got.Note, err)
	}
	d.Annotate([]byte("references"), true)
	if got, _ = DecodeProposal(d.ProposalsForHubs(nil)(1), MaxAnswer); got.Whole || got.Share != nil {
		t.Error("a hub is sent the payload although it can rebuild it")
	}
}

func TestObtainAtHubFetchesThePayloadAlthoughItHasItsShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newHubCluster(t)
		c.finalize(nil)
		if err := c.layers[1].Obtain(t.Context(), c.block); err != nil || c.layers[1].dispersal(keyOf(c.block)) == nil {
			t.Fatalf("the hub cannot serve its leaves: %v", err)
		}
		c.act(crashed, 0, 1)
		if err := c.layers[2].Obtain(t.Context(), c.block); !errors.Is(err, ErrUnavailable) {
			t.Errorf("got %v, but a withheld proposal must not start a recovery from the leaves", err)
		}
	})
}

func TestRestoreShareFetchesOnlyTheShareDespiteFaultyHubs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newHubCluster(t)
		d, data := c.finalize(nil)
		clear(c.stores[19].shares)
		c.restartAll()
		own := slices.DeleteFunc(slices.Clone(c.tables[testEpoch].Hubs().Peers(19)),
			func(i types.OperatorIndex) bool { return i == 0 })
		c.act(hanging, own[0])
		c.act(func(context.Context, []byte) ([]byte, error) {
			return payloadResponse(&Data{Namespaces: d.Namespaces, Payload: d.Share(18)}), nil
		}, own[1])
		table, err := c.layers[19].RestoreShare(t.Context(), withTable(c.block, nil))
		if err != nil || !slices.Equal(table, d.Namespaces) ||
			!bytes.Equal(c.stores[19].shares[keyOf(c.block)], d.Share(19)) {
			t.Fatalf("the share or the table was not restored: %v", err)
		}
		if len(c.stores[19].payloads) > 0 || c.received[19] >= len(data)/2 {
			t.Errorf("the leaf received %d bytes for a payload of %d", c.received[19], len(data))
		}
	})
}

func TestHubsRecoverAPayloadWithoutAnyWholeCopy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newHubCluster(t)
		d, data := c.finalize(nil)
		clear(c.stores[19].shares)
		for _, i := range []int{8, 9, 10} { // The payload now needs the shares of the operators without a socket.
			clear(c.stores[i].shares)
		}
		c.loseWholeCopies()
		c.act(c.lying(16), 16)
		if got, err := c.layers[8].Retrieve(t.Context(), c.block); err != nil || !bytes.Equal(got.Payload, data) {
			t.Fatalf("a hub: %v", err)
		}
		c.now--
		c.loseWholeCopies()
		if _, err := c.layers[19].RestoreShare(t.Context(), c.block); err != nil ||
			!bytes.Equal(c.stores[19].shares[keyOf(c.block)], d.Share(19)) {
			t.Errorf("a leaf's share: %v", err)
		}
		if got, err := c.layers[18].Retrieve(t.Context(), c.block); err != nil || !bytes.Equal(got.Payload, data) {
			t.Errorf("a leaf's read: %v", err)
		}
	})
}

func TestHubsProveABadEncodingToALeaf(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newHubCluster(t)
		c.finalize(func(d *Dispersal) *Dispersal { return garbled(t, c.cluster, d) })
		clear(c.stores[19].shares)
		c.loseWholeCopies()
		if _, err := c.layers[19].RestoreShare(t.Context(), c.block); err != nil {
			t.Fatal(err)
		}
		got, err := c.layers[19].Retrieve(t.Context(), c.block)
		if err != nil || got.Sound || c.stores[19].proofs[keyOf(c.block)] == nil {
			t.Errorf("the leaf has no proof of the bad encoding: %v", err)
		}
	})
}
