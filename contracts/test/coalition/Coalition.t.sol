// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Campaign} from "../Campaign.sol";
import {Accidents} from "./Accidents.sol";

/// @notice Checks the invariants C15 to C21 (docs/internals/verification.md) against a coalition of any size, on the
/// real EigenLayer core.
contract CoalitionTest is Campaign {
    function setUp() public {
        deployHandler("out/Accidents.sol/Accidents.json");
        Accidents h = Accidents(handler);
        h.start();
        actions = [
            h.wait.selector,
            h.moveStake.selector,
            h.delegate.selector,
            h.govern.selector,
            h.checkpoint.selector,
            h.opening.selector,
            h.skipCheckpoint.selector,
            h.race.selector,
            h.resume.selector,
            h.replace.selector,
            h.fork.selector,
            h.prosecute.selector,
            h.slip.selector,
            h.accuse.selector
        ];
    }

    /// @dev Each run has its own coalition, so many short runs find more than a few long ones.
    /// forge-config: default.invariant.depth = 32
    function invariantOffendersPayAndHonestOperatorsDoNot() public view {
        Accidents(handler).check();
    }

    function testTheCoalitionReachesEverySituation() public {
        situations = [
            "checkpoint",
            "opening",
            "race",
            "resume",
            "rotated key",
            "delegation",
            "ejection",
            "updated strategy",
            "retired strategy",
            "reinstated strategy",
            "removed strategy",
            "added strategy",
            "fork in a table that L1 has",
            "fork in a table that L1 lacks",
            "fork with several groups",
            "fork by a quorum",
            "fork in a forged table",
            "forged blame",
            "claim with other evidence",
            "accident at the ordinary share",
            "accident that a coalition joins",
            "false table beside a final one",
            "bounty paid",
            "bounty in a retired token",
            "excluded: fork in a false table",
            "excluded: overruled fork",
            "excluded: accident of a third",
            "excluded: false final table",
            "excluded: false table, L1 lacks"
        ];
        reachEverySituation(256, 32);
    }
}
