package operatorset_test

import (
	"context"
	"errors"
	"math/big"
	"slices"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/internal/eth/operatorset"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
)

// prunedClient lacks the oldest log of every response.
type prunedClient struct{ chaintest.CappedClient }

func (c prunedClient) FilterLogs(ctx context.Context, q ethereum.FilterQuery) ([]types.Log, error) {
	logs, err := c.CappedClient.FilterLogs(ctx, q)
	return logs[min(1, len(logs)):], err
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestListerFindsTheSameMembersInTheLogs(t *testing.T) {
	f := avstest.New(t, avstest.Options{Operators: 3})
	client, d := f.L1.Client(), f.Deployment
	head, err := client.HeaderByNumber(t.Context(), nil)
	must(t, err)
	manager, err := AllocationManager.NewAllocationManager(d.AllocationManager, client)
	must(t, err)
	leaving, err := f.L1.Signer(2)
	must(t, err)
	_, err = manager.DeregisterFromOperatorSets(leaving, AllocationManager.IAllocationManagerTypesDeregisterParams{
		Operator: leaving.From, Avs: d.EspressoAVS, OperatorSetIds: []uint32{0}})
	must(t, err)
	f.Mine(t, 1)

	capped := chaintest.CappedClient{Client: client}
	direct, fromLogs := operatorset.NewLister(client, d), operatorset.NewLister(capped, d)
	for _, c := range []struct {
		set   uint32
		block *big.Int
		size  int
	}{{0, head.Number, 3}, {0, nil, 2}, {0, head.Number, 3}, {1, nil, 0}} {
		want, err := direct.Members(t.Context(), c.set, c.block)
		must(t, err)
		got, err := fromLogs.Members(t.Context(), c.set, c.block)
		if must(t, err); len(want) != c.size || !slices.Equal(got, want) {
			t.Errorf("set %d at block %v: got %v, want %v", c.set, c.block, got, want)
		}
	}
	_, err = operatorset.NewLister(prunedClient{capped}, d).Members(t.Context(), 0, nil)
	if !errors.Is(err, ethlogs.ErrUnreadable) {
		t.Errorf("without the first registration: %v", err)
	}
}
