package deploy

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AVSDirectory"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManagerView"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DurationVaultStrategy"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPod"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPodManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/PauserRegistry"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/PermissionController"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyBase"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyFactory"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// CoreVersion is the release of eigenlayer-contracts that Core deploys.
const CoreVersion = "1.13.0"

// Delays are EigenLayer's delays in blocks, which are constructor arguments. On mainnet, they are 100,800, 126,000 and
// 100,800.
type Delays struct {
	Deallocation  uint32 // How long stake stays slashable after an operator leaves or deallocates.
	Configuration uint32 // How long a new allocation delay takes to come into effect.
	Withdrawal    uint32 // Minimum withdrawal delay. Slashing reverts until block.number exceeds it.
}

// ShortDelays are delays for a devnet. They are long enough to observe, and short enough to mine past quickly (see
// Delays.Withdrawal).
var ShortDelays = Delays{Deallocation: 1000, Configuration: 1, Withdrawal: 1000}

// Core deploys EigenLayer with ShortDelays. The signer becomes its owner and pauser.
func Core(ctx context.Context, backend Backend, signer *bind.TransactOpts) (CoreAddresses, error) {
	return CoreWith(ctx, backend, signer, ShortDelays)
}

// CoreWith deploys EigenLayer with the given delays. All addresses are computed from the signer's nonce in advance, so
// contracts that refer to each other need no separate setup step.
func CoreWith(ctx context.Context, backend Backend, signer *bind.TransactOpts, delays Delays) (CoreAddresses, error) {
	id, err := backend.ChainID(ctx)
	if err != nil {
		return CoreAddresses{}, fmt.Errorf("read the chain id: %w", err)
	}
	var a CoreAddresses
	all := coreCreations(&a, signer.From, depositContractOf(id), delays)
	if err := DeployerFor(backend, signer).createAll(ctx, all); err != nil {
		return CoreAddresses{}, fmt.Errorf("deploy EigenLayer core: %w", err)
	}
	return a, nil
}

// NativeETH is the placeholder address that EigenLayer uses as the strategy for natively restaked ETH.
var NativeETH = common.HexToAddress("0xbeaC0eeEeeeeEEeEeEEEEeeEEeEeeeEeeEEBEaC0")

// depositContractOf returns the address of a chain's staking deposit contract. Hoodi and devl1 use that of mainnet.
func depositContractOf(chainID *big.Int) common.Address {
	if chainID.Cmp(params.SepoliaChainConfig.ChainID) == 0 {
		return params.SepoliaChainConfig.DepositContractAddress
	}
	return params.MainnetChainConfig.DepositContractAddress
}

// implementations holds the addresses of EigenLayer's implementation contracts, and of the beacons through which beacon
// proxies find them.
type implementations struct {
	pauser, view, delegation, strategies, allocation, permission, directory, pod, podManager,
	rewards, keys, factory, base, vault, podBeacon, baseBeacon, vaultBeacon common.Address
}

