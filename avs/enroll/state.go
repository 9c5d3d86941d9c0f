package enroll

import (
	"context"
	"fmt"
	"math/big"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyBase"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/contracts/bindings"
	core "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
)

// beaconStrategy is EigenLayer's placeholder strategy for native ETH. Its shares come from EigenPods instead of
// deposits.
var beaconStrategy = common.HexToAddress("0xbeaC0eeEeeeeEEeEeEEEEeeEEeEeeeEeeEEBEaC0")

// chainState is everything that a plan depends on, read at one block.
type chainState struct {
	head     uint64
	operator common.Address
	ether    *big.Int

	isOperator    bool
	delegatedTo   common.Address
	delaySet      bool
	delay         uint32 // The allocation delay in blocks, if delaySet is true.
	delayFrom     uint64 // The block at which a pending allocation delay takes effect, or 0.
	nextDelay     uint32 // The pending allocation delay.
	delayErr      error  // Why the pending delay could not be read.
	configuration uint32 // EigenLayer's ALLOCATION_CONFIGURATION_DELAY.
	metadataURI   string // Empty if there is none or it is unknown.

	strategy  common.Address
	token     common.Address
	unit      Unit
	balance   *big.Int // The operator's token balance.
	allowance *big.Int // The operator's token allowance for StrategyManager.
	deposited *big.Int // The operator's own deposit, in tokens.
	newShares *big.Int // The shares that the missing deposit will add.
	shares    *big.Int // All shares delegated to the operator, including its own.

	allocated   uint64   // The magnitude that is currently allocated.
	pending     *big.Int // The pending change in magnitude, which may be negative.
	effectBlock uint64   // The block at which that change takes effect, or 0.
	allocatable uint64   // The magnitude that is not allocated to any set.
	maximum     uint64   // The total magnitude, which slashes reduce.

	keyHash     core.Hash // KeyRegistrar's hash of the operator's key for set 0, or zero.
	keyUsed     bool      // Whether any operator has ever registered the configured BLS key.
	member      bool
	inOtherSet  bool // Whether the operator is a member of the other operator set.
	slashable   bool
	rejoinBlock uint64 // The first block in which the operator can join again, or 0 if now or unknown.
	socket      string
	currentKey  core.Hash // EspressoAVS's hash of the G1 and G2 points of the operator's BLS key.
	joined      uint64    // The L1 block in which the operator joined.
	joinedEpoch uint64    // The light client's epoch at that block.

	ejection      uint64 // The L1 block after which the operator can be ejected, or 0.
	ejectForStake bool   // Whether the ejection is for insufficient stake.

	weight            uint64   // The current weight in both sets, in gwei.
	othersWei         *big.Int // The weight from the set's other strategies, in wei times 1e18.
	setZeroWeight     uint64   // The weight from set 0, in gwei. It is only read if set 1 is configured.
	multiplier        *big.Int // The strategy's multiplier, or nil if it is not in the set.
	minimum           uint64   // The minimum weight, in gwei.
	members           uint64
	capacity          uint32
	deallocationDelay uint32 // EigenLayer's DEALLOCATION_DELAY.
}

// reader reads contracts at one block and keeps the first error.
type reader struct {
	opts *bind.CallOpts
	err  error
}

func read[T any](r *reader, name string, call func(*bind.CallOpts) (T, error)) (out T) {
	if r.err == nil {
		if out, r.err = call(r.opts); r.err != nil {
			r.err = fmt.Errorf("read %s: %w", name, revert.Explain(r.err))
		}
	}
	return out
}

// contracts are the bound contracts of a deployment.
type contracts struct {
	avs        *bindings.EspressoAVSCaller
	allocation *AllocationManager.AllocationManager
	delegation *DelegationManager.DelegationManagerCaller
	// metadataEvents reads the events of DelegationManager.
	metadataEvents *DelegationManager.DelegationManagerFilterer
	keys           *KeyRegistrar.KeyRegistrarCaller
	manager        *StrategyManager.StrategyManagerCaller
	strategy       *StrategyBase.StrategyBaseCaller
}

