package registry

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// Table is the stake table after one L1 block. Every node that reads that block gets an identical table (see
// docs/internals/protocol.md). A Reader returns the same Table to several callers, so it must not be modified.
type Table struct {
	L1 types.L1Ref
	// Members is sorted by operator address. If it is empty, committee.Successor reuses the previous epoch's table.
	Members []committee.Member
	Sockets []string  // Each member's network address, of up to 255 bytes, or empty if it has none.
	Window  uint64    // Slashable window in L1 blocks. The table is valid until L1.Number + Window/2.
	LeftOut []LeftOut // Members of the operator set that are not in the table, sorted by address.
}

// LeftOut is a member of operator set 0 that is not in the stake table. The package comment lists the possible reasons.
type LeftOut struct {
	Operator types.Address
	Reason   string
}

// ReadTable reads the stake table at an L1 block, which should be finalized. Errors that wrap chain.ErrUnavailable are
// temporary. To read many tables, or to resume after a failure, use a Reader.
func ReadTable(ctx context.Context, c *chain.Chain, d *deployment.Deployment, at types.L1Ref) (*Table, error) {
	return NewReader(c, d).Table(ctx, at)
}

// window returns the slashable window, which is the number of L1 blocks for which stake stays slashable after its owner
// starts to remove it.
func window(ctx context.Context, v chain.View, d *deployment.Deployment) (uint64, error) {
	am, err := AllocationManager.NewAllocationManagerCaller(d.AllocationManager, v)
	if err != nil {
		return 0, err
	}
	dm, err := DelegationManager.NewDelegationManagerCaller(d.DelegationManager, v)
	if err != nil {
		return 0, err
	}
	deallocation, err := am.DEALLOCATIONDELAY(options(ctx))
	if err != nil {
		return 0, fmt.Errorf("read AllocationManager.DEALLOCATION_DELAY: %w", err)
	}
	withdrawal, err := dm.MinWithdrawalDelayBlocks(options(ctx))
	if err != nil {
		return 0, fmt.Errorf("read DelegationManager.minWithdrawalDelayBlocks: %w", err)
	}
	return uint64(min(deallocation, withdrawal)), nil
}

// assemble builds a stake table from the rows of the members of the operator set.
func assemble(at types.L1Ref, window uint64, rows map[common.Address]row) *Table {
	t := &Table{L1: at, Window: window}
	keys := make(map[types.Hash]bool, len(rows))
	for _, operator := range slices.SortedFunc(maps.Keys(rows), common.Address.Cmp) {
		r := rows[operator]
		if r.leftOutBecause == "" && keys[r.member.Key.Hash()] { // KeyRegistrar should make this impossible.
			r.leftOutBecause = "an earlier entry has the same key"
		}
		if r.leftOutBecause != "" {
			t.LeftOut = append(t.LeftOut, LeftOut{r.member.Operator, r.leftOutBecause})
			continue
		}
		keys[r.member.Key.Hash()] = true
		t.Members, t.Sockets = append(t.Members, r.member), append(t.Sockets, r.socket)
	}
	return t
}
