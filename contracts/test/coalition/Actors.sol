// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {World} from "../World.sol";
import {OperatorSet} from "../../src/interfaces/EigenLayer.sol";

/// @notice The base of the handlers that check promises. It chooses the malicious operators, and lets time pass. Every
/// action takes one seed, and reverts if it finds a broken promise.
abstract contract Actors is World {
    /// @notice Reports that an action has reached a situation. Unlike a counter, it outlives a reverted snapshot.
    event Reached(bytes32 indexed situation);

    uint256 internal constant WINDOW = 200;
    uint256 internal constant EVERYONE = 2 ** N - 1;

    uint256 internal coalition; // Bit i is set if member i is malicious.

    constructor() {
        load();
    }

    function wait(uint256 seed) external {
        pass(draw(seed, "blocks", draw(seed, "long", 5) == 0 ? WINDOW + 50 : 20));
    }

    function pass(uint256 blocks) internal {
        vm.roll(vm.getBlockNumber() + blocks);
    }

    function waitUntil(uint256 number) internal {
        if (number > vm.getBlockNumber()) vm.roll(number);
    }

    /// @dev Chooses the coalition, unless it exists. Every size is equally likely.
    function form(uint256 seed) internal {
        if (coalition != 0) return;
        for (uint256 k = 0; k <= draw(seed, "size", N); ++k) {
            coalition |= 1 << ((draw(seed, "first", N) + k) % N);
        }
    }

    /// @dev Returns a number below `n`. The fuzzer prefers small seeds, so they are hashed.
    function draw(uint256 seed, bytes32 what, uint256 n) internal pure returns (uint256) {
        return uint256(keccak256(abi.encode(seed, what))) % n;
    }

    function has(uint256 bitmap, uint256 i) internal pure returns (bool) {
        return (bitmap >> i) & 1 == 1;
    }

    /// @dev Makes a call that may revert.
    function callAs(address sender, address target, bytes memory data) internal returns (bool ok) {
        vm.prank(sender);
        (ok,) = target.call(data);
    }

    /// @dev Reverts unless the promise was kept. mutants.sh selects a single promise through the environment.
    function holds(bool kept, string memory failure) internal view {
        if (!kept && vm.contains(failure, vm.envOr("ONLY_FAILURE", string(":")))) revert(failure);
    }

    function setOf(uint32 id) internal view returns (OperatorSet memory) {
        return OperatorSet(address(avs), id);
    }
}
