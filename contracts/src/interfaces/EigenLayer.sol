// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

// This file declares the EigenLayer core functions that our contracts call, and the callbacks that the core makes. It
// was written from the core's ABI, and a Go test compares the selectors with the pinned core module. slashOperator
// declares no return values, so that it also works with older versions of the core.

struct OperatorSet {
    address avs;
    uint32 id;
}

struct G1Point {
    uint256 X;
    uint256 Y;
}

/// @dev X and Y are elements of Fp2 with the imaginary part first, as the pairing precompile expects.
struct G2Point {
    uint256[2] X;
    uint256[2] Y;
}

interface IAllocationManager {
    struct CreateSetParamsV2 {
        uint32 operatorSetId;
        address[] strategies;
        address slasher;
    }

    struct SlashingParams {
        address operator;
        uint32 operatorSetId;
        address[] strategies;
        uint256[] wadsToSlash;
        string description;
    }

    struct Allocation {
        uint64 currentMagnitude;
        int128 pendingDiff;
        uint32 effectBlock;
    }

    struct DeregisterParams {
        address operator;
        address avs;
        uint32[] operatorSetIds;
    }

    function updateAVSMetadataURI(address avs, string calldata metadataURI) external;
    function setAVSRegistrar(address avs, address registrar) external;
    function createOperatorSets(address avs, CreateSetParamsV2[] calldata params) external;
    function createRedistributingOperatorSets(
        address avs,
        CreateSetParamsV2[] calldata params,
        address[] calldata redistributionRecipients
    ) external;
    function deregisterFromOperatorSets(DeregisterParams calldata params) external;
    function addStrategiesToOperatorSet(address avs, uint32 operatorSetId, address[] calldata strategies) external;
    function removeStrategiesFromOperatorSet(address avs, uint32 operatorSetId, address[] calldata strategies) external;
    function updateSlasher(OperatorSet calldata operatorSet, address slasher) external;
    function slashOperator(address avs, SlashingParams calldata params) external;

    function DEALLOCATION_DELAY() external view returns (uint32);
    function getSlasher(OperatorSet calldata operatorSet) external view returns (address);
    function getMemberCount(OperatorSet calldata operatorSet) external view returns (uint256);
    function isMemberOfOperatorSet(address operator, OperatorSet calldata operatorSet) external view returns (bool);
    function isOperatorSlashable(address operator, OperatorSet calldata operatorSet) external view returns (bool);
    function getStrategiesInOperatorSet(OperatorSet calldata operatorSet) external view returns (address[] memory);
    function getAllocation(address operator, OperatorSet calldata operatorSet, address strategy)
        external
        view
        returns (Allocation memory);
    function getMinimumSlashableStake(
        OperatorSet calldata operatorSet,
        address[] calldata operators,
        address[] calldata strategies,
        uint32 futureBlock
    ) external view returns (uint256[][] memory);
}

interface IDelegationManager {
    function minWithdrawalDelayBlocks() external view returns (uint32);
    function getOperatorShares(address operator, address[] calldata strategies) external view returns (uint256[] memory);
    function getWithdrawableShares(address staker, address[] calldata strategies)
        external
        view
        returns (uint256[] memory withdrawableShares, uint256[] memory depositShares);
}

interface IKeyRegistrar {
    enum CurveType {
        NONE,
        ECDSA,
        BN254
    }

    function configureOperatorSet(OperatorSet calldata operatorSet, CurveType curveType) external;
    function isRegistered(OperatorSet calldata operatorSet, address operator) external view returns (bool);
    function isKeyGloballyRegistered(bytes32 keyHash) external view returns (bool);
    function getBN254Key(OperatorSet calldata operatorSet, address operator)
        external
        view
        returns (G1Point memory g1Point, G2Point memory g2Point);
}

interface IPermissionController {
    function canCall(address account, address caller, address target, bytes4 selector) external view returns (bool);
    function setAppointee(address account, address appointee, address target, bytes4 selector) external;
    function removeAppointee(address account, address appointee, address target, bytes4 selector) external;
}

interface IStrategy {
    function underlyingToken() external view returns (address);
    function sharesToUnderlyingView(uint256 amountShares) external view returns (uint256);
}

interface IRewardsCoordinator {
    struct StrategyAndMultiplier {
        address strategy;
        uint96 multiplier;
    }

    struct OperatorReward {
        address operator;
        uint256 amount;
    }

    struct OperatorDirectedRewardsSubmission {
        StrategyAndMultiplier[] strategiesAndMultipliers;
        address token;
        OperatorReward[] operatorRewards;
        uint32 startTimestamp;
        uint32 duration;
        string description;
    }

    struct RewardsSubmission {
        StrategyAndMultiplier[] strategiesAndMultipliers;
        address token;
        uint256 amount;
        uint32 startTimestamp;
        uint32 duration;
    }

    function createOperatorDirectedOperatorSetRewardsSubmission(
        OperatorSet calldata operatorSet,
        OperatorDirectedRewardsSubmission[] calldata submissions
    ) external;

    function createUniqueStakeRewardsSubmission(OperatorSet calldata set, RewardsSubmission[] calldata submissions)
        external;
    function createTotalStakeRewardsSubmission(OperatorSet calldata set, RewardsSubmission[] calldata submissions)
        external;
    function setClaimerFor(address claimer) external;
    function setOptInForProtocolFee(address submitter, bool optIn) external;
}

/// @dev The callbacks that AllocationManager makes when an operator registers or deregisters.
interface IAVSRegistrar {
    function registerOperator(address operator, address avs, uint32[] calldata operatorSetIds, bytes calldata data)
        external;
    function deregisterOperator(address operator, address avs, uint32[] calldata operatorSetIds) external;
    function supportsAVS(address avs) external view returns (bool);
}
