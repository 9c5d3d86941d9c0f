package deploy

import (
	"context"
	"fmt"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPodManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// DevConfig says what a development chain is to be like. The zero value is types.DefaultParams with ShortDelays.
type DevConfig struct {
	Params types.Params   // of the chain; EpochBlocks 0: types.DefaultParams
	Delays Delays         // of EigenLayer; Withdrawal 0: ShortDelays
	Native bool           // native ETH counts in operator set 0, too, and EigenPods take proofs
	Owner  common.Address // of EspressoAVS, for tests of what an owner may do; zero: a timelock, as on a public chain
}

// Dev deploys everything that a development chain needs: EigenLayer, the AVS as on a public chain, and a token with a
// strategy for each operator set. Anyone can mint the tokens, STAKE for set 0 and LST for set 1.
func Dev(ctx context.Context, backend Backend, signer *bind.TransactOpts) (*Deployment, error) {
	return DevWith(ctx, backend, signer, DevConfig{})
}

// DevWith is Dev with a choice.
func DevWith(ctx context.Context, backend Backend, signer *bind.TransactOpts, cfg DevConfig) (*Deployment, error) {
	if cfg.Params.EpochBlocks == 0 {
		cfg.Params = types.DefaultParams()
	}
	if cfg.Delays.Withdrawal == 0 {
		cfg.Delays = ShortDelays
	}
	if err := cfg.Params.Validate(); err != nil {
		return nil, fmt.Errorf("parameters of the chain: %w", err)
	}
	core, err := CoreWith(ctx, backend, signer, cfg.Delays)
	if err != nil {
		return nil, err
	}
	token, strategy, err := devStake(ctx, backend, signer, core.StrategyFactory, "Devnet Stake", "STAKE")
	if err != nil {
		return nil, err
	}
	// Set 1's token is deployed after the AVS, so that the AVS keeps the address that existing keys and files refer
	// to. The address of its strategy follows from the factory's nonce.
	second := crypto.CreateAddress(core.StrategyFactory, secondStrategyNonce)
	p, strategies := ChainParameters(cfg.Params), []common.Address{strategy}
	if cfg.Native {
		strategies = append(strategies, NativeETH)
	}
	d, err := AVS(ctx, backend, signer, AVSConfig{Core: core, Strategies: strategies,
		Redistributing: []common.Address{second}, Parameters: &p, Owner: cfg.Owner})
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
	if cfg.Native {
		err = openPods(ctx, backend, signer, core.EigenPodManager)
	}
	return d, err
}

// secondStrategyNonce is the nonce at which a new strategy factory creates its second strategy. It uses nonce 1 for its
// ProxyAdmin, and nonce 2 for the first strategy.
const secondStrategyNonce = 3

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

// openPods tells EigenPods since when Pectra's rules hold; until then they refuse every proof. On a development chain
// that is always.
func openPods(ctx context.Context, backend Backend, signer *bind.TransactOpts, manager common.Address) error {
	s, meta := DeployerFor(backend, signer), EigenPodManager.EigenPodManagerMetaData
	if err := s.sendCall(ctx, manager, meta, "setProofTimestampSetter", signer.From); err != nil {
		return err
	}
	return s.sendCall(ctx, manager, meta, "setPectraForkTimestamp", uint64(1))
}

// ChainParameters are the light client's constructor argument for a chain.
func ChainParameters(p types.Params) bindings.ILightClientChainParameters {
	return bindings.ILightClientChainParameters{
		EpochBlocks: p.EpochBlocks, RootLag: p.RootLag, BeaconSteps: p.BeaconSteps, MinWeight: uint64(p.MinWeight),
		MaxPayload: p.MaxPayload, DaDraws: p.DADraws, DaPercent: p.DAPercent,
	}
}

// ChainTiming is how fast the two chains move: the slowest blocks of ours that are still healthy, L1's blocks, and how
// far L1's finality lags.
type ChainTiming struct {
	Block    time.Duration
	L1Block  time.Duration
	Finality uint64 // L1 blocks
}

// postingRoom is how many L1 blocks a checkpoint of the last block of an epoch may take to be mined.
const postingRoom = 32

// TableLife is how many L1 blocks a table must count so that it does not expire while it is used:
//
//	r ──── at most RootLag + Finality ──── root of e ── 5 blocks ── epoch e+1 ── epoch e+2 ── posting ──▶ r + window/2
//
// The first table, read before epoch 0 and used until the end of epoch 1, is younger than that.
func TableLife(p types.Params, pace ChainTiming) uint64 {
	blocks := uint64(p.Last(2) - p.Root(0)) // from the root of an epoch to the last block of the epoch after the next
	used := (blocks*uint64(pace.Block) + uint64(pace.L1Block) - 1) / uint64(pace.L1Block)
	return p.RootLag + pace.Finality + used + postingRoom
}

// DelaysFor are the shortest delays under which tables live long enough: half of the window is the table's, the other
// half is for evidence. Slashing works only above block Withdrawal, so a fresh chain mines that many blocks first.
func DelaysFor(p types.Params, pace ChainTiming) Delays {
	window := uint32(2 * TableLife(p, pace)) // epochs have at most 16,384 blocks
	return Delays{Deallocation: window, Configuration: ShortDelays.Configuration, Withdrawal: window}
}

// CheckWindow refuses delays under which a table would expire while its epoch runs.
func (d Delays) CheckWindow(p types.Params, pace ChainTiming) error {
	window, life := uint64(min(d.Deallocation, d.Withdrawal)), TableLife(p, pace)
	if window/2 >= life {
		return nil
	}
	return fmt.Errorf(
		"a stake table counts for %d L1 blocks and two epochs of %d blocks take up to %d: choose shorter epochs, "+
			"faster blocks, or delays of %d",
		window/2, p.EpochBlocks, life, 2*life)
}
