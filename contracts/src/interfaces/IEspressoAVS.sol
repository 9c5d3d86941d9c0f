// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {IKeyRegistrar} from "./EigenLayer.sol";
import {ILightClient} from "./ILightClient.sol";

/// @notice The part of EspressoAVS that the other contracts read.
interface IEspressoAVS {
    /// @notice Returns the light client that the network uses now.
    function LIGHT_CLIENT() external view returns (ILightClient); // solhint-disable-line func-name-mixedcase

    /// @notice Returns EigenLayer's registry of keys.
    function KEY_REGISTRAR() external view returns (IKeyRegistrar); // solhint-disable-line func-name-mixedcase

    /// @notice Returns keccak256(abi.encode(G1, G2)) of the operator's consensus key, or zero if it never joined. The
    /// value is retained after the operator leaves.
    function currentKey(address operator) external view returns (bytes32);

    /// @notice Returns the L1 block in which the operator last joined, and the light client's epoch at that time.
    function joinedAt(address operator) external view returns (uint64 l1Block, uint64 epoch);

    /// @notice Returns each operator's weight in gwei, rounded down. The weight is the slashable stake in both operator
    /// sets, scaled by the strategies' multipliers. Stake loses its weight as soon as its exit is queued.
    function weights(address[] calldata operators) external view returns (uint64[] memory);

    /// @notice Returns the total number of times that operators have joined and left operator set 0.
    function memberships() external view returns (uint64 joins, uint64 leaves);

    /// @notice Returns the sequence number of the operator's latest departure from operator set 0, or zero if it never
    /// left. Departures of all operators are numbered together, starting with 1.
    function leaving(address operator) external view returns (uint64);

    /// @notice Returns the value of one share of a strategy, which is also its weight unless the strategy is retired.
    /// At 1e18, one share is worth 1 wei.
    function multiplier(address strategy) external view returns (uint96);

    /// @notice Returns the IDs of the operator sets in which offenses are slashed.
    function operatorSetIds() external view returns (uint32[] memory);
}