// coreCreations returns EigenLayer's core contracts in the order of their creation: implementations, upgrade beacons,
// and then the proxies, which are initialized on creation.
func coreCreations(a *CoreAddresses, owner, depositContract common.Address, d Delays) []creation {
	zero, none := common.Address{}, common.Big0
	i := new(implementations)
	return []creation{
		{&i.pauser, "PauserRegistry", PauserRegistry.PauserRegistryMetaData, args{[]common.Address{owner}, owner}},
		{&i.view, "AllocationManagerView", AllocationManagerView.AllocationManagerViewMetaData,
			args{&a.DelegationManager, zero, d.Deallocation, d.Configuration}},
		{&i.delegation, "DelegationManager implementation", DelegationManager.DelegationManagerMetaData,
			args{&a.StrategyManager, &a.EigenPodManager, &a.AllocationManager, &i.pauser, &a.PermissionController,
				d.Withdrawal, CoreVersion}},
		{&i.strategies, "StrategyManager implementation", StrategyManager.StrategyManagerMetaData,
			args{&a.AllocationManager, &a.DelegationManager, &i.pauser, CoreVersion}},
		{&i.allocation, "AllocationManager implementation", AllocationManager.AllocationManagerMetaData,
			args{&i.view, &a.DelegationManager, zero, &i.pauser, &a.PermissionController, d.Deallocation,
				d.Configuration}},
		{&i.permission, "PermissionController implementation", PermissionController.PermissionControllerMetaData, nil},
		{&i.directory, "AVSDirectory implementation", AVSDirectory.AVSDirectoryMetaData, args{&a.DelegationManager,
			&i.pauser, CoreVersion}},
		{&i.pod, "EigenPod implementation", EigenPod.EigenPodMetaData, args{depositContract, &a.EigenPodManager}},
		{&i.podManager, "EigenPodManager implementation", EigenPodManager.EigenPodManagerMetaData,
			args{depositContract, &i.podBeacon, &a.DelegationManager, &i.pauser}},
		{&i.rewards, "RewardsCoordinator implementation", RewardsCoordinator.RewardsCoordinatorMetaData,
			args{lazy(func() any { return rewardsParams(a, i) })}},
		{&i.keys, "KeyRegistrar implementation", KeyRegistrar.KeyRegistrarMetaData, args{&a.PermissionController,
			&a.AllocationManager, CoreVersion}},
		{&i.factory, "StrategyFactory implementation", StrategyFactory.StrategyFactoryMetaData,
			args{&a.StrategyManager, &i.pauser, &i.baseBeacon, &i.vaultBeacon, zero, zero}},
		{&i.base, "StrategyBase implementation", StrategyBase.StrategyBaseMetaData,
			args{&a.StrategyManager, &i.pauser}},
		{&i.vault, "DurationVaultStrategy implementation", DurationVaultStrategy.DurationVaultStrategyMetaData,
			args{&a.StrategyManager, &i.pauser, &a.DelegationManager, &a.AllocationManager, &a.RewardsCoordinator,
				&a.StrategyFactory}},

		{&i.podBeacon, "EigenPod beacon", bindings.UpgradeableBeaconMetaData, args{&i.pod, owner}},
		{&i.baseBeacon, "StrategyBase beacon", bindings.UpgradeableBeaconMetaData, args{&i.base, owner}},
		{&i.vaultBeacon, "DurationVaultStrategy beacon", bindings.UpgradeableBeaconMetaData, args{&i.vault, owner}},

		proxy(&a.DelegationManager, "DelegationManager", &i.delegation, owner,
			DelegationManager.DelegationManagerMetaData, "initialize", none),
		proxy(&a.StrategyManager, "StrategyManager", &i.strategies, owner, StrategyManager.StrategyManagerMetaData,
			"initialize", owner, &a.StrategyFactory, none),
		proxy(&a.AllocationManager, "AllocationManager", &i.allocation, owner,
			AllocationManager.AllocationManagerMetaData, "initialize", none),
		proxy(&a.PermissionController, "PermissionController", &i.permission, owner,
			PermissionController.PermissionControllerMetaData, "isAdmin", owner, owner),
		proxy(&a.AVSDirectory, "AVSDirectory", &i.directory, owner, AVSDirectory.AVSDirectoryMetaData, "initialize",
			owner, none),
		proxy(&a.EigenPodManager, "EigenPodManager", &i.podManager, owner, EigenPodManager.EigenPodManagerMetaData,
			"initialize", owner, none),
		proxy(&a.RewardsCoordinator, "RewardsCoordinator", &i.rewards, owner,
			RewardsCoordinator.RewardsCoordinatorMetaData, "initialize",
			owner, none, owner, uint32(0), uint16(1000), owner),
		proxy(&a.KeyRegistrar, "KeyRegistrar", &i.keys, owner, KeyRegistrar.KeyRegistrarMetaData, "version"),
		proxy(&a.StrategyFactory, "StrategyFactory", &i.factory, owner, StrategyFactory.StrategyFactoryMetaData,
			"initialize", owner, none),
	}
}

// rewardsParams returns RewardsCoordinator's constructor arguments with mainnet's limits. Rewards are paid in whole
// days, for at most 730 days, starting at most 168 days in the past or 30 days in the future.
func rewardsParams(a *CoreAddresses,
	i *implementations) RewardsCoordinator.IRewardsCoordinatorTypesRewardsCoordinatorConstructorParams {
	const day = 86_400
	return RewardsCoordinator.IRewardsCoordinatorTypesRewardsCoordinatorConstructorParams{
		DelegationManager: a.DelegationManager, StrategyManager: a.StrategyManager,
		AllocationManager: a.AllocationManager,
		PauserRegistry:    i.pauser, PermissionController: a.PermissionController,
		CALCULATIONINTERVALSECONDS: day, MAXREWARDSDURATION: 730 * day, MAXRETROACTIVELENGTH: 168 * day,
		MAXFUTURELENGTH:         30 * day,
		GENESISREWARDSTIMESTAMP: 19_803 * day,
	}
}

// Strategy returns the factory's strategy for a token, and creates it if necessary. The factory immediately whitelists
// it for deposits.
func Strategy(ctx context.Context, backend Backend, signer *bind.TransactOpts, factory,
	token common.Address) (common.Address, error) {
	at, err := strategy(ctx, backend, signer, factory, token)
	if err != nil {
		return common.Address{}, fmt.Errorf("create a strategy for token %s: %w", token, err)
	}
	return at, nil
}

func strategy(ctx context.Context, backend Backend, signer *bind.TransactOpts, factory,
	token common.Address) (common.Address, error) {
	contract, err := StrategyFactory.NewStrategyFactory(factory, backend)
	if err != nil {
		return common.Address{}, err
	}
	known, err := contract.DeployedStrategies(&bind.CallOpts{Context: ctx}, token)
	if err != nil || known != (common.Address{}) {
		return known, err // A factory creates only one strategy per token.
	}
	if err := DeployerFor(backend, signer).sendCall(ctx, factory, StrategyFactory.StrategyFactoryMetaData,
		"deployNewStrategy", token); err != nil {
		return common.Address{}, err
	}
	made, err := contract.DeployedStrategies(&bind.CallOpts{Context: ctx}, token)
	if err == nil && made == (common.Address{}) {
		err = errors.New(
			"the strategy was created, but the RPC does not show it yet, possibly because one of its nodes lags: run " +
				"this again")
	}
	return made, err
}
