package revert

import (
	"maps"
	"sync"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManagerView"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPod"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPodManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/PermissionController"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyBaseTVLLimits"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyManager"
	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// projectContracts returns the contracts of this repository, including the OpenZeppelin contracts that it deploys.
func projectContracts() map[string]*bind.MetaData {
	return map[string]*bind.MetaData{
		"EspressoAVS":                 bindings.EspressoAVSMetaData,
		"LightClient":                 bindings.LightClientMetaData,
		"LightClientView":             bindings.LightClientViewMetaData,
		"EquivocationSlasher":         bindings.EquivocationSlasherMetaData,
		"LinkedSlasher":               bindings.LinkedSlasherMetaData,
		"TableAuditor":                bindings.TableAuditorMetaData,
		"BountyTreasury":              bindings.BountyTreasuryMetaData,
		"CertificateVerifier":         bindings.CertificateVerifierMetaData,
		"SuccessorEscrow":             bindings.SuccessorEscrowMetaData,
		"BuilderEscrow":               bindings.BuilderEscrowMetaData,
		"SequencingMarket":            bindings.SequencingMarketMetaData,
		"Marketplace":                 bindings.MarketplaceMetaData,
		"Lookahead":                   bindings.LookaheadMetaData,
		"Vouchers":                    bindings.VouchersMetaData,
		"Rollup":                      bindings.RollupMetaData,
		"RollupBridge":                bindings.RollupBridgeMetaData,
		"Outbox":                      bindings.OutboxMetaData,
		"NamespaceReader":             bindings.NamespaceReaderMetaData,
		"RemoteLightClient":           bindings.RemoteLightClientMetaData,
		"CheckpointFund":              bindings.CheckpointFundMetaData,
		"DevToken":                    bindings.DevTokenMetaData,
		"TimelockController":          bindings.TimelockControllerMetaData,
		"ProxyAdmin":                  bindings.ProxyAdminMetaData,
		"TransparentUpgradeableProxy": bindings.TransparentUpgradeableProxyMetaData,
		"UpgradeableBeacon":           bindings.UpgradeableBeaconMetaData,
	}
}

// eigenLayerContracts returns the EigenLayer core contracts that an operator's transactions call.
func eigenLayerContracts() map[string]*bind.MetaData {
	return map[string]*bind.MetaData{
		"AllocationManager":     AllocationManager.AllocationManagerMetaData,
		"AllocationManagerView": AllocationManagerView.AllocationManagerViewMetaData,
		"DelegationManager":     DelegationManager.DelegationManagerMetaData,
		"KeyRegistrar":          KeyRegistrar.KeyRegistrarMetaData,
		"StrategyManager":       StrategyManager.StrategyManagerMetaData,
		"Strategy":              StrategyBaseTVLLimits.StrategyBaseTVLLimitsMetaData,
		"PermissionController":  PermissionController.PermissionControllerMetaData,
		"EigenPodManager":       EigenPodManager.EigenPodManagerMetaData,
		"RewardsCoordinator":    RewardsCoordinator.RewardsCoordinatorMetaData,
		"EigenPod":              EigenPod.EigenPodMetaData,
	}
}

// errorsBySelector returns the custom errors of all contracts, indexed by selector. Contracts that declare the same
// signature share one entry.
var errorsBySelector = sync.OnceValue(func() map[[4]byte]abi.Error {
	all := make(map[[4]byte]abi.Error)
	for _, contracts := range []map[string]*bind.MetaData{projectContracts(), eigenLayerContracts()} {
		for _, meta := range contracts {
			parsed, err := meta.GetAbi()
			if err != nil {
				continue // The binding is invalid, which the package's test reports.
			}
			for _, e := range parsed.Errors {
				all[[4]byte(e.ID[:4])] = e
			}
		}
	}
	return all
})

// messages returns the explanations of all custom errors, indexed by signature. The placeholders {0}, {1}, … stand for
// the error's arguments.
var messages = sync.OnceValue(func() map[string]string {
	all := make(map[string]string)
	for _, part := range []map[string]string{espressoMessages, coreMessages, strategyMessages, permissionMessages,
		rewardMessages, podMessages, rollupMessages, remoteMessages, marketplaceMessages, openZeppelinMessages} {
		maps.Copy(all, part)
	}
	return all
})

// panics explains Solidity's panic codes.
var panics = map[uint64]string{
	0x01: "an assertion in the contract failed",
	0x11: "arithmetic overflow or underflow in the contract. In slashOperator, this means that the chain is younger " +
		"than EigenLayer's minimum withdrawal delay: wait until block.number exceeds that delay",
	0x12: "the contract divided by zero",
	0x32: "the contract accessed an array index that is out of bounds",
	0x41: "the contract allocated too much memory: the arguments are too large",
}

// nodeErrors explains the errors with which an Ethereum node or client library rejects a call before any contract runs.
// The keys are substrings of those errors.
var nodeErrors = map[string]string{
	"insufficient funds": "the account cannot pay for this transaction: send ETH to it",
	"nonce too low": "the account has sent another transaction in the meantime: run the " +
		"command again, and do not use the key in two programs at once",
	"replacement transaction underpriced": "a transaction with this nonce is already pending: wait until it is " +
		"mined, or raise the fees by 10%",
	"already known": "the Ethereum node already has this transaction: wait until it is mined",
	"no contract code at given address": "there is no contract at this address: check that the deployment file is " +
		"for this chain",
}