func (o *Operator) bind() (c contracts, err error) {
	d := o.cfg.Deployment
	if c.avs, err = bindings.NewEspressoAVSCaller(d.EspressoAVS, o.chain); err != nil {
		return c, err
	}
	if c.allocation, err = AllocationManager.NewAllocationManager(d.AllocationManager, o.chain); err != nil {
		return c, err
	}
	if c.delegation, err = DelegationManager.NewDelegationManagerCaller(d.DelegationManager, o.chain); err != nil {
		return c, err
	}
	if c.metadataEvents, err = DelegationManager.NewDelegationManagerFilterer(d.DelegationManager,
		o.chain); err != nil {
		return c, err
	}
	if c.keys, err = KeyRegistrar.NewKeyRegistrarCaller(d.KeyRegistrar, o.chain); err != nil {
		return c, err
	}
	if c.manager, err = StrategyManager.NewStrategyManagerCaller(d.StrategyManager, o.chain); err != nil {
		return c, err
	}
	c.strategy, err = StrategyBase.NewStrategyBaseCaller(o.cfg.Strategy, o.chain)
	return c, err
}

// readState reads the chain's state at one block. That block is never older than the last receipt, because a load
// balancer may respond from a node that lags.
func (o *Operator) readState(ctx context.Context) (*chainState, error) {
	opts, err := o.pinBlock(ctx)
	if err != nil {
		return nil, err
	}
	c, err := o.bind()
	if err != nil {
		return nil, err
	}
	r := &reader{opts: opts}
	v := &chainState{head: opts.BlockNumber.Uint64(), operator: o.cfg.operator(), strategy: o.cfg.Strategy,
		pending: new(big.Int)}
	v.ether = read(r, "the account's ether", func(*bind.CallOpts) (*big.Int, error) {
		return o.chain.BalanceAt(ctx, o.cfg.Wallet.Address, opts.BlockNumber)
	})
	o.readOperator(r, c, v)
	o.readStake(r, c, v)
	o.readAllocation(r, c, v)
	o.readMembership(r, c, v)
	o.readWeights(r, c, v)
	o.readDelays(r, c, v)
	return v, r.err
}

// pinBlock selects the block that a plan is based on, and records the account's nonce at that block.
func (o *Operator) pinBlock(ctx context.Context) (*bind.CallOpts, error) {
	head, err := o.head(ctx, o.lastReceiptBlock)
	if err != nil {
		return nil, err
	}
	at := new(big.Int).SetUint64(head)
	if o.nonce, err = o.chain.NonceAt(ctx, o.cfg.Wallet.Address, at); err != nil {
		return nil, fmt.Errorf("read the account's nonce: %w", err)
	}
	return &bind.CallOpts{Context: ctx, BlockNumber: at}, nil
}

// head returns the latest block number, after waiting until it is at least min.
func (o *Operator) head(ctx context.Context, min uint64) (uint64, error) {
	for poll := backoff.New(pollFirst, pollLast); ; {
		head, err := o.chain.BlockNumber(ctx)
		if err != nil {
			return 0, fmt.Errorf("read the latest block number (check that the RPC is reachable): %w", err)
		}
		if head >= min {
			return head, nil
		}
		if err := poll.Wait(ctx); err != nil {
			return 0, err
		}
	}
}

func (o *Operator) readOperator(r *reader, c contracts, v *chainState) {
	v.isOperator = read(r, "DelegationManager.isOperator", func(opts *bind.CallOpts) (bool, error) {
		return c.delegation.IsOperator(opts, v.operator)
	})
	v.delegatedTo = read(r, "DelegationManager.delegatedTo", func(opts *bind.CallOpts) (common.Address, error) {
		return c.delegation.DelegatedTo(opts, v.operator)
	})
	v.configuration = read(r, "AllocationManager.ALLOCATION_CONFIGURATION_DELAY",
		c.allocation.ALLOCATIONCONFIGURATIONDELAY)
	v.deallocationDelay = read(r, "AllocationManager.DEALLOCATION_DELAY", c.allocation.DEALLOCATIONDELAY)
	read(r, "AllocationManager.getAllocationDelay", func(opts *bind.CallOpts) (_ struct{}, err error) {
		v.delaySet, v.delay, err = c.allocation.GetAllocationDelay(opts, v.operator)
		return
	})
}

