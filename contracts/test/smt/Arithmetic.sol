// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Epochs} from "../../src/lib/Epochs.sol";
import {Quorum} from "../../src/lib/Quorum.sol";
import {Reward} from "../../src/lib/Reward.sol";

/// @notice Safety-critical arithmetic that the SMT checker proves for all inputs. contracts/smt.js runs the checker.
contract Arithmetic {
    /// @dev C2: the quorum threshold is more than two thirds of the total, and never exceeds the total.
    function quorumIsMoreThanTwoThirds(uint64 total, uint64 signed) external pure {
        if (total == 0 || signed < Quorum.threshold(total)) return;
        assert(uint256(signed) * 3 > uint256(total) * 2);
        assert(Quorum.threshold(total) <= total);
    }

    /// @dev Any two quorums overlap in more than one third of the weight. In a fork, those signers are the offenders.
    function quorumsIntersect(uint64 total, uint64 a, uint64 b) external pure {
        if (total == 0 || a > total || b > total) return;
        uint256 quorum = Quorum.threshold(total);
        if (a < quorum || b < quorum) return;
        uint256 common = uint256(a) + b - total; // A lower bound on the overlap.
        assert(common * 3 > total);
    }

    /// @dev If the non-signers have at least one third of the weight, the signers are not a quorum.
    function missingWeightIsNoQuorum(uint64 total, uint64 missing) external pure {
        if (total == 0 || missing > total || uint256(missing) * 3 < total) return;
        assert(uint256(total) - missing < Quorum.threshold(total));
    }

    /// @dev An epoch's root is in that epoch, exactly 5 blocks before its last block.
    function rootsStandInTheirEpochs(uint64 epochBlocks, uint32 epoch) external pure {
        if (epochBlocks < 16 || epochBlocks > 16_384) return;
        uint64 root = Epochs.rootOf(epoch, epochBlocks);
        assert(Epochs.epochOf(root, epochBlocks) == epoch);
        assert(Epochs.epochOf(root + 5, epochBlocks) == epoch);
        assert(Epochs.epochOf(root + 6, epochBlocks) == uint64(epoch) + 1);
    }

    /// @dev A reward is at most 5% of the slashed value, and at most half of the operator's own loss.
    function rewardsAreASmallPart(uint128 taken, uint128 own) external pure {
        uint256 reward = Reward.due(taken, own);
        assert(reward * 20 <= taken);
        assert(reward * 2 <= own);
    }
}
