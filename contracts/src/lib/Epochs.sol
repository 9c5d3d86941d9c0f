// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

/// @title Epochs
/// @notice Computes the epoch of a block and the height of an epoch's root (Rule R12).
library Epochs {
    /// @dev The number of blocks by which an epoch's root precedes its last block.
    uint64 internal constant ROOT_DISTANCE = 5;

    /// @dev Returns the epoch of a height. The genesis block belongs to epoch 0.
    function epochOf(uint64 height, uint64 epochBlocks) internal pure returns (uint64) {
        unchecked {
            return height == 0 ? 0 : (height - 1) / epochBlocks;
        }
    }

    function rootOf(uint64 epoch, uint64 epochBlocks) internal pure returns (uint64) {
        return (epoch + 1) * epochBlocks - ROOT_DISTANCE;
    }
}
