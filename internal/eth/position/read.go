package position

import (
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Reader reads one operator's position at one block. After an error, it makes no further calls.
type Reader struct {
	opts       *bind.CallOpts
	chain      bind.ContractBackend
	deployment *deploy.Deployment
	operator   common.Address
	avs        *bindings.EspressoAVSCaller
	allocation *AllocationManager.AllocationManager
	delegation *DelegationManager.DelegationManagerCaller
	keys       *KeyRegistrar.KeyRegistrarCaller
	err        error
}

// NewReader returns a reader for the block in opts, whose number must be set.
func NewReader(opts *bind.CallOpts, chain bind.ContractBackend, d *deploy.Deployment, operator common.Address) *Reader {
	r := &Reader{opts: opts, chain: chain, deployment: d, operator: operator}
	var errs [4]error
	r.avs, errs[0] = bindings.NewEspressoAVSCaller(d.EspressoAVS, chain)
	r.allocation, errs[1] = AllocationManager.NewAllocationManager(d.AllocationManager, chain)
	r.delegation, errs[2] = DelegationManager.NewDelegationManagerCaller(d.DelegationManager, chain)
	r.keys, errs[3] = KeyRegistrar.NewKeyRegistrarCaller(d.KeyRegistrar, chain)
	r.err = errors.Join(errs[:]...)
	return r
}

// Read returns the position. If named is not zero, the position includes that strategy even if it has no stake.
func (r *Reader) Read(named common.Address) (*Position, error) {
	if r.err != nil {
		return nil, r.err
	}
	p := &Position{Strategies: []*Strategy{}, Withdrawals: []Withdrawal{}, Slashes: []Slash{}}
	p.Block, p.Operator, p.AVS = r.opts.BlockNumber.Uint64(), r.operator, r.deployment.EspressoAVS
	r.readOperator(p)
	r.readRegistration(p)
	for id := range uint32(2) {
		p.Sets[id] = r.readSet(id, p.DeallocationDelay)
	}
	r.readStake(p, named)
	if r.err != nil {
		return nil, r.err
	}
	if p.IsOperator && !p.Delay.Set {
		r.PendingDelay(p)
	}
	return p, nil
}

// get makes a call unless an earlier one has failed.
func get[T any](r *Reader, name string, call func(*bind.CallOpts) (T, error)) (out T) {
	if r.err == nil {
		if out, r.err = call(r.opts); r.err != nil {
			r.err = fmt.Errorf("read %s: %w", name, revert.Explain(r.err))
		}
	}
	return out
}

// get1 is like get, for a function with one argument.
func get1[A, T any](r *Reader, name string, call func(*bind.CallOpts, A) (T, error), a A) T {
	return get(r, name, func(opts *bind.CallOpts) (T, error) { return call(opts, a) })
}

// get2 is like get, for a function with two arguments.
func get2[A, B, T any](r *Reader, name string, call func(*bind.CallOpts, A, B) (T, error), a A, b B) T {
	return get(r, name, func(opts *bind.CallOpts) (T, error) { return call(opts, a, b) })
}

func (r *Reader) set(id uint32) AllocationManager.OperatorSet {
	return AllocationManager.OperatorSet{Avs: r.deployment.EspressoAVS, Id: id}
}

func (r *Reader) readOperator(p *Position) {
	p.DelegatedTo = get1(r, "DelegationManager.delegatedTo", r.delegation.DelegatedTo, r.operator)
	p.IsOperator = p.DelegatedTo == r.operator && r.operator != (common.Address{})
	p.WithdrawalDelay = get(r, "DelegationManager.minWithdrawalDelayBlocks", r.delegation.MinWithdrawalDelayBlocks)
	p.DeallocationDelay = get(r, "AllocationManager.DEALLOCATION_DELAY", r.allocation.DEALLOCATIONDELAY)
	p.ConfigurationDelay = get(r, "AllocationManager.ALLOCATION_CONFIGURATION_DELAY",
		r.allocation.ALLOCATIONCONFIGURATIONDELAY)
	p.Delay = get(r, "AllocationManager.getAllocationDelay", func(opts *bind.CallOpts) (d Delay, err error) {
		d.Set, d.Blocks, err = r.allocation.GetAllocationDelay(opts, r.operator)
		return d, err
	})
}

func (r *Reader) readRegistration(p *Position) {
	p.MinimumGwei = get(r, "EspressoAVS.minimumStake", r.avs.MinimumStake)
	p.Capacity = get(r, "EspressoAVS.capacity", r.avs.Capacity)
	p.KeyHash = get2(r, "KeyRegistrar.getKeyHash", r.keys.GetKeyHash, KeyRegistrar.OperatorSet(r.set(0)), r.operator)
	joined := get1(r, "EspressoAVS.joinedAt", r.avs.JoinedAt, r.operator)
	if p.JoinedBlock, p.JoinedEpoch = joined.L1Block, joined.Epoch; p.JoinedBlock == 0 {
		return
	}
	p.CurrentKey = get1(r, "EspressoAVS.currentKey", r.avs.CurrentKey, r.operator)
	p.Socket = get1(r, "EspressoAVS.socketOf", r.avs.SocketOf, r.operator)
	ejection := get1(r, "EspressoAVS.ejectionOf", r.avs.EjectionOf, r.operator)
	p.EjectionAfter, p.EjectionForStake = ejection.ExecutableAt, ejection.BelowMinimum
	if weights := get1(r, "EspressoAVS.weights", r.avs.Weights, []common.Address{r.operator}); len(weights) == 1 {
		p.WeightGwei = weights[0]
	}
}

func (r *Reader) readSet(id, window uint32) Set {
	s, set, manager := Set{ID: id}, r.set(id), r.allocation
	s.Member = get2(r, "AllocationManager.isMemberOfOperatorSet", manager.IsMemberOfOperatorSet, r.operator, set)
	s.Slashable = get2(r, "AllocationManager.isOperatorSlashable", manager.IsOperatorSlashable, r.operator, set)
	s.Members = orZero(get1(r, "AllocationManager.getMemberCount", manager.GetMemberCount, set)).Uint64()
	if s.Slashable && !s.Member && r.err == nil {
		// Many Ethereum nodes prune the log of the departure before the window ends. The block then stays unknown.
		if left, err := r.leftAt(id, window); err == nil && left > 0 {
			s.SlashableUntil = left + uint64(window)
		}
	}
	return s
}

// orZero replaces the result of a call that has failed.
func orZero(n *big.Int) *big.Int {
	if n == nil {
		return new(big.Int)
	}
	return n
}

// Reverted reports whether a call failed in the contract, as opposed to in the RPC.
func Reverted(err error) bool {
	var reason *revert.Error
	return errors.As(err, &reason) || err != nil && strings.Contains(err.Error(), "execution reverted")
}
