package deploy

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/simulate"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Defaults of AVSConfig's zero fields.
const (
	DefaultCapacity = 200
	// DefaultNotice of a builder's withdrawal is a day of twelve-second blocks; a final block reaches L1 long before.
	DefaultNotice = 7_200
	// DefaultAuctionPeriod of a sequencing right is an hour of them.
	DefaultAuctionPeriod = 300
	// DefaultEjectionDelay is a day of twelve-second blocks.
	DefaultEjectionDelay = 7_200
	DefaultMetadataURI   = `data:application/json,{"name":"Espresso AVS",` +
		`"description":"shared sequencer of restaked operators"}`
)

var (
	one          = big.NewInt(1e18)
	defaultShare = big.NewInt(1e17) // a tenth
)

// DefaultParameters are what a chain runs with unless configured.
var DefaultParameters = bindings.ILightClientChainParameters{
	EpochBlocks: 16_384, RootLag: 64, BeaconSteps: 200_000, MinWeight: 1, MaxPayload: 16 << 20, DaDraws: 20,
	DaPercent: 80,
}

// AVSConfig says what to put on an EigenLayer core.
type AVSConfig struct {
	Core         CoreAddresses
	Strategies   []common.Address // of operator set 0
	Multipliers  []*big.Int       // weight of one share per strategy, 1e18: one wei; nil: 1e18 each
	Owner        common.Address   // of EspressoAVS and its proxy; zero: a timelock of its own. Only tests want another
	Timelock     TimelockConfig   // when Owner is zero
	MinimumStake uint64           // gwei of weight that an operator needs to join
	Capacity     uint32           // operators; 0: DefaultCapacity
	Share        *big.Int         // of the allocation that an equivocation costs, 1e18: all; nil: a tenth
	MetadataURI  string           // empty: DefaultMetadataURI

	// strategies of operator set 1, whose slashed stake goes to the treasury; may be none
	Redistributing            []common.Address
	RedistributingMultipliers []*big.Int // nil: 1e18 each
	// starts ejections, submits rewards, announces releases; zero: the signer
	Steward common.Address
	// L1 blocks in which an operator may contest; 0: DefaultEjectionDelay
	EjectionDelay uint32
	// L1 blocks before a builder's deposit may leave; 0: DefaultNotice
	Notice        uint64
	AuctionPeriod uint64                                // L1 blocks of a sequencing right; 0: DefaultTenure
	Parameters    *bindings.ILightClientChainParameters // of the chain; nil: DefaultParameters
	Begun         *Unfinished                           // a deployment to go on with; nil: a new one
}

func (c AVSConfig) validate() error {
	var faults []error
	if len(c.Strategies) == 0 {
		faults = append(faults, errors.New("no strategy: operators could not stake"))
	}
	if slices.Contains(c.Strategies, common.Address{}) {
		faults = append(faults, errors.New("a strategy has address zero"))
	}
	if len(c.Multipliers) != 0 && len(c.Multipliers) != len(c.Strategies) {
		faults = append(faults, fmt.Errorf("%d multipliers for %d strategies", len(c.Multipliers), len(c.Strategies)))
	}
	if c.Core.AllocationManager == (common.Address{}) || c.Core.KeyRegistrar == (common.Address{}) {
		faults = append(faults,
			errors.New("the EigenLayer core has no AllocationManager or KeyRegistrar on this chain"))
	}
	return errors.Join(faults...)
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
		c.AuctionPeriod = DefaultAuctionPeriod
	}
	if c.Parameters == nil {
		c.Parameters = &DefaultParameters
	}
	return c
}

// Gas of EspressoAVS.connect, with room (about 90,000 measured).
const connectGas = 300_000

// AVS deploys this project's contracts: light client and slasher (immutable), EspressoAVS behind a proxy that announces
// the AVS, its operator sets and its slasher to EigenLayer while it is created, and the timelock that owns it. The
// signer keeps one right: to start the light client, once.
func AVS(ctx context.Context, backend Backend, signer *bind.TransactOpts, cfg AVSConfig) (*Deployment, error) {
	d, steps, rest, err := planRemaining(ctx, backend, signer.From, cfg)
	if err != nil {
		return nil, err
	}
	s, err := newSender(ctx, backend, signer)
	if err != nil {
		return nil, fmt.Errorf("deploy the AVS: %w", err)
	}
	if cfg.Begun != nil { // under any other nonce a contract would stand where the others do not look for it
		s.nonce = cfg.Begun.Nonce + uint64(len(steps)-len(rest))
	}
	err = s.run(ctx, rest)
	if err == nil {
		err = waitForContracts(ctx, backend, steps)
	}
	if err != nil {
		return nil, fmt.Errorf("deploy the AVS: %w", err)
	}
	d.DeployedAtBlock = s.first
	if len(rest) < len(steps) {
		d.DeployedAtBlock = cfg.Begun.Block
	}
	return d, nil
}

// Plan is what AVS would send from this account now, and where the contracts would be. It reads the chain and sends
// nothing.
func Plan(ctx context.Context, backend Backend, from common.Address, cfg AVSConfig) (*Deployment, []Step, error) {
	d, _, rest, err := planRemaining(ctx, backend, from, cfg)
	return d, rest, err
}

