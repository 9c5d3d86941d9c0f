// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Trees} from "./coalition/Trees.sol";
import {Check} from "./Vm.sol";
import {BlockTree} from "../src/lib/BlockTree.sol";

/// @notice Compares BlockTree with the recursive definition of the tree.
contract BlockTreeTest is Check {
    function open(bytes32 root, uint256 size, uint256 index, bytes32 leaf, bytes32[] calldata path)
        external
        pure
        returns (bool, bytes32)
    {
        return BlockTree.open(root, size, index, leaf, path);
    }

    function testOpenReturnsThePrefixAndRejectsChangedProofs(uint8 last, uint8 position) public view {
        bytes32[] memory blocks = new bytes32[](uint256(last) + 1);
        for (uint256 i = 0; i < blocks.length; ++i) {
            blocks[i] = bytes32(i);
        }
        (uint256 index, bytes32 root) = (position % blocks.length, Trees.root(blocks, 0, blocks.length));
        bytes32[] memory path = Trees.path(blocks, index);
        (bool included, bytes32 prefix) = this.open(root, blocks.length, index, blocks[index], path);
        yes(included, "a correct proof was rejected");
        eq(prefix, index == 0 ? keccak256("") : Trees.root(blocks, 0, index), "prefix");
        (included,) = this.open(root, blocks.length, index + 1, blocks[index], path);
        yes(!included, "a proof for another index was accepted");
        bytes32[] memory longer = new bytes32[](path.length + 1);
        for (uint256 i = 0; i < path.length; ++i) {
            longer[i] = path[i];
        }
        (included,) = this.open(root, blocks.length, index, blocks[index], longer);
        yes(!included, "a path with an extra hash was accepted");
    }
}
