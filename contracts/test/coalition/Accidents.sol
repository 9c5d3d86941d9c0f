// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Forks} from "./Forks.sol";

/// @notice Lets operators outside the coalition contradict a vote by accident. The coalition then makes that as
/// expensive for them as it can, with signatures and tables of its own. This contract has all actions of the handler.
contract Accidents is Forks {
    Offense[] private accidents;
    uint256 private careless; // The members that can have accidents. All others outside the coalition are honest.
    mapping(uint64 epoch => mapping(bytes32 table => bool)) private certified; // The false tables of a quorum.

    /// @dev Makes some of the careless members sign a second vote, or a timeout that under-reports their vote.
    /// Sometimes only the coalition does, which can then try to blame the others.
    function slip(uint256 seed) public {
        form(seed);
        for (uint256 k = 0; k < 2 * N && careless == 0; ++k) {
            careless = ~coalition & draw(seed, bytes32(k), 2 ** N);
        }
        uint256 who = draw(seed, "together", 2) == 0 ? careless : careless & draw(seed, "who", 2 ** N);
        if (careless == 0) return;
        if (who == 0 || draw(seed, "blame", 6) == 0) who = coalition;
        uint64 epoch = someEpoch(seed);
        bool timeouts = draw(seed, "timeouts", 2) == 0;
        accidents.push(
            Offense(readingOf[epoch], freshSlot(epoch), timeouts, EVERYONE, who, draw(seed, "apart", 3) == 0)
        );
        for (uint256 i = 0; i < N; ++i) {
            if (has(who & careless, i)) liable[i] += (ALLOCATED - liable[i] + 9) / 10;
        }
    }

    /// @dev Reports the latest accident, which may be a new one.
    function accuse(uint256 seed) external {
        if (accidents.length == 0 || draw(seed, "new", 2) == 0) slip(seed);
        if (accidents.length != 0) trial(submitAccident, seed);
    }

    function submitAccident(uint256 seed) private {
        Offense storage stored = accidents[accidents.length - 1];
        if (draw(seed, "joins", 3) == 0) stored.others |= coalition & ~draw(seed, "abstains", 2 ** N);
        Offense memory o = stored;
        Book memory b = chooseTable(o, seed);
        Joint[N] memory joints = jointsOf(o, b);
        commit(firstOf(joints).verdict, REPORTER);
        pass(1);
        if (draw(seed, "last moment", 3) == 0) waitUntil(readings[o.reading].l1Block + WINDOW);

        if (proveAll(joints) && b.forgery != Forgery.None && o.others & careless == 0) emit Reached("forged blame");
        if (b.forgery == Forgery.None || draw(seed, "audit", 4) != 0) audit(b);
        if (executeAll(joints, b, ~coalition, false) != 0) emit Reached("accident at the ordinary share");
        claim(firstOf(joints).verdict, REPORTER);
        escalateAll(joints, joints, b);
        uint256 ruined = executeAll(joints, b, ~coalition, true);
        if (ruined == 0 || !excluded(o, b)) return;
        for (uint256 i = 0; i < N; ++i) {
            if (has(ruined & o.others, i)) liable[i] = ALLOCATED;
        }
        if (isTrue(o, b) && vm.getBlockNumber() <= readings[o.reading].l1Block + WINDOW) retaliate(o, joints, b);
    }

    /// @dev Returns the epoch's table, or a false one for which the coalition signs a root in private.
    function chooseTable(Offense memory o, uint256 seed) private returns (Book memory b) {
        uint64 epoch = o.slot.epoch;
        submitRoots(epoch);
        b = readings[readingOf[epoch]].book;
        if (epoch < 2 || draw(seed, "false table", 2) == 0) return b;
        falsify(b, seed, o.others);
        bytes32 table = commitmentOf(b);
        if (!submitRoot(epoch - 2, coalition, table)) return b;
        certified[epoch][table] = true;
        if (light.tableOf(epoch) != 0) emit Reached("false table beside a final one");
    }

    function isTrue(Offense memory o, Book memory b) private view returns (bool) {
        return readings[o.reading].isTrue && commitmentOf(b) == commitmentOf(readings[o.reading].book);
    }

    /// @dev Returns whether the security model allows an accident to cost everything. It does if more than a third of
    /// the weight shares it, or in a quorum's false table, unless the light client has another table for the epoch.
    function excluded(Offense memory o, Book memory b) private returns (bool) {
        Reading memory truth = readings[o.reading];
        if (truth.isTrue && isThird(truth.book, rowsOf(truth.book, o.others))) {
            emit Reached("excluded: accident of a third");
            return true;
        }
        if (isTrue(o, b)) return false;
        (uint64 epoch, bytes32 table) = (o.slot.epoch, commitmentOf(b));
        bytes32 known = light.tableOf(epoch);
        if (known == table) emit Reached("excluded: false final table");
        if (known != 0) return known == table;
        // After a quorum has replaced a branch, the table of the new branch is also one of its own choice.
        if (!certified[epoch][table] && table != commitmentOf(readings[readingOf[epoch]].book)) return false;
        emit Reached("excluded: false table, L1 lacks");
        return true;
    }

    /// @dev Completes the proven cases one block later. If the coalition has added its weight to an accident, it must
    /// not be able to slash only the others.
    function retaliate(Offense memory o, Joint[N] memory joints, Book memory b) private {
        pass(1);
        escalateAll(joints, joints, b);
        if (executeAll(joints, b, coalition, true) != 0) emit Reached("accident that a coalition joins");
        holds(overruled[o.slot.epoch] || aThirdHasPaid(o), "C18: an accident cost everything, but not for a third");
    }
}
