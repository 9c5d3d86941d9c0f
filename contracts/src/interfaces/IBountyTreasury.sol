// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

/// @notice The part of BountyTreasury that the slasher calls.
interface IBountyTreasury {
    /// @notice Credits a reporter with a reward, in wei. It succeeds even if the treasury lacks the funds to pay it.
    function credit(address reporter, uint256 amount) external;
}
