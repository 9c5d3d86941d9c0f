// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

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
        bytes32 hash = keccak256(abi.encodePacked(uint8(0), blockHash));
        if (index == 0) prefix = keccak256("");
        // Every checkpoint pays for this loop, which costs a third as much in assembly. Each iteration goes up one
        // level, in which `place` is the position of `hash`, and `last` that of the last node. The hash input
        // 0x01 || left || right is built at the free memory pointer.
        assembly ("memory-safe") {
            let free := mload(0x40)
            mstore8(free, 1)
            let next := path.offset
            let started := 0
            let place := index
            for { let last := sub(size, 1) } last { last := shr(1, last) } {
                switch and(place, 1)
                case 0 {
                    if lt(place, last) {
                        mstore(add(free, 0x01), hash)
                        mstore(add(free, 0x21), calldataload(next))
                        hash := keccak256(free, 0x41)
                        next := add(next, 0x20)
                    }
                }
                default {
                    mstore(add(free, 0x01), calldataload(next))
                    mstore(add(free, 0x21), hash)
                    hash := keccak256(free, 0x41)
                    mstore(add(free, 0x21), prefix)
                    prefix := keccak256(free, 0x41)
                    if iszero(started) {
                        prefix := calldataload(next)
                        started := 1
                    }
                    next := add(next, 0x20)
                }
                place := shr(1, place)
            }
            included := and(eq(next, add(path.offset, shl(5, path.length))), eq(hash, root))
        }
    }
}
