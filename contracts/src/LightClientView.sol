// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {ILightClient} from "./interfaces/ILightClient.sol";
import {BlockWords, Words} from "./lib/Words.sol";

/// @title LightClientView
/// @notice An adapter that gives LightClient the read interface of the Espresso network's light client, for existing
/// integrations. It has no owner and has no effect on finality.
/// @dev LightClient stores only block hashes. The latest height and the lag are therefore always available, but a
/// block's view and tree root are only known after its hashed fields have been passed to `record`. Until then they are
/// zero, so that proofs against them fail.
contract LightClientView {
    using Words for BlockWords;

    error InvalidHotShotBlockForCommitmentCheck();
    error InsufficientSnapshotHistory();
    error NotTheLastFinalBlock(bytes32 given, bytes32 last);
    error OutdatedState();

    /// @notice Emitted when a final block is recorded.
    event NewState(uint64 indexed viewNum, uint64 indexed blockHeight, uint256 blockCommRoot);

    struct State {
        uint64 l1Block; // The L1 block of the checkpoint.
        uint64 recordedAt; // The timestamp of the L1 block in which `record` was called.
        uint64 height;
        uint64 view_;
        uint256 treeRoot; // The root of the tree of all earlier blocks.
    }

    ILightClient public immutable LIGHT_CLIENT;

    State[] private states; // In ascending order of both height and l1Block.

    constructor(ILightClient lightClient) {
        LIGHT_CLIENT = lightClient;
    }

    /// @notice Stores the view and the tree root of the latest final block. Anyone can call it.
    function record(BlockWords calldata words) external {
        (uint64 height, bytes32 last,, uint64 l1Block) = LIGHT_CLIENT.finalized();
        bytes32 given = words.hash();
        require(given == last, NotTheLastFinalBlock(given, last));
        require(states.length == 0 || states[states.length - 1].height < height, OutdatedState());
        uint256 root = uint256(words.treeRoot);
        states.push(State(l1Block, uint64(block.timestamp), height, words.slot.view_, root));
        emit NewState(words.slot.view_, height, root);
    }

    // ---- The interface of the Espresso network's light client ----

    /// @notice Returns the latest final block. `viewNum` and `blockCommRoot` are zero until it has been recorded.
    function finalizedState() external view returns (uint64 viewNum, uint64 blockHeight, uint256 blockCommRoot) {
        (blockHeight,,,) = LIGHT_CLIENT.finalized();
        uint256 n = states.length;
        if (n == 0 || states[n - 1].height != blockHeight) return (0, blockHeight, 0);
        return (states[n - 1].view_, blockHeight, states[n - 1].treeRoot);
    }

    /// @notice Returns the genesis state: view 0, height 0 and the root of the empty tree.
    function genesisState() external pure returns (uint64 viewNum, uint64 blockHeight, uint256 blockCommRoot) {
        return (0, 0, uint256(keccak256("")));
    }

    /// @notice Returns a recorded block: the L1 block of its checkpoint, the time at which it was recorded, its height,
    /// and the root of the tree of all earlier blocks.
    function stateHistoryCommitments(uint256 index)
        external
        view
        returns (uint64 l1BlockHeight, uint64 l1BlockTimestamp, uint64 hotShotBlockHeight, uint256 hotShotBlockCommRoot)
    {
        State storage s = states[index];
        return (s.l1Block, s.recordedAt, s.height, s.treeRoot);
    }

    function getStateHistoryCount() external view returns (uint256) {
        return states.length;
    }

    /// @notice Always returns zero, because the history is never pruned.
    function stateHistoryFirstIndex() external pure returns (uint64) {
        return 0;
    }

    /// @notice Returns the first recorded tree root that includes the block at this height. It reverts if there is
    /// none.
    function getHotShotCommitment(uint256 hotShotBlockHeight)
        external
        view
        returns (uint256 hotShotBlockCommRoot, uint64 hotshotBlockHeight)
    {
        (uint256 low, uint256 high) = (0, states.length);
        while (low < high) {
            uint256 middle = (low + high) / 2;
            if (states[middle].height > hotShotBlockHeight) high = middle;
            else low = middle + 1;
        }
        require(low < states.length, InvalidHotShotBlockForCommitmentCheck());
        return (states[low].treeRoot, states[low].height);
    }

    /// @notice Returns whether, at L1 block `blockNumber`, the latest checkpoint was more than `blockThreshold` L1
    /// blocks old.
    /// @dev The result is exact starting with the L1 block of the latest checkpoint. For earlier L1 blocks, a recorded
    /// checkpoint can prove that there was no lag. The opposite cannot be proven, because there may have been
    /// checkpoints that were not recorded. The function then reverts, so that no rollup opens its escape hatch by
    /// mistake.
    function lagOverEscapeHatchThreshold(uint256 blockNumber, uint256 blockThreshold) external view returns (bool) {
        require(blockNumber <= block.number, InsufficientSnapshotHistory());
        (,,, uint64 l1Block) = LIGHT_CLIENT.finalized();
        if (blockNumber >= l1Block) return blockNumber - l1Block > blockThreshold;
        for (uint256 i = states.length; i > 0; --i) {
            uint64 before = states[i - 1].l1Block;
            if (before > blockNumber) continue;
            require(blockNumber - before <= blockThreshold, InsufficientSnapshotHistory());
            return false;
        }
        revert InsufficientSnapshotHistory();
    }

    /// @notice Always returns false, because anyone can post a checkpoint.
    function isPermissionedProverEnabled() external pure returns (bool) {
        return false;
    }

    function permissionedProver() external pure returns (address) {
        return address(0);
    }

    function currentBlockNumber() external view returns (uint256) {
        return block.number;
    }

    function blocksPerEpoch() external view returns (uint64) {
        return LIGHT_CLIENT.parameters().epochBlocks;
    }

    /// @notice Returns the epoch of the latest final block, counted from 1 as in the Espresso network.
    function currentEpoch() external view returns (uint64) {
        return LIGHT_CLIENT.currentEpoch() + 1;
    }
}
