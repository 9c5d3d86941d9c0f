package deploy

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPodManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyBase"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyFactory"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Bounds of the slashable window of a private copy of EigenLayer, in blocks.
const (
	// MinWindow is the shortest slashable window with which a network can run. A stake table is valid for half of the
	// window. That must cover the allowed lag of the L1 block that it is read from, Ethereum's finality and posting a
	// checkpoint, which each take at least 32 blocks (see Conditions).
	MinWindow = 200
	// MaxWindow is ten times the slashable window on mainnet.
	MaxWindow = 1_008_000
)

// CoreConfig describes a private copy of the EigenLayer core.
type CoreConfig struct {
	// Window is the number of blocks for which stake stays slashable after it is deallocated or withdrawn.
	Window uint64
	// Begun is the deployment to resume. If it is nil, a new deployment starts.
	Begun *Unfinished
}

// Check returns an error if a private copy of EigenLayer with this configuration must not be deployed on a chain.
func (c CoreConfig) Check(chainID uint64) error {
	if chainID == deployment.MainnetID {
		return errors.New("a private EigenLayer core cannot be deployed on mainnet (chain 1): it is for testing " +
			"only. Use EigenLayer's own contracts, which are listed in config-files/deployments/mainnet.json")
	}
	if c.Window < MinWindow || c.Window > MaxWindow {
		return fmt.Errorf("a window of %d blocks is out of range: use %d to %d", c.Window, MinWindow, MaxWindow)
	}
	return nil
}

// PrivateCoreNotice is what programs print when they load a deployment that runs on a private copy of EigenLayer.
const PrivateCoreNotice = "this deployment uses a private EigenLayer core for testing; its stake has no value"

// PlanPrivateCore returns the addresses of a private copy of the EigenLayer core, and the steps that are left to deploy
// it. It sends nothing and does not simulate the steps.
func PlanPrivateCore(ctx context.Context, backend Backend, from common.Address,
	cfg CoreConfig) (*Deployment, []Step, error) {
	id, err := backend.ChainID(ctx)
	if err != nil {
		return nil, nil, fmt.Errorf("read the chain id: %w", err)
	}
	if err := cfg.Check(id.Uint64()); err != nil {
		return nil, nil, err
	}
	if cfg.Begun == nil {
		if cfg.Begun, err = beginNow(ctx, backend, from); err != nil {
			return nil, nil, err
		}
	}
	d, second, window := &Deployment{ChainID: id.Uint64()}, common.Address{}, uint32(cfg.Window)
	// As on mainnet, the configuration delay, which also applies to replacing an AVS's slasher, is 25% longer than the
	// slashable window.
	delays := Delays{Deallocation: window, Configuration: window + window/4, Withdrawal: window}
	core := coreCreations(&d.CoreAddresses, from, depositContractOf(id), delays)
	// Each operator set gets a token of its own, because the sets have different strategies on mainnet too.
	all, err := creations(from, cfg.Begun.Nonce, append(core,
		creation{&d.Token, "test token of operator set 0", bindings.DevTokenMetaData, args{"Test Stake 0", "TEST0"}},
		creation{&second, "test token of operator set 1", bindings.DevTokenMetaData, args{"Test Stake 1", "TEST1"}}))
	if err != nil {
		return nil, nil, err
	}
	steps, err := cfg.Begun.missing(ctx, backend, all)
	if err != nil {
		return nil, nil, err
	}
	strategies, calls, err := planStrategies(ctx, backend, d.StrategyFactory, len(steps) == 0, d.Token, second)
	if err != nil {
		return nil, nil, err
	}
	d.Strategies, d.Redistributing = strategies[:1:1], strategies[1:]
	pods, err := planPods(ctx, backend, d.EigenPodManager, from, len(steps) == 0)
	if err != nil {
		return nil, nil, err
	}
	return d, slices.Concat(steps, calls, pods), nil
}

// planPods returns the missing calls that set the timestamp of the Pectra fork, without which EigenPods reject every
// proof. Any past timestamp works, because the pods are newer than that fork.
func planPods(ctx context.Context, backend Backend, manager, owner common.Address, exists bool) ([]Step, error) {
	meta := EigenPodManager.EigenPodManagerMetaData
	appoint, appointErr := call("allow the owner to configure EigenPods", manager, meta, "setProofTimestampSetter",
		owner)
	enable, enableErr := call("enable EigenPod proofs", manager, meta, "setPectraForkTimestamp", uint64(1))
	contract, err := EigenPodManager.NewEigenPodManagerCaller(manager, backend)
	if err := errors.Join(appointErr, enableErr, err); err != nil || !exists {
		return []Step{appoint, enable}, err
	}
	setter, setterErr := contract.ProofTimestampSetter(&bind.CallOpts{Context: ctx})
	timestamp, err := contract.PectraForkTimestamp(&bind.CallOpts{Context: ctx})
	switch err := errors.Join(setterErr, err); {
	case err != nil:
		return nil, fmt.Errorf("read the settings of EigenPodManager: %w", err)
	case timestamp != 0:
		return nil, nil
	case setter == owner:
		return []Step{enable}, nil
	default:
		return []Step{appoint, enable}, nil
	}
}