// planRemaining is every step of a deployment, and those that are left to send.
func planRemaining(ctx context.Context, backend Backend, from common.Address,
	cfg AVSConfig) (d *Deployment, steps, rest []Step, err error) {
	nonce, err := backend.PendingNonceAt(ctx, from)
	if err != nil {
		return nil, nil, nil, fmt.Errorf("read the nonce of %s: %w", from, err)
	}
	begun := cfg.Begun
	if begun == nil {
		begun = &Unfinished{From: from, Nonce: nonce}
	}
	if d, steps, err = plan(ctx, backend, from, begun.Nonce, cfg); err != nil {
		return nil, nil, nil, fmt.Errorf("plan the deployment of the AVS: %w", err)
	}
	for {
		if rest, err = begun.remaining(steps, nonce); err != nil {
			return nil, nil, nil, err
		}
		// The rest is simulated on what the first steps leave, so they must be mined.
		if err := waitForContracts(ctx, backend, steps[:len(steps)-len(rest)]); err != nil {
			return nil, nil, nil, err
		}
		// A pool counts a transaction a moment after it took it.
		counted, err := backend.PendingNonceAt(ctx, from)
		if err != nil {
			return nil, nil, nil, fmt.Errorf("read the nonce of %s: %w", from, err)
		}
		if counted <= nonce || cfg.Begun == nil {
			return d, steps, rest, Simulate(ctx, backend, from, rest)
		}
		nonce = counted
	}
}

func plan(ctx context.Context, backend Backend, from common.Address, nonce uint64,
	cfg AVSConfig) (*Deployment, []Step, error) {
	if err := cfg.validate(); err != nil {
		return nil, nil, err
	}
	id, err := backend.ChainID(ctx)
	if err != nil {
		return nil, nil, fmt.Errorf("ask the RPC for its chain id (is it up?): %w", err)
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
	steps, err := creations(from, nonce, append(list, avsCreations(d, c, from)...))
	if err != nil {
		return nil, nil, err
	}
	data, err := pack(bindings.EspressoAVSMetaData, "connect")
	return d, append(steps, Step{Name: "EspressoAVS.connect", To: &d.EspressoAVS, Data: data, Gas: connectGas}), err
}

// Simulate runs the steps without sending them and fills in their gas, where the node can.
func Simulate(ctx context.Context, backend Backend, from common.Address, steps []Step) error {
	calls := make([]ethereum.CallMsg, len(steps))
	for i, s := range steps {
		calls[i] = ethereum.CallMsg{From: from, To: s.To, Data: s.Data}
	}
	gas, err := simulate.Run(ctx, backend, calls)
	var refusal *simulate.Refusal
	if errors.As(err, &refusal) {
		return fmt.Errorf("%s would be refused: %w", steps[refusal.Call].Name, refusal.Reason)
	}
	for i := range gas {
		steps[i].Gas, steps[i].Simulated = min(gas[i]+gas[i]/4, params.MaxTxGas), true
	}
	return err
}

func avsCreations(d *Deployment, c AVSConfig, starter common.Address) []creation {
	core, implementation := &c.Core, new(common.Address)
	settings := lazy(func() any {
		return bindings.EspressoAVSSettings{
			Owner: c.Owner, Slasher: d.Slasher, Strategies: c.Strategies, Multipliers: c.Multipliers,
			Redistributing: c.Redistributing, RedistributingMultipliers: c.RedistributingMultipliers,
			Treasury: d.Treasury,
			Steward:  c.Steward, EjectionDelay: c.EjectionDelay, MinimumStake: c.MinimumStake, Capacity: c.Capacity,
			MetadataURI: c.MetadataURI,
		}
	})
	return []creation{
		{&d.LightClient, "LightClient", bindings.LightClientMetaData,
			args{&d.EspressoAVS, core.AllocationManager, core.DelegationManager, core.KeyRegistrar, *c.Parameters,
				starter}},
		{&d.Slasher, "EquivocationSlasher", bindings.EquivocationSlasherMetaData,
			args{&d.EspressoAVS, core.AllocationManager, core.DelegationManager, &d.LightClient, &d.Treasury, c.Share}},
		{&d.Treasury, "BountyTreasury", bindings.BountyTreasuryMetaData, args{&d.EspressoAVS, core.AllocationManager,
			&d.Slasher}},
		{implementation, "EspressoAVS implementation", bindings.EspressoAVSMetaData,
			args{core.AllocationManager, core.KeyRegistrar, core.PermissionController, core.RewardsCoordinator,
				&d.LightClient}},
		proxy(&d.EspressoAVS, "EspressoAVS", implementation, c.Owner, bindings.EspressoAVSMetaData, "initialize",
			settings),
		{&d.Escrow, "BuilderEscrow", bindings.BuilderEscrowMetaData, args{&d.LightClient, &d.EspressoAVS, c.Notice}},
		{&d.Market, "SequencingMarket", bindings.SequencingMarketMetaData, args{c.AuctionPeriod}},
	}
}
