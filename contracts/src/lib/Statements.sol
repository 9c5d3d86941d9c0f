// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Slot, Rank} from "./Words.sol";

/// @title Statements
/// @notice Computes the EIP-712 digests that operators sign (docs/internals/protocol.md, section 2). They must match
/// those of core/types, and both implementations are tested against testdata/vectors.json.
library Statements {
    // The types are string literals, so that the compiler hashes them.
    bytes32 private constant DOMAIN_TYPE =
        keccak256("EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)");
    bytes32 private constant RANK_TYPE = keccak256("Rank(uint64 epoch,uint64 era,uint64 view)");
    bytes32 private constant SLOT_TYPE = keccak256("Slot(uint64 epoch,uint64 era,uint64 view,uint32 lane)");
    bytes32 private constant VOTE_TYPE = keccak256(
        "Vote(Slot slot,bytes32 block,Rank justify)" "Rank(uint64 epoch,uint64 era,uint64 view)"
        "Slot(uint64 epoch,uint64 era,uint64 view,uint32 lane)"
    );
    bytes32 private constant PROPOSAL_TYPE =
        keccak256("Proposal(Slot slot,bytes32 block)" "Slot(uint64 epoch,uint64 era,uint64 view,uint32 lane)");
    bytes32 private constant TIMEOUT_TYPE =
        keccak256("Timeout(uint64 epoch,uint64 era,uint64 view,Rank high)" "Rank(uint64 epoch,uint64 era,uint64 view)");
    bytes32 private constant ELECTED_TIMEOUT_TYPE = keccak256(
        "Timeout(uint64 epoch,uint64 era,uint64 view,Rank high,bytes32 elected)"
        "Rank(uint64 epoch,uint64 era,uint64 view)"
    );
    bytes32 private constant RESUME_TYPE = keccak256(
        "Resume(uint64 epoch,uint64 height,bytes32 block,bytes32 treeRoot,bytes32 table,bytes32 nextTable,uint64 l1Number,bytes32 l1Hash)"
    );

    bytes32 private constant OFFER_TYPE = keccak256(
        "Offer(Slot slot,bytes32 parent,bytes32 payload,uint64 feeGwei,address proposer)"
        "Slot(uint64 epoch,uint64 era,uint64 view,uint32 lane)"
    );

    /// @notice Returns the EIP-712 domain separator for an L1 chain and an AVS.
    function separator(uint256 chainId, address avs) internal pure returns (bytes32) {
        return keccak256(abi.encode(DOMAIN_TYPE, keccak256("Espresso AVS"), keccak256("1"), chainId, avs));
    }

    function vote(bytes32 domain, bytes32 slot, bytes32 blockHash, bytes32 justify) internal pure returns (bytes32) {
        return digest(domain, keccak256(abi.encode(VOTE_TYPE, slot, blockHash, justify)));
    }

    function proposal(bytes32 domain, bytes32 slot, bytes32 blockHash) internal pure returns (bytes32) {
        return digest(domain, keccak256(abi.encode(PROPOSAL_TYPE, slot, blockHash)));
    }

    function timeout(bytes32 domain, uint64 epoch, uint64 era, uint64 view_, bytes32 high)
        internal
        pure
        returns (bytes32)
    {
        return digest(domain, keccak256(abi.encode(TIMEOUT_TYPE, epoch, era, view_, high)));
    }

    /// @dev Returns the digest of a timeout that names the lanes that the epoch's earlier fallback eras elected. If
    /// `elected` is zero, the timeout has the type without that field.
    function timeout(bytes32 domain, uint64 epoch, uint64 era, uint64 view_, bytes32 high, bytes32 elected)
        internal
        pure
        returns (bytes32)
    {
        if (elected == 0) return timeout(domain, epoch, era, view_, high);
        return digest(domain, keccak256(abi.encode(ELECTED_TIMEOUT_TYPE, epoch, era, view_, high, elected)));
    }

    /// @dev Returns the digest of a Resume. `words` holds its eight ABI-encoded fields, in the order of the type.
    function resume(bytes32 domain, bytes32[8] memory words) internal pure returns (bytes32) {
        return digest(domain, keccak256(abi.encode(RESUME_TYPE, words)));
    }

    /// @notice Returns the digest of an offer, which a builder signs with its Ethereum account.
    function offer(bytes32 domain, bytes32 slot, bytes32 parent, bytes32 payload, uint64 feeGwei, address proposer)
        internal
        pure
        returns (bytes32)
    {
        return digest(domain, keccak256(abi.encode(OFFER_TYPE, slot, parent, payload, feeGwei, proposer)));
    }

    /// @notice Returns the EIP-712 hashStruct of a slot, directly from calldata. If a field has bits set beyond its
    /// width, the result matches no valid slot.
    function hash(Slot calldata s) internal pure returns (bytes32 h) {
        bytes32 slotType = SLOT_TYPE;
        assembly ("memory-safe") {
            let p := mload(0x40)
            mstore(p, slotType)
            calldatacopy(add(p, 0x20), s, 0x80)
            h := keccak256(p, 0xa0)
        }
    }

    /// @notice Returns the EIP-712 hashStruct of a rank.
    function hash(Rank calldata r) internal pure returns (bytes32 h) {
        bytes32 rankType = RANK_TYPE;
        assembly ("memory-safe") {
            let p := mload(0x40)
            mstore(p, rankType)
            calldatacopy(add(p, 0x20), r, 0x60)
            h := keccak256(p, 0x80)
        }
    }

    /// @notice Returns the EIP-712 hashStruct of a slot's rank, which consists of the slot's first three fields.
    function rankOf(Slot calldata s) internal pure returns (bytes32) {
        Rank calldata r;
        assembly ("memory-safe") {
            r := s
        }
        return hash(r);
    }

    function digest(bytes32 domain, bytes32 body) private pure returns (bytes32) {
        return keccak256(abi.encodePacked(hex"1901", domain, body));
    }
}
