package registry

import (
	"bytes"
	"context"
	"fmt"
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
	Sockets []string  // Each member's network address, of up to 255 bytes, chosen by the operator.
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

// membersOf returns the members of operator set 0, sorted by address.
func membersOf(ctx context.Context, v chain.View, d *deployment.Deployment) ([]common.Address, error) {
	am, err := AllocationManager.NewAllocationManagerCaller(d.AllocationManager, v)
	if err != nil {
		return nil, err
	}
	members, err := am.GetMembers(options(ctx), AllocationManager.OperatorSet{Avs: d.EspressoAVS})
	if err != nil {
		return nil, fmt.Errorf("read the members of operator set 0: %w", err)
	}
	if len(members) > types.MaxOperators {
		return nil, fmt.Errorf("operator set 0 has %d members, but a committee can have at most %d", len(members),
			types.MaxOperators)
	}
	slices.SortFunc(members, func(a, b common.Address) int { return bytes.Compare(a[:], b[:]) })
	for i := 1; i < len(members); i++ {
		if members[i] == members[i-1] {
			return nil, fmt.Errorf("%w: operator %s is a member twice", ErrMismatch, members[i])
		}
	}
	return members, nil
}

// assemble builds a stake table from rows that are sorted by address.
func assemble(at types.L1Ref, window uint64, rows []row) *Table {
	t := &Table{L1: at, Window: window}
	keys := make(map[types.Hash]bool, len(rows))
	for _, r := range rows {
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
