package indexer

import (
	"context"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/store/storetest"
)

// layerFetcher fetches payload data directly from other operators' data availability layers, without a network.
type layerFetcher []*availability.Layer

func (l layerFetcher) Fetch(ctx context.Context, _ types.Epoch, to types.OperatorIndex, request []byte,
	_ int) ([]byte, error) {
	return l[to].Serve(ctx, request)
}

// noCodeword returns a block whose 5-byte payload is badly encoded, because its padding is not zero. All operators
// except the first store its shares.
func noCodeword(t *testing.T, com *committee.Committee) (b *types.Block, disks []*store.Store, peers layerFetcher) {
	t.Helper()
	params, err := savoiardi.NewParams(com.Weights())
	if err != nil {
		t.Fatal(err)
	}
	encoder, err := savoiardi.NewEncoder(params)
	if err != nil {
		t.Fatal(err)
	}
	b = &types.Block{Words: types.Words{Height: 1}, Namespaces: []types.Namespace{{ID: 1, End: 5, Count: 1}}}
	table := payload.HashTable(b.Namespaces)
	if _, err := encoder.Encode([]byte{0, 0, 0, 1, 9, 7}, table, params.KeepAll()); err != nil {
		t.Fatal(err)
	}
	root, err := savoiardi.ShardTreeRoot(params.Code, encoder.ShardRoots())
	if err != nil {
		t.Fatal(err)
	}
	b.Header.Payload, b.Header.PayloadSize = savoiardi.Commit(params.Code, 5, table, root), 5

	disks, peers = make([]*store.Store, com.N()), make(layerFetcher, com.N())
	for i := range peers {
		disks[i] = storetest.New(t)
		if peers[i], err = availability.New(availability.Config{Hedge: time.Millisecond},
			store.Unsynced{Store: disks[i]}, peers); err != nil {
			t.Fatal(err)
		}
		if err := peers[i].Open(0, com.Weights(), availability.Membership{Index: types.OperatorIndex(i),
			Member: true}); err != nil {
			t.Fatal(err)
		}
		share, err := encoder.AppendShare(nil, types.OperatorIndex(i))
		if err != nil {
			t.Fatal(err)
		}
		if i > 0 {
			if err := disks[i].PutShare(0, b.Header.Payload, share); err != nil {
				t.Fatal(err)
			}
		}
	}
	return b, disks, peers
}

// The block hash does not cover the namespace table (the payload's index by rollup), so a peer can serve a decided
// block with a forged one. No share of the payload matches that table, and no node has the full payload if it is badly
// encoded. Such a block must not stall the indexer.
func TestIndexerReplacesForgedNamespaceTable(t *testing.T) {
	com, err := committee.New(0, types.Hash{}, epochstest.Members(t, 4))
	if err != nil {
		t.Fatal(err)
	}
	good, disks, peers := noCodeword(t, com)
	genesis, forged := &types.Block{}, *good
	forged.Namespaces = []types.Namespace{{ID: 2, End: 5, Count: 1}}
	forged.Parent = genesis.Hash()
	good.Parent = genesis.Hash()
	tree := types.EmptyTree().Append(genesis.Hash())
	for _, d := range []store.Decided{{Block: genesis, Hash: genesis.Hash(), Tree: tree},
		{Block: &forged, Hash: forged.Hash(), Tree: tree.Append(forged.Hash())}} {
		if err := disks[0].Decide([]store.Decided{d}, nil, types.QC{}); err != nil {
			t.Fatal(err)
		}
	}
	s := progress.New(time.Now)
	x, err := New(disks[0], peers[0], nil, epochs.NewTables(com.Member(0).Operator, types.DefaultParams(), com),
		proposer.NewPool(mempool.Limits{}, nil),
		func(types.Hash, []types.Hash) error { return nil }, s, store.Retention{L1Blocks: 50}, zerolog.Nop())
	if err != nil {
		t.Fatal(err)
	}
	x.RefetchBlock = func(context.Context, types.Hash) *types.Block { return good }
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	if err := x.indexNext(ctx); err != nil || s.IndexedHeight() != 1 {
		t.Fatalf("height %d, %v", s.IndexedHeight(), err)
	}
	if b, err := disks[0].BlockAt(1); err != nil || b.Namespaces[0].ID != 1 {
		t.Errorf("the forged table stays: %v", err)
	}
}