func (o *Operator) readStake(r *reader, c contracts, v *chainState) {
	v.shares = read(r, "DelegationManager.operatorShares", func(opts *bind.CallOpts) (*big.Int, error) {
		return c.delegation.OperatorShares(opts, v.operator, v.strategy)
	})
	if r.err == nil && !v.isOperator {
		v.shares = ownShares(r, c, v)
	}
	v.balance, v.allowance, v.deposited, v.newShares = new(big.Int), new(big.Int), new(big.Int), new(big.Int)
	if v.strategy == beaconStrategy || r.err != nil {
		v.unit = Unit{Symbol: "ETH", Decimals: 18}
		return // Native ETH has no strategy contract.
	}
	v.token = read(r, "the strategy's token (is --strategy or strategies in the deployment file right?)",
		c.strategy.UnderlyingToken)
	// The DevToken binding works for any token, because only its ERC-20 methods are used.
	token, err := bindings.NewDevTokenCaller(v.token, o.chain)
	if err != nil {
		r.err = err
		return
	}
	v.unit = unitOf(r, token, v.token)
	v.balance = read(r, "the token balance", func(opts *bind.CallOpts) (*big.Int, error) {
		return token.BalanceOf(opts, v.operator)
	})
	v.allowance = read(r, "the token allowance", func(opts *bind.CallOpts) (*big.Int, error) {
		return token.Allowance(opts, v.operator, o.cfg.Deployment.StrategyManager)
	})
	shares := read(r, "StrategyManager.stakerDepositShares", func(opts *bind.CallOpts) (*big.Int, error) {
		return c.manager.StakerDepositShares(opts, v.operator, v.strategy)
	})
	v.deposited = read(r, "Strategy.sharesToUnderlyingView", func(opts *bind.CallOpts) (*big.Int, error) {
		return c.strategy.SharesToUnderlyingView(opts, shares)
	})
	if r.err == nil {
		missing := missingDeposit(v.deposited, o.cfg.Deposit)
		v.newShares = read(r, "Strategy.underlyingToSharesView", func(opts *bind.CallOpts) (*big.Int, error) {
			return c.strategy.UnderlyingToSharesView(opts, missing)
		})
	}
}

func (o *Operator) readAllocation(r *reader, c contracts, v *chainState) {
	allocation := read(r, "AllocationManager.getAllocation",
		func(opts *bind.CallOpts) (AllocationManager.IAllocationManagerTypesAllocation, error) {
			return c.allocation.GetAllocation(opts, v.operator, o.set(), v.strategy)
		})
	v.allocated, v.effectBlock = allocation.CurrentMagnitude, uint64(allocation.EffectBlock)
	if allocation.PendingDiff != nil {
		v.pending = allocation.PendingDiff
	}
	v.allocatable = read(r, "AllocationManager.getAllocatableMagnitude", func(opts *bind.CallOpts) (uint64, error) {
		return c.allocation.GetAllocatableMagnitude(opts, v.operator, v.strategy)
	})
	v.maximum = read(r, "AllocationManager.getMaxMagnitude", func(opts *bind.CallOpts) (uint64, error) {
		return c.allocation.GetMaxMagnitude(opts, v.operator, v.strategy)
	})
}

