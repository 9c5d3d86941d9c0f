package deploy

import (
	"context"
	"fmt"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// DevConfig configures a development deployment. The zero value uses types.DefaultParams and ShortDelays.
type DevConfig struct {
	Params types.Params   // If EpochBlocks is 0, types.DefaultParams is used.
	Delays Delays         // If Withdrawal is 0, ShortDelays is used.
	Native bool           // Whether operator set 0 accepts native ETH, and EigenPods accept proofs.
	Owner  common.Address // The owner of EspressoAVS, for tests. If it is zero, a timelock is deployed.

	StrictCheckpoints bool // See AVSConfig.StrictCheckpoints.
}

// Dev deploys everything that a development chain needs: EigenLayer, the AVS as on a public chain, and a token with a
// strategy for each operator set. Anyone can mint the tokens, STAKE for set 0 and LST for set 1.
func Dev(ctx context.Context, backend Backend, signer *bind.TransactOpts) (*Deployment, error) {
	return DevWith(ctx, backend, signer, DevConfig{})
}

// DevWith is like Dev with a custom configuration.
func DevWith(ctx context.Context, backend Backend, signer *bind.TransactOpts, cfg DevConfig) (*Deployment, error) {
	if cfg.Params.EpochBlocks == 0 {
		cfg.Params = types.DefaultParams()
	}
	if cfg.Delays.Withdrawal == 0 {
		cfg.Delays = ShortDelays
	}
	if err := cfg.Params.Validate(); err != nil {
		return nil, fmt.Errorf("invalid chain parameters: %w", err)
	}
	core, err := CoreWith(ctx, backend, signer, cfg.Delays)
	if err != nil {
		return nil, err
	}
	token, strategy, err := devStake(ctx, backend, signer, core.StrategyFactory, "Devnet Stake", "STAKE")
	if err != nil {
		return nil, err
	}
	// The token of operator set 1 is deployed after the AVS, so that the AVS keeps the address that existing keys and
	// files refer to. The AVS needs the address of that token's strategy now, so it is predicted from the factory's
	// nonce.
	second := crypto.CreateAddress(core.StrategyFactory, firstStrategyNonce+1)
	p, strategies := ChainParameters(cfg.Params), []common.Address{strategy}
	if cfg.Native {
		strategies = append(strategies, NativeETH)
	}
	d, err := AVS(ctx, backend, signer, AVSConfig{Core: core, Strategies: strategies,
		Redistributing: []common.Address{second}, Parameters: &p, Owner: cfg.Owner,
		StrictCheckpoints: cfg.StrictCheckpoints})
	if err != nil {
		return nil, err
	}
	d.Token = token
	_, created, err := devStake(ctx, backend, signer, core.StrategyFactory, "Devnet Liquid Stake", "LST")
	if err != nil {
		return nil, err
	}
	if created != second {
		return nil, fmt.Errorf("the strategy of operator set 1 was created at %s instead of %s", created, second)
	}
	if !cfg.Native {
		return d, nil
	}
	steps, err := planPods(ctx, backend, core.EigenPodManager, signer.From, true)
	if err != nil {
		return nil, err
	}
	return d, Send(ctx, backend, signer, steps)
}

// devStake deploys a token that anyone can mint, and its strategy.
func devStake(ctx context.Context, backend Backend, signer *bind.TransactOpts, factory common.Address,
	name, symbol string) (token, strategy common.Address, err error) {
	create := []creation{{&token, "DevToken", bindings.DevTokenMetaData, args{name, symbol}}}
	if err := DeployerFor(backend, signer).createAll(ctx, create); err != nil {
		return token, strategy, fmt.Errorf("deploy the token %s: %w", symbol, err)
	}
	strategy, err = Strategy(ctx, backend, signer, factory, token)
	return token, strategy, err
}

// ChainParameters converts chain parameters to the light client's constructor argument.
func ChainParameters(p types.Params) bindings.ILightClientChainParameters {
	return bindings.ILightClientChainParameters{
		EpochBlocks: p.EpochBlocks, RootLag: p.RootLag, BeaconSteps: p.BeaconSteps, MinWeight: uint64(p.MinWeight),
		MaxPayload: p.MaxPayload, DaDraws: p.DADraws, DaPercent: p.DAPercent,
	}
}

// ChainTiming describes the speed of both chains. Block is the longest block time of a healthy sequencer, and L1Block
// is Ethereum's block time.
type ChainTiming struct {
	Block    time.Duration
	L1Block  time.Duration
	Finality uint64 // The number of L1 blocks between the head and the finalized block.
}

// postingMargin is the number of L1 blocks that are allowed for posting the checkpoint of an epoch's last block.
const postingMargin = 32

// TableLife returns the number of L1 blocks for which a stake table must be valid, so that it does not expire while it
// is in use. A table that is read at L1 block r has this timeline:
//
//	r ──── at most RootLag + Finality ──── root of e ── 5 blocks ── epoch e+1 ── epoch e+2 ── posting ──▶ r + window/2
//
// The genesis table, which is used until the end of epoch 1, needs less than that.
func TableLife(p types.Params, pace ChainTiming) uint64 {
	blocks := uint64(p.Last(2) - p.Root(0)) // From the block that fixes a stake table to the end of that table's epoch.
	used := (blocks*uint64(pace.Block) + uint64(pace.L1Block) - 1) / uint64(pace.L1Block)
	return p.RootLag + pace.Finality + used + postingMargin
}

// DelaysFor returns the shortest delays with which stake tables stay valid long enough. A table is valid for half of
// the slashable window, and the other half is reserved for submitting evidence. Slashing only works once the block
// number exceeds Withdrawal, so a new chain must mine that many blocks first.
func DelaysFor(p types.Params, pace ChainTiming) Delays {
	window := uint32(2 * TableLife(p, pace)) // Epochs have at most 16,384 blocks, so this cannot overflow.
	return Delays{Deallocation: window, Configuration: ShortDelays.Configuration, Withdrawal: window}
}

// CheckWindow returns an error if a stake table would expire during its epoch with these delays.
func (d Delays) CheckWindow(p types.Params, pace ChainTiming) error {
	window, life := uint64(min(d.Deallocation, d.Withdrawal)), TableLife(p, pace)
	if window/2 >= life {
		return nil
	}
	return fmt.Errorf(
		"a stake table is valid for %d L1 blocks, but two epochs of %d blocks take up to %d: choose shorter epochs, "+
			"faster blocks, or delays of %d",
		window/2, p.EpochBlocks, life, 2*life)
}
