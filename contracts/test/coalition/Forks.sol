// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Rewards} from "./Rewards.sol";
import {Cases} from "../../src/slashing/Cases.sol";

/// @notice Lets the coalition fork, and submits the evidence at any time up to its deadline.
abstract contract Forks is Rewards {
    address private constant RIVAL = address(0xabc1);

    Offense[] private pending;

    /// @dev Forks an unexpired table with a second quorum certificate, or with a timeout certificate that hides the
    /// first one. The coalition signs both certificates, and each honest operator signs one. In a forged table, the
    /// certificates also name the honest operators as signers of both.
    function fork(uint256 seed) public {
        form(seed);
        uint64 epoch = someEpoch(seed);
        Reading memory r = readings[readingOf[epoch]];
        if (vm.getBlockNumber() > r.l1Block + WINDOW / 2) return;
        bool timeouts = draw(seed, "timeouts", 2) == 0;
        bool apart = timeouts && draw(seed, "apart", 2) == 0;
        for (uint256 k = 0; k <= EVERYONE; ++k) {
            uint256 side = k ^ draw(seed, "side", 2 ** N);
            (uint256 voters, uint256 others) = (coalition | side, coalition | (EVERYONE ^ side));
            if (!isQuorum(r.book, rowsOf(r.book, voters)) || !isQuorum(r.book, rowsOf(r.book, others))) continue;
            pending.push(Offense(readingOf[epoch], freshSlot(epoch), timeouts, voters, others, apart));
            return;
        }
    }

    /// @dev Prosecutes the latest fork, which may be a new one.
    function prosecute(uint256 seed) external {
        if (pending.length == 0 || draw(seed, "new", 2) == 0) fork(seed);
        while (pending.length != 0 && expired(pending[pending.length - 1])) pending.pop();
        if (pending.length != 0) trial(submitFork, seed);
    }

    /// @dev Returns whether a commitment and the evidence no longer fit into the window.
    function expired(Offense storage o) private view returns (bool) {
        return vm.getBlockNumber() >= readings[o.reading].l1Block + WINDOW;
    }

    /// @dev Submits the evidence of the latest fork, now or in the last block of its window. The offenders may report
    /// it as an ordinary offense first, and one of them may have committed to an unrelated offense of its own.
    function submitFork(uint256 seed) private {
        Offense memory o = pending[pending.length - 1];
        pending.pop();
        Reading memory r = readings[o.reading];
        Joint[N] memory joints = jointsOf(o, r.book);
        Joint[N] memory decoy = decoyFor(o, r, seed);
        Cases.Case memory c = asFork(firstOf(joints).verdict);
        (uint64 slashedBefore,,,) = slasher.pots(potOf(c));
        commit(c, REPORTER);
        pass(1);
        if (draw(seed, "last moment", 2) == 0) waitUntil(r.l1Block + WINDOW);

        submitRoots(o.slot.epoch);
        holds(proveAll(joints) || overruled[o.slot.epoch], "C16: the evidence of a fork was rejected");
        if (r.isTrue || draw(seed, "audit", 4) != 0) audit(r.book);
        if (draw(seed, "ordinary first", 4) == 0) executeAll(joints, r.book, EVERYONE, false);
        escalateAll(joints, joints, r.book);
        uint256 slashed = executeAll(joints, r.book, EVERYONE, true);
        claim(c, REPORTER);
        if (!promised(o, r)) return;
        holds(aThirdHasPaid(o), "C16: a fork cost less than a third of the stake");
        if (slashed == 0 || slashedBefore != 0) return;

        if (decoy[0].proof.length != 0) claimWith(decoy, joints, r.book);
        (,, address winner,) = slasher.pots(potOf(c));
        holds(winner == REPORTER, "C19: a fork's bounty did not go to its reporter");
    }

    /// @dev Returns whether the security model promises a penalty for a fork, and reports which kind of fork it is.
    function promised(Offense memory o, Reading memory r) private returns (bool) {
        if (r.book.forgery != Forgery.None) emit Reached("fork in a forged table");
        if (!r.isTrue) emit Reached("excluded: fork in a false table");
        else if (overruled[o.slot.epoch]) emit Reached("excluded: overruled fork");
        if (!r.isTrue || overruled[o.slot.epoch]) return false;
        if (isQuorum(r.book, rowsOf(r.book, coalition))) emit Reached("fork by a quorum");
        else if (light.tableOf(o.slot.epoch) == 0) emit Reached("fork in a table that L1 lacks");
        else emit Reached("fork in a table that L1 has");
        if (o.apart) emit Reached("fork with several groups");
        return true;
    }

    /// @dev Sometimes lets an offender with at most a third of the weight sign a second vote in another slot of the
    /// epoch, and commit to that evidence before the reporter can.
    function decoyFor(Offense memory o, Reading memory r, uint256 seed) private returns (Joint[N] memory decoy) {
        uint256 rival = coalition & 1 << draw(seed, "rival", N);
        if (rival == 0 || !r.isTrue || isThird(r.book, rowsOf(r.book, rival))) return decoy;
        decoy = jointsOf(Offense(o.reading, freshSlot(o.slot.epoch), false, EVERYONE, rival, false), r.book);
        if (decoy[0].proof.length != 0) commit(asFork(decoy[0].verdict), RIVAL);
    }

    /// @dev Tries to claim a fork's bounty with other evidence, and to use the fork's weight for it.
    function claimWith(Joint[N] memory decoy, Joint[N] memory joints, Book memory b) private {
        proveAll(decoy);
        escalateAll(decoy, joints, b);
        claim(asFork(decoy[0].verdict), RIVAL);
        emit Reached("claim with other evidence");
    }
}
