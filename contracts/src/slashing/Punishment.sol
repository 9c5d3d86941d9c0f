// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {IAllocationManager, IDelegationManager, OperatorSet, G1Point, G2Point} from "../interfaces/EigenLayer.sol";
import {IEspressoAVS} from "../interfaces/IEspressoAVS.sol";
import {ILightClient} from "../interfaces/ILightClient.sol";
import {StakeTable} from "../lib/StakeTable.sol";
import {Statements} from "../lib/Statements.sol";

/// @title Punishment
/// @notice Checks whether an operator can be slashed, and executes the slash in EigenLayer. It slashes all strategies
/// in every operator set in which the operator is still slashable. The sets and strategies are read from the contracts,
/// and never come from the caller.
abstract contract Punishment {
    error InvalidShare(uint256 wad);
    error WrongKey(address operator);
    error BeforeJoining(uint64 epoch, uint64 joined);
    error EvidenceTooOld(uint256 l1Block, uint256 deadline);
    error NotSlashable(address operator);
    error NothingSlashed(address operator);

    /// @notice Emitted for each operator set that is slashed, with the allocated magnitudes before and after the slash
    /// in the order of `strategies`.
    event Slashed(
        bytes32 indexed evidenceId,
        uint32 indexed operatorSetId,
        address[] strategies,
        uint64[] beforeSlash,
        uint64[] afterSlash
    );
    /// @notice Emitted if the slash reverts in one operator set during a multi-operator case, for example because the
    /// set's slasher is being replaced. That set can be retried later.
    event SlashFailed(bytes32 indexed evidenceId, uint32 indexed operatorSetId, bytes reason);

    struct Key {
        G1Point g1;
        G2Point g2;
    }

    /// @dev The result of slashing one operator.
    struct Sentence {
        bool taken; // Whether any stake was slashed.
        uint256 refused; // Bit i is set if the slash reverted in operator set i.
        uint256 value; // The value slashed, in wei. It is an underestimate if the operator was slashed before.
        uint256 own; // The part of `value` that was the operator's own stake.
    }

    address public immutable AVS;
    IAllocationManager public immutable ALLOCATION_MANAGER;
    IDelegationManager public immutable DELEGATION_MANAGER;
    /// @notice The light client that was deployed with this contract. Evidence is checked against the AVS's current
    /// one.
    ILightClient public immutable LIGHT_CLIENT;
    bytes32 public immutable DOMAIN;

    /// @notice The share of the current allocation that a single offense costs, where 1e18 is 100%.
    uint256 public immutable SHARE;

    constructor(
        address avs,
        IAllocationManager allocationManager,
        IDelegationManager delegationManager,
        ILightClient lightClient,
        uint256 share
    ) {
        require(share != 0 && share <= 1e18, InvalidShare(share));
        AVS = avs;
        ALLOCATION_MANAGER = allocationManager;
        DELEGATION_MANAGER = delegationManager;
        LIGHT_CLIENT = lightClient;
        DOMAIN = Statements.separator(block.chainid, avs);
        SHARE = share;
    }

    /// @notice Returns the number of L1 blocks for which a stake table's stake remains slashable after it was read.
    function window() public view returns (uint256) {
        uint256 deallocation = ALLOCATION_MANAGER.DEALLOCATION_DELAY();
        uint256 withdrawal = DELEGATION_MANAGER.minWithdrawalDelayBlocks();
        return deallocation < withdrawal ? deallocation : withdrawal;
    }

    /// @dev Reverts if the slashable window of an epoch has passed, according to the light client that the network uses
    /// now. The window of a skipped epoch starts when it was skipped. There is no deadline for a future epoch, or if
    /// the light client did not record when it skipped the epoch.
    function checkAge(uint64 epoch) internal view {
        (bool known, uint64 l1Block,) = IEspressoAVS(AVS).LIGHT_CLIENT().epochAge(epoch);
        if (!known && l1Block == 0) return;
        uint256 deadline = l1Block + window();
        require(block.number <= deadline, EvidenceTooOld(block.number, deadline));
    }

    /// @dev Reverts unless `key` is the key that EspressoAVS recorded for the operator.
    function checkKey(address operator, Key calldata key) internal view {
        bytes32 known = IEspressoAVS(AVS).currentKey(operator);
        require(known != 0 && known == keccak256(abi.encode(key)), WrongKey(operator));
    }

    /// @dev Returns whether the operator last joined no later than `epoch`, and the epoch that was recorded when it
    /// did. A quorum can make that record too high with false checkpoints, so an epoch also counts if its stake table
    /// was
    /// read after the operator joined.
    function hadJoined(address operator, uint64 epoch) private view returns (bool, uint64) {
        (uint64 joinedAt, uint64 joined) = IEspressoAVS(AVS).joinedAt(operator);
        if (epoch >= joined) return (true, joined);
        (bool known, uint64 readAt, uint64 expires) = IEspressoAVS(AVS).LIGHT_CLIENT().epochAge(epoch);
        return (readAt >= joinedAt || (!known && expires != 0), joined);
    }

    /// @dev Returns whether a stake table row has the operator's recorded key, and the operator last joined no later
    /// than `epoch`. A key that has been replaced therefore cannot get the operator slashed.
    function isKeyOf(address operator, uint64 epoch, StakeTable.Row calldata row, G2Point calldata g2)
        internal
        view
        returns (bool)
    {
        (bool member,) = hadJoined(operator, epoch);
        bytes32 known = IEspressoAVS(AVS).currentKey(operator);
        return member && known != 0 && known == keccak256(abi.encode(row.key, g2));
    }

    /// @dev Returns the operator sets in which to slash. It reverts if the key is not the operator's, if the offense is
    /// too old or predates the operator's latest registration, or if the operator is not slashable in any set.
    function checkAccused(address operator, uint64 epoch, Key calldata key)
        internal
        view
        returns (uint32[] memory ids)
    {
        checkKey(operator, key);
        (bool member, uint64 joined) = hadJoined(operator, epoch);
        require(member, BeforeJoining(epoch, joined));
        checkAge(epoch);
        ids = slashableSets(operator, type(uint256).max);
        require(ids.length != 0, NotSlashable(operator));
    }

    /// @dev Returns the operator sets, out of those in `among` (bit i for set i), in which the operator is slashable.
    function slashableSets(address operator, uint256 among) internal view returns (uint32[] memory ids) {
        ids = IEspressoAVS(AVS).operatorSetIds();
        uint256 n = 0;
        for (uint256 i = 0; i < ids.length; ++i) {
            if ((among >> ids[i]) & 1 == 0) continue;
            if (ALLOCATION_MANAGER.isOperatorSlashable(operator, OperatorSet(AVS, ids[i]))) ids[n++] = ids[i];
        }
        assembly ("memory-safe") {
            mstore(ids, n)
        }
    }

    /// @dev Returns the total number of strategies in all operator sets, which determines the gas cost of a slash.
    function strategyCount() internal view returns (uint256 count) {
        uint32[] memory ids = IEspressoAVS(AVS).operatorSetIds();
        for (uint256 i = 0; i < ids.length; ++i) {
            count += ALLOCATION_MANAGER.getStrategiesInOperatorSet(OperatorSet(AVS, ids[i])).length;
        }
    }

    /// @dev Slashes the share `wad` of the operator's allocation in each of the sets. If `tolerant` is true, a set in
    /// which the slash reverts is recorded in the result, and the other sets are still slashed.
    function slash(bytes32 id, address operator, uint32[] memory ids, uint256 wad, bool tolerant)
        internal
        returns (Sentence memory s)
    {
        for (uint256 i = 0; i < ids.length; ++i) {
            slashSet(id, operator, OperatorSet(AVS, ids[i]), wad, tolerant, s);
        }
    }

    function slashSet(
        bytes32 id,
        address operator,
        OperatorSet memory set,
        uint256 wad,
        bool tolerant,
        Sentence memory s
    ) private {
        address[] memory strategies = sorted(ALLOCATION_MANAGER.getStrategiesInOperatorSet(set));
        (uint64[] memory beforeSlash, bool any) = magnitudes(operator, set, strategies);
        if (!any) return;
        (uint256[] memory all, uint256[] memory own) = worth(operator, strategies);
        if (!order(id, operator, set, strategies, wad, tolerant)) {
            s.refused |= 1 << set.id;
            return;
        }
        (uint64[] memory afterSlash,) = magnitudes(operator, set, strategies);
        for (uint256 i = 0; i < strategies.length; ++i) {
            uint256 part = beforeSlash[i] - afterSlash[i];
            if (part == 0) continue;
            s.taken = true;
            // `part` is relative to the maximum magnitude, which is 1e18 until the first slash and lower afterward.
            // Each of the operator's stakers, including the operator, therefore loses at least part / 1e18.
            s.value += all[i] * part / 1e18;
            s.own += own[i] * part / 1e18;
        }
        emit Slashed(id, set.id, strategies, beforeSlash, afterSlash);
    }

    /// @dev Returns, for each strategy, the value of all stake delegated to the operator and the value of its own
    /// stake. Both are in wei, converted with the AVS's multipliers.
    function worth(address operator, address[] memory strategies)
        private
        view
        returns (uint256[] memory all, uint256[] memory own)
    {
        all = DELEGATION_MANAGER.getOperatorShares(operator, strategies);
        (own,) = DELEGATION_MANAGER.getWithdrawableShares(operator, strategies);
        for (uint256 i = 0; i < strategies.length; ++i) {
            uint256 multiplier = IEspressoAVS(AVS).multiplier(strategies[i]);
            (all[i], own[i]) = (all[i] * multiplier / 1e18, own[i] * multiplier / 1e18);
        }
    }

    /// @dev Calls AllocationManager.slashOperator. If that reverts and `tolerant` is true, it returns false.
    function order(
        bytes32 id,
        address operator,
        OperatorSet memory set,
        address[] memory strategies,
        uint256 wad,
        bool tolerant
    ) private returns (bool) {
        uint256[] memory wads = new uint256[](strategies.length);
        for (uint256 i = 0; i < wads.length; ++i) {
            wads[i] = wad;
        }
        IAllocationManager.SlashingParams memory params = IAllocationManager.SlashingParams({
            operator: operator,
            operatorSetId: set.id,
            strategies: strategies,
            wadsToSlash: wads,
            description: "equivocation"
        });
        if (!tolerant) {
            ALLOCATION_MANAGER.slashOperator(AVS, params);
            return true;
        }
        try ALLOCATION_MANAGER.slashOperator(AVS, params) {
            return true;
        } catch (bytes memory reason) {
            emit SlashFailed(id, set.id, reason);
            return false;
        }
    }

    function magnitudes(address operator, OperatorSet memory set, address[] memory strategies)
        private
        view
        returns (uint64[] memory out, bool any)
    {
        out = new uint64[](strategies.length);
        for (uint256 i = 0; i < strategies.length; ++i) {
            out[i] = ALLOCATION_MANAGER.getAllocation(operator, set, strategies[i]).currentMagnitude;
            if (out[i] != 0) any = true;
        }
    }

    /// @dev Sorts the strategies, because AllocationManager requires ascending order but returns them unordered.
    /// Insertion sort is sufficient, because a set has few strategies.
    function sorted(address[] memory list) private pure returns (address[] memory) {
        for (uint256 i = 1; i < list.length; ++i) {
            address x = list[i];
            uint256 j = i;
            for (; j > 0 && list[j - 1] > x; --j) {
                list[j] = list[j - 1];
            }
            list[j] = x;
        }
        return list;
    }
}
