// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {BlockWords} from "../lib/Words.sol";

/// @notice The part of LightClient that rollups, bridges and the slasher read.
interface ILightClient {
    /// @dev The chain's parameters, which are permanently fixed at deployment (Params in core/types).
    struct ChainParameters {
        uint64 epochBlocks;
        uint64 rootLag; // The number of L1 blocks by which a root's L1 block may trail the voter's finalized block.
        uint64 beaconSteps; // The number of squarings in the VDF.
        uint64 minWeight; // The minimum total weight of a new stake table, in gwei.
        uint64 maxPayload; // The maximum payload size, in bytes.
        uint32 daDraws;
        uint32 daPercent;
    }

    /// @dev A Merkle proof (RFC 9162, section 2.1.3.2) that a block is in the tree of all blocks before `anchor`. The
    /// anchor must be a block in the light client's history.
    struct BlockProof {
        uint256 entry; // The index of the anchor's hash in the history.
        BlockWords anchor;
        bytes32[] path; // The Merkle path, starting at the leaf.
    }

    /// @notice Returns the latest block that is final on L1, and the L1 block in which its checkpoint was posted.
    function finalized() external view returns (uint64 height, bytes32 blockHash, uint64 epoch, uint64 l1Block);

    /// @notice Returns whether the proof shows that a block is final. The block must be in the history, or in the block
    /// tree of a block in the history.
    function verifyBlock(uint64 height, bytes32 blockHash, BlockProof calldata proof) external view returns (bool);

    /// @notice Returns whether the latest checkpoint is more than `l1Blocks` L1 blocks old. Rollups use it to trigger
    /// their escape hatch.
    function isLagging(uint256 l1Blocks) external view returns (bool);

    /// @notice Returns the epoch of the latest final block, or zero before the start.
    function currentEpoch() external view returns (uint64);

    /// @notice Returns the L1 block at which an epoch's stake table was read, and the last L1 block in which it is
    /// valid. `known` is false if the light client does not have the table. `expires` is then the maximum uint64 for a
    /// future epoch. For a skipped epoch, `expires` is zero, and `l1Block` is the block of the Resume or takeover that
    /// skipped it, or zero if the light client does not record that.
    function epochAge(uint64 epoch) external view returns (bool known, uint64 l1Block, uint64 expires);

    /// @notice Returns the commitment to an epoch's stake table, or zero if it is unknown.
    function tableOf(uint64 epoch) external view returns (bytes32);

    /// @notice Returns the slashable window: the number of L1 blocks for which stake remains slashable after it was
    /// read. It is the shorter of EigenLayer's deallocation and withdrawal delays. Stake tables are valid for half of
    /// it.
    function window() external view returns (uint256);

    /// @notice Returns the parameters that all nodes of this chain must use.
    function parameters() external view returns (ChainParameters memory);
}