func (o *Operator) readMembership(r *reader, c contracts, v *chainState) {
	keySet := KeyRegistrar.OperatorSet(o.setOf(0))
	v.keyHash = read(r, "KeyRegistrar.getKeyHash", func(opts *bind.CallOpts) (core.Hash, error) {
		h, err := c.keys.GetKeyHash(opts, keySet, v.operator)
		return h, err
	})
	if o.cfg.BLS != nil {
		v.keyUsed = read(r, "KeyRegistrar.isKeyGloballyRegistered", func(opts *bind.CallOpts) (bool, error) {
			return c.keys.IsKeyGloballyRegistered(opts, registrarHash(o.cfg.BLS.Public()))
		})
	}
	v.member = read(r, "AllocationManager.isMemberOfOperatorSet", func(opts *bind.CallOpts) (bool, error) {
		return c.allocation.IsMemberOfOperatorSet(opts, v.operator, o.set())
	})
	v.inOtherSet = read(r, "AllocationManager.isMemberOfOperatorSet", func(opts *bind.CallOpts) (bool, error) {
		return c.allocation.IsMemberOfOperatorSet(opts, v.operator, o.setOf(1-o.cfg.Set))
	})
	read(r, "EspressoAVS.ejectionOf", func(opts *bind.CallOpts) (_ struct{}, err error) {
		e, err := c.avs.EjectionOf(opts, v.operator)
		v.ejection, v.ejectForStake = e.ExecutableAt, e.BelowMinimum
		return struct{}{}, err
	})
	v.slashable = read(r, "AllocationManager.isOperatorSlashable", func(opts *bind.CallOpts) (bool, error) {
		return c.allocation.IsOperatorSlashable(opts, v.operator, o.set())
	})
	v.socket = read(r, "EspressoAVS.socketOf", func(opts *bind.CallOpts) (string, error) {
		return c.avs.SocketOf(opts, v.operator)
	})
	v.currentKey = read(r, "EspressoAVS.currentKey", func(opts *bind.CallOpts) (core.Hash, error) {
		h, err := c.avs.CurrentKey(opts, v.operator)
		return h, err
	})
	v.joined = read(r, "EspressoAVS.joinedAt", func(opts *bind.CallOpts) (uint64, error) {
		at, err := c.avs.JoinedAt(opts, v.operator)
		v.joinedEpoch = at.Epoch
		return at.L1Block, err
	})
}

func (o *Operator) readWeights(r *reader, c contracts, v *chainState) {
	v.minimum = read(r, "EspressoAVS.minimumStake", c.avs.MinimumStake)
	v.capacity = read(r, "EspressoAVS.capacity", c.avs.Capacity)
	v.members = read(r, "AllocationManager.getMemberCount", func(opts *bind.CallOpts) (uint64, error) {
		count, err := c.allocation.GetMemberCount(opts, o.set())
		if err != nil {
			return 0, err
		}
		return count.Uint64(), nil
	})
	if weights := read(r, "EspressoAVS.weights", func(opts *bind.CallOpts) ([]uint64, error) {
		return c.avs.Weights(opts, []common.Address{v.operator})
	}); len(weights) == 1 {
		v.weight = weights[0]
	}
	v.othersWei = new(big.Int)
	for _, h := range readHoldings(r, c, v.operator, o.set()) {
		if h.strategy == v.strategy {
			v.multiplier = h.multiplier
		} else {
			v.othersWei.Add(v.othersWei, h.weight())
		}
	}
	if o.cfg.Set == 1 {
		sum := new(big.Int)
		for _, h := range readHoldings(r, c, v.operator, o.setOf(0)) {
			sum.Add(sum, h.weight())
		}
		v.setZeroWeight = toGwei(sum)
	}
}

// readDelays reads the values that only events provide: when a pending allocation delay takes effect, when an operator
// that left can rejoin, and the metadata URI.
func (o *Operator) readDelays(r *reader, c contracts, v *chainState) {
	if change := o.cfg.ChangeDelay && v.delay != o.cfg.AllocationDelay; v.isOperator && (!v.delaySet || change) {
		if v.delayFrom, v.nextDelay, v.delayErr = o.pendingDelay(r.opts.Context, c, v); v.delayErr != nil {
			v.delayErr = fmt.Errorf("read event AllocationDelaySet: %w", v.delayErr)
		}
	}
	if v.isOperator && o.cfg.MetadataURI != "" {
		if o.metadataURI == "" { // If the logs are unavailable, the URI is set again, which is cheap and harmless.
			o.metadataURI, _ = o.lastMetadataURI(r.opts.Context, c, v)
		}
		v.metadataURI = o.metadataURI
	}
	if v.slashable && !v.member {
		// Many Ethereum nodes prune the log of the operator's departure before the deallocation delay ends. rejoinBlock
		// then stays unknown, and the plan polls the contract instead.
		if left, err := o.leftAt(r.opts.Context, c, v); err == nil {
			v.rejoinBlock = left + uint64(v.deallocationDelay) + 1
		}
	}
}

func (o *Operator) set() AllocationManager.OperatorSet { return o.setOf(o.cfg.Set) }

func (o *Operator) setOf(id uint32) AllocationManager.OperatorSet {
	return AllocationManager.OperatorSet{Avs: o.cfg.Deployment.EspressoAVS, Id: id}
}
