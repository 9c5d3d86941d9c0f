package indexer

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/store/storetest"
)

// cancellingFetcher is a peer that has no data, and cancels the retrieval when it is queried.
type cancellingFetcher struct{ stop context.CancelFunc }

func (c cancellingFetcher) Fetch(ctx context.Context, _ types.Epoch, _ types.OperatorIndex, _ []byte,
	_ int) ([]byte, error) {
	c.stop()
	return nil, ctx.Err()
}

// A new node indexes blocks without their payloads if all peers have pruned them. An archive keeps trying, and so does
// a node that could still hold the block's transactions, because it would propose them again.
func TestIndexerSkipsPrunedPayloads(t *testing.T) {
	for name, c := range map[string]struct {
		archive bool
		stepMs  uint64 // The time between two blocks.
		absence absence
	}{
		"node":                               {false, 600_000, absence{until: time.Now()}},
		"archive":                            {true, 600_000, absence{until: time.Now()}},
		"new block after an Ethereum outage": {false, 1000, absence{}},
		"indexer that lags by ten minutes":   {false, 600_000, absence{}},
		"restart with pending transactions":  {false, 600_000, absence{until: time.Now(), held: presences{{}}}},
	} {
		r := store.Retention{L1Blocks: 50, Archive: c.archive}
		t.Run(name, func(t *testing.T) {
			disk, members := storetest.New(t), epochstest.Members(t, 4)
			com, err := committee.New(0, types.Hash{}, members)
			if err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			data, err := availability.New(availability.Config{}, store.Unsynced{Store: disk}, cancellingFetcher{cancel})
			if err != nil {
				t.Fatal(err)
			}
			if err := data.Open(0, com.Weights(), availability.Membership{Member: true}); err != nil {
				t.Fatal(err)
			}
			operatortest.DecideAcrossL1Jump(t, disk, c.stepMs)
			known, s := epochs.NewTables(members[0].Operator, types.DefaultParams(), com), progress.New(time.Now)
			x, err := New(disk, data, nil, known, proposer.NewPool(mempool.Limits{}, nil),
				func(types.Hash, []types.Hash) error { return nil }, s, r, zerolog.Nop())
			if err != nil {
				t.Fatal(err)
			}
			x.absence.Store(&c.absence)
			err = x.indexNext(ctx)
			if name != "node" {
				if !errors.Is(err, context.Canceled) || s.IndexedHeight() != 0 {
					t.Errorf("the indexer did not ask for height 1: %v", err)
				}
				return
			}
			if err != nil || s.IndexedHeight() != 1 || ctx.Err() != nil {
				t.Errorf("height %d, %v; asked: %t", s.IndexedHeight(), err, ctx.Err() != nil)
			}
		})
	}
}

func TestLocateSkipsTransactionsAfterInvalidPrefix(t *testing.T) {
	txs := []payload.Transaction{{Namespace: 1, Data: []byte("a")}, {Namespace: 1, Data: []byte("b")},
		{Namespace: 7, Data: []byte("c")}, {Namespace: 7, Data: []byte("d")}}
	data, table, err := payload.Build(txs, 1024)
	if err != nil {
		t.Fatal(err)
	}
	var want []store.Tx
	for i, tx := range txs {
		want = append(want, store.Tx{Hash: tx.Hash(), Namespace: tx.Namespace, Index: uint32(i % 2)})
	}
	if got := locate(data, table, payload.HashAll(data, table)); !slices.Equal(got, want) {
		t.Errorf("a payload that parses whole: %v, want %v", got, want)
	}
	data[txs[0].Size()] = 0xff // Corrupt the length of the second transaction.
	want = slices.Delete(want, 1, 2)
	if got := locate(data, table, payload.HashAll(data, table)); !slices.Equal(got, want) {
		t.Errorf("with a bad prefix: %v, want %v", got, want)
	}
}
