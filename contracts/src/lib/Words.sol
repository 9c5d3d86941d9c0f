// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

/// @dev The position for which an operator signs: a rank and a lane (docs/internals/protocol.md, section 1).
struct Slot {
    uint64 epoch;
    uint64 era;
    uint64 view_;
    uint32 lane;
}

/// @dev The position of a certificate. Ranks are ordered by epoch, then era, then view.
struct Rank {
    uint64 epoch;
    uint64 era;
    uint64 view_;
}

/// @dev The hashed fields of a block. They make up 26 EVM words, in the order of Words.List in core/types.
struct BlockWords {
    Slot slot;
    uint64 height;
    bytes32 parent;
    Slot justify;
    uint64 flags;
    bytes32 payload;
    uint64 payloadSize;
    bytes32 daCert;
    uint64 l1Number;
    bytes32 l1Hash;
    uint64 timestampMs;
    bytes32 treeRoot;
    uint32 proposer;
    address feeAccount;
    uint64 feeGwei;
    bytes32 nextTable;
    bytes32 coinSeed;
    bytes32 beaconInput;
    bytes32 beaconOutput;
    bytes32 beaconProof;
}

/// @title Words
/// @notice Computes block hashes, including that of the genesis block.
library Words {
    /// @dev The bit of `flags` that marks a closing block, which is not part of the chain (Rule R12).
    uint64 internal constant CLOSING = 1;

    /// @dev The commitment to the empty payload.
    bytes32 internal constant EMPTY_PAYLOAD = sha256("espresso/tiramisu/empty/v1");

    uint256 private constant SIZE = 26 * 32;

    /// @notice Returns the block hash, keccak256(abi.encode(w)). All fields are static, so the calldata is their ABI
    /// encoding.
    function hash(BlockWords calldata w) internal pure returns (bytes32 h) {
        assembly ("memory-safe") {
            let p := mload(0x40)
            calldatacopy(p, w, SIZE)
            h := keccak256(p, SIZE)
        }
    }

    function hashMemory(BlockWords memory w) internal pure returns (bytes32) {
        return keccak256(abi.encode(w));
    }

    function equals(Slot calldata a, Slot calldata b) internal pure returns (bool same) {
        assembly ("memory-safe") {
            same := and(
                and(eq(calldataload(a), calldataload(b)), eq(calldataload(add(a, 0x20)), calldataload(add(b, 0x20)))),
                and(
                    eq(calldataload(add(a, 0x40)), calldataload(add(b, 0x40))),
                    eq(calldataload(add(a, 0x60)), calldataload(add(b, 0x60)))
                )
            )
        }
    }

    function closing(BlockWords calldata w) internal pure returns (bool) {
        return w.flags & CLOSING != 0;
    }

    /// @notice Returns the hash of the genesis block (Genesis in core/types). That block has no certificate, and
    /// becomes final when the light client starts.
    function genesis(uint64 l1Number, bytes32 l1Hash, uint64 timestampMs, bytes32 table)
        internal
        pure
        returns (bytes32)
    {
        BlockWords memory w;
        w.payload = EMPTY_PAYLOAD;
        w.l1Number = l1Number;
        w.l1Hash = l1Hash;
        w.timestampMs = timestampMs;
        w.treeRoot = keccak256("");
        w.nextTable = table;
        w.coinSeed = keccak256(abi.encode(l1Hash, table));
        return hashMemory(w);
    }
}
