package blobs

import (
	"context"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/p2p"
)

const (
	clusterSize = 9
	clusterHubs = 4
	lastLeaf    = clusterSize - 1
)

// handler serves the requests of one protocol in place of a node.
type handler func(ctx context.Context, from types.Address, body []byte) ([]byte, error)

// cluster is nine operators with equal stakes on the chain of a fixture. The groups are 0 to 4 and 5 to 8, and the
// operators 0 to 3 are the hubs of both. Operator i has the address {i}.
type cluster struct {
	*fixture
	nodes     []*Service
	offline   map[int]bool
	leafReads atomic.Int32                    // The payloads that leaves have read.
	replaced  [clusterSize]map[string]handler // By the name of the protocol.
}

func runCluster(t *testing.T, test func(*cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{fixture: newFixture(t), offline: map[int]bool{}}
		c.keys = nil
		var members []committee.Member
		for i := range clusterSize {
			key := must(bls.NewSecretKey(rand.NewChaCha8([32]byte{byte(i)})))
			c.keys = append(c.keys, key)
			members = append(members, committee.Member{Operator: types.Address{byte(i)}, Key: key.Public(), Weight: 1})
		}
		c.table = must(committee.New(0, types.Hash{}, members)).WithTerms(committee.Terms{
			Protocol: types.ProtocolHubs, Dialable: types.SetOf(firstOperators(clusterHubs))})
		for i := range clusterSize {
			c.nodes, c.replaced[i] = append(c.nodes, c.newNode(i)), map[string]handler{}
		}
		test(c)
		time.Sleep(time.Minute) // Late requests end.
	})
}

func (c *cluster) newNode(i int) *Service {
	layer := must(availability.New(availability.Config{}, nil, nil))
	for e := range types.Epoch(3) {
		c.want(layer.Open(e, c.table.Weights(), availability.Membership{Member: true, Index: types.OperatorIndex(i)}),
			nil)
	}
	store := NewStore(filepath.Join(c.t.TempDir(), "blobs"), Limits{Free: func() uint64 { return 1 << 30 }})
	s := New(Config{
		Self:    types.Address{byte(i)},
		Params:  c.Params,
		Crypto:  verify.BLS{},
		Chain:   clusterChain{c, i},
		Store:   store,
		Data:    must(availability.NewBlobs(layer, store.Share, c.fixture, 1<<20)),
		Network: clusterLink{c, types.Address{byte(i)}},
		Sign: func(s types.Statement) (types.Signature, error) {
			return c.keys[i].Sign(types.Digest(types.Hash{}, s)), nil
		},
		HasHubs:   func() bool { return true },
		Connected: func(a types.Address) bool { return !c.offline[int(a[0])] },
		LeafHubs: func() []types.Address {
			if i < clusterHubs {
				return nil
			}
			return []types.Address{{0}, {1}, {2}, {3}}
		},
	})
	c.want(s.load(), nil)
	return s
}

// clusterChain is one node's view of the chain.
type clusterChain struct {
	*cluster
	node int
}

func (c clusterChain) Payload(ctx context.Context, h types.Height) ([]byte, []types.Namespace, error) {
	if c.node >= clusterHubs {
		c.leafReads.Add(1)
	}
	return c.fixture.Payload(ctx, h)
}

// clusterLink is one node's network.
type clusterLink struct {
	c    *cluster
	from types.Address
}

func (l clusterLink) Request(ctx context.Context, to types.Address, p p2p.Protocol, body []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, p.Timeout)
	defer cancel()
	s, caller := l.c.nodes[to[0]], p2p.Caller{Operator: l.from}
	switch serve := l.c.replaced[to[0]][p.Name]; {
	case l.c.offline[int(to[0])]:
		return nil, p2p.ErrNoPeer
	case serve != nil:
		return serve(ctx, l.from, body)
	case p.Name == protoHeld.Name:
		return s.serveHeld(ctx, caller, body)
	case p.Name == protoLists.Name:
		return s.serveLists(ctx, caller, body)
	case p.Name == protoReferences.Name:
		return s.serveReferences(ctx, caller, body)
	case p.Name == groupProtocol(false).Name:
		return s.Pass(ctx, l.from, body, false)
	}
	return s.Receive(ctx, caller, body)
}

func silent(ctx context.Context, _ types.Address, _ []byte) ([]byte, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

// disperse collects the receipts for a blob at a leaf, verifies the reference, and waits for the late shares.
func (c *cluster) disperse(b *blobtest.Blob) (took time.Duration, err error) {
	began := time.Now()
	tx, err := c.nodes[4].Collect(c.t.Context(), b.Receipt, func(i types.OperatorIndex) []byte { return b.Shares[i] })
	if took = time.Since(began); err == nil {
		_, invalid := c.verifier(c.t.Context()).Verify(b.From, b.Namespace, tx)
		c.want(invalid, nil)
	}
	time.Sleep(time.Minute)
	synctest.Wait() // Sleeping does not order the late requests before the caller's changes to the fixture.
	return took, err
}

// order disperses a blob, orders it at height 2, and lets the hubs check that block.
func (c *cluster) order() *blobtest.Blob {
	b := c.newBlob(1, 1)
	_, err := c.disperse(b)
	c.want(err, nil)
	c.orderAt(2, b)
	c.tip = 2
	for _, hub := range c.nodes[:clusterHubs] {
		_, err := hub.CheckBlock(c.t.Context(), 2)
		c.want(err, nil)
	}
	clear(c.offline)
	return b
}

// withoutShare returns the operators that do not have their share.
func (c *cluster) withoutShare(b *blobtest.Blob) (list []int) {
	for i, s := range c.nodes {
		if share, _ := s.Store.Share(b.ID()); !slices.Equal(share, b.Shares[i]) {
			list = append(list, i)
		}
	}
	return list
}

// listing returns a handler of protoLists that claims the given list for height 2.
func listing(list ...blob.Receipt) handler {
	return func(_ context.Context, _ types.Address, body []byte) ([]byte, error) {
		return encodeLists(must(decodeHeightRange(body)), segment{2: list}), nil
	}
}
