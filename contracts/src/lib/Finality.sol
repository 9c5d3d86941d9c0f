// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {BlockTree} from "./BlockTree.sol";
import {BlockWords, Slot, Words} from "./Words.sol";

/// @title Finality
/// @notice Checks the conditions under which a single certificate finalizes a block (Rules R6 and R15), and proofs that
/// a block is an ancestor of a final block.
library Finality {
    using Words for BlockWords;
    using Words for Slot;

    error EpochMismatch();
    error NotSteady();
    error ViewNotConsecutive();
    error JustifyMismatch();
    error ParentMismatch();
    error ClosingParent();
    error NotAnExtension(uint64 height, uint64 previousHeight);

    /// @notice Reverts unless a certificate for `child` commits `parent`. The blocks must be in consecutive views of
    /// the same epoch and the same steady (even) era, in lane 0. The child must name `parent` as both its parent and
    /// its justify, and `parent` must not be a closing block.
    function checkCommit(BlockWords calldata child, BlockWords calldata parent, bytes32 parentHash) internal pure {
        require(child.parent == parentHash, ParentMismatch());
        require(parent.slot.equals(child.justify), JustifyMismatch());
        (uint64 epoch, uint64 era) = (child.slot.epoch, child.slot.era);
        require(epoch == parent.slot.epoch, EpochMismatch());
        require(era == parent.slot.era && era & 1 == 0 && child.slot.lane | parent.slot.lane == 0, NotSteady());
        require(child.slot.view_ == uint256(parent.slot.view_) + 1, ViewNotConsecutive());
        require(!parent.closing(), ClosingParent());
    }

    /// @notice Reverts unless `child` is a first block of its epoch, and carries the handover for `parent`. Honest
    /// operators only vote for such a block once `parent` is final, so its era and lane do not matter. The caller must
    /// check that `parent` has the last height of the previous epoch.
    function checkOpening(BlockWords calldata child, BlockWords calldata parent, bytes32 parentHash) internal pure {
        require(child.parent == parentHash && child.height == uint256(parent.height) + 1, ParentMismatch());
        Slot calldata justify = child.justify;
        require(justify.epoch == child.slot.epoch && justify.era | justify.view_ | justify.lane == 0, JustifyMismatch());
        require(!parent.closing(), ClosingParent());
    }

    /// @notice Reverts unless the block tree of `top` begins with the block tree of `previous`, followed by `previous`
    /// itself. `path` is the Merkle path of `previous` in the tree of `top`.
    function checkExtends(BlockWords calldata top, BlockWords calldata previous, bytes32[] calldata path)
        internal
        pure
    {
        (bool included, bytes32 prefix) =
            BlockTree.open(top.treeRoot, top.height, previous.height, previous.hash(), path);
        require(included && prefix == previous.treeRoot, NotAnExtension(top.height, previous.height));
    }

    /// @notice Returns whether a block is in the tree of all blocks before `top` (RFC 9162).
    function inTree(BlockWords calldata top, uint64 height, bytes32 blockHash, bytes32[] calldata path)
        internal
        pure
        returns (bool)
    {
        return BlockTree.verify(top.treeRoot, top.height, height, blockHash, path);
    }

    /// @notice Returns whether the parent hashes lead from `top` through `between` (highest first) to `blockHash`.
    function descends(BlockWords calldata top, BlockWords[] calldata between, bytes32 blockHash)
        internal
        pure
        returns (bool)
    {
        bytes32 wanted = top.parent;
        for (uint256 i = 0; i < between.length; ++i) {
            if (between[i].hash() != wanted) return false;
            wanted = between[i].parent;
        }
        return wanted == blockHash;
    }
}
