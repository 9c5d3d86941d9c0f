// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {G1Point, G2Point} from "../interfaces/EigenLayer.sol";
import {BN254} from "./BN254.sol";
import {StakeTable} from "./StakeTable.sol";

/// @title Quorum
/// @notice Verifies a committee's aggregate signature with one pairing check. The signers' key is the sum of all keys
/// in the stake table minus the keys of the non-signers.
library Quorum {
    error WrongTable(bytes32 commitment);
    error QuorumMissing(uint256 signed, uint256 quorum);
    error InvalidSignature();

    /// @dev A certificate does not include the signed statement. The verifier computes the digest itself.
    struct Certificate {
        StakeTable.Table table; // The preimage of the stake table commitment.
        StakeTable.Row[] nonSigners; // In strictly ascending order of index.
        bytes32[] proof; // The multiproof of the non-signers' rows, level by level from the leaves.
        G1Point sigma;
        G2Point key; // The aggregate key of the signers.
        uint256[] roots; // An optional hash-to-curve hint, see BN254.hashToG1.
    }

    /// @notice Returns the weight of a quorum, which is floor(2 * total / 3) + 1.
    function threshold(uint256 total) internal pure returns (uint256) {
        return total * 2 / 3 + 1;
    }

    /// @notice Reverts unless the certificate's table matches `commitment`, the signers have at least `minimum` weight,
    /// and their aggregate signature of `digest` is valid.
    function verify(Certificate calldata c, bytes32 commitment, uint256 minimum, bytes32 digest) internal view {
        bytes32 given = StakeTable.commitmentOf(c.table);
        require(given == commitment, WrongTable(given));
        G1Point memory key = c.table.key;
        uint256 signed = c.table.total;
        if (c.nonSigners.length != 0) {
            (uint256 missing, G1Point memory absent) = nonSigners(c);
            signed -= missing; // This cannot underflow, because the non-signers are distinct rows of the table.
            key = BN254.add(key, BN254.negate(absent));
        }
        require(signed >= minimum, QuorumMissing(signed, minimum));
        G1Point memory sigma = c.sigma;
        require(BN254.isOnCurve(sigma), BN254.InvalidPoint());
        require(BN254.verifyClaimed(digest, BN254.hashToG1(digest, c.roots), sigma, key, c.key), InvalidSignature());
    }

    /// @dev Returns the total weight and the aggregate key of the non-signers. The multiproof shows that each row is in
    /// the table, and the ascending order ensures that no row is counted twice.
    function nonSigners(Certificate calldata c) private view returns (uint256 weight, G1Point memory key) {
        (uint256 count, uint256 n) = (c.nonSigners.length, c.table.n);
        uint256[] memory indexes = new uint256[](count);
        bytes32[] memory leaves = new bytes32[](count);
        uint256 next = 0;
        for (uint256 i = 0; i < count; ++i) {
            StakeTable.Row calldata row = c.nonSigners[i];
            uint256 index = StakeTable.indexOf(row);
            require(index >= next && index < n, StakeTable.InvalidMultiproof());
            next = index + 1;
            indexes[i] = index;
            leaves[i] = StakeTable.leafOf(row);
            BN254.accumulate(key, row.key);
            weight += StakeTable.weightOf(row);
        }
        require(
            StakeTable.rootOf(indexes, leaves, StakeTable.depth(n), c.proof) == c.table.root,
            StakeTable.InvalidMultiproof()
        );
    }
}
