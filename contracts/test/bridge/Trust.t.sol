// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Campaign} from "../Campaign.sol";
import {Takeovers} from "./Takeovers.sol";

/// @notice Checks the invariants B1 to B4 (docs/internals/verification.md), on the real EigenLayer core.
contract BridgeTrustTest is Campaign {
    function setUp() public {
        deployHandler("out/Takeovers.sol/Takeovers.json");
        Takeovers h = Takeovers(handler);
        actions = [
            h.wait.selector,
            h.delegate.selector,
            h.govern.selector,
            h.exit.selector,
            h.attestTogether.selector,
            h.attestAlone.selector,
            h.agree.selector,
            h.propose.selector,
            h.activate.selector
        ];
    }

    /// forge-config: default.invariant.depth = 32
    function invariantHonestAttestersKeepTheBridge() public view {
        Takeovers(handler).check();
    }

    function testTheTakeoversReachEverySituation() public {
        situations = [
            "delegation",
            "ejection",
            "retired strategy",
            "wrong root rejected",
            "veto",
            "veto with less stake",
            "replacement",
            "recovery",
            "excluded: root of two thirds",
            "excluded: unopposed proposal"
        ];
        reachEverySituation(256, 32);
    }
}
