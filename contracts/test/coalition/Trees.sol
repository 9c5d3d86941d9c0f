// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {StakeTable} from "../../src/lib/StakeTable.sol";

/// @notice Builds block trees and their proofs by the recursive definition of RFC 9162, independently of BlockTree.
library Trees {
    function root(bytes32[] memory blocks, uint256 from, uint256 to) internal pure returns (bytes32) {
        if (to - from == 1) return keccak256(abi.encodePacked(uint8(0), blocks[from]));
        uint256 middle = split(from, to);
        return StakeTable.node(root(blocks, from, middle), root(blocks, middle, to));
    }

    function path(bytes32[] memory blocks, uint256 index) internal pure returns (bytes32[] memory out) {
        bytes memory siblings;
        for ((uint256 from, uint256 to) = (0, blocks.length); to - from > 1;) {
            uint256 middle = split(from, to);
            siblings = bytes.concat(index < middle ? root(blocks, middle, to) : root(blocks, from, middle), siblings);
            (from, to) = index < middle ? (from, middle) : (middle, to);
        }
        return abi.decode(bytes.concat(abi.encode(32, siblings.length / 32), siblings), (bytes32[]));
    }

    function split(uint256 from, uint256 to) private pure returns (uint256) {
        return from + (1 << (StakeTable.depth(to - from) - 1));
    }
}
