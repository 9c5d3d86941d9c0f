package enroll

import (
	"math"
	"math/big"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
)

// holding is an operator's stake in one strategy of an operator set.
type holding struct {
	strategy   common.Address
	multiplier *big.Int
	shares     *big.Int // The delegated shares, without queued withdrawals.
	allocation AllocationManager.IAllocationManagerTypesAllocation
	maximum    uint64 // The operator's total magnitude in the strategy.
}

// weight returns the voting weight that the holding gives a member of the set, in wei times 1e18. Like EspressoAVS, it
// applies a queued deallocation immediately, and a queued allocation only once it has taken effect.
func (h holding) weight() *big.Int {
	magnitude := h.allocation.CurrentMagnitude
	if diff := h.allocation.PendingDiff; diff.Sign() < 0 {
		magnitude -= min(magnitude, new(big.Int).Neg(diff).Uint64())
	}
	return h.value(h.shares, magnitude)
}

// value returns the value of the part of the shares that a magnitude allocates, in wei times 1e18.
func (h holding) value(shares *big.Int, magnitude uint64) *big.Int {
	if h.maximum == 0 || h.multiplier == nil {
		return new(big.Int)
	}
	part := new(big.Int).Mul(shares, new(big.Int).SetUint64(magnitude))
	return part.Div(part, new(big.Int).SetUint64(h.maximum)).Mul(part, h.multiplier)
}

// toGwei converts a value in wei times 1e18 to gwei. It returns the largest uint64 if the result does not fit.
func toGwei(value *big.Int) uint64 {
	gwei := new(big.Int).Div(value, big.NewInt(1e18))
	if !gwei.Div(gwei, big.NewInt(1e9)).IsUint64() {
		return math.MaxUint64
	}
	return gwei.Uint64()
}

// readHoldings returns one holding for each strategy of a set, or nil after an error.
func readHoldings(r *reader, c contracts, operator common.Address, set AllocationManager.OperatorSet) (out []holding) {
	strategies := read(r, "AllocationManager.getStrategiesInOperatorSet",
		func(opts *bind.CallOpts) ([]common.Address, error) {
			return c.allocation.GetStrategiesInOperatorSet(opts, set)
		})
	for _, s := range strategies {
		h := holding{strategy: s}
		h.multiplier = read(r, "EspressoAVS.multiplier", func(opts *bind.CallOpts) (*big.Int, error) {
			return c.avs.Multiplier(opts, s)
		})
		h.allocation = read(r, "AllocationManager.getAllocation",
			func(opts *bind.CallOpts) (AllocationManager.IAllocationManagerTypesAllocation, error) {
				return c.allocation.GetAllocation(opts, operator, set, s)
			})
		if h.allocation.CurrentMagnitude > 0 { // Otherwise, a maximum of zero gives the holding no value.
			h.shares = read(r, "DelegationManager.operatorShares", func(opts *bind.CallOpts) (*big.Int, error) {
				return c.delegation.OperatorShares(opts, operator, s)
			})
			h.maximum = read(r, "AllocationManager.getMaxMagnitude", func(opts *bind.CallOpts) (uint64, error) {
				return c.allocation.GetMaxMagnitude(opts, operator, s)
			})
		}
		if r.err != nil {
			return nil
		}
		out = append(out, h)
	}
	return out
}

// Stake is the stake in one strategy that an operator has allocated to one operator set.
type Stake struct {
	OperatorSet uint32         `json:"operator_set"`
	Strategy    common.Address `json:"strategy"`
	// TotalGwei is the value of all shares that are delegated to the operator, and AllocatedGwei is the set's part.
	TotalGwei     uint64 `json:"total_gwei"`
	AllocatedGwei uint64 `json:"allocated_gwei"`
	MaxMagnitude  uint64 `json:"max_magnitude,string"` // Reduced by slashes.
}

func (h holding) stake(set uint32) Stake {
	return Stake{
		OperatorSet:   set,
		Strategy:      h.strategy,
		TotalGwei:     toGwei(h.value(h.shares, h.maximum)),
		AllocatedGwei: toGwei(h.value(h.shares, h.allocation.CurrentMagnitude)),
		MaxMagnitude:  h.maximum,
	}
}

// slashableGwei returns the value that the AVS can slash in both sets. Unlike the voting weight, it includes queued
// deallocations, queued withdrawals, and sets that the operator has left within the deallocation delay. It also
// returns the allocations.
func (o *Operator) slashableGwei(opts *bind.CallOpts) (_ uint64, stakes []Stake, _ error) {
	c, err := o.bind()
	if err != nil {
		return 0, nil, err
	}
	r, operator, sum := &reader{opts: opts}, o.cfg.operator(), new(big.Int)
	delay := read(r, "DelegationManager.minWithdrawalDelayBlocks", c.delegation.MinWithdrawalDelayBlocks)
	for id := range uint32(2) {
		if !read(r, "AllocationManager.isOperatorSlashable", func(opts *bind.CallOpts) (bool, error) {
			return c.allocation.IsOperatorSlashable(opts, operator, o.setOf(id))
		}) {
			continue
		}
		for _, h := range readHoldings(r, c, operator, o.setOf(id)) {
			sum.Add(sum, h.value(h.shares, h.allocation.CurrentMagnitude))
			if h.allocation.CurrentMagnitude > 0 {
				stakes = append(stakes, h.stake(id))
			}
			// EigenLayer cannot read its withdrawal queue on a chain that is younger than the withdrawal delay.
			if h.allocation.CurrentMagnitude == 0 || opts.BlockNumber.Uint64() <= uint64(delay) {
				continue
			}
			queued := read(r, "DelegationManager.getSlashableSharesInQueue",
				func(opts *bind.CallOpts) (*big.Int, error) {
					return c.delegation.GetSlashableSharesInQueue(opts, operator, h.strategy)
				})
			if r.err != nil {
				return 0, nil, r.err
			}
			sum.Add(sum, h.value(queued, h.allocation.CurrentMagnitude))
		}
	}
	return toGwei(sum), stakes, r.err
}
