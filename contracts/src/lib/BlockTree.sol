// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {StakeTable} from "./StakeTable.sol";

/// @title BlockTree
/// @notice Verifies proofs for the append-only Merkle tree of all blocks (RFC 9162, section 2.1, with keccak256). It
/// matches VerifyTree in core/types.
library BlockTree {
    /// @notice Returns whether `path` proves that the tree with this root and size has `blockHash` at `index`.
    function verify(bytes32 root, uint256 size, uint256 index, bytes32 blockHash, bytes32[] calldata path)
        internal
        pure
        returns (bool included)
    {
        (included,) = open(root, size, index, blockHash, path);
    }

    /// @notice Is like `verify`, and also returns the root of the tree's first `index` leaves.
    /// @dev The left siblings on the path are exactly the perfect subtrees that make up those leaves, smallest first.
    /// An inclusion proof is therefore also a consistency proof.
    function open(bytes32 root, uint256 size, uint256 index, bytes32 blockHash, bytes32[] calldata path)
        internal
        pure
        returns (bool included, bytes32 prefix)
    {
        if (index >= size) return (false, 0);
        uint256 fn = index;
        uint256 sn = size - 1;
        bytes32 hash = keccak256(abi.encodePacked(uint8(0), blockHash));
        bool empty = true;
        for (uint256 i = 0; i < path.length; ++i) {
            if (sn == 0) return (false, 0);
            bytes32 sibling = path[i];
            if (fn & 1 == 1 || fn == sn) {
                hash = StakeTable.node(sibling, hash);
                prefix = empty ? sibling : StakeTable.node(sibling, prefix);
                empty = false;
                while (fn & 1 == 0 && fn != 0) {
                    fn >>= 1;
                    sn >>= 1;
                }
            } else {
                hash = StakeTable.node(hash, sibling);
            }
            fn >>= 1;
            sn >>= 1;
        }
        return (sn == 0 && hash == root, empty ? keccak256("") : prefix);
    }
}
