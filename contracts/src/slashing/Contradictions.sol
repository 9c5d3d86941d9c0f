// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {StakeTable} from "../lib/StakeTable.sol";

/// @title Contradictions
/// @notice Adds up the weight of the operators that have contradicted a quorum certificate, by another vote in its slot
/// or by a timeout that under-reports it. Every fork by less than a quorum leaves a certificate for which that is more
/// than one third of the stake table (docs/internals/protocol.md, section 8).
/// @dev A certificate is identified by its stake table and the digest of its vote.
abstract contract Contradictions {
    /// @notice Emitted when more than one third of a table's weight is known to have contradicted a vote.
    event Contradicted(bytes32 indexed table, bytes32 indexed vote);

    struct Tally {
        bool third;
        uint128 weight;
        uint256[64] rows; // The rows in `weight`. Row i is bit i % 256 of word i / 256, up to StakeTable.MAX_MEMBERS.
    }

    mapping(bytes32 table => mapping(bytes32 vote => Tally)) private tallies;

    /// @notice Returns whether more than one third of a table's weight is known to have contradicted a vote.
    function contradicted(bytes32 table, bytes32 vote) external view returns (bool) {
        return tallies[table][vote].third;
    }

    /// @notice Returns the bitmap of the rows that have been counted against a vote.
    function weighed(bytes32 table, bytes32 vote) external view returns (uint256[64] memory) {
        return tallies[table][vote].rows;
    }

    /// @dev Counts each row once. The caller must have checked that the rows are in the table, and have contradicted
    /// the vote.
    function count(bytes32 table, bytes32 vote, uint256 total, StakeTable.Row[] calldata rows) internal {
        Tally storage t = tallies[table][vote];
        uint256 weight = t.weight;
        for (uint256 i = 0; i < rows.length; ++i) {
            uint256 index = StakeTable.indexOf(rows[i]);
            (uint256 word, uint256 bit) = (t.rows[index / 256], 1 << (index % 256));
            if (word & bit != 0) continue;
            t.rows[index / 256] = word | bit;
            weight += StakeTable.weightOf(rows[i]);
        }
        t.weight = uint128(weight);
        if (3 * weight > total) setContradicted(table, vote);
    }

    function setContradicted(bytes32 table, bytes32 vote) internal {
        Tally storage t = tallies[table][vote];
        if (t.third) return;
        t.third = true;
        emit Contradicted(table, vote);
    }
}
