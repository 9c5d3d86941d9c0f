// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

/// @title Reward
/// @notice Computes the reporter's reward for a slash. Most of an operator's stake is usually delegated. If the reward
/// were only a share of the slashed amount, an operator could profit by signing twice and reporting itself from another
/// account. The reward is therefore also capped by the operator's own loss (docs/adr/0008).
library Reward {
    /// @dev The reporter's share of the slashed value, in basis points.
    uint256 internal constant BIPS = 500;

    /// @dev The cap on the reward, in basis points of the operator's own loss.
    uint256 internal constant OWN_BIPS = 5000;

    /// @notice Returns the reward for a slash.
    /// @param taken The total value slashed, including delegated stake.
    /// @param own The part of `taken` that was the operator's own stake.
    function due(uint256 taken, uint256 own) internal pure returns (uint256) {
        (uint256 part, uint256 bound) = (taken * BIPS / 10_000, own * OWN_BIPS / 10_000);
        return part < bound ? part : bound;
    }
}
