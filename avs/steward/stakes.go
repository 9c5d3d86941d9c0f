package steward

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/eth/operatorset"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

const (
	operatorSets = 2
	day          = 86_400 // seconds
	// stakesPerCall limits the pairs of operator and strategy in one eth_call, to stay below the gas limit of RPCs.
	stakesPerCall = 250
)

// ErrHistoryUnavailable means that the RPC endpoint did not return the state of a block in the reward period.
var ErrHistoryUnavailable = errors.New("cannot read the operators' stake during the reward period")

// SetStake is the stake in one operator set, added up over one or more blocks.
type SetStake struct {
	// Multipliers holds each strategy's multiplier, as of the last block in which the strategy had weight in the set.
	Multipliers map[common.Address]*big.Int
	// Weights holds each member's allocated shares times their multiplier. Members with a weight of zero are left out.
	Weights map[common.Address]*big.Int
}

// Stakes holds the stake in operator sets 0 and 1.
type Stakes [operatorSets]SetStake

// ReadStakes adds up the operators' weights in each set over the blocks. A set only counts while the operator is a
// member, because EigenLayer does not pay for other days. A retired strategy only counts for an operator that has no
// other stake in any of the blocks, because that operator must be paid for what it signed before the retirement.
func ReadStakes(ctx context.Context, backend deploy.Backend, d *deploy.Deployment, operators []common.Address,
	blocks []uint64) (*Stakes, error) {
	r := setReader{set: AllocationManager.OperatorSet{Avs: d.EspressoAVS}, lister: operatorset.NewLister(backend, d)}
	var err error
	if r.manager, err = AllocationManager.NewAllocationManagerCaller(d.AllocationManager, backend); err != nil {
		return nil, err
	}
	if r.avs, err = bindings.NewEspressoAVSCaller(d.EspressoAVS, backend); err != nil {
		return nil, err
	}
	stakes, err := r.sum(ctx, operators, blocks)
	if err != nil {
		return nil, err
	}
	unpaid := slices.DeleteFunc(slices.Clone(operators), func(o common.Address) bool {
		return stakes.totalOf(o).Sign() > 0
	})
	if len(unpaid) == 0 {
		return stakes, nil
	}
	r.withRetired = true
	retired, err := r.sum(ctx, unpaid, blocks)
	if err != nil {
		return nil, err
	}
	for id, set := range retired {
		if len(set.Weights) > 0 {
			maps.Copy(stakes[id].Weights, set.Weights)
			maps.Copy(stakes[id].Multipliers, set.Multipliers)
		}
	}
	return stakes, nil
}

// sum adds up the operators' weights over the blocks.
func (r setReader) sum(ctx context.Context, operators []common.Address, blocks []uint64) (*Stakes, error) {
	stakes := new(Stakes)
	for id := range stakes {
		stakes[id] = SetStake{Multipliers: map[common.Address]*big.Int{}, Weights: map[common.Address]*big.Int{}}
	}
	for _, block := range blocks {
		r.at = &bind.CallOpts{Context: ctx, BlockNumber: new(big.Int).SetUint64(block)}
		if err := stakes.addBlock(r, operators); err != nil {
			return nil, fmt.Errorf("read the operator sets at block %d: %w", block, err)
		}
	}
	return stakes, nil
}

// addBlock adds the operators' weights at one block. Stake with a queued deallocation is left out if EspressoAVS gave
// it no weight at that block, which depends on the contract's version. If an operator is deallocating everything, that
// stake still counts, because the operator must be paid for the epochs in which it signed.
func (s *Stakes) addBlock(r setReader, operators []common.Address) error {
	var slashable, staying Stakes
	for id := range s {
		r.set.Id = uint32(id)
		slashable[id] = SetStake{Multipliers: s[id].Multipliers, Weights: map[common.Address]*big.Int{}}
		staying[id] = SetStake{Multipliers: s[id].Multipliers, Weights: map[common.Address]*big.Int{}}
		if err := r.addTo(slashable[id], operators, uint32(r.at.BlockNumber.Uint64())); err != nil {
			return err
		}
		if err := r.addTo(staying[id], operators, math.MaxUint32); err != nil {
			return err
		}
	}
	for _, operator := range operators {
		counted := &slashable
		if total := staying.totalOf(operator); total.Sign() > 0 && total.Cmp(slashable.totalOf(operator)) != 0 {
			weights, err := r.avs.Weights(r.at, []common.Address{operator})
			if err != nil {
				return err
			}
			gwei := total.Div(total, big.NewInt(1e18)).Div(total, big.NewInt(1e9))
			if slices.Equal(weights, []uint64{gwei.Uint64()}) {
				counted = &staying
			}
		}
		for id := range s {
			if weight := counted[id].Weights[operator]; weight != nil {
				s[id].Weights[operator] = new(big.Int).Add(s[id].weightOf(operator), weight)
			}
		}
	}
	return nil
}

