// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Check} from "./Vm.sol";
import {G1Point} from "../src/interfaces/EigenLayer.sol";
import {BN254} from "../src/lib/BN254.sol";

contract BN254Test is Check {
    uint256 private constant ROOT = (BN254.P + 1) / 4;

    function hashToG1(bytes32 digest, uint256[] calldata hint) external view returns (G1Point memory) {
        return BN254.hashToG1(digest, hint);
    }

    function add(G1Point calldata a, G1Point calldata b) external view returns (G1Point memory) {
        return BN254.add(a, b);
    }

    /// @dev A hint changes only the gas cost, and never the resulting point.
    function testFuzzHintGivesTheSamePoint(bytes32 digest) public view {
        G1Point memory slow = this.hashToG1(digest, new uint256[](0));
        G1Point memory quick = this.hashToG1(digest, hintFor(digest));
        eq(quick.X, slow.X, "x");
        eq(quick.Y, slow.Y, "y");
        yes(BN254.isOnCurve(slow), "on the curve");
    }

    /// @dev Negating the roots in a hint does not change the point.
    function testFuzzSignsInTheHintDoNotMatter(bytes32 digest) public view {
        uint256[] memory hint = hintFor(digest);
        G1Point memory want = this.hashToG1(digest, hint);
        for (uint256 i = 0; i < hint.length; ++i) {
            hint[i] = BN254.P - hint[i];
        }
        G1Point memory got = this.hashToG1(digest, hint);
        eq(got.X, want.X, "x");
        eq(got.Y, want.Y, "y");
    }

    function testFuzzFalseHintIsRefused(bytes32 digest, uint256 which, uint256 value) public {
        uint256[] memory hint = hintFor(digest);
        which %= hint.length;
        uint256 z = value % BN254.P;
        // Exclude the valid values. Each root, including the fourth root at the end, is valid with either sign.
        vm.assume(z != hint[which] && z != BN254.P - hint[which]);
        hint[which] = z;
        vm.expectRevert(BN254.InvalidHint.selector);
        this.hashToG1(digest, hint);
    }

    /// @dev A hint cannot select a later x by presenting a square as a failed attempt.
    function testFuzzHintCannotSkipASquare(bytes32 digest) public {
        uint256[] memory hint = hintFor(digest);
        uint256[] memory moved = new uint256[](hint.length + 1);
        for (uint256 i = 0; i < hint.length; ++i) {
            moved[i] = hint[i];
        }
        moved[hint.length] = 1;
        vm.expectRevert(BN254.InvalidHint.selector);
        this.hashToG1(digest, moved);
    }

    function testFuzzPointsOffTheCurve(uint256 x, uint256 y) public {
        vm.assume(x != 0 || y != 0);
        G1Point memory p = G1Point(x, y);
        vm.assume(!BN254.isOnCurve(p));
        vm.expectRevert(BN254.InvalidPoint.selector);
        this.add(p, G1Point(1, 2));
    }

    function testCoordinatesAreBelowTheField() public pure {
        yes(BN254.isOnCurve(G1Point(1, 2)), "generator");
        yes(!BN254.isOnCurve(G1Point(1 + BN254.P, 2)), "x + P");
        yes(!BN254.isOnCurve(G1Point(1, 2 + BN254.P)), "y + P");
        yes(!BN254.isOnCurve(G1Point(0, 0)), "identity");
    }

    function testFuzzNegation(uint256 s) public view {
        G1Point memory p = BN254.mul(G1Point(1, 2), s);
        G1Point memory zero = BN254.add(p, BN254.negate(p));
        eq(zero.X | zero.Y, 0, "p - p");
    }

    function hintFor(bytes32 digest) private view returns (uint256[] memory hint) {
        uint256 x = uint256(digest) % BN254.P;
        uint256[] memory all = new uint256[](256);
        for (uint256 n = 0;; ++n) {
            uint256 beta = addmod(mulmod(mulmod(x, x, BN254.P), x, BN254.P), 3, BN254.P);
            uint256 y = power(beta);
            all[n] = y;
            if (mulmod(y, y, BN254.P) == beta) {
                all[n] = power(y);
                hint = new uint256[](n + 1);
                for (uint256 i = 0; i <= n; ++i) {
                    hint[i] = all[i];
                }
                return hint;
            }
            x = addmod(x, 1, BN254.P);
        }
    }

    function power(uint256 base) private view returns (uint256) {
        (bool ok, bytes memory out) = address(5).staticcall(abi.encode(32, 32, 32, base, ROOT, BN254.P));
        require(ok);
        return abi.decode(out, (uint256));
    }
}
