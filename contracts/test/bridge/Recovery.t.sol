// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {BridgeFixture} from "./BridgeFixture.sol";

/// @notice Replacement and recovery, including the ways in which they could be abused.
contract BridgeRecoveryTest is BridgeFixture {
    bytes32 private constant ROOT = keccak256("root");

    function setUp() public {
        deploy();
    }

    function testReplacementNeedsTwoThirdsAndItsDelay() public {
        vote(0x03, 0xf0);
        eq(pending(), 0, "the proposal of half of the weight");
        vote(0x04, 0xf0);
        wait(REPLACEMENT - 1);
        vote(0x08, 0xf0); // this late vote must not restart the delay
        yes(!activate() && !vetoAsGuardian(), "activated early, or vetoed by the guardian");
        wait(1);
        yes(activate() && bridge.attests(operator(4)) && !bridge.attests(operator(0)), "not replaced");
    }

    function testReplacementRejectsFewerThanFourAttesters() public {
        vote(0x0f, 0x07);
        eq(pending(), 0, "the proposal");
    }

    function testNoAttesterHasMoreThanAQuarterOfTheWeight(uint56[8] memory stake, uint8 members) public {
        for (uint256 i = 0; i < OPERATORS; ++i) {
            stakes.set(operator(i), uint64(stake[i]) + 100);
        }
        vote(0x0f, members | 0x55);
        wait(REPLACEMENT);
        yes(activate(), "not replaced");
        stakes.set(operator(0), type(uint64).max);
        (, uint64[] memory weights,) = bridge.attesterWeights();
        for (uint256 i = 0; i < weights.length; ++i) {
            yes(uint256(weights[i]) * 4 <= bridge.totalWeight(), "more than a quarter");
        }
    }

    function testRecoveryNeedsAStall() public {
        vote(0x03, 0xf0);
        wait(STALL - 1);
        yes(!recover(GUARDIAN, 0xf0) && !recover(operator(0), 0xf0) && bridge.depositsOpen(), "stalled early");
        wait(1);
        yes(!bridge.depositsOpen() && recover(operator(0), 0xf0), "not stalled");
    }

    function testRecoveryCannotBeStartedOrVetoedByOneAttester() public {
        wait(STALL);
        vote(0x01, 0xf0);
        yes(!recover(operator(0), 0xf0), "one attester started a recovery");
        yes(recover(GUARDIAN, 0xf0), "the guardian cannot start a recovery");
        veto(0x01);
        wait(REPLACEMENT);
        yes(activate(), "one attester blocked the recovery");
    }

    function testRecoveryByAttestersThatCausedTheStallCanBeVetoed() public {
        wait(STALL);
        vote(0x03, 0xf0);
        yes(recover(operator(0), 0xf0), "not proposed");
        veto(0x0c);
        yes(pending() == 0 && !recover(operator(0), 0xf0), "the veto left the proposal or its votes");
        vote(0x03, 0xf0);
        yes(recover(operator(0), 0xf0) && vetoAsGuardian() && pending() == 0, "the guardian cannot veto");
    }

    function testRecoveryCanBeVetoedByAttestersThatHaveLeft() public {
        stakes.set(operator(0), 0);
        stakes.set(operator(1), 0);
        wait(STALL);
        yes(recover(GUARDIAN, 0xf0), "not proposed");
        veto(0x03);
        eq(pending(), 0, "the proposal");
    }

    function testRecoveryLapsesWhenTheAttestersResume() public {
        wait(STALL);
        yes(recover(GUARDIAN, 0xf0), "not proposed");
        uint64 id = pending();
        attest(0x07, 1, ROOT);
        wait(EXIT);
        yes(pending() == 0 && bridge.depositsOpen(), "still stalled");
        wait(2 * STALL);
        yes(!callAs(GUARDIAN, abi.encodeCall(bridge.activate, (id))), "activated in a later stall without a delay");
    }

    function testStallIsNotPostponedByRetractedRoots() public {
        for (uint64 number = 1; number <= STALL / (EXIT - 1) + 1; ++number) {
            attest(0x07, number, ROOT);
            wait(EXIT - 1);
            attest(0x01, number, 0);
        }
        yes(recover(GUARDIAN, 0xf0), "not stalled");
    }

    function testStallIsNotPostponedByCompletingOldAttestations() public {
        attest(0x06, 1, ROOT);
        attest(0x06, 2, ROOT);
        wait(STALL - EXIT);
        attest(0x01, 1, ROOT);
        wait(2 * EXIT);
        yes(recover(GUARDIAN, 0xf0), "not stalled");
        attest(0x01, 2, ROOT);
        wait(REPLACEMENT);
        yes(activate(), "an old root canceled the recovery");
    }

    function testStallDoesNotBeginWhileRootsSettle() public {
        for (uint64 number = 1; number <= 2 * STALL; number += 3) {
            attest(0x0e, number, ROOT);
            wait(3);
            yes(bridge.depositsOpen(), "stalled");
        }
    }

    function testRootViewsFollowAcceptanceAndRetraction() public {
        attest(0x07, 5, ROOT);
        expectRoots(5, 0);
        wait(EXIT);
        attest(0x07, 6, ROOT);
        attest(0x07, 7, ROOT);
        attest(0x07, 8, ROOT);
        expectRoots(8, 5);
        attest(0x01, 6, 0);
        wait(EXIT);
        attest(0x07, 9, ROOT);
        attest(0x01, 9, 0);
        attest(0x07, 3, ROOT);
        expectRoots(8, 8);
    }

    function expectRoots(uint64 latest, uint64 settled) private view {
        (uint64 number,,) = bridge.latestRoot();
        eq(number, latest, "the latest root");
        (number,,) = bridge.settledRoot();
        eq(number, settled, "the settled root");
    }
}
