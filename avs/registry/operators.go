package registry

import (
	"bytes"
	"context"
	"fmt"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/common"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/core/types"
)

// FullMagnitude is the magnitude of an operator's entire stake in a strategy before any slash (EigenLayer's WAD).
const FullMagnitude uint64 = 1e18

// Operator is the state of a member of operator set 0 at one L1 block. It can differ from the operator's entry in an
// epoch's stake table, which is fixed.
type Operator struct {
	Address     types.Address
	Weight      types.Weight // The voting weight in gwei that a stake table read at this block would have.
	Socket      string
	KeyHash     types.Hash // The value of EspressoAVS.currentKey.
	JoinedBlock uint64
	JoinedEpoch types.Epoch
	Stakes      []Stake // One for each strategy of the set, in AllocationManager's order.
}

// Stake is an operator's slashable stake in one strategy.
type Stake struct {
	Strategy  types.Address
	Slashable *big.Int // Shares that this AVS can currently slash.
	Allocated uint64   // Magnitude allocated to operator set 0.
	Pending   *big.Int // Pending change to Allocated.
	Effect    uint32   // The L1 block at which Pending takes effect.
	Slashed   uint64   // Magnitude that any AVS has slashed, which is FullMagnitude minus the max magnitude.
}

// Operators reads all members of operator set 0 at a block, in ascending order of address.
func Operators(ctx context.Context, c *chain.Chain, d *deployment.Deployment, at types.L1Ref) ([]Operator, error) {
	out, err := operators(ctx, c, d, at)
	if err != nil {
		return nil, fmt.Errorf("read the operators at L1 block %d: %w", at.Number, err)
	}
	return out, nil
}

func operators(ctx context.Context, c *chain.Chain, d *deployment.Deployment, at types.L1Ref) ([]Operator, error) {
	r, err := open(ctx, c, d, at)
	if err != nil {
		return nil, err
	}
	manager, err := AllocationManager.NewAllocationManagerCaller(d.AllocationManager, r.view)
	if err != nil {
		return nil, err
	}
	set := AllocationManager.OperatorSet{Avs: d.EspressoAVS}
	members, err := manager.GetMembers(options(ctx), set)
	if err != nil || len(members) == 0 {
		return nil, err
	}
	slices.SortFunc(members, func(a, b common.Address) int { return bytes.Compare(a[:], b[:]) })
	weights, err := r.avs.Weights(options(ctx), members)
	if err != nil {
		return nil, fmt.Errorf("read weights: %w", err)
	}
	strategies, err := manager.GetStrategiesInOperatorSet(options(ctx), set)
	if err != nil {
		return nil, fmt.Errorf("read strategies: %w", err)
	}
	// The ABI uses uint32 for block numbers.
	slashable, err := manager.GetMinimumSlashableStake(options(ctx), set, members, strategies, uint32(at.Number))
	if err != nil {
		return nil, fmt.Errorf("read slashable stake: %w", err)
	}
	out := make([]Operator, len(members))
	group, inner := errgroup.WithContext(ctx)
	group.SetLimit(8)
	for i := range members {
		out[i] = Operator{Address: types.Address(members[i]), Weight: types.Weight(weights[i])}
		for j, s := range strategies {
			out[i].Stakes = append(out[i].Stakes, Stake{Strategy: types.Address(s), Slashable: slashable[i][j]})
		}
		group.Go(func() error {
			if err := readStakes(inner, r, manager, set, &out[i]); err != nil {
				return fmt.Errorf("operator %s: %w", members[i], err)
			}
			return nil
		})
	}
	return out, group.Wait()
}

// readStakes fills in the fields of o that require separate calls for each operator.
func readStakes(ctx context.Context, r *contracts, manager *AllocationManager.AllocationManagerCaller,
	set AllocationManager.OperatorSet, o *Operator) error {
	opts, operator := options(ctx), common.Address(o.Address)
	var err error
	if o.Socket, err = r.avs.SocketOf(opts, operator); err != nil {
		return fmt.Errorf("read the socket: %w", err)
	}
	o.Socket = dialable(o.Socket)
	key, err := r.avs.CurrentKey(opts, operator)
	if err != nil {
		return fmt.Errorf("read the key: %w", err)
	}
	joined, err := r.avs.JoinedAt(opts, operator)
	if err != nil {
		return fmt.Errorf("read when the operator joined: %w", err)
	}
	o.KeyHash, o.JoinedBlock, o.JoinedEpoch = key, joined.L1Block, types.Epoch(joined.Epoch)
	for j := range o.Stakes {
		s := &o.Stakes[j]
		strategy := common.Address(s.Strategy)
		allocation, err := manager.GetAllocation(opts, operator, set, strategy)
		if err != nil {
			return fmt.Errorf("read the allocation in %s: %w", strategy, err)
		}
		left, err := manager.GetMaxMagnitude(opts, operator, strategy)
		if err != nil {
			return fmt.Errorf("read the magnitude in %s: %w", strategy, err)
		}
		s.Allocated, s.Pending, s.Effect = allocation.CurrentMagnitude, allocation.PendingDiff, allocation.EffectBlock
		s.Slashed = FullMagnitude - min(left, FullMagnitude)
	}
	return nil
}