// firstStrategyNonce is the nonce at which a new strategy factory creates its first strategy. It uses nonce 1 for its
// ProxyAdmin.
const firstStrategyNonce = 2

// planStrategies returns the strategy of each token, and the calls that create the missing ones. The address of a
// missing strategy is a prediction, because anyone may use the factory first.
func planStrategies(ctx context.Context, backend Backend, factory common.Address, exists bool,
	tokens ...common.Address) (strategies []common.Address, steps []Step, err error) {
	contract, err := StrategyFactory.NewStrategyFactoryCaller(factory, backend)
	if err != nil {
		return nil, nil, err
	}
	for set, token := range tokens {
		var strategy common.Address
		if exists {
			if strategy, err = contract.DeployedStrategies(&bind.CallOpts{Context: ctx}, token); err != nil {
				return nil, nil, fmt.Errorf("read the strategy of token %s: %w", token, err)
			}
		}
		if strategy == (common.Address{}) {
			step, err := call(fmt.Sprintf("create the strategy of operator set %d", set), factory,
				StrategyFactory.StrategyFactoryMetaData, "deployNewStrategy", token)
			if err != nil {
				return nil, nil, err
			}
			strategy, steps = crypto.CreateAddress(factory, firstStrategyNonce+uint64(set)), append(steps, step)
		}
		strategies = append(strategies, strategy)
	}
	return strategies, steps, nil
}

// PrivateCore deploys a private copy of the EigenLayer core, with a test token and a strategy for each operator set.
// The account becomes the core's owner, pauser and rewards updater. It rejects mainnet.
func (de *Deployer) PrivateCore(ctx context.Context, cfg CoreConfig) (*Deployment, error) {
	var err error
	if cfg.Begun, err = de.resume(ctx, cfg.Begun); err != nil {
		return nil, err
	}
	_, steps, err := PlanPrivateCore(ctx, de.backend, de.from, cfg)
	if err != nil {
		return nil, err
	}
	if _, err := de.run(ctx, steps); err != nil {
		return nil, fmt.Errorf("deploy the EigenLayer core: %w", err)
	}
	d, steps, err := PlanPrivateCore(ctx, de.backend, de.from, cfg)
	if err == nil && len(steps) > 0 {
		return nil, fmt.Errorf("the Ethereum node does not show the result of %q yet", steps[0].Name)
	}
	return d, err
}

// TestToken is a token that anyone can mint, and that counts as stake on a private copy of EigenLayer.
type TestToken struct {
	Address  common.Address `json:"address"`
	Strategy common.Address `json:"strategy"`
	Balance  *big.Int       `json:"-"` // The recipient's balance before minting.
}

// PlanMint returns the test tokens of a private copy of EigenLayer, and the steps that raise an account's balance of
// each token to target. A balance that is already high enough needs no step. Strategies of other tokens are skipped.
func PlanMint(ctx context.Context, backend Backend, d *Deployment, to common.Address,
	target *big.Int) (tokens []TestToken, steps []Step, err error) {
	if !d.PrivateCore() {
		return nil, nil, errors.New("the deployment has no test token, because its EigenLayer core is not private")
	}
	testCode, err := backend.CodeAt(ctx, d.Token, nil)
	if err != nil {
		return nil, nil, fmt.Errorf("read the code of the test token: %w", err)
	}
	if len(testCode) == 0 {
		return nil, nil, fmt.Errorf("%w: there is no contract at %s (token)", ErrWrongFile, d.Token)
	}
	opts := &bind.CallOpts{Context: ctx}
	for _, strategy := range slices.Concat(d.Strategies, d.Redistributing) {
		listed := slices.ContainsFunc(tokens, func(t TestToken) bool { return t.Strategy == strategy })
		if strategy == NativeETH || listed {
			continue
		}
		token, err := readTestToken(opts, backend, strategy, to)
		if err != nil {
			return nil, nil, fmt.Errorf("read the token of strategy %s: %w", strategy, err)
		}
		code, err := backend.CodeAt(ctx, token.Address, nil)
		if err != nil {
			return nil, nil, fmt.Errorf("read the code of token %s: %w", token.Address, err)
		}
		// Skip other tokens. Calling mint on one would revert, or would succeed without an effect, as it does in WETH.
		if !bytes.Equal(code, testCode) {
			continue
		}
		tokens = append(tokens, token)
		if lack := new(big.Int).Sub(target, token.Balance); lack.Sign() > 0 {
			step, err := call("mint token "+token.Address.Hex(), token.Address, bindings.DevTokenMetaData,
				"mint", to, lack)
			if err != nil {
				return nil, nil, err
			}
			steps = append(steps, step)
		}
	}
	return tokens, steps, nil
}

func readTestToken(opts *bind.CallOpts, backend Backend, strategy, holder common.Address) (TestToken, error) {
	t := TestToken{Strategy: strategy}
	base, err := StrategyBase.NewStrategyBaseCaller(strategy, backend)
	if err != nil {
		return t, err
	}
	if t.Address, err = base.UnderlyingToken(opts); err != nil {
		return t, err
	}
	token, err := bindings.NewDevTokenCaller(t.Address, backend)
	if err != nil {
		return t, err
	}
	t.Balance, err = token.BalanceOf(opts, holder)
	return t, err
}
