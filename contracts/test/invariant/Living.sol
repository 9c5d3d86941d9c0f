// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {ICore} from "../World.sol";
import {Convicting} from "./Convicting.sol";
import {IAllocationManager} from "../../src/interfaces/EigenLayer.sol";

/// @notice Checks C7 to C9 while operators leave, rejoin and are ejected, EigenLayer is paused, and time passes.
abstract contract Living is Convicting {
    uint256 private leaver; // The index plus one of a member whose exit failed during a pause, or zero.
    uint256 public returns_;
    uint256 public ejections;

    /// @dev Sometimes makes a member leave, either operator set 1 alone or both sets.
    function depart(uint256 seed) external {
        if (seed / 8 % 3 == 0) departFrom(seed % N, seed / 32 % 2 == 0 && seats[seed % N][1].taken);
    }

    function departFrom(uint256 i, bool second) private {
        if (!seats[i][0].taken) return;
        bool waits = paused & MEMBERSHIP != 0;
        bool got = true;
        vm.prank(members[i]);
        try core.deregisterFromOperatorSets(
            IAllocationManager.DeregisterParams(members[i], address(avs), idsOf(i, second))
        ) {}
        catch {
            got = false;
        }
        law(got != waits, "C8: an exit was blocked");
        if (waits) leaver = i + 1;
        if (!got) return;
        if (!second) left(i, 0);
        if (seats[i][1].taken) left(i, 1);
    }

    function left(uint256 i, uint256 set) private {
        seats[i][set] = Seat(false, block.number);
    }

    function idsOf(uint256 i, bool second) private view returns (uint32[] memory ids) {
        ids = new uint32[](!second && seats[i][1].taken ? 2 : 1);
        ids[ids.length - 1] = second || ids.length == 2 ? 1 : 0;
    }

    /// @dev Makes an operator rejoin both sets with the same key. This may only fail if slashing has left it with too
    /// little stake.
    function comeBack(uint256 seed) external {
        uint256 i = seed % N;
        if (seats[i][0].taken || slashable(i, 0) || slashable(i, 1) || paused & MEMBERSHIP != 0) return;
        uint32[] memory ids = new uint32[](2);
        ids[1] = 1;
        bool got = true;
        vm.prank(members[i]);
        try ICore(address(core))
            .registerForOperatorSets(members[i], ICore.RegisterParams(address(avs), ids, abi.encode("here"))) {}
        catch {
            got = false;
        }
        law(got || magnitude(i, 0) + magnitude(i, 1) < 1e17, "C8: who has stake may come back");
        if (!got) return;
        ++returns_;
        (seats[i][0].taken, seats[i][1].taken, joinedIn[i]) = (true, true, light.currentEpoch());
    }

    /// @dev Starts an ejection as the AVS admin. It must complete if and only if the operator does not contest it.
    function eject(uint256 seed) external {
        uint256 i = seed % N;
        if (seed / 8 % 4 != 0 || paused & MEMBERSHIP != 0) return;
        vm.prank(owner);
        try avs.startEjection(members[i], "not heard of") {} catch {}
        (uint64 end,, bool poor) = avs.ejectionOf(members[i]);
        if (end == 0) return;
        bool contests = !poor && seed / 32 % 2 == 0;
        vm.prank(members[i]);
        if (contests) avs.contestEjection(members[i]);
        else vm.roll(end + 1);
        bool got = true;
        try avs.completeEjection(members[i]) {}
        catch {
            got = false;
        }
        law(got != contests, "C8: an ejection that was contested, or one that was not");
        if (!got) return;
        ++ejections;
        left(i, 0);
        if (seats[i][1].taken) left(i, 1);
    }

    /// @dev C9: pauses or unpauses EigenLayer. Exits and evidence that fail during a pause must succeed after it.
    function pause(uint256 seed) external {
        uint256 status = paused != 0 ? 0 : seed % 2 == 0 ? SLASHING : MEMBERSHIP;
        vm.prank(owner);
        if (status == 0) ICore(address(core)).unpause(0);
        else ICore(address(core)).pause(status);
        paused = status;
        if (status != 0) return;
        appeal();
        if (leaver != 0) departFrom(leaver - 1, false);
        leaver = 0;
    }

    function pass(uint256 blocks) external {
        vm.roll(block.number + blocks % 24);
    }
}
