// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Check} from "./Vm.sol";
import {StakeTable} from "../src/lib/StakeTable.sol";

contract StakeTableTest is Check {
    using StakeTable for StakeTable.Frontier;

    StakeTable.Frontier private frontier;

    /// @dev The reference implementation. It builds all levels of the tree in memory, padded with zero leaves.
    function levelsOf(bytes32[] memory rows) private pure returns (bytes32[][] memory levels) {
        uint256 depth = StakeTable.depth(rows.length);
        levels = new bytes32[][](depth + 1);
        levels[0] = new bytes32[](1 << depth);
        for (uint256 i = 0; i < rows.length; ++i) {
            levels[0][i] = rows[i];
        }
        for (uint256 l = 1; l <= depth; ++l) {
            levels[l] = new bytes32[](levels[l - 1].length / 2);
            for (uint256 i = 0; i < levels[l].length; ++i) {
                levels[l][i] = keccak256(abi.encodePacked(uint8(1), levels[l - 1][2 * i], levels[l - 1][2 * i + 1]));
            }
        }
    }

    function rowsOf(uint256 n, bytes32 seed) private pure returns (bytes32[] memory rows) {
        rows = new bytes32[](n);
        for (uint256 i = 0; i < n; ++i) {
            rows[i] = keccak256(abi.encode(seed, i));
        }
    }

    function testFuzzFrontierIsTheTree(uint256 n, bytes32 seed) public {
        n = 1 + n % 70;
        bytes32[] memory rows = rowsOf(n, seed);
        // Stale peaks from an earlier table must not affect the root.
        for (uint256 i = 0; i < StakeTable.LEVELS; ++i) {
            frontier.peaks[i] = keccak256(abi.encode(i));
        }
        frontier.count = 0;
        for (uint256 i = 0; i < n; ++i) {
            frontier.append(rows[i]);
        }
        bytes32[][] memory levels = levelsOf(rows);
        eq(frontier.root(), levels[levels.length - 1][0], "root");
    }

    function testFuzzMultiproof(uint256 n, uint256 subset, bytes32 seed) public view {
        n = 1 + n % 40;
        subset &= (1 << n) - 1;
        vm.assume(subset != 0);
        bytes32[][] memory levels = levelsOf(rowsOf(n, seed));
        (uint256[] memory indexes, bytes32[] memory chosen) = choose(levels[0], subset);
        bytes32[] memory proof = prove(levels, subset);
        bytes32 root = levels[levels.length - 1][0];
        eq(this.rootOf(copy(indexes), copy(chosen), levels.length - 1, proof), root, "root");
        // A modified leaf gives a different root.
        chosen[subset % chosen.length] ^= bytes32(uint256(1));
        yes(this.rootOf(indexes, chosen, levels.length - 1, proof) != root, "false leaf accepted");
    }

    function testEmptyMultiproofIsRefused() public {
        vm.expectRevert(StakeTable.InvalidMultiproof.selector);
        this.rootOf(new uint256[](0), new bytes32[](0), 3, new bytes32[](0));
    }

    function testDepth() public pure {
        eq(StakeTable.depth(1), 0, "1");
        eq(StakeTable.depth(2), 1, "2");
        eq(StakeTable.depth(3), 2, "3");
        eq(StakeTable.depth(4), 2, "4");
        eq(StakeTable.depth(StakeTable.MAX_MEMBERS), StakeTable.LEVELS, "the largest table");
    }

    function rootOf(uint256[] memory indexes, bytes32[] memory hashes, uint256 levels, bytes32[] calldata proof)
        external
        pure
        returns (bytes32)
    {
        return StakeTable.rootOf(indexes, hashes, levels, proof);
    }

    function choose(bytes32[] memory rows, uint256 subset)
        private
        pure
        returns (uint256[] memory indexes, bytes32[] memory chosen)
    {
        uint256 n = 0;
        for (uint256 i = 0; i < rows.length; ++i) {
            n += (subset >> i) & 1;
        }
        (indexes, chosen) = (new uint256[](n), new bytes32[](n));
        n = 0;
        for (uint256 i = 0; i < rows.length; ++i) {
            if ((subset >> i) & 1 == 1) (indexes[n], chosen[n++]) = (i, rows[i]);
        }
    }

    /// @dev Returns the multiproof for the leaves in the bitmap `known`: their missing siblings, level by level.
    function prove(bytes32[][] memory levels, uint256 known) private pure returns (bytes32[] memory proof) {
        bytes32[] memory all = new bytes32[](64);
        uint256 n = 0;
        for (uint256 l = 0; l + 1 < levels.length; ++l) {
            uint256 up = 0;
            for (uint256 i = 0; i < levels[l].length; ++i) {
                if ((known >> i) & 1 == 0) continue;
                if ((known >> (i ^ 1)) & 1 == 0) all[n++] = levels[l][i ^ 1];
                up |= 1 << (i / 2);
            }
            known = up;
        }
        proof = new bytes32[](n);
        for (uint256 i = 0; i < n; ++i) {
            proof[i] = all[i];
        }
    }

    function copy(uint256[] memory list) private pure returns (uint256[] memory out) {
        out = new uint256[](list.length);
        for (uint256 i = 0; i < list.length; ++i) {
            out[i] = list[i];
        }
    }

    function copy(bytes32[] memory list) private pure returns (bytes32[] memory out) {
        out = new bytes32[](list.length);
        for (uint256 i = 0; i < list.length; ++i) {
            out[i] = list[i];
        }
    }
}
