// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Check} from "../Vm.sol";
import {Forks} from "./Forks.sol";

/// @notice Checks the invariants C15 to C17 (docs/internals/verification.md) against a coalition of any size, on the
/// real EigenLayer core. An action reverts if it finds a violation.
contract CoalitionTest is Check {
    Forks private handler;

    function setUp() public {
        // Loading the artifact avoids compiling the handler a second time.
        bytes memory code = vm.getCode("out/Forks.sol/Forks.json");
        assembly ("memory-safe") {
            sstore(handler.slot, create(0, add(code, 0x20), mload(code)))
        }
        yes(address(handler) != address(0), "the handler was not deployed");
    }

    function targetContracts() public view returns (address[] memory out) {
        out = new address[](1);
        out[0] = address(handler);
    }

    /// @dev Each run has its own coalition, so many short runs find more than a few long ones.
    /// forge-config: default.invariant.runs = 256
    /// forge-config: default.invariant.depth = 32
    function invariantOffendersPayAndHonestOperatorsDoNot() public view {
        handler.checkHonestStake();
    }

    /// @dev Checks that the actions can succeed, so that the invariants do not hold vacuously.
    function testTheCoalitionReachesTheContracts() public {
        vm.pauseGasMetering();
        uint256 reached = 0;
        for (uint256 run = 0; reached != 31 && run < 200; ++run) {
            uint256 state = vm.snapshotState();
            for (uint256 seed = 100 * run; seed < 100 * run + 8; ++seed) {
                handler.moveStake(seed);
                handler.checkpoint(seed);
                handler.fork(seed);
                handler.prosecute(seed);
                handler.resume(seed);
            }
            reached |= bit(handler.checkpoints(), 0) | bit(handler.resumes(), 1) | bit(handler.punishedForks(), 2)
            | bit(handler.forgedForks(), 3) | bit(handler.rotated(), 4);
            vm.revertToStateAndDelete(state);
        }
        eq(reached, 31, "checkpoints, resumes, punished forks, forged forks and rotated keys");
    }

    function bit(uint256 count, uint256 position) private pure returns (uint256) {
        return count == 0 ? 0 : 1 << position;
    }
}
