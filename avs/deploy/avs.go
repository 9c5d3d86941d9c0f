package deploy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/simulate"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Default values for the zero fields of AVSConfig.
const (
	DefaultCapacity = 200
	// DefaultNotice is the notice period for withdrawing a builder's deposit, in L1 blocks. It is one day, which is far
	// longer than a finalized block takes to reach L1.
	DefaultNotice = 7_200
	// DefaultAuctionPeriod is how long an auction's winner has the right to order a rollup's transactions, in L1
	// blocks. It is one hour.
	DefaultAuctionPeriod = 300
	// DefaultEjectionDelay is the time in which an operator can contest its removal from the operator set, in L1
	// blocks. It is one day.
	DefaultEjectionDelay = 7_200
	DefaultMetadataURI   = `data:application/json,{"name":"Espresso AVS",` +
		`"description":"shared sequencer of restaked operators"}`
)

var (
	one          = big.NewInt(1e18)
	defaultShare = big.NewInt(1e17) // 10%.
)

// DefaultParameters are the chain parameters that are used if AVSConfig.Parameters is nil.
var DefaultParameters = bindings.ILightClientChainParameters{
	EpochBlocks: 16_384, RootLag: 64, BeaconSteps: 200_000, MinWeight: 1, MaxPayload: 16 << 20, DaDraws: 20,
	DaPercent: 80,
}

// AVSConfig describes the AVS to deploy on an EigenLayer core.
type AVSConfig struct {
	Core         CoreAddresses
	Strategies   []common.Address // The strategies of operator set 0, which every operator joins.
	Multipliers  []*big.Int       // Weight per share of each strategy. 1e18 is 1 wei, and is the default.
	Owner        common.Address   // Owner of EspressoAVS and its proxy. Leave it zero, except in tests.
	Timelock     TimelockConfig   // Configures the timelock that becomes the owner if Owner is zero.
	MinimumStake uint64           // The weight in gwei that an operator needs to join.
	Capacity     uint32           // Maximum number of operators. The default is DefaultCapacity.
	Share        *big.Int         // Fraction of the allocation slashed per offense, of 1e18. The default is 10%.
	MetadataURI  string           // The default is DefaultMetadataURI.

	// Redistributing lists the strategies of operator set 1, whose slashed stake goes to the treasury. It may be empty.
	Redistributing            []common.Address
	RedistributingMultipliers []*big.Int // The default is 1e18 for each strategy.
	// Steward is the AVS admin, which starts ejections, submits rewards and announces releases. The default is the
	// signer.
	Steward common.Address
	// EjectionDelay is the number of L1 blocks in which an operator can contest its ejection. The default is
	// DefaultEjectionDelay.
	EjectionDelay uint32
	// Notice is the number of L1 blocks that a block builder must wait before it can withdraw its deposit. The default
	// is DefaultNotice.
	Notice        uint64
	AuctionPeriod uint64                                // In L1 blocks. The default is DefaultAuctionPeriod.
	Parameters    *bindings.ILightClientChainParameters // The default is DefaultParameters.
	Begun         *Unfinished                           // A deployment to resume, or nil to start a new one.
	Marketplace   *MarketplaceConfig                    // If it is nil, the marketplace is not deployed.

	// StrictCheckpoints selects the light client that requires each checkpoint to extend the previous one. Programs of
	// version 0.3.0 and earlier cannot run such a network.
	StrictCheckpoints bool

	// Tenure is used if AuctionPeriod is 0.
	//
	// Deprecated: Use AuctionPeriod.
	Tenure uint64
}

func (c AVSConfig) validate() error {
	var errs []error
	if len(c.Strategies) == 0 {
		errs = append(errs, errors.New("no strategy is configured, so operators could not stake"))
	}
	if slices.Contains(c.Strategies, common.Address{}) {
		errs = append(errs, errors.New("a strategy has address zero"))
	}
	if len(c.Multipliers) != 0 && len(c.Multipliers) != len(c.Strategies) {
		errs = append(errs, fmt.Errorf("%d multipliers for %d strategies", len(c.Multipliers), len(c.Strategies)))
	}
	if c.Core.AllocationManager == (common.Address{}) || c.Core.KeyRegistrar == (common.Address{}) {
		errs = append(errs,
			errors.New("the EigenLayer core has no AllocationManager or KeyRegistrar on this chain"))
	}
	return errors.Join(errs...)
}