// totalOf returns an operator's weight in both sets.
func (s *Stakes) totalOf(operator common.Address) *big.Int {
	return new(big.Int).Add(s[0].weightOf(operator), s[1].weightOf(operator))
}

// setReader reads one operator set at one block.
type setReader struct {
	manager *AllocationManager.AllocationManagerCaller
	avs     *bindings.EspressoAVSCaller
	lister  *operatorset.Lister
	set     AllocationManager.OperatorSet
	at      *bind.CallOpts

	withRetired bool // whether retired strategies count
}

// strategies returns the strategies that count in the set.
func (r setReader) strategies() (counted []common.Address, err error) {
	all, err := r.manager.GetStrategiesInOperatorSet(r.at, r.set)
	if err != nil || r.withRetired {
		return all, err
	}
	for _, strategy := range all {
		if retired, err := position.IsRetired(r.at, r.avs, r.set.Id, strategy); err != nil {
			return nil, err
		} else if !retired {
			counted = append(counted, strategy)
		}
	}
	return counted, nil
}

// addTo adds the members' stake that stays allocated until the given block.
func (r setReader) addTo(total SetStake, operators []common.Address, until uint32) error {
	strategies, err := r.strategies()
	if err != nil || len(strategies) == 0 {
		return err
	}
	for _, strategy := range strategies {
		if total.Multipliers[strategy], err = r.avs.Multiplier(r.at, strategy); err != nil {
			return err
		}
	}
	members, err := r.lister.Members(r.at.Context, r.set.Id, r.at.BlockNumber)
	if err != nil {
		return err
	}
	wanted := make(map[common.Address]bool, len(operators))
	for _, operator := range operators {
		wanted[operator] = true
	}
	members = slices.DeleteFunc(members, func(m common.Address) bool { return !wanted[m] })
	for batch := range slices.Chunk(members, max(1, stakesPerCall/len(strategies))) {
		shares, err := r.manager.GetMinimumSlashableStake(r.at, r.set, batch, strategies, until)
		if err != nil {
			return err
		}
		if len(shares) != len(batch) ||
			slices.ContainsFunc(shares, func(row []*big.Int) bool { return len(row) != len(strategies) }) {
			return errors.New("getMinimumSlashableStake returned the wrong number of values")
		}
		for i, operator := range batch {
			weight := new(big.Int).Set(total.weightOf(operator))
			for j, strategy := range strategies {
				weight.Add(weight, new(big.Int).Mul(shares[i][j], total.Multipliers[strategy]))
			}
			if weight.Sign() > 0 {
				total.Weights[operator] = weight
			}
		}
	}
	return nil
}

func (s SetStake) weightOf(operator common.Address) *big.Int {
	if weight := s.Weights[operator]; weight != nil {
		return weight
	}
	return new(big.Int)
}

// strategies returns the set's strategies in ascending order, as EigenLayer requires.
func (s SetStake) strategies() (out []bindings.IRewardsCoordinatorStrategyAndMultiplier) {
	for strategy, multiplier := range s.Multipliers {
		out = append(out, bindings.IRewardsCoordinatorStrategyAndMultiplier{Strategy: strategy, Multiplier: multiplier})
	}
	slices.SortFunc(out, func(a, b bindings.IRewardsCoordinatorStrategyAndMultiplier) int {
		return a.Strategy.Cmp(b.Strategy)
	})
	return out
}

// snapshotBlocks returns the last block of each day from start until end, because EigenLayer takes its snapshots at
// midnight UTC. It leaves out days that ended before the AVS was deployed.
func snapshotBlocks(ctx context.Context, backend deploy.Backend, deployedAt, head, start, end uint64) ([]uint64,
	error) {
	var blocks []uint64
	low := deployedAt
	for midnight := start + day; midnight <= end; midnight += day {
		for high := head; low < high; { // find the first block at or after midnight
			middle := low + (high-low)/2
			header, err := backend.HeaderByNumber(ctx, new(big.Int).SetUint64(middle))
			if err != nil {
				return nil, fmt.Errorf("read block %d: %w", middle, err)
			}
			if header.Time >= midnight {
				high = middle
			} else {
				low = middle + 1
			}
		}
		if low <= deployedAt {
			continue
		}
		blocks = append(blocks, low-1)
	}
	return blocks, nil
}
