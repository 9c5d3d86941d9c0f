// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Check, Vm} from "./Vm.sol";

/// @notice The base of the tests that call the actions of a handler (coalition/Actors.sol) in random order.
abstract contract Campaign is Check {
    struct Target {
        address addr;
        bytes4[] selectors;
    }

    event log_named_uint(string key, uint256 value); // Forge prints this event with -vv.

    bytes32 private constant REACHED = keccak256("Reached(bytes32)");

    address internal handler;
    bytes4[] internal actions;
    string[] internal situations; // What the actions must reach, so that the invariants do not hold vacuously.

    /// @dev Loading the artifact avoids compiling the handler a second time.
    function deployHandler(string memory artifact) internal {
        bytes memory code = vm.getCode(artifact);
        assembly ("memory-safe") {
            sstore(handler.slot, create(0, add(code, 0x20), mload(code)))
        }
        yes(handler != address(0), "the handler was not deployed");
    }

    function targetContracts() public view returns (address[] memory out) {
        out = new address[](1);
        out[0] = handler;
    }

    function targetSelectors() public view returns (Target[] memory out) {
        out = new Target[](1);
        out[0] = Target(handler, actions);
    }

    /// @dev Makes random runs until every situation has occurred, and logs how often each did. Set MIN_RUNS to count in
    /// a larger sample.
    function reachEverySituation(uint256 maxRuns, uint256 depth) internal {
        vm.pauseGasMetering();
        uint256[] memory counts = new uint256[](situations.length);
        (uint256 runs, uint256 minRuns) = (0, vm.envOr("MIN_RUNS", uint256(0)));
        for (uint256 missing = 1; runs < minRuns || (missing != 0 && runs < maxRuns); ++runs) {
            uint256[] memory more = this.run(runs, depth);
            missing = 0;
            for (uint256 i = 0; i < counts.length; ++i) {
                counts[i] += more[i];
                if (counts[i] == 0) ++missing;
            }
        }
        emit log_named_uint("runs", runs);
        for (uint256 i = 0; i < counts.length; ++i) {
            emit log_named_uint(situations[i], counts[i]);
        }
        for (uint256 i = 0; i < counts.length; ++i) {
            yes(counts[i] != 0, string.concat("not reached: ", situations[i]));
        }
    }

    /// @dev Makes one run and undoes it. Returns how often it reached each situation.
    function run(uint256 number, uint256 depth) external returns (uint256[] memory counts) {
        uint256 state = vm.snapshotState();
        vm.recordLogs();
        for (uint256 step = 0; step < depth; ++step) {
            uint256 seed = uint256(keccak256(abi.encode(number, step)));
            (bool ok, bytes memory out) = handler.call(abi.encodeWithSelector(actions[seed % actions.length], seed));
            if (ok) continue;
            assembly ("memory-safe") {
                revert(add(out, 0x20), mload(out))
            }
        }
        Vm.Log[] memory logs = vm.getRecordedLogs();
        vm.revertToStateAndDelete(state);
        counts = new uint256[](situations.length);
        for (uint256 k = 0; k < logs.length; ++k) {
            if (logs[k].topics[0] != REACHED) continue;
            for (uint256 i = 0; i < counts.length; ++i) {
                if (logs[k].topics[1] == bytes32(bytes(situations[i]))) ++counts[i];
            }
        }
    }
}
