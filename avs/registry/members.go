package registry

import (
	"context"
	"fmt"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// maxListed is the size of the largest operator set that is read with getMembers right away. That function cannot
// return a part of the set, and needs about 40 million gas for 14,000 members, which some providers do not allow.
const maxListed = 2048

// readMembers reads the rows of all members of the operator set. For a large set, it first tries the members of the
// previous table, and then the operators that have joined or left since. Both lists are only hints. The rows are
// complete if as many of them belong to members as the set has, so a missing log cannot hide a member.
func (r *Reader) readMembers(ctx context.Context, w *tableReading) error {
	if w.size > r.maxListed {
		if err := r.readRows(ctx, w, w.previous.operators()); err != nil || w.isComplete() {
			return err
		}
		if !w.skipLogs {
			if err := r.readRows(ctx, w, r.joinedOrLeft(ctx, w)); err != nil || w.isComplete() {
				return err
			}
		}
	}
	members, err := membersOf(ctx, r.chain.At(w.at), r.d)
	if err != nil {
		// A failed log request can put the endpoints into a backoff, so every second attempt makes none.
		w.skipLogs = !w.skipLogs
		return err
	}
	if err := r.readRows(ctx, w, members); err != nil || w.isComplete() {
		return err
	}
	return fmt.Errorf("%w: the list of members of operator set 0 does not match its size of %d", ErrMismatch, w.size)
}

// isComplete reports whether the rows of all members have been read.
func (w *tableReading) isComplete() bool {
	members := 0
	for _, row := range w.rows {
		if row.isMember {
			members++
		}
	}
	return members == w.size
}

// joinedOrLeft returns the operators that joined or left between the previous table and this one, which may be the
// older of the two. It returns none if the logs are not available.
func (r *Reader) joinedOrLeft(ctx context.Context, w *tableReading) []common.Address {
	var events []common.Hash
	for _, name := range []string{"OperatorJoined", "OperatorLeft"} {
		id, err := eventID(bindings.EspressoAVSMetaData, name)
		if err != nil {
			return nil
		}
		events = append(events, id)
	}
	from, to := min(w.previous.block, w.at.Number), max(w.previous.block, w.at.Number)
	found, err := logs(ctx, r.chain, r.d.EspressoAVS, from, to, events...)
	if err != nil {
		return nil
	}
	var operators []common.Address
	for _, l := range found {
		if len(l.Topics) > 1 {
			operators = append(operators, common.BytesToAddress(l.Topics[1][:]))
		}
	}
	return operators
}

// memberCount returns the size of operator set 0.
func memberCount(ctx context.Context, v chain.View, d *deployment.Deployment) (int, error) {
	am, err := AllocationManager.NewAllocationManagerCaller(d.AllocationManager, v)
	if err != nil {
		return 0, err
	}
	count, err := am.GetMemberCount(options(ctx), AllocationManager.OperatorSet{Avs: d.EspressoAVS})
	if err != nil {
		return 0, fmt.Errorf("read the size of operator set 0: %w", err)
	}
	if !count.IsUint64() || count.Uint64() > types.MaxOperators {
		return 0, fmt.Errorf("operator set 0 has %d members, but a committee can have at most %d", count,
			types.MaxOperators)
	}
	return int(count.Uint64()), nil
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
	slices.SortFunc(members, common.Address.Cmp)
	for i := 1; i < len(members); i++ {
		if members[i] == members[i-1] {
			return nil, fmt.Errorf("%w: operator %s is a member twice", ErrMismatch, members[i])
		}
	}
	return members, nil
}
