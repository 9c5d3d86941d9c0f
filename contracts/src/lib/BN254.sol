// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {G1Point, G2Point} from "../interfaces/EigenLayer.sol";

/// @title BN254
/// @notice Point arithmetic, hash-to-curve and BLS signature verification on the BN254 precompiles. Signatures are in
/// G1, and keys are in G2. All input is untrusted. Points that are not on the curve revert with InvalidPoint, and so
/// does the identity wherever it would make any signature valid.
library BN254 {
    /// @dev A coordinate is out of range, or a point is not on the curve or not in its subgroup.
    error InvalidPoint();
    /// @dev The hash-to-curve hint contains wrong roots, or the wrong number of them.
    error InvalidHint();

    /// @dev P is the order of the base field, and R is the order of the group.
    uint256 internal constant P =
        21_888_242_871_839_275_222_246_405_745_257_275_088_696_311_157_297_823_662_689_037_894_645_226_208_583;
    uint256 internal constant R =
        21_888_242_871_839_275_222_246_405_745_257_275_088_548_364_400_416_034_343_698_204_186_575_808_495_617;

    /// @dev (P + 1) / 4. Because P = 3 mod 4, raising a square to this power gives its root that is itself a square.
    uint256 private constant ROOT = 0x0c19139cb84c680a6e14116da060561765e05aa45a1c72a34f082305b61f3f52;

    // The negated generator of G2, imaginary part first.
    uint256 private constant NEG_G2_X1 =
        11_559_732_032_986_387_107_991_004_021_392_285_783_925_812_861_821_192_530_917_403_151_452_391_805_634;
    uint256 private constant NEG_G2_X0 =
        10_857_046_999_023_057_135_944_570_762_232_829_481_370_756_359_578_518_086_990_519_993_285_655_852_781;
    uint256 private constant NEG_G2_Y1 =
        17_805_874_995_975_841_540_914_202_342_111_839_520_379_459_829_704_422_454_583_296_818_431_106_115_052;
    uint256 private constant NEG_G2_Y0 =
        13_392_588_948_715_843_804_641_432_497_768_002_650_278_120_570_034_223_513_918_757_245_338_268_106_653;

    function isOnCurve(G1Point memory p) internal pure returns (bool) {
        if (p.X >= P || p.Y >= P) return false;
        return mulmod(p.Y, p.Y, P) == addmod(mulmod(mulmod(p.X, p.X, P), p.X, P), 3, P);
    }

    function negate(G1Point memory p) internal pure returns (G1Point memory) {
        return G1Point(p.X, p.Y == 0 ? 0 : P - p.Y);
    }

    function add(G1Point memory a, G1Point memory b) internal view returns (G1Point memory c) {
        bool ok;
        assembly ("memory-safe") {
            let p := mload(0x40)
            mcopy(p, a, 0x40)
            mcopy(add(p, 0x40), b, 0x40)
            ok := staticcall(gas(), 0x06, p, 0x80, c, 0x40)
        }
        require(ok, InvalidPoint());
    }

    /// @notice Adds `b` to `sum` in place, without allocating memory.
    function accumulate(G1Point memory sum, G1Point calldata b) internal view {
        bool ok;
        assembly ("memory-safe") {
            let p := mload(0x40)
            mcopy(p, sum, 0x40)
            calldatacopy(add(p, 0x40), b, 0x40)
            ok := staticcall(gas(), 0x06, p, 0x80, sum, 0x40)
        }
        require(ok, InvalidPoint());
    }

    function mul(G1Point memory a, uint256 s) internal view returns (G1Point memory c) {
        bool ok;
        assembly ("memory-safe") {
            let p := mload(0x40)
            mcopy(p, a, 0x40)
            mstore(add(p, 0x40), s)
            ok := staticcall(gas(), 0x07, p, 0x60, c, 0x40)
        }
        require(ok, InvalidPoint());
    }

    /// @notice Maps a digest to a point in G1, with the same result as EigenLayer's hashToG1. It increments x, starting
    /// at digest mod P, until x^3 + 3 is a square. y is the square root that is itself a square.
    /// @dev A hint only saves gas and cannot change the result. Because -1 is not a square, a root of -(x^3 + 3) proves
    /// that an attempt failed. The fourth root determines the sign of y.
    /// @param hint A square root of -(x^3 + 3) for each failed attempt, followed by a fourth root of x^3 + 3 for the
    /// successful one. If it is empty, each attempt costs one modexp.
    function hashToG1(bytes32 digest, uint256[] calldata hint) internal view returns (G1Point memory) {
        uint256 x = uint256(digest) % P;
        if (hint.length == 0) return search(x);
        uint256 last = hint.length - 1;
        for (uint256 i = 0; i < last; ++i) {
            uint256 z = hint[i];
            require(addmod(mulmod(z, z, P), cubePlus3(x), P) == 0, InvalidHint());
            x = addmod(x, 1, P);
        }
        uint256 y = mulmod(hint[last], hint[last], P);
        require(mulmod(y, y, P) == cubePlus3(x), InvalidHint());
        return G1Point(x, y);
    }

    function search(uint256 x) private view returns (G1Point memory) {
        while (true) {
            uint256 beta = cubePlus3(x);
            uint256 y = power(beta, ROOT);
            if (mulmod(y, y, P) == beta) return G1Point(x, y);
            x = addmod(x, 1, P);
        }
        revert InvalidPoint();
    }

    function cubePlus3(uint256 x) private pure returns (uint256) {
        return addmod(mulmod(mulmod(x, x, P), x, P), 3, P);
    }

    function power(uint256 base, uint256 exponent) private view returns (uint256 result) {
        assembly ("memory-safe") {
            let p := mload(0x40)
            mstore(p, 0x20)
            mstore(add(p, 0x20), 0x20)
            mstore(add(p, 0x40), 0x20)
            mstore(add(p, 0x60), base)
            mstore(add(p, 0x80), exponent)
            mstore(add(p, 0xa0), P)
            pop(staticcall(gas(), 0x05, p, 0xc0, 0, 0x20))
            result := mload(0)
        }
    }

    /// @notice Returns whether `signature` is a valid signature of the hashed message `point`, for a trusted G2 key. It
    /// checks that e(signature, -g2) e(point, key) = 1.
    function verify(G1Point memory point, G1Point memory signature, G2Point calldata key)
        internal
        view
        returns (bool valid)
    {
        bool ok;
        assembly ("memory-safe") {
            let p := mload(0x40)
            mcopy(p, signature, 0x40)
            mstore(add(p, 0x40), NEG_G2_X1)
            mstore(add(p, 0x60), NEG_G2_X0)
            mstore(add(p, 0x80), NEG_G2_Y1)
            mstore(add(p, 0xa0), NEG_G2_Y0)
            mcopy(add(p, 0xc0), point, 0x40)
            calldatacopy(add(p, 0x100), key, 0x80)
            ok := staticcall(gas(), 0x08, p, 0x180, 0, 0x20)
            valid := and(ok, mload(0))
        }
        require(ok, InvalidPoint());
    }

    /// @notice Like `verify`, but only `g1` is trusted, so it also checks that `g2` belongs to the same secret key.
    /// @dev Both equations are combined into one pairing check, with a factor gamma that is the hash of all inputs:
    /// e(signature + gamma g1, -G2) e(point + gamma G1, g2) = 1, where G1 and G2 are the generators.
    function verifyClaimed(
        bytes32 digest,
        G1Point memory point,
        G1Point memory signature,
        G1Point memory g1,
        G2Point calldata g2
    ) internal view returns (bool) {
        require(g1.X | g1.Y != 0, InvalidPoint());
        uint256 gamma;
        assembly ("memory-safe") {
            let p := mload(0x40)
            mstore(p, digest)
            mcopy(add(p, 0x20), signature, 0x40)
            mcopy(add(p, 0x60), g1, 0x40)
            calldatacopy(add(p, 0xa0), g2, 0x80)
            gamma := mod(keccak256(p, 0x120), R)
        }
        return verify(add(point, mul(G1Point(1, 2), gamma)), add(signature, mul(g1, gamma)), g2);
    }

    /// @notice Returns the hash of both parts of a key, as EspressoAVS.currentKey stores it.
    function hashKey(G1Point memory g1, G2Point memory g2) internal pure returns (bytes32) {
        return keccak256(abi.encode(g1, g2));
    }
}
