// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {StakeTable} from "./StakeTable.sol";

/// @title BlockTree
/// @notice Verifies inclusion proofs for the append-only Merkle tree of all blocks (RFC 9162, section 2.1.3.2, with
/// keccak256). It matches VerifyTree in core/types.
library BlockTree {
    function verify(bytes32 root, uint256 size, uint256 index, bytes32 blockHash, bytes32[] calldata path)
        internal
        pure
        returns (bool)
    {
        if (index >= size) return false;
        uint256 fn = index;
        uint256 sn = size - 1;
        bytes32 hash = keccak256(abi.encodePacked(uint8(0), blockHash));
        for (uint256 i = 0; i < path.length; ++i) {
            if (sn == 0) return false;
            if (fn & 1 == 1 || fn == sn) {
                hash = StakeTable.node(path[i], hash);
                while (fn & 1 == 0 && fn != 0) {
                    fn >>= 1;
                    sn >>= 1;
                }
            } else {
                hash = StakeTable.node(hash, path[i]);
            }
            fn >>= 1;
            sn >>= 1;
        }
        return sn == 0 && hash == root;
    }
}