// CheckStrategies returns an error if a strategy does not exist on the chain. EigenLayer accepts any address, so this
// catches a configuration that was written for a different chain.
func (c AVSConfig) CheckStrategies(ctx context.Context, backend Backend) error {
	for _, strategy := range slices.Concat(c.Strategies, c.Redistributing) {
		code, err := backend.CodeAt(ctx, strategy, nil)
		if err != nil {
			return fmt.Errorf("read the code of strategy %s: %w", strategy, err)
		}
		if len(code) == 0 && strategy != NativeETH {
			return fmt.Errorf("strategy %s does not exist on this chain: correct the configuration", strategy)
		}
	}
	return nil
}

func (c AVSConfig) withDefaults(signer common.Address) AVSConfig {
	if c.Capacity == 0 {
		c.Capacity = DefaultCapacity
	}
	if c.Share == nil {
		c.Share = defaultShare
	}
	if c.MetadataURI == "" {
		c.MetadataURI = DefaultMetadataURI
	}
	if len(c.Multipliers) == 0 {
		for range c.Strategies {
			c.Multipliers = append(c.Multipliers, one)
		}
	}
	if len(c.RedistributingMultipliers) == 0 {
		for range c.Redistributing {
			c.RedistributingMultipliers = append(c.RedistributingMultipliers, one)
		}
	}
	if c.Steward == (common.Address{}) {
		c.Steward = signer
	}
	if c.EjectionDelay == 0 {
		c.EjectionDelay = DefaultEjectionDelay
	}
	if c.Notice == 0 {
		c.Notice = DefaultNotice
	}
	if c.AuctionPeriod == 0 {
		c.AuctionPeriod = cmp.Or(c.Tenure, DefaultAuctionPeriod)
	}
	if c.Parameters == nil {
		c.Parameters = &DefaultParameters
	}
	return c
}

// AVS deploys this project's contracts like Deployer.AVS, but takes a signer instead of a Deployer. If the node can
// simulate the deployment, AVS does that first, so that it pays for nothing if a later step would fail.
func AVS(ctx context.Context, backend Backend, signer *bind.TransactOpts, cfg AVSConfig) (*Deployment, error) {
	s := DeployerFor(backend, signer)
	if err := s.Settle(ctx); err != nil {
		return nil, err
	}
	if _, _, err := Plan(ctx, backend, signer.From, cfg); err != nil && !errors.Is(err, simulate.ErrUnavailable) {
		return nil, err
	}
	return s.AVS(ctx, cfg)
}

// AVS deploys this project's contracts: the immutable light client and slasher, EspressoAVS behind a proxy, and the
// timelock that owns it. While it is created, the proxy registers the AVS, its operator sets and its slasher with
// EigenLayer. The account keeps one right, which is to start the light client once.
func (de *Deployer) AVS(ctx context.Context, cfg AVSConfig) (*Deployment, error) {
	var err error
	if cfg.Begun, err = de.resume(ctx, cfg.Begun); err != nil {
		return nil, fmt.Errorf("deploy the AVS: %w", err)
	}
	d, steps, err := PlanAVS(ctx, de.backend, de.from, cfg)
	if err != nil {
		return nil, err
	}
	if d.DeployedAtBlock, err = de.run(ctx, steps); err != nil {
		return nil, fmt.Errorf("deploy the AVS: %w", err)
	}
	// An earlier run started the deployment.
	if len(steps) == 0 || steps[0].nonce == nil || *steps[0].nonce != cfg.Begun.Nonce {
		d.DeployedAtBlock = cfg.Begun.Block
	}
	return d, nil
}

// Plan returns the addresses of the AVS's contracts and the remaining deployment steps, after simulating those steps.
func Plan(ctx context.Context, backend Backend, from common.Address, cfg AVSConfig) (*Deployment, []Step, error) {
	d, steps, err := PlanAVS(ctx, backend, from, cfg)
	if err != nil {
		return nil, nil, err
	}
	return d, steps, Simulate(ctx, backend, from, steps)
}

// PlanAVS returns the addresses of the AVS's contracts and the steps that are left to deploy them. It sends nothing and
// does not simulate the steps.
func PlanAVS(ctx context.Context, backend Backend, from common.Address, cfg AVSConfig) (*Deployment, []Step, error) {
	if cfg.Begun == nil {
		var err error
		if cfg.Begun, err = beginNow(ctx, backend, from); err != nil {
			return nil, nil, err
		}
	}
	d, all, err := plan(ctx, backend, from, cfg.Begun.Nonce, cfg)
	if err != nil {
		return nil, nil, fmt.Errorf("plan the deployment of the AVS: %w", err)
	}
	steps, err := cfg.Begun.missing(ctx, backend, all)
	if err != nil {
		return nil, nil, err
	}
	if len(steps) == 0 && isConnected(ctx, backend, d, cfg.Begun.Block) {
		return d, nil, nil
	}
	connect, err := call("EspressoAVS.connect", d.EspressoAVS, bindings.EspressoAVSMetaData, "connect")
	return d, append(steps, connect), err
}

// isConnected reports whether an event shows that EspressoAVS.connect was called. If the node does not return the
// event, the call is repeated, which is harmless.
func isConnected(ctx context.Context, backend Backend, d *Deployment, since uint64) bool {
	manager, err := AllocationManager.NewAllocationManagerFilterer(d.AllocationManager, backend)
	if err != nil {
		return false
	}
	events, err := manager.FilterAVSRegistrarSet(&bind.FilterOpts{Context: ctx, Start: since})
	if err != nil {
		return false
	}
	defer func() { _ = events.Close() }()
	for events.Next() {
		if events.Event.Avs == d.EspressoAVS {
			return true
		}
	}
	return false
}

// plan returns the addresses of all of the AVS's contracts, and the steps that create them.
func plan(ctx context.Context, backend Backend, from common.Address, nonce uint64,
	cfg AVSConfig) (*Deployment, []Step, error) {
	if err := cfg.validate(); err != nil {
		return nil, nil, err
	}
	id, err := backend.ChainID(ctx)
	if err != nil {
		return nil, nil, fmt.Errorf("read the chain ID (check that the RPC is reachable): %w", err)
	}
	c := cfg.withDefaults(from)
	d := &Deployment{ChainID: id.Uint64(), CoreAddresses: c.Core, Strategies: c.Strategies,
		Redistributing: c.Redistributing}
	var list []creation
	if c.Owner == (common.Address{}) {
		lock, err := c.Timelock.creation(ctx, backend, c.Core, from)
		if err != nil {
			return nil, nil, err
		}
		lock.at, c.Owner = &d.Timelock, crypto.CreateAddress(from, nonce)
		list = append(list, lock)
	}
	list = append(list, avsCreations(d, c, from)...)
	if c.Marketplace != nil {
		more, err := c.Marketplace.creations(ctx, backend, d)
		if err != nil {
			return nil, nil, err
		}
		list = append(list, more...)
	}
	steps, err := creations(from, nonce, list)
	return d, steps, err
}

func avsCreations(d *Deployment, c AVSConfig, starter common.Address) []creation {
	core, implementation, verifier := &c.Core, new(common.Address), new(common.Address)
	settings := lazy(func() any {
		return bindings.EspressoAVSSettings{
			Owner: c.Owner, Slasher: d.Slasher, Strategies: c.Strategies, Multipliers: c.Multipliers,
			Redistributing: c.Redistributing, RedistributingMultipliers: c.RedistributingMultipliers,
			Treasury: d.Treasury,
			Steward:  c.Steward, EjectionDelay: c.EjectionDelay, MinimumStake: c.MinimumStake, Capacity: c.Capacity,
			MetadataURI: c.MetadataURI,
		}
	})
	name, light := "LightClient", bindings.LightClientMetaData
	if c.StrictCheckpoints {
		name, light = "StrictLightClient", bindings.StrictLightClientMetaData
	}
	return []creation{
		{&d.LightClient, name, light,
			args{&d.EspressoAVS, core.AllocationManager, core.DelegationManager, core.KeyRegistrar, *c.Parameters,
				starter}},
		{&d.Slasher, "EquivocationSlasher", bindings.LinkedSlasherMetaData,
			args{&d.EspressoAVS, core.AllocationManager, core.DelegationManager, &d.LightClient, &d.Treasury, c.Share,
				verifier}},
		{&d.Treasury, "BountyTreasury", bindings.BountyTreasuryMetaData, args{&d.EspressoAVS, core.AllocationManager,
			&d.Slasher}},
		{implementation, "EspressoAVS implementation", bindings.EspressoAVSMetaData,
			args{core.AllocationManager, core.KeyRegistrar, core.PermissionController, core.RewardsCoordinator,
				&d.LightClient}},
		proxy(&d.EspressoAVS, "EspressoAVS", implementation, c.Owner, bindings.EspressoAVSMetaData, "initialize",
			settings),
		{&d.Escrow, "BuilderEscrow", bindings.BuilderEscrowMetaData, args{&d.LightClient, &d.EspressoAVS, c.Notice}},
		{&d.Market, "SequencingMarket", bindings.SequencingMarketMetaData, args{c.AuctionPeriod}},
		// Under the Amsterdam rules, the slasher and its verifier are too large for one transaction.
		{verifier, "CaseVerifier", bindings.CaseVerifierMetaData, nil},
	}
}
